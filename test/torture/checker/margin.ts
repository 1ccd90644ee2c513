import Big from 'big.js';
import type { ClientAnswer, Violation } from './check';
import type { Evidence, Row } from './evidence';
import type { Case } from './judge';
import { MARGIN } from './money';
import { fold, type Trade } from './positions';

/**
 * Judges margin accounts by the quotes that the feed has sent, and by the venue's ledger. Each has one symbol, and money in USD. Tekil
 * learns of trades late, so a decision may rest on any state that its books can have had by then. Other rules compare those books with
 * the ledger.
 */

export interface MarginAccount {
  readonly accountId: string;
  readonly symbol: string;
  /** USD, or EUR, which EURUSD converts. */
  readonly currency: string;
  readonly closesOut: boolean;
}

export interface SentQuote {
  readonly symbol: string;
  readonly mid: string;
  /** Its bid was above its ask, which closes the gate. */
  readonly isCrossed: boolean;
  readonly atMs: number;
}

export interface MarginRun {
  readonly accounts: readonly MarginAccount[];
  /** Oldest first. */
  readonly quotes: readonly SentQuote[];
}

/** The new value of a closing order's audit entry. */
interface Claim extends Readonly<Record<'symbol' | 'side' | 'quantity' | 'currency', string>> {
  readonly equity: string;
  readonly initialMargin: string;
  readonly maintenanceMargin: string;
  readonly prices: Readonly<Record<string, string>>;
}

/** An order that Tekil has accepted, and what is known about its account. */
interface Decision {
  readonly row: Row;
  readonly account: MarginAccount | undefined;
  /** The orders of the account that were accepted before. */
  readonly earlier: readonly Case[];
  readonly claims: readonly Claim[];
  readonly isRequested: boolean;
  /** It was decided between these times. */
  readonly fromMs: number;
  readonly toMs: number;
  readonly evidence: Evidence;
  readonly quotes: readonly SentQuote[];
}

/** A position after some of its fills. */
interface Holding {
  readonly fills: readonly Row[];
  readonly held: Big;
  readonly average: Big;
}

/** A sample is good for three seconds. The rest is for the way of a quote to the database on a busy machine. */
const MAX_PRICE_AGE_MS = 8_000;
/** No transaction takes longer, so a fill that was booked this long ago is known. */
const MAX_BOOKING_MS = 30_000;
/** Quotients are rounded to 18 places. */
const TOLERANCE = '1e-12';

export function checkMargin(
  evidence: Evidence,
  cases: readonly Case[],
  answers: readonly ClientAnswer[],
  { accounts, quotes }: MarginRun,
): Violation[] {
  const accepted = cases
    .filter(({ row }) => row['status'] !== 'REFUSED')
    .toSorted((a, b) => Number(a.row['number']) - Number(b.row['number']));
  const known = new Set(accepted.map(({ row }) => row['order']));
  const strays = evidence.closeOuts.filter(({ order }) => !known.has(order));
  const broken = accepted.flatMap(({ row }, index) => {
    const { order = '' } = row;
    const account = accounts.find(({ accountId }) => order.startsWith(`${accountId}/`));
    const isClosing = row['closesOut'] === 'true';
    if (account === undefined && !isClosing && !order.includes('/close-out:')) return [];
    const audits = evidence.closeOuts.filter((each) => each['order'] === order);
    const requests = answers.filter((answer) => answer.order === order);
    const acceptedMs = Number(row['acceptedMs']);
    const answeredMs = requests.find(({ status }) => status === 201)?.atMs;
    const decision: Decision = {
      ...{ row, account, evidence, quotes, isRequested: requests.length > 0 },
      earlier: accepted.slice(0, index).filter((each) => each.row['account'] === row['account']),
      claims: audits.map(({ claim = '' }) => JSON.parse(claim) as Claim),
      fromMs: Math.min(acceptedMs, ...audits.map(({ atMs }) => Number(atMs))),
      // A client's order gets its time before it is checked, and a closing order after its plan.
      toMs: answeredMs ?? acceptedMs,
    };
    return Object.entries(isClosing ? CLOSING_RULES : ORDER_RULES).flatMap(([rule, faultOf]) => {
      const detail = faultOf(decision);
      return detail === undefined ? [] : [{ rule, detail, order }];
    });
  });
  return [...broken, ...strays.map(({ order = '' }) => ({ rule: AUDITED, detail: 'no such order', order }))];
}

