import type { DifferenceBody } from '../../contracts/differences';
import { BROKERS_TRADE_ADVICE } from '../../domain/adjustment';
import { assert } from '../../domain/assert';
import {
  isContentId,
  PRECISIONS,
  provisionalIdOf,
  statedExecIdOf,
  type Precision,
} from '../../domain/content-matching';
import { decimal } from '../../domain/decimal';
import type { Execution, ExecutionBatch } from '../../domain/execution';
import type { OrderKey } from '../../domain/order';
import { unfilledQuantity } from '../../domain/order-state';
import { isAtTimeOf, isProvisional, type OrderFill } from '../../domain/provisional-fills';
import { canonicalTimestamp } from '../../domain/timestamp';
import { findUncorrectable } from '../../domain/trade-differences';
import { bookExecutionsWithin } from '../executions/apply-executions';
import { findContradiction } from '../executions/contradictions';
import { listOrderFills, markProvisional, replacementsOf } from '../executions/provisional-fills';
import { lockOrder } from '../orders/order-updates';
import { firstRow, rfc3339, type PoolClient, type Queryable } from '../pool';
import { fillIdentityText } from '../positions/fills';
import { DifferenceRefusedError } from './difference-refused';

/** A fill this close to a trade may be the same one in another time zone. */
const OTHER_TIME_ZONE = '26 hours';

type UnmatchedFill = OrderFill & Pick<Execution, 'symbol' | 'side'>;

/** The execution to deliver to its order, if it is decided to adopt a trade. */
export async function adoptedTrade(
  connection: PoolClient,
  difference: DifferenceBody,
): Promise<{ readonly adopted?: ExecutionBatch }> {
  if (difference.executionId === null || difference.decision?.decision !== 'adopt') return {};
  return { adopted: await batchOf(connection, difference) };
}

/** Says why the adoption of a trade would change nothing, or would be parked or quarantined; undefined if it would be booked. */
export async function findBookingFault(
  connection: PoolClient,
  difference: DifferenceBody,
): Promise<string | undefined> {
  const { executionId, theirs, accountId, clientOrderId } = difference;
  const uncorrectable = findUncorrectable(difference);
  if (uncorrectable !== undefined) return uncorrectable;
  if ([executionId, theirs, accountId, clientOrderId].includes(null) || isContentId(executionId))
    return undefined;
  const { key, executions } = await batchOf(connection, difference);
  const order = await lockOrder(connection, key);
  return order === undefined ? describeMissingOrder(key) : findContradiction(connection, order, executions);
}

function describeMissingOrder({ accountId, clientOrderId }: OrderKey): string {
  return `${accountId} has no order ${clientOrderId}. If the trade is of another order, name that one. ${BROKERS_TRADE_ADVICE}`;
}

async function batchOf(connection: PoolClient, difference: DifferenceBody): Promise<ExecutionBatch> {
  const named = { ...difference, ...(await findNamedOrder(connection, difference)) };
  const executionId = isContentId(named.executionId)
    ? await findProvisionalId(connection, named, named.executionId)
    : named.executionId;
  return adoptedExecution({ ...named, executionId }, difference.decision?.at ?? difference.foundAt);
}

/** The id that the fill has, or else the one that it gets. */
async function findProvisionalId(
  connection: PoolClient,
  difference: DifferenceBody,
  contentId: string,
): Promise<string> {
  const { id, source } = difference;
  const row = await firstRow<{ booked: string | null; precision: Precision | null }>(connection, {
    text: `
      select (select execution_id from fills where source = $1::text and execution_id = any ($3::text[]) limit 1) as "booked",
             (select time_precision from content_trades where source = $1::text and execution_id = $2::text
              order by id desc limit 1) as "precision"`,
    values: [source, contentId, PRECISIONS.map((each) => provisionalIdOf(contentId, id, each))],
  });
  return row?.booked ?? provisionalIdOf(contentId, id, row?.precision ?? 'second');
}

