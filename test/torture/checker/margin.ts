import Big from 'big.js';
import type { ClientAnswer, Violation } from './check';
import { AUDITED, CLOSING_RULES, type Audit, type Decision, type Rules } from './closing-orders';
import type { Evidence, Row } from './evidence';
import type { Case } from './judge';
import { checkOutcomes } from './margin-outcomes';
import { MARGIN, SAVINGS } from './money';
import { readingsOf, type Period } from './readings';
import {
  highestOf,
  holdingsOf,
  leastBestSurplus,
  marginOf,
  MAX_BOOKING_MS,
  mostSurplus,
  reachOf,
  signOf,
  sumOf,
  TOLERANCE,
  unfilledOf,
  ZERO,
  type MarginRun,
  type Moment,
} from './valuation';

/**
 * Judges each decision about a margin account by the quotes that the feed has sent, and by the venue's ledger.
 *
 * A run leaves its quotes, and the times of Tekil's samples, rounds and claims, in margin.json.
 */

interface Records {
  readonly evidence: Evidence;
  /** The accepted orders, oldest first. */
  readonly orders: readonly Case[];
  readonly answers: readonly ClientAnswer[];
  readonly run: MarginRun;
}

export function checkMargin(
  evidence: Evidence,
  cases: readonly Case[],
  answers: readonly ClientAnswer[],
  run: MarginRun,
): Violation[] {
  const orders = cases
    .filter(({ row }) => row['status'] !== 'REFUSED')
    .toSorted((a, b) => Number(a.row['number']) - Number(b.row['number']));
  const known = new Set(orders.map(({ row }) => row['order']));
  const strays = evidence.closeOuts.filter(({ order }) => !known.has(order));
  const records = { evidence, orders, answers, run };
  return [
    ...orders.flatMap(({ row }) => checkOrder(records, row)),
    ...strays.map(({ order = '' }) => ({ rule: AUDITED, detail: 'no such order', order })),
    ...checkWithdrawals(records),
    ...checkLevels(records),
    ...checkCancels(records),
    ...checkOutcomes(run),
  ];
}

function momentOf(
  { evidence, orders, run }: Records,
  accountId: string,
  { fromMs, toMs }: Period,
  isEarlier: (row: Row) => boolean,
): Moment {
  const earlier = orders.filter(({ row }) => row['account'] === accountId && isEarlier(row));
  return { evidence, run, accountId, fromMs, toMs, earlier };
}

const answeredMsOf = ({ answers }: Records, name: string | undefined): number | undefined =>
  answers.find(({ order, status }) => order === name && status === 201)?.atMs;

function checkOrder(records: Records, row: Row): Violation[] {
  const { evidence, answers, run } = records;
  const { order = '' } = row;
  const account = run.accounts.find(({ accountId }) => accountId === row['account']);
  const isClosing = row['closesOut'] === 'true';
  if (account === undefined && !isClosing && !order.includes('/close-out:')) return [];
  const fromMs = Number(row['acceptedMs']);
  // A client's order gets its time before it is checked.
  const period = run.trace.closings.find((each) => each.order === order) ?? {
    fromMs,
    toMs: answeredMsOf(records, order) ?? fromMs,
  };
  const decision: Decision = {
    ...momentOf(records, row['account']!, period, ({ number }) => Number(number) < Number(row['number'])),
    row,
    account,
    isRequested: answers.some((answer) => answer.order === order),
    audits: evidence.closeOuts
      .filter((each) => each['order'] === order)
      .map(({ claim = '' }) => JSON.parse(claim) as Audit),
  };
  return Object.entries(isClosing ? CLOSING_RULES : ORDER_RULES).flatMap(([rule, faultOf]) => {
    const detail = faultOf(decision);
    return detail === undefined ? [] : [{ rule, detail, order }];
  });
}

const ORDER_RULES: Rules = {
  [AUDITED]: ({ isRequested, audits }) =>
    isRequested && audits.length === 0 ? undefined : 'it is not marked as a closing order',

  'no accepted order needs more than the equity': (decision) => {
    const { side = '', quantity = '', symbol = '' } = decision.row;
    const addsNoMargin = holdingsOf(decision, symbol).some(
      (holding) =>
        holding.held.abs().gte(quantity) &&
        reachOf(decision, symbol, side, holding).plus(quantity).lte(holding.held.abs()),
    );
    if (addsNoMargin) return undefined;
    if (readingsOf(decision.run, symbol, decision).length === 0) return `${symbol} had no good price`;
    const most = mostSurplus(decision, MARGIN.initialRate, decision.row);
    return most.gte(`-${TOLERANCE}`)
      ? undefined
      : `${side} ${quantity} lacks at least ${most.neg().toFixed()}`;
  },
};

