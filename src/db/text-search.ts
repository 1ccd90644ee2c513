import { formsOf, lowerCase } from '../domain/letter-case';

/** Searches that ignore case in every locale. A plain `lower()` leaves Ö as it is in the locale C, and turns I into ı in a Turkish one. */

/** SQL for an id in lower case. Ids are ASCII. Compare it with the `lowerCase` of a text. */
export const lowerId = (id: string): string => `lower(${id} collate "C")`;

/**
 * SQL that is true if a name contains the text of `searchFor`. A long pattern is slow for each row, so names that are too short are
 * spared it. The pattern has code points of Unicode, so a database with another encoding also needs the text as it was typed.
 */
export const contains = (name: string, search: string): string => `(
  strpos(${name}, (${search})[1]) > 0 or octet_length(${name}) >= length((${search})[1]) and ${name} ~ (${search})[2])`;

/** Returns the text with a regular expression that finds it in any case, which needs no ICU. Null for an empty text. */
export function searchFor(text = ''): [text: string, pattern: string] | null {
  const letters = Array.from(lowerCase(text), (letter) => `(?:${formsOf(letter).map(escaped).join('|')})`);
  return text === '' ? null : [text, letters.join('')];
}

function escaped(text: string): string {
  return text.replaceAll(
    /./gsu,
    (character) => `\\U${character.codePointAt(0)?.toString(16).padStart(8, '0')}`,
  );
}
