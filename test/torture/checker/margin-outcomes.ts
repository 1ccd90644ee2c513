import Big from 'big.js';
import type { Violation } from './check';
import { OPEN } from './judge';
import { MARGIN } from './money';
import { midOf, opensGate, recentQuotes, type Quote } from './readings';
import type { BookedOrder, BookedPosition, Books } from './trace';
import { highestOf, profitOf, sumOf, surplusOf, ZERO, type MarginRun } from './valuation';

/**
 * Judges what must have happened to margin accounts. A busy machine can delay anything, so no rule has a time limit: it counts Tekil's
 * own rounds, or holds once the system is at rest.
 */

/** The quotes at which a symbol may be valued. */
type QuotesOf = (symbol: string) => readonly Quote[];

const COMES = 'a close-out that is due comes';
const LEVELS = ['OK', 'MARGIN_CALL', 'CLOSE_OUT'];
/** Each of two claims may wait five seconds for its cancels. */
const MAX_IDLE_ROUNDS = 15;
const ROUND_MS = 1_000;
/** A sample is good for three seconds, and a round is recorded a little before or after its plan. */
const FRESH_SAMPLE_MS = 2_000;
const PAUSE_MS = { first: 5_000, longest: 60_000 };
/** The most that the venue's prices differ, times the largest position: fills on their way may gain this much. */
const MAX_UNBOOKED_GAIN = '110';
/** Less than a lot at each of two venues can't be closed. */
const MIN_CLOSABLE = '2';
/** The spread of EURUSD can move the best case of an account in EUR by this much. */
const LEEWAY = '1';
const RECOVERED_RATE = Big(MARGIN.initialRate).times('1.05');

export function checkOutcomes(run: MarginRun): Violation[] {
  const late = idleRoundsOf(run)
    .filter(({ rounds }) => rounds > MAX_IDLE_ROUNDS)
    .map(({ accountId, rounds }) => ({
      rule: COMES,
      detail: `${accountId} had no obstacle and no order in ${rounds} rounds`,
    }));
  const atRest = run.trace.present.flatMap((books) =>
    Object.entries(RESTING_RULES).flatMap(([rule, faultOf]) => {
      const fault = faultOf(books, run);
      return fault === undefined ? [] : [{ rule, detail: `${books.account}: ${fault}` }];
    }),
  );
  return [...late, ...atRest];
}

/** For each account, the most rounds in a row that could have closed a holding, and placed no order. */
export function idleRoundsOf(run: MarginRun): { accountId: string; rounds: number }[] {
  // Operators split EURUSD all the time, which leaves it without a price.
  const accounts = run.accounts.filter(({ currency }) => currency === 'USD');
  return accounts.map(({ accountId }) => {
    let [rounds, streak, countedMs, placed] = [0, 0, 0, 0];
    for (const books of run.trace.rounds.filter(({ account }) => account === accountId)) {
      const closing = books.orders.filter(({ closesOut }) => closesOut).length;
      if (closing > placed || !couldClose(books, run)) streak = 0;
      else if (books.toMs >= countedMs + ROUND_MS) [streak, countedMs] = [streak + 1, books.toMs];
      [rounds, placed] = [Math.max(rounds, streak), closing];
    }
    return { accountId, rounds };
  });
}

function couldClose(books: Books, run: MarginRun): boolean {
  const { level, obstacle, positions, toMs } = books;
  const isHalted = run.halts.some(
    (halt) =>
      halt.askedMs <= toMs &&
      halt.resumedMs >= toMs &&
      positions.some(({ symbol }) => symbol === halt.symbol),
  );
  if (level !== 'CLOSE_OUT' || isHalted || obstacle.includes('refused')) return false;
  // A holding that waits for a cancel spares the same symbol at the other venue, which `dueHoldings` doesn't tell apart.
  const hasPendingCancel = books.orders.some(({ hasCancel, status }) => hasCancel && OPEN.has(status));
  if (hasPendingCancel && obstacle.includes('would be enough')) return false;
  return dueHoldings(books, run, (symbol) => recentQuotes(run, symbol, { fromMs: toMs, toMs })).some(
    ({ symbol }) =>
      run.trace.samples.some(
        (each) => each.symbol === symbol && each.toMs < toMs && each.fromMs > toMs - FRESH_SAMPLE_MS,
      ),
  );
}

const isLong = ({ held }: BookedPosition): boolean => Big(held).gt(ZERO);
const bestEndOf = (position: BookedPosition, { bid, ask }: Quote): string => (isLong(position) ? ask : bid);
const exitsOf = ({ orders }: Books, position: BookedPosition): BookedOrder[] =>
  orders.filter(
    ({ symbol, side }) => symbol === position.symbol && side === (isLong(position) ? 'sell' : 'buy'),
  );
const lastQuoteOf = ({ quotes }: MarginRun, symbol: string): Quote =>
  quotes.findLast((each) => each.symbol === symbol)!;
const lastGoodQuotes = ({ quotes }: MarginRun, symbol: string): Quote[] =>
  quotes.filter((each) => each.symbol === symbol && opensGate(each)).slice(-1);

/** The band of a symbol without quotes stays that of its last two readings, which may differ. */
const bandQuotes = (run: MarginRun, symbol: string, toMs: number): Quote[] => [
  ...lastGoodQuotes(run, symbol),
  ...(opensGate(lastQuoteOf(run, symbol)) ? [] : recentQuotes(run, symbol, { fromMs: toMs, toMs })),
];

