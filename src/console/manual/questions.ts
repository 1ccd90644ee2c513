import { isSynonym, phrasesOf, termOf, termsOf, tokensOf, wordsOf } from './terms';

/**
 * Ranks sections for a whole question, with BM25 over all their words. MiniSearch judges a word's rarity in each field apart, and
 * multiplies by the number of matches, so a heading with "under" or "first" would beat the section with the question's subject.
 */

/** How often a word counts in each part of a section. */
const COUNTS = { heading: 2, place: 2, keywords: 3, text: 1 };
/** BM25's k and b. */
const SATURATION = 1.2;
const LENGTH_WEIGHT = 0.5;
const SYNONYM_WEIGHT = 1.3;
const PAIR_WEIGHT = 0.3;

interface Section {
  readonly heading: string;
  readonly place: string;
  readonly keywords?: readonly string[];
  readonly text: string;
}

interface Answer<T> {
  readonly section: T;
  readonly score: number;
  readonly terms: readonly string[];
}

/** Returns the sections that have a term of the question, the best one first. */
export type Ranking<T> = (question: string) => Answer<T>[];

/** Makes a term of each two neighbouring words, so that "read-only" says more than "read" and "only". */
function pairsOf(text: string): string[] {
  const terms = wordsOf(text).flatMap((word) => termOf(word) ?? []);
  return terms.slice(1).map((term, place) => `${terms[place] ?? ''}+${term}`);
}

function countTerms({ heading, place, keywords = [], text }: Section): Map<string, number> {
  const counts = new Map<string, number>();
  const add = (part: string, count: number): void => {
    for (const term of [...phrasesOf(part).flatMap(tokensOf).flatMap(termsOf), ...pairsOf(part)])
      counts.set(term, (counts.get(term) ?? 0) + count);
  };
  add(heading, COUNTS.heading);
  add(place, COUNTS.place);
  for (const keyword of keywords) add(keyword, COUNTS.keywords);
  add(text, COUNTS.text);
  return counts;
}

interface Asked {
  readonly weight: number;
  /** The term of the word's synonyms. */
  readonly synonym?: string | undefined;
}

function weighTerms(question: string): Map<string, Asked> {
  const terms = phrasesOf(question).flatMap((phrase) =>
    tokensOf(phrase)
      .flatMap((word) => termOf(word) ?? [])
      .map(
        (term) => [term, { weight: isSynonym(term) ? SYNONYM_WEIGHT : 1, synonym: phrase.synonym }] as const,
      ),
  );
  return new Map<string, Asked>([
    ...terms,
    ...pairsOf(question).map((pair) => [pair, { weight: PAIR_WEIGHT }] as const),
  ]);
}

export function createRanking<T extends Section>(
  sections: readonly T[],
  weightOf: (section: T) => number,
): Ranking<T> {
  const counted = sections.map((section) => ({
    section,
    weight: weightOf(section),
    counts: countTerms(section),
  }));
  const usualSize = counted.reduce((sum, { counts }) => sum + counts.size, 0) / counted.length;
  const rarityOf = (term: string): number => {
    const holders = counted.filter(({ counts }) => counts.has(term)).length;
    return Math.log(1 + (counted.length - holders + 0.5) / (holders + 0.5));
  };
  return (question) => {
    // "Customer" is rare only because the manual says "client", so it tells no more than that.
    const asked = [...weighTerms(question)].map(([term, { weight, synonym = term }]) => ({
      term,
      worth: weight * Math.min(rarityOf(term), rarityOf(synonym)),
    }));
    const answers = counted.flatMap(({ section, weight, counts }) => {
      const found = asked.filter(({ term }) => counts.has(term));
      const damping = SATURATION * (1 - LENGTH_WEIGHT + (LENGTH_WEIGHT * counts.size) / usualSize);
      const score = found.reduce((sum, { term, worth }) => {
        const count = counts.get(term) ?? 0;
        return sum + (worth * count) / (count + damping);
      }, 0);
      return found.length === 0
        ? []
        : { section, score: weight * score, terms: found.map(({ term }) => term) };
    });
    return answers.toSorted((a, b) => b.score - a.score);
  };
}