/** A withdrawal is checked before its entry gets its time. With the samples that count anyway, this outlasts a frozen process. */
const MAX_CHECK_LEAD_MS = 5_000;

function checkWithdrawals(records: Records): Violation[] {
  const { evidence, run } = records;
  return evidence.entries.flatMap(({ kind, account = '', amount = '', reference, recordedMs }, index) => {
    if (kind !== 'WITHDRAWAL' || !run.accounts.some(({ accountId }) => accountId === account)) return [];
    const name = `${SAVINGS}/${reference}`;
    const period = {
      fromMs: Number(recordedMs) - MAX_CHECK_LEAD_MS,
      toMs: answeredMsOf(records, name) ?? Infinity,
    };
    const before = { ...records, evidence: { ...evidence, entries: evidence.entries.slice(0, index) } };
    const moment = momentOf(
      before,
      account,
      period,
      ({ order }) => (answeredMsOf(records, order) ?? Infinity) < period.fromMs,
    );
    const most = mostSurplus(moment, MARGIN.initialRate);
    if (most.plus(amount).gte(`-${TOLERANCE}`)) return [];
    const detail = `${account} got ${Big(amount).neg().toFixed()}, and had at most ${most.toFixed()} available`;
    return [{ rule: 'no withdrawal takes more than is available', detail, order: name }];
  });
}

function checkLevels(records: Records): Violation[] {
  return records.run.trace.levels.flatMap((change) => {
    const { account, before, level, toMs } = change;
    const moment = momentOf(records, account, change, () => false);
    const detail = `${account} went from ${before} to ${level} at ${new Date(toMs).toISOString()}`;
    if (before === 'OK' || level === 'CLOSE_OUT') {
      const least = leastBestSurplus(
        moment,
        level === 'CLOSE_OUT' ? MARGIN.maintenanceRate : MARGIN.initialRate,
      );
      const rule = 'a level gets worse only if the best case agrees';
      return least.lt(TOLERANCE)
        ? []
        : [{ rule, detail: `${detail}, with at least ${least.toFixed()} to spare` }];
    }
    const mayBeFlat = MARGIN.symbols.every((symbol) =>
      holdingsOf(moment, symbol).some(({ held }) => held.eq(ZERO)),
    );
    const most = mostSurplus(moment, level === 'OK' ? MARGIN.initialRate : MARGIN.maintenanceRate);
    return mayBeFlat || most.gte(`-${TOLERANCE}`)
      ? []
      : [{ rule: 'a level gets better only at a price', detail }];
  });
}

function checkCancels(records: Records): Violation[] {
  const { orders, run } = records;
  return run.trace.cancels.flatMap(({ order, fromMs, toMs }) => {
    const row = orders.find((each) => each.row['order'] === order)?.row;
    if (row === undefined) return [];
    const { account = '', symbol, side } = row;
    const isClaimed = run.trace.claims.some(
      (claim) =>
        claim.account === account && claim.symbol === symbol && claim.side === side && claim.toMs <= toMs,
    );
    // A cancel is recorded after the transaction that has planned it.
    const period = { fromMs: fromMs - MAX_BOOKING_MS, toMs };
    const moment = momentOf(records, account, period, ({ acceptedMs }) => Number(acceptedMs) <= toMs);
    const detail = isClaimed ? undefined : faultOfCancel(moment, row);
    return detail === undefined
      ? []
      : [{ rule: 'a close-out cancels only what is claimed or adds margin', detail, order }];
  });
}

function faultOfCancel(moment: Moment, { symbol = '', side }: Row): string | undefined {
  const { earlier, run, accountId } = moment;
  if (!run.accounts.some((each) => each.accountId === accountId && each.closesOut))
    return 'its account has not opted in';
  const beside = earlier.filter(({ row }) => row['symbol'] === symbol && row['side'] === side);
  // After a bust, the venue may work an order again.
  const mayAddMargin = holdingsOf(moment, symbol).some(({ held, amended }) =>
    held
      .times(signOf(side))
      .plus(unfilledOf(beside, { fills: amended }))
      .gt(held.abs()),
  );
  if (!mayAddMargin) return 'it adds no margin';
  // The initial margin at the highest quote is more than the maintenance margin at any limit, with its commission.
  const ordered = earlier.map((order) => {
    const { symbol: own = '' } = order.row;
    const price = highestOf([ZERO, ...readingsOf(run, own, moment).map(({ ask }) => Big(ask))]);
    const rests = holdingsOf(moment, own).map(({ amended }) => unfilledOf([order], { fills: amended }));
    return marginOf(highestOf(rests), price, MARGIN.initialRate);
  });
  return leastBestSurplus(moment, MARGIN.maintenanceRate).lt(sumOf(ordered))
    ? undefined
    : 'the best case covers all orders';
}