/** The gain of a doubtful position: at the better end of its band, moved in the client's favour by its margin rate, or at a newer fill. */
function doubtfulGain(position: BookedPosition, quotes: readonly Quote[]): Big {
  const factor = Big(MARGIN.initialRate)
    .times(isLong(position) ? '1' : '-1')
    .plus('1');
  return highestOf([
    ZERO,
    ...quotes.filter(opensGate).map((quote) => profitOf(position, factor.times(bestEndOf(position, quote)))),
    ...(position.newerFills ?? []).map((price) => profitOf(position, price)),
  ]);
}

/** The positions without an obstacle that make the best case fail even if the others have no loss and no margin. */
function dueHoldings(books: Books, run: MarginRun, quotesOf: QuotesOf): BookedPosition[] {
  const { account, positions, balance, isStopped } = books;
  if (isStopped || !run.accounts.some(({ accountId, closesOut }) => accountId === account && closesOut))
    return [];
  const gains = positions.map((each) => doubtfulGain(each, quotesOf(each.symbol)));
  const most = sumOf([balance, MAX_UNBOOKED_GAIN, ...gains]);
  return positions.filter((position) => {
    const closable = closableOf(books, position);
    const part = { ...position, held: isLong(position) ? closable : closable.neg() };
    const fails = (quote: Quote): boolean =>
      opensGate(quote) &&
      most.plus(surplusOf(part, bestEndOf(position, quote), MARGIN.maintenanceRate)).lt(ZERO);
    return closable.gte(MIN_CLOSABLE) && quotesOf(position.symbol).every(fails);
  });
}

/** What other orders leave of a position. One that rests is no excuse until its cancel is requested. */
function closableOf(books: Books, position: BookedPosition): Big {
  const exits = exitsOf(books, position);
  const failed = exits.filter(({ closesOut, filled }) => closesOut && ZERO.eq(filled));
  const pauseMs = Math.min(PAUSE_MS.first * 2 ** (failed.length - 1), PAUSE_MS.longest);
  const unfinished = exits.filter(({ isFinished }) => !isFinished);
  if (
    unfinished.some(({ closesOut }) => closesOut) ||
    failed.some(({ changedMs }) => changedMs + pauseMs > books.toMs)
  )
    return ZERO;
  const rivals = unfinished.filter(
    ({ status, type, hasCancel }) => hasCancel || type === 'market' || !OPEN.has(status),
  );
  return Big(position.held)
    .abs()
    .minus(sumOf(rivals.map(({ quantity }) => quantity)));
}

/** The levels that an account may have at the last quotes. Between its best case and its figures, that depends on its past. */
function possibleLevels({ balance, positions, toMs }: Books, run: MarginRun): string[] {
  if (positions.length === 0) return ['OK'];
  const rankOf = (isBest: boolean, leeway: string, callRate: Big | string): number =>
    [callRate, MARGIN.maintenanceRate].filter((rate) => {
      const parts = positions.map((position) => {
        const quote = lastQuoteOf(run, position.symbol);
        if (!opensGate(quote))
          return isBest
            ? doubtfulGain(position, bandQuotes(run, position.symbol, toMs))
            : doubtfulGain({ ...position, newerFills: [] }, lastGoodQuotes(run, position.symbol));
        return surplusOf(position, isBest ? bestEndOf(position, quote) : midOf(quote), rate);
      });
      return sumOf([balance, leeway, ...parts]).lt(ZERO);
    }).length;
  const levels = LEVELS.slice(
    rankOf(true, LEEWAY, MARGIN.initialRate),
    rankOf(false, `-${LEEWAY}`, RECOVERED_RATE) + 1,
  );
  const hasFigures = positions.every(({ symbol }) => opensGate(lastQuoteOf(run, symbol)));
  return levels.map((level) => (hasFigures || level === 'CLOSE_OUT' ? level : 'UNKNOWN'));
}

/** Each rule returns how an account breaks it, or undefined. */
const RESTING_RULES: Readonly<Record<string, (books: Books, run: MarginRun) => string | undefined>> = {
  [COMES]: (books, run) => {
    const [due] = dueHoldings(books, run, (symbol) => [
      lastQuoteOf(run, symbol),
      ...bandQuotes(run, symbol, books.toMs),
    ]);
    return due === undefined
      ? undefined
      : `it still holds ${due.held} ${due.symbol}; ${books.level}, obstacle "${books.obstacle}"`;
  },

  'a stored level is that of a new valuation': (books, run) => {
    const levels = possibleLevels(books, run);
    return levels.includes(books.level) ? undefined : `${books.level}, not ${levels.join(' or ')}`;
  },

  'no task keeps failing for an account': ({ failures }) => failures?.[0],

  'no claim is left': ({ claimed, level, positions, orders }) =>
    claimed.find((symbol) => {
      const isDue = level === 'CLOSE_OUT' && positions.some((each) => each.symbol === symbol);
      return !isDue && !orders.some((each) => each.symbol === symbol && each.closesOut && !each.isFinished);
    }),

  'a position that has lost its stop needs attention': (books) =>
    books.positions.find((position) => {
      const exits = exitsOf(books, position);
      const stops = exits.filter(({ type }) => type === 'stop');
      const isLost = stops.some(
        ({ status, hasCloseOutCancel }) => status === 'CANCELLED' && hasCloseOutCancel,
      );
      return isLost && !stops.some(({ status, hasAttention }) => hasAttention || OPEN.has(status));
    })?.symbol,
};
