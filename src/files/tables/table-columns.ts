/** The letters and digits of a name, without case, accents, units in brackets and a time zone at its end. */
export function columnKey(name: string): string {
  return name
    .normalize('NFKD')
    .replaceAll(/\([^)]*\)/g, '')
    .replace(/\W(?:UTC|GMT)[\W\d]*$/i, '')
    .replaceAll(/[^\p{L}\p{N}]/gu, '')
    .toLowerCase();
}
