import { SYNONYMS } from './synonyms';

/** Words that say nothing about a subject. */
const FILLERS = new Set(
  `a about an and any are at be by can could do does for from get happen happens has have how i if in is it many much my need npx of on or our
  s should support supported supports that the their there this to us we what when where which who why will with would you your`.split(
    /\s+/,
  ),
);

export function wordsOf(text: string): string[] {
  return text.match(/[\p{L}\p{N}]+/gu) ?? [];
}

/** The index asks for the same few thousand words again and again. */
const stems = new Map<string, string>();

/** Cuts English endings, so that "cancel", "cancels" and "cancelled" are one term. */
function stemOf(word: string): string {
  const stem =
    stems.get(word) ??
    word
      // A Turkish keyboard types these for I and i.
      .replaceAll(/[İı]/g, 'i')
      .toLowerCase()
      .replace(/(?<=..)ie[sd]$/, 'y')
      .replace(/(?<=..[^su])s$/, '')
      .replace(/(?<=...)(ing|ed|e)$|(?<=.....)ly$/, '')
      .replace(/(?<=..)(\D)\1$/, '$1');
  stems.set(word, stem);
  return stem;
}

/** Returns the term under which a query's word is looked up, or null for a filler. */
export function termOf(word: string): string | null {
  return FILLERS.has(word.toLowerCase()) ? null : stemOf(word);
}

/** Returns the terms under which a word is indexed. `ProcessDown` is also found by each part, and a half-typed word by its full form. */
export function termsOf(word: string): string[] {
  const term = termOf(word);
  if (term === null) return [];
  const parts = /[a-z][A-Z]/.test(word) ? word.split(/(?<=[a-z])(?=[A-Z])/) : [];
  const others = [word.toLowerCase(), ...parts.flatMap((part) => termOf(part) ?? [])];
  return [term, ...others.filter((other) => other !== term)];
}

/** Each row of synonyms has a term of its own, which no text contains. The longest phrase comes first. */
const PHRASES = SYNONYMS.flatMap((row, place) =>
  row.map((phrase) => ({ stems: wordsOf(phrase).map(stemOf), synonym: `§${place}§` })),
).toSorted((a, b) => b.stems.length - a.stems.length);
const FIRST_STEMS = new Set(PHRASES.map((phrase) => phrase.stems[0]));

export function isSynonym(term: string): boolean {
  return term.startsWith('§');
}

/** One word, or the words of a synonym with the term of its row. */
export interface Phrase {
  readonly words: readonly string[];
  readonly synonym?: string;
}

export function phrasesOf(text: string): Phrase[] {
  const words = wordsOf(text);
  const own = words.map(stemOf);
  const phrases: Phrase[] = [];
  let start = 0;
  const startsHere = (phrase: (typeof PHRASES)[number]): boolean =>
    phrase.stems.every((stem, offset) => stem === own[start + offset]);
  while (start < words.length) {
    const known = FIRST_STEMS.has(own[start]) ? PHRASES.find(startsHere) : undefined;
    const end = start + (known?.stems.length ?? 1);
    phrases.push({ words: words.slice(start, end), ...(known && { synonym: known.synonym }) });
    start = end;
  }
  return phrases;
}

export function tokensOf({ words, synonym }: Phrase): readonly string[] {
  return synonym === undefined ? words : [...words, synonym];
}
