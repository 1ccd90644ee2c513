import MiniSearch, { type SearchOptions } from 'minisearch';

const MAX_RESULTS = 20;
const EXCERPT_LENGTH = 220;
const EXCERPT_LEAD = 40;
/** The changelog and the pages for developers mention everything, but rarely have a user's answer. */
const WEIGHT_OUTSIDE_DOCS = 0.3;
const FILLERS = new Set('a an and are can do does how i in is it my npx of the to what why'.split(' '));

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
}

export type Search = (query: string) => Result[];

/** If one way finds nothing, the next one allows typing errors, and the last one missing words. */
const WAYS: readonly SearchOptions[] = [
  { combineWith: 'AND' },
  { combineWith: 'AND', fuzzy: 0.2 },
  { combineWith: 'OR' },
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
    for (const way of WAYS) {
      const results = index.search(query, way).flatMap(({ id, terms }) => {
        const entry = byAddress.get(id);
        return entry === undefined ? [] : { ...entry, terms, rank: rankOf(entry, query) };
      });
      if (results.length > 0) return results.toSorted((a, b) => b.rank - a.rank).slice(0, MAX_RESULTS);
    }
    return [];
  };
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
