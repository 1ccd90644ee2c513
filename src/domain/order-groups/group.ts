import type { CloseLink } from '../closes/close';
import type { Reason } from '../attention';
import { isClientOrderId, type OrderRequest, type Side } from '../order';

/** An order group is a parent that places ordinary orders in one symbol. docs/order-group-rules.md has the rules. */

/** The idempotency key of a group. The client chooses `groupId`, which is unique within the account. */
export interface GroupKey {
  readonly accountId: string;
  readonly groupId: string;
}

/** The rest of a client order id is left for the role and the number of a child. */
export const MAX_GROUP_ID_LENGTH = 100;

export function isGroupId(text: string): boolean {
  return isClientOrderId(text) && text.length <= MAX_GROUP_ID_LENGTH;
}

const PREFIX = 'group:';

export function groupWorkflowId({ accountId, groupId }: GroupKey): string {
  return `${PREFIX}${accountId}:${groupId}`;
}

/** The inverse of `groupWorkflowId`. Returns undefined for any other text. */
export function parseGroupWorkflowId(workflowId: string): GroupKey | undefined {
  const [, accountId, groupId] = /^group:([^:]+):(.+)$/.exec(workflowId) ?? [];
  return accountId === undefined || groupId === undefined ? undefined : { accountId, groupId };
}

export interface StopLoss {
  readonly stopPrice: string;
  readonly limitPrice?: string;
  readonly trailingDistance?: string;
  readonly trailingStep?: string;
}

export interface TakeProfit {
  readonly limitPrice: string;
}

export interface Twap {
  readonly slices: number;
  readonly intervalSeconds: number;
  readonly limitPrice?: string;
  readonly reduceOnly?: boolean;
}

/** A request for a new group. It has either `twap`, or at least one exit. Decimals are canonical text. */
export interface GroupRequest extends GroupKey {
  readonly symbol: string;
  /** The side of the entry or the slices. Exits have the other one. */
  readonly side: Side;
  readonly quantity: string;
  readonly entry?: Pick<OrderRequest, 'type' | 'limitPrice' | 'stopPrice' | 'timeInForce' | 'expireAt'>;
  readonly stopLoss?: StopLoss;
  readonly takeProfit?: TakeProfit;
  readonly twap?: Twap;
  readonly venue?: string;
}

/** A request, or a group as the API shows it. */
interface SummarisedGroup extends Pick<GroupRequest, 'side' | 'quantity' | 'symbol'> {
  readonly entry?: object | undefined;
  readonly stopLoss?: Pick<StopLoss, 'stopPrice'> | undefined;
  readonly takeProfit?: GroupRequest['takeProfit'];
  readonly twap?: Pick<Twap, 'slices'> | undefined;
}

/** A one-line summary, such as `buy 100 ACME in 10 slices`. */
export function groupSummary({ side, quantity, symbol, entry, twap, ...exits }: SummarisedGroup): string {
  if (twap !== undefined) return `${side} ${quantity} ${symbol} in ${twap.slices} slices`;
  const stop = exits.stopLoss === undefined ? '' : `, stop loss ${exits.stopLoss.stopPrice}`;
  const profit = exits.takeProfit === undefined ? '' : `, take profit ${exits.takeProfit.limitPrice}`;
  const position = side === 'buy' ? 'long' : 'short';
  return `${entry === undefined ? position : side} ${quantity} ${symbol}${stop}${profit}`;
}

/** In the sequence in which a group places them. */
export const ROLES = ['entry', 'stopLoss', 'takeProfit', 'slice'] as const;

export type Role = (typeof ROLES)[number];
export type ExitRole = Extract<Role, 'stopLoss' | 'takeProfit'>;

export const EXIT_ROLES = ['stopLoss', 'takeProfit'] as const satisfies readonly ExitRole[];

export function isExit(role: Role | null | undefined): role is ExitRole {
  return role === 'stopLoss' || role === 'takeProfit';
}

const ROLE_TAGS: Readonly<Record<Role, string>> = {
  entry: 'entry',
  stopLoss: 'sl',
  takeProfit: 'tp',
  slice: 'slice',
};

/** The client order id of a child is this text and a number, such as `g:sl:1`. */
export function childIdPrefix(groupId: string, role: Role): string {
  return `${groupId}:${ROLE_TAGS[role]}:`;
}

export function childNumber(clientOrderId: string): number {
  return Number(clientOrderId.slice(clientOrderId.lastIndexOf(':') + 1));
}

