import MiniSearch, { type SearchOptions } from 'minisearch';
import { addressOf } from './contents';

const MAX_RESULTS = 20;
const EXCERPT_LENGTH = 220;
const EXCERPT_LEAD = 40;
/** The changelog and the pages for developers mention everything, but rarely have a user's answer. */
const WEIGHT_OUTSIDE_DOCS = 0.3;
/** The changelog comes last, but keeps a few places, because it may be all that has the words. */
const CHANGELOG_PLACES = 3;
const FILLERS = new Set(
  'a about an and are can do does how i in is it my npx of should the to we what when where which why'.split(
    ' ',
  ),
);

/** A section that the search can find. */
export interface Entry {
  readonly address: string;
  /** Its page and chapter. */
  readonly place: string;
  readonly heading: string;
  /** The alerts whose runbook it is. */
  readonly alerts: readonly string[];
  readonly text: string;
}

export interface Result extends Entry {
  /** The words that have matched, in lower case. They have only letters and digits. */
  readonly terms: readonly string[];
  /** The kind of match: all words of the query, similar words, or only some of them. */
  readonly match: 'all' | 'similar' | 'some';
}

export type Search = (query: string) => Result[];

/** If one way finds nothing, the next one allows typing errors, and the last one missing words. */
const WAYS: readonly (readonly [Result['match'], SearchOptions])[] = [
  ['all', { combineWith: 'AND' }],
  ['similar', { combineWith: 'AND', fuzzy: 0.2 }],
  ['some', { combineWith: 'OR' }],
];

function wordsOf(text: string): string[] {
  return text.match(/[\p{L}\p{N}]+/gu) ?? [];
}

function termOf(word: string): string | null {
  const term = word.toLowerCase();
  return FILLERS.has(term) ? null : term;
}

/** `ProcessDown` is also found by each of its parts. */
function termsOf(word: string): string[] {
  return [...new Set([word, ...word.split(/(?<=[a-z])(?=[A-Z])/)])].flatMap((part) => termOf(part) ?? []);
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
    .map(({ entry, name }) => ({ ...entry, terms: wordsOf(name.toLowerCase()), match: 'all' }));
}

const isChange = ({ address }: Entry): boolean => address.startsWith(addressOf('CHANGELOG.md'));

export function createSearch(entries: readonly Entry[]): Search {
  const index = new MiniSearch<Entry>({
    idField: 'address',
    fields: ['heading', 'alerts', 'place', 'text'],
    tokenize: wordsOf,
    processTerm: termsOf,
    searchOptions: {
      processTerm: termOf,
      prefix: true,
      boost: { heading: 3, alerts: 3 },
      boostDocument: (address: string) => (address.startsWith('/docs/files/') ? WEIGHT_OUTSIDE_DOCS : 1),
    },
  });
  index.addAll(entries);
  const byAddress = new Map<unknown, Entry>(entries.map((entry) => [entry.address, entry]));
  return (query) => {
    let [answers, changes]: [Result[], Result[]] = [[], []];
    for (const [match, way] of WAYS) {
      const results = index.search(query, way).flatMap(({ id, terms }) => {
        const entry = byAddress.get(id);
        return entry === undefined ? [] : { ...entry, terms, match };
      });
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
    return [...ranked.slice(0, places), ...changes].slice(0, MAX_RESULTS);
  };
}

/** The line above the results. It says so if they are not for the words that were typed. */
export function summaryOf(query: string, results: readonly Result[]): string {
  if (query === '') return 'Type an alert, an error code, a setting, a command or any words.';
  const nothing = `Nothing was found for “${query}”.`;
  const [first] = results;
  if (first === undefined) return nothing;
  const count = results.length === 1 ? '1 result' : `${results.length} results`;
  if (results.some(({ match }) => match === 'all')) return count;
  if (first.match === 'some') return `${nothing} Showing ${count} with some of these words.`;
  const typed = wordsOf(query).flatMap((word) => termOf(word) ?? []);
  const similar = first.terms.find((term) => !typed.some((word) => term.startsWith(word)));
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
