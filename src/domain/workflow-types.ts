const PUBLIC_TYPES = ['submitOrder', 'submitOrderGroup'];

/**
 * Returns the public workflow type that a name misspells: in its case or separators, with `Workflow` appended, or with one letter
 * dropped, doubled or swapped with the next. An added letter doesn't count, because a later release may have `submitOrders`.
 */
export function intendedWorkflowType(name: string): string | undefined {
  const letters = name
    .toLowerCase()
    .replaceAll(/[\s._-]/g, '')
    .replace(/workflow$/, '');
  return PUBLIC_TYPES.find((type) => spellingsOf(type.toLowerCase()).includes(letters));
}

function spellingsOf(word: string): string[] {
  return word.split('').flatMap((letter, index) => {
    const [before, after] = [word.slice(0, index), word.slice(index + 1)];
    const replacements = ['', letter, letter + letter].map((part) => before + part + after);
    return [...replacements, before + after.charAt(0) + letter + after.slice(1)];
  });
}