/**
 * Checks the proposal to adopt a trade without an execution id, and books it once it is decided. Both happen under the order's
 * lock, so the venue's report either prevents the adoption or replaces its fill.
 * @returns the order's fills of the same time, which are other trades
 * @throws {DifferenceRefusedError}
 */
export async function adoptProvisional(
  connection: PoolClient,
  difference: DifferenceBody,
): Promise<{ readonly otherFills?: string[] }> {
  const batch = await batchOf(connection, difference);
  const { key, executions } = batch;
  const fill = fillOf(batch);
  const order = await lockOrder(connection, key);
  if (order === undefined) refuse(describeMissingOrder(key));
  await refuseUnmatchedFill(connection, fill);
  if (unfilledQuantity(order).lt(fill.quantity))
    refuse(`the trade would overfill the order ${key.clientOrderId}`);
  if (difference.decision === null) return {};
  const others = (await listOrderFills(connection, key)).filter((each) => isAtTimeOf(fill, each));
  await markProvisional(connection, key);
  const { verdicts } = await bookExecutionsWithin(connection, { ...key, executions });
  if (verdicts[0]?.verdict !== 'applied')
    refuse(`the order ${key.clientOrderId} has another symbol, side or venue`);
  return { otherFills: others.map(fillIdentityText) };
}

/** The executions that bring back a provisional fill after a restore: with its bust, if the venue has reported the trade since. */
export async function provisionalAgain(
  connection: PoolClient,
  batch: ExecutionBatch,
  otherFills: readonly string[],
): Promise<ExecutionBatch> {
  const fill = fillOf(batch);
  const order = await lockOrder(connection, batch.key);
  const booked = await listOrderFills(connection, batch.key);
  if (order === undefined || booked.some(({ executionId }) => executionId === fill.executionId)) return batch;
  await markProvisional(connection, batch.key);
  const reported = booked
    .filter((each) => !isProvisional(each) && !otherFills.includes(fillIdentityText(each)))
    .map((each) => ({ ...each, quantity: each.reportedQuantity }));
  return {
    ...batch,
    executions: [...replacementsOf(order, { provisional: [fill], reported, unbooked: [fill] }), fill],
  };
}

function fillOf({ executions: [fill] }: ExecutionBatch) {
  assert(fill?.quantity !== undefined && fill.price !== undefined, 'a missing trade is adopted as one fill');
  return { ...fill, quantity: fill.quantity, price: fill.price };
}

/**
 * A fill that no statement has may be this trade with another price or time, or a part of it. One with another ExecID is another
 * trade, once other rows have shown that the file's ids are ExecIDs.
 */
async function refuseUnmatchedFill(connection: PoolClient, trade: Execution & OrderFill): Promise<void> {
  const { source, accountId, clientOrderId, executedAt } = trade;
  const fill = await firstRow<UnmatchedFill>(connection, {
    text: `
      select f.source as "source", f.execution_id as "executionId", f.symbol as "symbol", f.side as "side",
             trim_scale(f.effective_quantity)::text as "quantity", trim_scale(f.effective_price)::text as "price",
             ${rfc3339('f.executed_at')} as "executedAt"
      from fills f
      where f.account_id = $2::text and f.client_order_id = $3::text and f.effective_quantity > 0
        and f.executed_at between $4::timestamptz - $5::interval and $4::timestamptz + $5::interval
        and (f.source <> $1::text or (select theirs is null from compare_statements(f.source, array[f.execution_id], '{}', '{}')))
        and not (f.source = $1::text and coalesce(substring(f.execution_id from '^\\d{8}:(.*)$') <> $6::text, false) and exists (
          select from statement_trades t
          where t.source = $1::text and t.executed_at between $4::timestamptz - $5::interval and $4::timestamptz + $5::interval
            and t.execution_id ~ '^\\d{8}:'
            and not exists (select from content_trades where source = t.source and execution_id = t.execution_id)))
      order by abs(extract(epoch from f.executed_at - $4::timestamptz)), f.execution_id limit 1`,
    values: [
      source,
      accountId,
      clientOrderId,
      executedAt,
      OTHER_TIME_ZONE,
      statedExecIdOf(trade.executionId),
    ],
  });
  if (fill !== undefined)
    refuse(`the order's fill ${fill.source} ${fill.executionId} ${whyUnmatched(fill, trade)}`);
}