type Rules = Readonly<Record<string, (decision: Decision) => string | undefined>>;

const AUDITED = 'an order that no client has sent is a close-out with one audit entry';

const ORDER_RULES: Rules = {
  [AUDITED]: ({ isRequested, claims }) =>
    isRequested && claims.length === 0 ? undefined : 'it is not marked as a closing order',

  'no accepted order needs more than the equity': (decision) => {
    const { side = '', quantity = '', symbol = '' } = decision.row;
    const holdings = holdingsOf(decision);
    const direction = side === 'buy' ? '1' : '-1';
    const reachOf = (holding: Holding): Big =>
      holding.held.times(direction).plus(openQuantity(decision, holding)).plus(quantity);
    if (holdings.some((holding) => reachOf(holding).lte('0'))) return undefined;
    const mids = goodMids(decision, symbol).toSorted((a, b) => Big(a).cmp(b));
    if (mids.length === 0) return `${symbol} had no good price`;
    const balance = highestOf(balancesOf(decision));
    // What is left grows or shrinks with the price, so one of the extremes leaves most.
    const left = [mids[0]!, mids.at(-1)!].flatMap((mid) =>
      holdings.map((holding) =>
        equityOf(balance, holding, mid).minus(worthOf(reachOf(holding), mid).times(MARGIN.initialRate)),
      ),
    );
    const most = highestOf(left);
    return most.gte(`-${TOLERANCE}`)
      ? undefined
      : `${side} ${quantity} lacks at least ${most.neg().toFixed()}`;
  },
};

const CLOSING_RULES: Rules = {
  [AUDITED]: ({ row, claims: [claim, ...others] }) => {
    if (claim === undefined || others.length > 0) return 'it has no audit entry, or several';
    const isSame =
      new RegExp(`/close-out:${claim.symbol}:\\d+$`).test(row['order'] ?? '') &&
      claim.symbol === row['symbol'] &&
      claim.side === row['side'] &&
      Big(claim.quantity).eq(row['quantity'] ?? '');
    return isSame ? undefined : `its audit entry says ${JSON.stringify(claim)}`;
  },

  'only an account that has opted in is closed out': ({ account }) =>
    account?.closesOut === true ? undefined : 'this one has not',

  'a close-out has good prices': (decision) => {
    const { row, account, claims } = decision;
    const symbols = [row['symbol'] ?? '', ...(account?.currency === 'EUR' ? ['EURUSD'] : [])];
    const prices = claims[0]?.prices ?? {};
    const bad = symbols.find(
      (symbol) => !goodMids(decision, symbol).some((mid) => Big(mid).eq(prices[symbol] ?? '0')),
    );
    return bad === undefined ? undefined : `${bad} was not at ${prices[bad]} behind an open gate`;
  },

  'a close-out needs an equity below the maintenance margin': (decision) => {
    const [claim] = decision.claims;
    if (claim === undefined) return undefined;
    const mid = claim.prices[claim.symbol] ?? '0';
    const rate = claim.currency === 'EUR' ? (claim.prices['EURUSD'] ?? '0') : '1';
    const isClaimed = (claimed: string, inUsd: Big): boolean =>
      Big(claimed).times(rate).minus(inUsd).abs().lt(TOLERANCE);
    const balances = balancesOf(decision);
    const isTrue = holdingsOf(decision).some(
      (holding) =>
        holding.held.times(claim.side === 'sell' ? '1' : '-1').gte(claim.quantity) &&
        isClaimed(claim.initialMargin, worthOf(holding.held, mid).times(MARGIN.initialRate)) &&
        isClaimed(claim.maintenanceMargin, worthOf(holding.held, mid).times(MARGIN.maintenanceRate)) &&
        balances.some((balance) => isClaimed(claim.equity, equityOf(balance, holding, mid))),
    );
    if (!isTrue)
      return `the account never had these figures and this much to close: ${JSON.stringify(claim)}`;
    return Big(claim.equity).lt(claim.maintenanceMargin) ? undefined : `it had ${JSON.stringify(claim)}`;
  },

  'a close-out reverses no position': ({ row, earlier }) => {
    const there = earlier.filter((each) => each.row['venue'] === row['venue']);
    // Tekil may not know yet that an opening trade is busted.
    const opened = there
      .flatMap(({ entries }) => entries)
      .flatMap(({ terms, traded, trades }) =>
        terms.side === row['side'] ? trades.map(({ quantity }) => Big(quantity).neg()) : [Big(traded)],
      );
    const left = sumOf(opened);
    return left.gte(row['quantity'] ?? '')
      ? undefined
      : `it closes ${row['quantity']}, and the ledger leaves at most ${left.toFixed()}`;
  },
};

