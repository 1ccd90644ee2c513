import { randomUUID } from 'node:crypto';
import { assert } from '../../domain/assert';
import { decimal, decimalOfDouble, decimalText, largest, smallest } from '../../domain/decimal';
import {
  mayAct,
  planCloseOut,
  UNVALUED,
  type CloseOutPlan,
  type ClosingOrder,
  type Figures,
} from '../../domain/margin/close-out';
import {
  chooseHolding,
  countedAsClosed,
  isUnfinished,
  waitingFor,
  type Holding,
} from '../../domain/margin/holdings';
import { findWait } from '../../domain/margin/pending-cancels';
import type { PriceSnapshot } from '../../domain/margin/valuation';
import { childNumber } from '../../domain/order-groups/group';
import type { Quote } from '../../domain/price';
import { quoteOf } from '../../domain/quote-gate';
import { recordAction, subjectOfOrder } from '../audit-log';
import { storeClosingOrder } from '../closes/closing-order';
import { checkLocks } from '../locks';
import type { GroupParts, Planning } from '../order-groups/advance-group';
import { cancelGroup } from '../order-groups/cancel-group';
import { withQuotes } from '../order-groups/with-quotes';
import { CANCELS_PER_BATCH, recordCancels } from '../orders/cancels';
import { requestTotals } from '../orders/totals';
import type { Pool } from '../pool';
import { together } from '../transaction';
import { storeClaims } from '../order-groups/claims';
import { listEarlierCancels, SENDER } from './earlier-cancels';
import { endRound } from './rounds';
import { readCloseOut, valueCloseOut, type StoredCloseOut, type StoredValuation } from './situation';

/** A round asks the gate about each holding that it tries. */
const MAX_QUOTES = 200;

/**
 * Runs one round of an account's close-out. The transaction that finds a closing order justified also stores it, under the account's
 * lock, so any number of processes may run rounds at once.
 * @param likely symbols about which the gate is asked beforehand, which saves a transaction
 * @returns the symbol that it wanted to close, if any
 */
export async function advanceCloseOut(
  { pool, askGate, rules }: GroupParts,
  accountId: string,
  likely: readonly string[] = [],
): Promise<string | undefined> {
  const { plan, symbol } = await withQuotes(
    pool,
    askGate,
    (connection, verdictOf) => storeRound({ connection, rules, verdictOf }, accountId),
    likely,
    MAX_QUOTES,
  );
  await cancel(pool, accountId, plan);
  await endRound(pool, accountId, plan.obstacles);
  return symbol;
}

interface Round {
  readonly plan: CloseOutPlan;
  readonly symbol: string | undefined;
}

async function storeRound(planning: Planning, accountId: string): Promise<Round> {
  const { connection } = planning;
  const locking = connection.query({
    name: 'lock-close-out',
    text: `select ${checkLocks('$1::text')}`,
    values: [accountId],
  });
  const [, situation] = await together([locking, readCloseOut(connection, accountId)]);
  const round = await tryHoldings(planning, accountId, situation);
  await storeClaims(connection, accountId, round.plan);
  await requestTotals(connection, round.plan.awaited, 'closeOut');
  return round;
}

/** Plans with the fresh quote of the next holding. If the gate or a rule refuses that one, it gets an obstacle, and the next is tried. */
async function tryHoldings(planning: Planning, accountId: string, given: StoredCloseOut): Promise<Round> {
  const { connection, verdictOf } = planning;
  const next = nextHolding(given);
  if (next === undefined)
    return { plan: await planWithoutQuote(planning, accountId, given), symbol: undefined };
  const { symbol } = next;
  const verdict = verdictOf(symbol);
  const situation = { ...given, prices: withQuote(given.prices, symbol, quoteOf(verdict)) };
  const passOver = (obstacle: string): Promise<Round> => {
    const holdings = given.holdings.map((each) => (each === next ? { ...each, obstacle } : each));
    return tryHoldings(planning, accountId, { ...situation, holdings });
  };
  if (verdict === undefined) return passOver('the quote gate does not answer');
  if (verdict.verdict !== 'open') return passOver(refusalIn(symbol, verdict.reason));
  const spared = await spareHoldings(planning, accountId, situation, next);
  if (spared !== undefined) return tryHoldings(planning, accountId, spared);
  const valuation = await valueCloseOut(connection, accountId, situation);
  const plan = planCloseOut(situation, valuation);
  if (plan.place === undefined) return { plan, symbol };
  const { venue, ...unrouted } = plan.place;
  const [earlierCancels, stored] = await together([
    listEarlierCancels(connection, accountId, symbol),
    storeAllowedPart(planning, accountId, given.hasSeveralVenues ? plan.place : unrouted, given),
  ]);
  if (typeof stored === 'string') return passOver(stored);
  const evidence = evidenceOf(situation, valuation, plan, earlierCancels);
  const { equity, maintenanceMargin, currency } = evidence;
  await recordAction(connection, {
    action: 'close out',
    subject: subjectOfOrder({ accountId, clientOrderId: stored.clientOrderId }),
    by: 'tekil',
    reason: `its equity is below its maintenance margin: ${rounded(equity)} against ${rounded(maintenanceMargin)} ${currency}`,
    after: { ...stored, ...evidence },
  });
  return { plan: { ...plan, obstacles: plan.obstacles.concat(waitingFor([stored]) ?? []) }, symbol };
}

function nextHolding(situation: StoredCloseOut): Holding | undefined {
  return mayAct(situation) && situation.isAtLevel ? chooseHolding(situation).next : undefined;
}