/** Says what keeps a fill from matching a trade, and what to do about it. */
function whyUnmatched(fill: UnmatchedFill, trade: Execution & OrderFill): string {
  const differences = (['quantity', 'price'] as const)
    .filter((field) => !decimal(fill[field]).eq(trade[field]))
    .map((field) => `the ${field} ${fill[field]} instead of ${trade[field]}`);
  const isAlike = (['source', 'symbol', 'side'] as const).every((field) => fill[field] === trade[field]);
  if (differences.length === 0 || !isAlike || !isAtTimeOf(trade, fill))
    return `is in no statement of ${trade.source} and may be this trade. Check the source and the time zone, or import the statement that has this fill`;
  return (
    `has ${differences.join(' and ')} and may be this trade. If it is, withdraw the statement, add a column executionId ` +
    `with ${fill.executionId} in this row only, import it again, and adopt the DIFFERENT break. ` +
    'Otherwise import the statement that has this fill'
  );
}

function refuse(message: string): never {
  throw new DifferenceRefusedError('impossible', message);
}

/** Returns true if an operator names another order for a missing trade that is still undecided. */
export async function replacesOrder(
  queryable: Queryable,
  difference: DifferenceBody,
  order: OrderKey,
): Promise<boolean> {
  if (difference.kind !== 'MISSING_HERE' || difference.decision !== null) return false;
  const known = [difference, await findNamedOrder(queryable, difference)].map((each) => each?.clientOrderId);
  return difference.accountId === null || !known.includes(order.clientOrderId);
}

/** A broker may name an order by its own id. */
async function findNamedOrder(
  queryable: Queryable,
  { accountId, clientOrderId }: DifferenceBody,
): Promise<{ readonly clientOrderId: string } | undefined> {
  return firstRow(queryable, {
    text: `
      select client_order_id as "clientOrderId" from orders
      where account_id = $1::text and venue_order_id = $2::text
        and not exists (select from orders where account_id = $1::text and client_order_id = $2::text)
      limit 1`,
    values: [accountId, clientOrderId],
  });
}

/** The execution that makes the books agree with the statement. An amendment is as old as the decision. */
function adoptedExecution(difference: DifferenceBody, decidedAt: string): ExecutionBatch {
  const { id, kind, source, theirs } = difference;
  const { executionId, accountId, clientOrderId } = difference;
  assert(
    theirs !== null && executionId !== null && accountId !== null && clientOrderId !== null,
    'a trade that can be adopted is complete',
  );
  const { symbol = '', side = 'buy', quantity, price = '', executedAt = '' } = theirs;
  const order = { source, accountId, clientOrderId, symbol, side, fromStatement: true } as const;
  const amendment = { ...order, executionId: `statement-${id}`, refExecutionId: executionId };
  const execution: Execution =
    kind === 'MISSING_HERE'
      ? { ...order, type: 'FILL', executionId, quantity, price, executedAt: utc(executedAt) }
      : kind === 'BUSTED_THERE'
        ? { ...amendment, type: 'BUST', executedAt: utc(decidedAt) }
        : { ...amendment, type: 'CORRECT', quantity, price, executedAt: utc(decidedAt) };
  return { key: { accountId, clientOrderId }, executions: [execution] };
}

function utc(timestamp: string): string {
  return canonicalTimestamp(timestamp) ?? timestamp;
}