const sumOf = (values: readonly (Big | string)[]): Big =>
  values.reduce<Big>((sum, value) => sum.plus(value), Big('0'));
const highestOf = (values: readonly Big[]): Big => values.reduce((a, b) => (a.gt(b) ? a : b));
const worthOf = (quantity: Big, mid: string): Big => quantity.abs().times(mid).times(MARGIN.multiplier);
const equityOf = (balance: Big, { held, average }: Holding, mid: string): Big =>
  Big(mid).minus(average).times(held).times(MARGIN.multiplier).plus(balance);

/** The mids that a sample can have found behind an open gate. A quote counts until the next one is sent. */
function goodMids({ quotes, fromMs, toMs }: Decision, symbol: string): string[] {
  const sent = quotes.filter((quote) => quote.symbol === symbol && quote.atMs <= toMs);
  return sent
    .filter(
      ({ isCrossed }, index) => !isCrossed && (sent[index + 1]?.atMs ?? toMs) >= fromMs - MAX_PRICE_AGE_MS,
    )
    .map(({ mid }) => mid);
}

function balancesOf({ evidence, row, toMs }: Decision): Big[] {
  const amounts = evidence.entries
    .filter(({ account, recordedMs }) => account === row['account'] && Number(recordedMs) <= toMs)
    .map(({ amount = '' }) => amount);
  return [Big('0'), ...amounts.map((_, index) => sumOf(amounts.slice(0, index + 1)))];
}

/** The position after each fill, with and without each bust and correction. */
function holdingsOf({ evidence, row, fromMs, toMs }: Decision): Holding[] {
  const own = evidence.fills.filter(
    ({ position, bookedMs }) => position === `${row['account']}/${row['symbol']}` && Number(bookedMs) <= toMs,
  );
  let histories: Row[][] = [[]];
  const holdings: Holding[] = [{ fills: [], held: Big('0'), average: Big('0') }];
  for (const [index, fill] of own.entries()) {
    const versions = [fill, ...evidence.amendments.filter(({ id }) => id === fill['id'])];
    histories = histories.flatMap((before) =>
      versions.map((version) => [...before, { ...fill, ...version }]),
    );
    for (const history of histories) {
      const { quantity, average = 0n } = fold(
        history.filter((each) => each['quantity'] !== '0') as (Row & Trade)[],
      );
      const [held, price] = [Big(`${quantity}e-18`), Big(`${average}e-18`)];
      holdings.push({ fills: own.slice(0, index + 1), held, average: price });
    }
  }
  const known = own.filter(({ bookedMs }) => Number(bookedMs) < fromMs - MAX_BOOKING_MS).length;
  return holdings.filter(({ fills }) => fills.length >= known);
}

/** What the earlier orders on the same side could still add to a position, if the venue had them and had not ended them yet. */
function openQuantity({ row, earlier, toMs }: Decision, { fills }: Holding): Big {
  const open = earlier.filter(
    ({ entries: [entry] }) =>
      entry !== undefined && entry.terms.side === row['side'] && (entry.endedAtMs ?? Infinity) > toMs,
  );
  return sumOf(
    open.map(({ row: { order, quantity = '' } }) => {
      const filled = sumOf(
        fills.filter((fill) => fill['order'] === order).map((fill) => fill['quantity'] ?? ''),
      );
      return highestOf([Big(quantity).minus(filled), Big('0')]);
    }),
  );
}
