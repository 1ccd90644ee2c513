/** Upper and lower case in searches. Turkish pairs I with ı and İ with i, and a name doesn't say its language, so all four are equal. */

/** Letters with more than two forms. */
const FAMILIES = ['i I ı İ i\u0307', 'σ ς Σ', 'ß ẞ'].map((forms) => forms.split(' '));

export function lowerCase(text: string): string {
  return text
    .toLowerCase()
    .replaceAll(/ı|i\u0307/g, 'i')
    .normalize();
}

/** Lists the forms of a lower-case letter in all cases, each also with its accents as characters of their own. */
export function formsOf(letter: string): string[] {
  const cases = FAMILIES.find((family) => family.includes(letter)) ?? [];
  const forms = [letter, letter.toUpperCase(), ...cases];
  return [...new Set(forms.flatMap((form) => [form, form.normalize('NFD')]))];
}
