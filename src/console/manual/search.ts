import MiniSearch, { type Query, type SearchOptions } from 'minisearch';
import { addressOf, CONTRIBUTOR_PAGES, SETTINGS } from './contents';
import { createRanking, type Ranking } from './questions';
import { isSynonym, phrasesOf, termOf, termsOf, tokensOf, wordsOf } from './terms';

const MAX_RESULTS = 20;
const EXCERPT_LENGTH = 220;
const EXCERPT_LEAD = 40;
/** The pages for contributors mention everything, but rarely have a user's answer. */
const CONTRIBUTOR_WEIGHT = 0.3;
/** Lists of names have short sections, which score high. A question is usually better answered by a guide. */
const LIST_WEIGHT = 0.8;
const LISTS = ['docs/commands.md', 'docs/errors.md', 'docs/metrics.md', 'docs/glossary.md', SETTINGS];
/** The changelog comes last, but keeps a few places, because it may be all that has the words. */
const CHANGELOG_PLACES = 3;
const BOOST = { heading: 3, alerts: 3, keywords: 2, place: 2 };
const QUESTION = /^\s*(how|what|when|where|which|who|why|can|do|does|is|are|will|should)\s|\?\s*$/i;

/** A section that the search can find. */
export interface Entry {
  readonly address: string;
  /** Its page and chapter. */
  readonly place: string;
  readonly heading: string;
  /** The alerts whose runbook it is. */
  readonly alerts: readonly string[];
  /** Its entries in the subject index. */
  readonly keywords?: readonly string[];
  readonly text: string;
}

export interface Result extends Entry {
  /** The words that have matched, in lower case. They have only letters and digits. */
  readonly terms: readonly string[];
  /** The kind of match: all words of the query, the most telling words of a question, similar words, or only some words. */
  readonly match: 'all' | 'question' | 'similar' | 'some';
}

export type Search = (query: string) => Result[];

type Way = readonly [Result['match'], SearchOptions];

/** If one way finds nothing, the next one allows typing errors, and the last one missing words. */
const WAYS: readonly Way[] = [
  ['all', { combineWith: 'AND' }],
  ['similar', { combineWith: 'AND', fuzzy: fuzzinessOf }],
  ['some', { combineWith: 'OR' }],
];

/** The terms of two rows of synonyms differ in one character, which is no typing error. */
function fuzzinessOf(term: string): number | false {
  return !isSynonym(term) && 0.2;
}

function weightOf(address: string, listWeight = 1): number {
  const isOn = (file: string): boolean => address.startsWith(`${addressOf(file)}#`);
  if (address.startsWith('/docs/files/') || CONTRIBUTOR_PAGES.some(isOn)) return CONTRIBUTOR_WEIGHT;
  return LISTS.some(isOn) ? listWeight : 1;
}

/** Asks for each word or its synonym. The last word may be half typed. */
function queriesOf(query: string): Query[] {
  const phrases = phrasesOf(query).filter((phrase) => tokensOf(phrase).some((word) => termOf(word) !== null));
  return phrases.map(({ words, synonym }, place) => {
    const prefix = place === phrases.length - 1;
    const typed: Query = { combineWith: 'AND', queries: [...words], prefix };
    return synonym === undefined ? typed : { combineWith: 'OR', queries: [typed, synonym] };
  });
}

/** Returns the words of a section that were indexed under one of the terms. */
function wordsMatching(
  { heading, alerts, keywords = [], place, text }: Entry,
  terms: readonly string[],
): string[] {
  const isMatch = (word: string): boolean => termsOf(word).some((term) => terms.includes(term));
  const words = phrasesOf([heading, ...alerts, ...keywords, place, text].join(' ')).flatMap((phrase) =>
    phrase.synonym !== undefined && terms.includes(phrase.synonym)
      ? phrase.words.filter((word) => termOf(word) !== null)
      : phrase.words.filter(isMatch),
  );
  return [...new Set(words.map((word) => word.toLowerCase()))];
}

/** Ignores case and punctuation, and the program's name before a command. */
function keyOf(name: string): string {
  return wordsOf(name.toLowerCase().replace(/^\s*(npx )?tekil /, '')).join('');
}

/** A section that has the query as its name comes first, however often others mention it. */
function rankOf({ heading, alerts }: Entry, query: string): number {
  const names = [heading, ...alerts];
  if (names.includes(query.trim())) return 2;
  return names.map(keyOf).includes(keyOf(query)) ? 1 : 0;
}

/** An error code, a setting or a command. Unlike a heading of plain words, nobody types one by chance. */
const IDENTIFIER = /^([A-Z][A-Z\d_]{3,}|tekil [a-z -]+)$/;