/** What a child says about its group. It is enough to store the group again after a restore. */
export interface GroupLink {
  readonly role: Role;
  /** As it was accepted, without later changes of the exits. */
  readonly request: GroupRequest;
  /** When the group was accepted; RFC 3339. */
  readonly acceptedAt: string;
}

/** An order or a command with what has placed it, unless that was a client: its group, its close, or the close-out of its account. */
export type Linked<T> = T & {
  readonly group?: GroupLink;
  readonly close?: CloseLink;
  readonly closeOut?: true;
};

/** True if Tekil has planned the order. It is stored before its workflow starts, and its commands leave through the outbox. */
export function isPlanned({ group, close, closeOut }: Linked<object>): boolean {
  return group !== undefined || close !== undefined || closeOut === true;
}

export const GROUP_STATUSES = [
  'WAITING',
  'OPEN',
  'DONE',
  'CANCELLED',
  'EXPIRED',
  'REJECTED',
  'REFUSED',
] as const;

/**
 * - WAITING: the entry has no fill yet.
 * - DONE: a bracket has nothing left to protect, or a TWAP has filled its quantity.
 * - CANCELLED, EXPIRED, REJECTED: also if the entry has ended like this without a fill.
 * - REFUSED: never accepted by Tekil.
 */
export type GroupStatus = (typeof GROUP_STATUSES)[number];

export const LIVE_GROUP_STATUSES = ['WAITING', 'OPEN'] as const satisfies readonly GroupStatus[];

export function isLive(status: GroupStatus): boolean {
  return status === 'WAITING' || status === 'OPEN';
}

/** A request to change the exits of a bracket. Null removes one, and one that is left out stays as it is. */
export interface ExitsRequest {
  readonly changeId: string;
  readonly stopLoss?: StopLoss | null;
  readonly takeProfit?: TakeProfit | null;
}

export const EXIT_CHANGE_STATUSES = ['PENDING', 'DONE', 'REFUSED'] as const;

export type ExitChangeStatus = (typeof EXIT_CHANGE_STATUSES)[number];

/** The latest change of one exit, and the orders that the exit had at that time. */
export interface ExitChange<Terms = StopLoss | TakeProfit> {
  readonly changeId: string;
  readonly terms: Terms | null;
  readonly status: ExitChangeStatus;
  /** The number of its last order; 0 if there was none. */
  readonly lastOrder: number;
  /** The attempt of the latest replacement of that order, and of each open one. */
  readonly attempts: Readonly<Record<string, number>>;
  /** The open orders that were not being cancelled. */
  readonly staying: readonly string[];
}

export interface ExitChanges {
  readonly stopLoss?: ExitChange<StopLoss>;
  readonly takeProfit?: ExitChange<TakeProfit>;
}

/** What a group has to remember, because its children don't show it. It is stored and published. */
export interface GroupState<R = Reason> {
  /** The quantity that something else has closed. It only shrinks if the books are corrected. */
  readonly released: string;
  /** The exits that the group has cancelled itself. */
  readonly cancelled: readonly string[];
  /** Why Tekil has cancelled the group by itself, as a reason for attention. */
  readonly interruption?: R;
  /** Absent unless the exits were changed after the acceptance. */
  readonly changes?: ExitChanges;
}

export interface GroupFigures {
  /** What the entry or the slices have filled. */
  readonly filledQuantity: string;
  /** What the exits have to close, or the slices to fill. */
  readonly openQuantity: string;
  /** The unfilled quantity of the stop loss, as the venue has confirmed it. */
  readonly protectedQuantity: string;
}

/** A group after its latest plan. Each change is an event. */
export interface GroupProgress<R = Reason> extends GroupFigures {
  readonly status: GroupStatus;
  readonly attention: readonly R[];
  readonly state: GroupState<R>;
}

/** Converts the reasons of a group, which are stored as codes and published as sentences. */
export function convertReasons<From, To>(
  progress: GroupProgress<From>,
  convert: (reason: From) => To,
): GroupProgress<To> {
  const { interruption, ...state } = progress.state;
  return {
    ...progress,
    attention: progress.attention.map(convert),
    state: interruption === undefined ? state : { ...state, interruption: convert(interruption) },
  };
}

/** A group that has just been accepted. */
export function firstProgress({ entry, quantity }: GroupRequest): GroupProgress {
  return {
    status: entry === undefined ? 'OPEN' : 'WAITING',
    filledQuantity: '0',
    openQuantity: entry === undefined ? quantity : '0',
    protectedQuantity: '0',
    attention: [],
    state: { released: '0', cancelled: [] },
  };
}
