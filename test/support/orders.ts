import { randomUUID } from 'node:crypto';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { bookExecutions } from '../../src/db/executions/apply-executions';
import { storeOrder } from '../../src/db/orders/accept-order';
import type { Pool } from '../../src/db/pool';
import { movesPosition } from '../../src/domain/booking-sets';
import { requestHash } from '../../src/domain/content-hash';
import type { DeadlineRules } from '../../src/domain/deadlines';
import { answeredCommand, type Execution, type ExecutionType } from '../../src/domain/execution';
import { isOld } from '../../src/domain/old-reports';
import type { OrderKey, OrderRequest } from '../../src/domain/order';
import { reportTimeOf } from './report-time';

/** A valid command with an account and a client order id of its own. */
export function anOrderCommand(
  change: Partial<OrderRequest> = {},
  acceptBy = new Date(Date.now() + 10_000).toISOString(),
): AcceptOrderCommand {
  const request: OrderRequest = {
    accountId: `acc-${randomUUID().slice(0, 8)}`,
    clientOrderId: randomUUID(),
    symbol: 'EURUSD',
    side: 'buy',
    quantity: '10',
    type: 'market',
    timeInForce: 'gtc',
    ...change,
  };
  const sendBy = new Date(Date.parse(acceptBy) + 60_000).toISOString();
  const receivedAt = new Date(Date.parse(acceptBy) - 10_000).toISOString();
  return {
    ...{ request, requestHash: requestHash(request), requestId: randomUUID() },
    ...{ receivedAt, acceptBy, sendBy },
  };
}

/** Stores an accepted order and returns its command. */
export async function anAcceptedOrder(
  pool: Pool,
  change: Partial<OrderRequest> = {},
): Promise<AcceptOrderCommand> {
  const command = anOrderCommand(change);
  await storeOrder(pool, command, {});
  return command;
}

/** Dates an order back, so that a report from that time is its own. */
export async function dateBack(
  pool: Pool,
  { request }: AcceptOrderCommand,
  acceptedAt: string,
): Promise<void> {
  await pool.query('update orders set accepted_at = $3 where account_id = $1 and client_order_id = $2', [
    request.accountId,
    request.clientOrderId,
    acceptedAt,
  ]);
}

export function keyOf({ request: { accountId, clientOrderId } }: AcceptOrderCommand): OrderKey {
  return { accountId, clientOrderId };
}

/** The deadlines of orders in tests. */
export const DEADLINE_RULES: DeadlineRules = {
  acceptWindowMs: 10_000,
  sendWindowMs: 10_000,
  answerTimeoutMs: 30_000,
  tradingDayEnd: { minuteOfDay: 17 * 60, timeZone: 'America/New_York' },
  tradingDayMarginMs: 300_000,
};

/** A valid execution of the command's order. A FILL has a quantity and a price, an answer belongs to attempt 1. */
export function anExecutionOf(
  { request }: AcceptOrderCommand,
  type: ExecutionType,
  change: Partial<Execution> = {},
): Execution {
  const { accountId, clientOrderId, symbol, side } = request;
  return {
    source: 'TEST',
    type,
    executionId: randomUUID(),
    accountId,
    clientOrderId,
    symbol,
    side,
    executedAt: reportTimeOf(request),
    ...(type === 'FILL' ? { quantity: '1', price: '1.1' } : {}),
    ...(answeredCommand(type) === undefined ? {} : { attempt: 1 }),
    ...(type === 'STATUS' ? { orderStatus: 'LIVE' } : {}),
    ...change,
  };
}

/**
 * Applies executions to the command's order in one batch. A trade of a past day counts as adopted by an operator, so that it keeps
 * its date although the order is new.
 */
export function applyTo(
  pool: Pool,
  command: AcceptOrderCommand,
  ...executions: Execution[]
): ReturnType<typeof bookExecutions> {
  const order = { acceptedAtMs: Date.now() };
  const isDecided = executions.some((each) => movesPosition(each) && isOld(each.executedAt, order));
  const booking = { ...keyOf(command), executions, isDecided };
  return bookExecutions(pool, booking);
}

/** Returns the verdict on each execution of a batch. */
export async function verdictsOf(outcome: ReturnType<typeof bookExecutions>): Promise<string[]> {
  return (await outcome).verdicts.map(({ verdict }) => verdict);
}
