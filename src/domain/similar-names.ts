const MAX_SIMILAR = 3;

/** Finds the names that differ from the given one only in case or punctuation. */
export function otherSpellings(given: string, names: Iterable<string>): string[] {
  const plain = plainOf(given);
  return firstOthers(given, names, (other) => other === plain);
}

/**
 * Finds the names that somebody may have meant. Other spellings come first, then names with the same letters and digits in another
 * order, with the same beginning, or with one character changed, added or left out.
 */
export function similarNames(given: string, names: readonly string[]): string[] {
  const plain = plainOf(given);
  const isSimilar = (other: string): boolean =>
    sorted(other) === sorted(plain) ||
    (plain !== '' && (other.startsWith(plain) || plain.startsWith(other) || isOneEditApart(plain, other)));
  return firstOthers(given, [...otherSpellings(given, names), ...names], isSimilar);
}

function firstOthers(given: string, names: Iterable<string>, matches: (plain: string) => boolean): string[] {
  return [...new Set(names)].filter((name) => name !== given && matches(plainOf(name))).slice(0, MAX_SIMILAR);
}

function isOneEditApart(one: string, other: string): boolean {
  const [long, short] = one.length < other.length ? [other, one] : [one, other];
  const at = long.split('').findIndex((character, index) => character !== short[index]);
  return long.slice(at + 1) === short.slice(long.length === short.length ? at + 1 : at);
}

function plainOf(name: string): string {
  return name.toLowerCase().replaceAll(/[^a-z0-9]/g, '');
}

function sorted(text: string): string {
  return text.split('').toSorted().join('');
}