/** If the holdings that wait for a cancel would be enough, returns the situation in which the others have an obstacle. */
async function spareHoldings(
  { connection, rules }: Planning,
  accountId: string,
  situation: StoredCloseOut,
  next: Holding,
): Promise<StoredCloseOut | undefined> {
  const wait = findWait(situation, next, rules.answerTimeoutMs);
  if (wait === undefined) return undefined;
  const { bestCase } = await valueCloseOut(connection, accountId, situation, wait.closed);
  const isEnough = bestCase !== null && decimal(bestCase.equity).gte(bestCase.maintenanceMargin);
  return isEnough ? { ...situation, holdings: wait.holdings } : undefined;
}

async function planWithoutQuote(
  { connection }: Planning,
  accountId: string,
  situation: StoredCloseOut,
): Promise<CloseOutPlan> {
  const isToValue =
    mayAct(situation) && (situation.holdings.length > 0 || situation.orders.some(isUnfinished));
  return planCloseOut(
    situation,
    isToValue ? await valueCloseOut(connection, accountId, situation) : UNVALUED,
  );
}

function withQuote(prices: PriceSnapshot, symbol: string, quote: Quote | undefined): PriceSnapshot {
  const price = prices[symbol];
  if (quote === undefined || price?.low == null || price.high == null) return prices;
  const ends = [
    decimal(price.low),
    decimal(price.high),
    decimalOfDouble(quote.bid),
    decimalOfDouble(quote.ask),
  ];
  return {
    ...prices,
    [symbol]: { ...price, low: decimalText(smallest(...ends)), high: decimalText(largest(...ends)) },
  };
}

function evidenceOf(
  situation: StoredCloseOut,
  { currency, figures, bestCase }: StoredValuation,
  { passedOver, cancelled }: CloseOutPlan,
  earlierCancels: readonly string[],
): Figures & { readonly currency: string } & Readonly<Record<string, unknown>> {
  assert(bestCase !== null, 'a closing order has a best case');
  const prices = Object.entries(situation.prices);
  const earlier = [...earlierCancels, ...situation.claims.flatMap((claim) => claim.cancelled)];
  const closed = countedAsClosed(situation);
  return {
    currency,
    ...(figures ?? bestCase),
    prices: Object.fromEntries(
      prices.flatMap(([symbol, { price }]) => (price === null ? [] : [[symbol, price]])),
    ),
    bestCase,
    bands: Object.fromEntries(
      prices.map(([symbol, { low, high, isDoubtful }]) => [symbol, { low, high, isDoubtful }]),
    ),
    ...(closed.length === 0 ? {} : { countedAsClosed: closed }),
    profits: Object.fromEntries(
      situation.holdings.map(({ symbol, profit }) => [symbol, decimalText(decimal(profit))]),
    ),
    passedOver,
    cancelled: [...new Set([...earlier, ...cancelled.map(({ clientOrderId }) => clientOrderId)])],
  };
}

function refusalIn(symbol: string, reason: string | undefined): string {
  return `a closing order in ${symbol} would be refused: ${reason}`;
}

function rounded(amount: string): string {
  return decimal(amount).toFixed(2);
}

/** How often a closing order is cut, because one refusal names only one rule. */
const MAX_CUTS = 2;

/** It names its venue only if there are several. */
type ClosingTerms = Omit<ClosingOrder, 'venue'> & { readonly venue?: string };

/** Stores a closing order, cut to what a rule allows. Returns the order, or why there is none. */
async function storeAllowedPart(
  planning: Planning,
  accountId: string,
  order: ClosingTerms,
  situation: StoredCloseOut,
  cuts = 0,
): Promise<(ClosingTerms & { readonly clientOrderId: string }) | string> {
  const prefix = `close-out:${order.symbol}:`;
  const latest = situation.orders.findLast(
    (each) => each.kind === 'closing' && each.clientOrderId.startsWith(prefix),
  );
  const last = latest === undefined ? 0 : childNumber(latest.clientOrderId);
  const { clientOrderId, stored, result } = await storeClosingOrder(
    planning,
    { accountId, ...order, closeOut: true },
    { prefix, last, nowMs: situation.nowMs, sentBy: { keyId: SENDER } },
  );
  if (!stored) return `a client has just taken the id ${clientOrderId}`;
  if (result.outcome === 'accepted') return { clientOrderId, ...order };
  const quantity = allowedPart(result.refusal, order.quantity);
  return quantity === undefined || cuts === MAX_CUTS
    ? refusalIn(order.symbol, result.reason)
    : storeAllowedPart(planning, accountId, { ...order, quantity }, situation, cuts + 1);
}

function allowedPart(refusal: string | undefined, quantity: string): string | undefined {
  const { allowedQuantity: part } = JSON.parse(refusal ?? '{}') as { allowedQuantity?: string | null };
  return part != null && part !== '0' && decimal(part).lt(quantity) ? part : undefined;
}

/** A replacement locks its order before the account, so this must not run under the account's lock. */
async function cancel(
  pool: Pool,
  accountId: string,
  { cancelledGroups, cancelled }: CloseOutPlan,
): Promise<void> {
  const sentBy = { keyId: SENDER, requestId: randomUUID() };
  for (const { groupId } of cancelledGroups.slice(0, CANCELS_PER_BATCH))
    await cancelGroup(pool, { accountId, groupId }, sentBy);
  const ids = cancelled.slice(0, CANCELS_PER_BATCH).map(({ id }) => id);
  if (ids.length > 0) await recordCancels(pool, ids, { sentBy });
}
