import { OutcomeUnknownError, type Answered } from '../../client/outcome';
import { quantityText } from '../format/figures';
import { inWords, namesText, problemText } from '../format/words';
import { UnsettledError } from './sender';

/** After this many requests in a row that the server hasn't served, the cause is unlikely to be in the rows. */
const MAX_UNSERVED = 3;
/** Refusals that any other row would get, too. */
const GENERAL_REFUSALS = new Set(['UNAUTHENTICATED', 'RATE_LIMITED', 'OVERLOADED', 'ORDERS_MISSING']);

export type Counts = Readonly<Record<'total' | 'done' | 'refused' | 'unknown', number>>;

interface Options<R> {
  readonly nameOf: (row: R) => string;
  /** With it, unserved requests stop only the rows of their own account. */
  readonly accountOf?: (row: R) => string;
  /** True if no row may overtake an earlier one. The first unserved request then stops the rest. */
  readonly isOrdered?: boolean;
  /** Stops before the next row. */
  readonly signal?: AbortSignal;
  readonly onProgress?: (counts: Counts) => void;
}

interface Refused {
  readonly name: string;
  readonly why: string;
}

/**
 * Sends a request for one row after another. A refusal that concerns one row holds up no other.
 * @throws {Error} unless all are known to be done
 */
export async function doEach<R>(
  rows: readonly R[],
  run: (row: R) => Promise<Answered<'data', unknown>>,
  {
    nameOf,
    accountOf,
    isOrdered,
    signal = new AbortController().signal,
    onProgress = () => undefined,
  }: Options<R>,
): Promise<Answered<'data', number>> {
  const refused: Refused[] = [];
  const unknown: string[] = [];
  const unserved = countUnserved(accountOf, isOrdered);
  let done = 0;
  const counts = (): Counts => ({
    total: rows.length,
    done,
    refused: refused.length,
    unknown: unknown.length,
  });
  onProgress(counts());
  for (const row of rows) {
    if (signal.aborted) break;
    if (unserved.stops(row)) continue;
    const answer = await run(row).catch(asUnanswered);
    if (answer === undefined) unknown.push(nameOf(row));
    else if (answer.refusal === undefined) done += 1;
    else refused.push({ name: nameOf(row), why: problemText(answer.refusal) });
    unserved.note(row, answer);
    onProgress(counts());
  }
  if (done === rows.length) return { data: done };
  throw new Error(endText(counts(), refused, unknown));
}

/**
 * Sends the rows in batches, and stops at the first one that is refused as a whole or gets no answer.
 * @throws {Error} unless all are known to be done
 */
export async function doInBatches<R>(
  rows: readonly R[],
  size: number,
  run: (batch: R[]) => Promise<Answered<'data', { readonly refusals: readonly { detail: string }[] }>>,
  signal?: AbortSignal,
): Promise<Answered<'data', number>> {
  const reasons: string[] = [];
  let [done, unknown] = [0, 0];
  for (let start = 0; start < rows.length && signal?.aborted !== true; start += size) {
    const batch = rows.slice(start, start + size);
    const answer = await run(batch).catch(asUnanswered);
    if (answer === undefined) {
      unknown = batch.length;
      break;
    }
    const { data, refusal } = answer;
    if (refusal !== undefined) {
      reasons.push(...batch.map(() => problemText(refusal)));
      break;
    }
    reasons.push(...data.refusals.map(({ detail }) => inWords(detail)));
    done += batch.length - data.refusals.length;
  }
  if (done === rows.length) return { data: done };
  const sentences = [summaryOf({ total: rows.length, done, refused: reasons.length, unknown })];
  if (reasons.length > 0) sentences.push(`The first refusal: ${reasons[0]}.`);
  if (unknown > 0) sentences.push('Those without an answer may be done all the same.');
  throw new Error(sentences.join(' '));
}

/** Counts each account's unserved requests since its last served one. */
function countUnserved<R>(
  accountOf: (row: R) => string = () => '',
  isOrdered = false,
): {
  readonly stops: (row: R) => boolean;
  readonly note: (row: R, answer: Answered<'data', unknown> | undefined) => void;
} {
  const counts = new Map<string, number>();
  const before = (row: R): number => counts.get(accountOf(row)) ?? 0;
  return {
    stops: (row) => before(row) === (isOrdered ? 1 : MAX_UNSERVED),
    note: (row, answer) => {
      counts.set(accountOf(row), isServed(answer) ? 0 : before(row) + 1);
    },
  };
}

function asUnanswered(error: unknown): undefined {
  if (!(error instanceof OutcomeUnknownError || error instanceof UnsettledError)) throw error;
}

function isServed(answer: Answered<'data', unknown> | undefined): boolean {
  return answer !== undefined && !GENERAL_REFUSALS.has(answer.refusal?.code ?? '');
}

/** `1 of 4 done, 1 refused, 2 without an answer` */
export function countsText({ total, done, refused, unknown }: Counts): string {
  const text = (count: number): string => quantityText(String(count));
  const parts = [`${text(done)} of ${text(total)} done`];
  if (refused > 0) parts.push(`${text(refused)} refused`);
  if (unknown > 0) parts.push(`${text(unknown)} without an answer`);
  return parts.join(', ');
}

function summaryOf(counts: Counts): string {
  const isStopped = counts.done + counts.refused + counts.unknown < counts.total;
  return `${isStopped ? 'stopped' : 'ended'} with ${countsText(counts)}.`;
}

function endText(counts: Counts, [first, ...others]: readonly Refused[], unknown: readonly string[]): string {
  const sentences = [summaryOf(counts)];
  if (first !== undefined) sentences.push(`It was refused for ${first.name}: ${first.why}.`);
  if (others.length > 0)
    sentences.push(`It was also refused for ${namesText(others.map(({ name }) => name))}.`);
  if (unknown.length > 0)
    sentences.push(`There was no answer for ${namesText(unknown)}, which may be done all the same.`);
  return [...sentences, 'Run it again for the rest.'].join(' ');
}
