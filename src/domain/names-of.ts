const MAX_NAMED = 10;

/** Lists the first names, and counts the others. @param total their number, if `names` has only the first */
export function namesOf(names: readonly string[], most = MAX_NAMED, total = names.length): string {
  return names.slice(0, most).join(', ') + (total > most ? ` and ${total - most} more` : '');
}