/** Finds the sections whose alert or identifier is in a question, the longest name first. */
function findMentioned(entries: readonly Entry[], query: string): Result[] {
  const question = ` ${(query.match(/[\w-]+/g) ?? []).join(' ')} `;
  const lowerQuestion = question.toLowerCase();
  // `EXPIRED` in lower case is a plain word.
  const isMentioned = (name: string): boolean =>
    /^[A-Z]+$/.test(name)
      ? question.includes(` ${name} `)
      : lowerQuestion.includes(` ${name.toLowerCase()} `);
  return entries
    .flatMap((entry) =>
      [...entry.alerts, ...(IDENTIFIER.test(entry.heading) ? [entry.heading] : [])]
        .filter(isMentioned)
        .map((name) => ({ entry, name })),
    )
    .toSorted((a, b) => b.name.length - a.name.length)
    .map(({ entry, name }) => ({ ...entry, terms: wordsOf(name).flatMap(termsOf), match: 'all' }));
}

const CHANGELOG = addressOf('CHANGELOG.md');
const isChange = ({ address }: Entry): boolean => address.startsWith(CHANGELOG);

/** Returns a search for each of the `WAYS`. */
function createWordSearches(entries: readonly Entry[]): Search[] {
  const index = new MiniSearch<Entry>({
    idField: 'address',
    fields: ['heading', 'alerts', 'keywords', 'place', 'text'],
    tokenize: (text) => phrasesOf(text).flatMap(tokensOf),
    processTerm: termsOf,
    searchOptions: {
      tokenize: (word) => [word],
      processTerm: termOf,
      boost: BOOST,
      boostDocument: (address: string) => weightOf(address),
    },
  });
  index.addAll(entries);
  const byAddress = new Map<unknown, Entry>(entries.map((entry) => [entry.address, entry]));
  return WAYS.map(
    ([match, way]) =>
      (query) =>
        index.search({ ...way, queries: queriesOf(query) }).flatMap(({ id, terms }) => {
          const entry = byAddress.get(id);
          return entry === undefined ? [] : { ...entry, terms, match };
        }),
  );
}

/** An answer rarely has every word of its question, while a long section can have them all by chance. */
function createQuestionSearch(entries: readonly Entry[]): Search {
  let rank: Ranking<Entry> | undefined;
  return (question) => {
    // Whoever looks up an alert doesn't wait for this index.
    rank ??= createRanking(entries, ({ address }) => weightOf(address, LIST_WEIGHT));
    return rank(question).map(({ section, terms }) => ({ ...section, terms, match: 'question' }));
  };
}

export function createSearch(entries: readonly Entry[]): Search {
  const forWords = createWordSearches(entries);
  const forQuestions = [createQuestionSearch(entries), ...forWords];
  return (query) => {
    let [answers, changes]: [Result[], Result[]] = [[], []];
    for (const search of QUESTION.test(query) ? forQuestions : forWords) {
      const results = search(query);
      if (changes.length === 0) changes = results.filter(isChange);
      answers = results.filter((result) => !isChange(result));
      if (answers.length > 0) break;
    }
    const ranked = [...findMentioned(entries, query), ...answers]
      .map((result) => ({ ...result, rank: rankOf(result, query) }))
      .toSorted((a, b) => b.rank - a.rank)
      .slice(0, 2 * MAX_RESULTS)
      .filter((result, place, all) => all.findIndex(({ address }) => address === result.address) === place);
    const places = MAX_RESULTS - Math.min(changes.length, CHANGELOG_PLACES);
    return [...ranked.slice(0, places), ...changes]
      .slice(0, MAX_RESULTS)
      .map((result) => ({ ...result, terms: wordsMatching(result, result.terms) }));
  };
}

/** The line above the results. It says so if they are not for the words that were typed. */
export function summaryOf(query: string, results: readonly Result[]): string {
  if (query === '') return 'Type an alert, an error code, a setting, a command or a question.';
  const nothing = `Nothing was found for “${query}”.`;
  const [first] = results;
  if (first === undefined) return nothing;
  const count = results.length === 1 ? '1 result' : `${results.length} results`;
  if (results.some(({ match }) => match === 'all' || match === 'question')) return count;
  if (first.match === 'some') return `${nothing} Showing ${count} with some of these words.`;
  const typed = wordsOf(query).flatMap((word) => termOf(word) ?? []);
  const similar = first.terms.find((term) => !typed.some((word) => term.startsWith(word))) ?? first.terms[0];
  return `${nothing} Showing ${count} for similar words, such as “${similar}”.`;
}

/** Splits a text so that every second part is one of the terms. */
export function splitAtTerms(text: string, terms: readonly string[]): string[] {
  return text.split(new RegExp(`(?<![a-z\\d])(${terms.join('|')})(?![a-z\\d])`, 'i'));
}

/** Returns the text around the query, or else around its first word. A section that was found by its name shows its beginning. */
export function excerptOf(result: Result, query: string): string {
  const { text, terms } = result;
  const whole = text.toLowerCase().indexOf(query.trim().toLowerCase());
  const place = whole === -1 ? (splitAtTerms(text, terms)[0] ?? '').length : whole;
  const isFromStart = place <= EXCERPT_LEAD || place === text.length || rankOf(result, query) > 0;
  const start = isFromStart ? 0 : text.lastIndexOf(' ', place - EXCERPT_LEAD) + 1;
  const end = start + EXCERPT_LENGTH;
  return `${start > 0 ? '… ' : ''}${text.slice(start, end)}${end < text.length ? '…' : ''}`;
}
