import { assert } from './assert';

/** The idempotency key of an order. The client chooses `clientOrderId`, which is unique within the account. */
export interface OrderKey {
  readonly accountId: string;
  readonly clientOrderId: string;
}

/** Account ids contain no colon, so a workflow id can be split into its parts. */
export const ACCOUNT_ID = /^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$/;
/** For example `EURUSD`, `BTC-USD`, `EUR/USD` or `ESZ6`. */
export const SYMBOL = /^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$/;

const PRINTABLE_ASCII = /^[\x21-\x7e]{1,128}$/;

/**
 * Returns true if a client may use the text as a client order id. `.` and `..` are excluded because URL libraries
 * resolve them in paths, so the order could never be read again.
 */
export function isClientOrderId(text: string): boolean {
  return PRINTABLE_ASCII.test(text) && text !== '.' && text !== '..';
}

const ORDER_PREFIX = 'order:';
const LATE_PREFIX = 'late-executions:';

/** The workflow id of an order. Also the key of every Kafka message about it. */
export function orderWorkflowId(key: OrderKey): string {
  assertValid(key);
  return `${ORDER_PREFIX}${key.accountId}:${key.clientOrderId}`;
}

/** The id of the workflow that parks executions of an unknown order. */
export function lateExecutionsWorkflowId(key: OrderKey): string {
  assertValid(key);
  return `${LATE_PREFIX}${key.accountId}:${key.clientOrderId}`;
}

/** The inverse of `orderWorkflowId`. Returns undefined for any other text. */
export function parseOrderWorkflowId(workflowId: string): OrderKey | undefined {
  return parseKey(workflowId, ORDER_PREFIX);
}

/** The inverse of `lateExecutionsWorkflowId`. Returns undefined for any other text. */
export function parseLateExecutionsWorkflowId(workflowId: string): OrderKey | undefined {
  return parseKey(workflowId, LATE_PREFIX);
}

function parseKey(workflowId: string, prefix: string): OrderKey | undefined {
  if (!workflowId.startsWith(prefix)) return undefined;
  const rest = workflowId.slice(prefix.length);
  const colon = rest.indexOf(':');
  const accountId = rest.slice(0, Math.max(colon, 0));
  const clientOrderId = rest.slice(colon + 1);
  if (!ACCOUNT_ID.test(accountId) || !isClientOrderId(clientOrderId)) return undefined;
  return { accountId, clientOrderId };
}

function assertValid({ accountId, clientOrderId }: OrderKey): void {
  assert(ACCOUNT_ID.test(accountId), () => `bad account id ${JSON.stringify(accountId)}`);
  assert(isClientOrderId(clientOrderId), () => `bad client order id ${JSON.stringify(clientOrderId)}`);
}

export const SIDES = ['buy', 'sell'] as const;
export const ORDER_TYPES = ['market', 'limit'] as const;
export const TIMES_IN_FORCE = ['gtc', 'day', 'ioc', 'fok', 'gtd'] as const;

export type Side = (typeof SIDES)[number];
export type OrderType = (typeof ORDER_TYPES)[number];
export type TimeInForce = (typeof TIMES_IN_FORCE)[number];

/** True for orders that trade at once or not at all. */
export function isImmediate(timeInForce: TimeInForce): boolean {
  return timeInForce === 'ioc' || timeInForce === 'fok';
}

/** A request for a new order. Decimals and `expireAt` are canonical text, so equal values are equal strings. */
export interface OrderRequest extends OrderKey {
  readonly symbol: string;
  readonly side: Side;
  /** Decimal text above zero: the total, including what is filled. */
  readonly quantity: string;
  readonly type: OrderType;
  /** Decimal text. Present only if `type` is `limit`. May be negative, as prices of spreads and energy can be. */
  readonly limitPrice?: string;
  /** Decimal text. If it is present, the order waits until the market reaches this price. */
  readonly stopPrice?: string;
  readonly timeInForce: TimeInForce;
  /** RFC 3339 in UTC. Present only if `timeInForce` is `gtd`. */
  readonly expireAt?: string;
  /** The order is refused unless it only reduces a position. Only for an order that `endsAtOnce`. */
  readonly reduceOnly?: boolean;
  /** The venue that the client asks for. The one that the order gets is in its `Route`. */
  readonly venue?: string;
}

/** The part of an order that a client can replace. */
export type OrderTerms = Pick<OrderRequest, 'quantity' | 'limitPrice' | 'stopPrice'>;

/** A request to replace a live order. A missing member stays as it is. */
export interface ReplaceRequest extends Partial<OrderTerms> {
  /** Chosen by the client and unique within the order, so that a retry is recognised. */
  readonly replaceId: string;
}

export const REPLACEMENT_STATUSES = [
  'REFUSED',
  'PENDING',
  'REPLACED',
  'REJECTED',
  'UNSENT',
  'UNANSWERED',
] as const;

/**
 * - REFUSED: never sent, because the order can't be replaced like this.
 * - PENDING: the venue hasn't answered yet.
 * - REPLACED, REJECTED: the venue's answer.
 * - UNSENT: the venue couldn't be reached in time, so the order is unchanged.
 * - UNANSWERED: the venue's answer is overdue. It may still come.
 */
export type ReplacementStatus = (typeof REPLACEMENT_STATUSES)[number];

/** A one-line summary, such as `buy 10 EURUSD limit 1.0845`. */
export function orderSummary({ side, quantity, symbol, stopPrice, limitPrice }: OrderRequest): string {
  const stop = stopPrice === undefined ? '' : ` stop ${stopPrice}`;
  const limit = limitPrice === undefined ? '' : ` limit ${limitPrice}`;
  return `${side} ${quantity} ${symbol}${stop}${limit}`;
}

export const ORDER_STATUSES = [
  'PENDING_NEW',
  'NEW',
  'UNACKNOWLEDGED',
  'PARTIALLY_FILLED',
  'FILLED',
  'CANCELLED',
  'REJECTED',
  'EXPIRED',
  'REFUSED',
] as const;

/**
 * - PENDING_NEW: accepted by Tekil, not yet acknowledged by the venue.
 * - NEW: acknowledged by the venue.
 * - UNACKNOWLEDGED: not acknowledged in time. The venue may or may not have the order.
 * - REJECTED: ended by the venue.
 * - EXPIRED: ended by the venue, or by Tekil because it couldn't send the order in time.
 * - REFUSED: never accepted by Tekil.
 */
export type OrderStatus = (typeof ORDER_STATUSES)[number];

const TERMINAL: ReadonlySet<OrderStatus> = new Set(['FILLED', 'CANCELLED', 'REJECTED', 'EXPIRED', 'REFUSED']);

/** True if nothing more is expected from the venue. A later report can show that the order is open after all. */
export function isTerminal(status: OrderStatus): boolean {
  return TERMINAL.has(status);
}

/** The statuses of orders that have not ended. */
export const LIVE_STATUSES = ORDER_STATUSES.filter((status) => !isTerminal(status));

/** True if the venue has reported something about an accepted order. */
export function isAcknowledged(status: OrderStatus): boolean {
  return status !== 'PENDING_NEW' && status !== 'UNACKNOWLEDGED';
}

/** True if a venue doesn't let such an order rest. If it stays open, a report is probably missing. */
export function endsAtOnce({
  type,
  stopPrice,
  timeInForce,
}: Pick<OrderRequest, 'type' | 'stopPrice' | 'timeInForce'>): boolean {
  return stopPrice === undefined && (type === 'market' || isImmediate(timeInForce));
}
