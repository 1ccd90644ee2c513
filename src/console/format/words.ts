import { nounFor } from '../../domain/noun-for';
import {
  availableText,
  difference,
  isNegative,
  priceText,
  quantityText,
  requiredText,
  type Instrument,
} from './figures';
import type { Order, Schemas } from '../api/schemas';
import { durationText, minuteText } from './times';

/** What the codes of the API mean, in the words of a trader. */

/** `open`: still works. `done`: good. `end`: over. `warn`: a person is needed. `bad`: stopped. */
export type Tone = 'open' | 'done' | 'end' | 'warn' | 'bad';

export interface Label {
  readonly text: string;
  readonly tone: Tone;
}

/** A venue that takes longer than this is worth a look. */
const PATIENCE_MS = 10_000;

/** How an order or a group ends without being done. */
export const ENDS = {
  CANCELLED: { text: 'Cancelled', tone: 'end' },
  REJECTED: { text: 'Rejected by the venue', tone: 'end' },
  EXPIRED: { text: 'Expired', tone: 'end' },
  REFUSED: { text: 'Refused', tone: 'end' },
} as const;

const STATUSES: Readonly<Record<Order['status'], Label>> = {
  PENDING_NEW: { text: 'Sent to the venue', tone: 'open' },
  NEW: { text: 'At the venue', tone: 'open' },
  UNACKNOWLEDGED: { text: 'No answer', tone: 'warn' },
  PARTIALLY_FILLED: { text: 'Partly filled', tone: 'open' },
  FILLED: { text: 'Filled', tone: 'done' },
  ...ENDS,
};

export function statusName(status: string): string {
  if (status === 'open') return 'Open';
  return status in STATUSES ? STATUSES[status as Order['status']].text : plainWords(status);
}

const REFUSALS: Readonly<Record<string, string>> = {
  NO_QUOTE: 'there was no quote',
  STALE_QUOTE: 'the quotes had stopped',
  STALE_AT_SOURCE: 'the latest price was too old',
  SUSPECT_QUOTE: 'quotes were missing',
  CLOCK_OFFSET: 'the clock of the quotes was wrong',
  EXPIRED: 'it was not accepted in time',
  EXPIRE_AT_PASSED: 'it had expired on arrival',
  ABANDONED: 'its processing was ended',
  INVALID_FOR_SYMBOL: 'its terms were not possible',
  LIMIT_EXCEEDED: 'it would exceed a limit',
  REDUCE_ONLY: 'only orders that reduce a position are allowed',
  TRADING_HALTED: 'trading was halted',
  VENUE_UNAVAILABLE: 'no venue could take it',
  INSUFFICIENT_FUNDS: 'the account did not have enough money or position',
  VENUE_REQUIRED: 'the position was held at several venues',
};

export const REFUSAL_CODES = Object.keys(REFUSALS);

export function refusalText(code: string): string {
  return REFUSALS[code] ?? refusalName(code);
}

/** The same in two or three words. */
export function refusalName(code: string): string {
  return plainWords(code).toLowerCase();
}

export function isLive({ status }: Pick<Order, 'status'>): boolean {
  return ['open', 'warn'].includes(STATUSES[status].tone);
}

/** False if the venue can't know anything new about an order: it never got it, or has rejected it. */
export function mayBeAtVenue({ status, attention }: Pick<Order, 'status' | 'attention'>): boolean {
  return attention !== null || !['REFUSED', 'REJECTED'].includes(status);
}

/** What an order does now, and since when if nobody answers. */
export function statusOf(order: Order, nowMs: number): Label {
  if (order.refusalCode !== undefined) {
    return { text: `Refused: ${refusalText(order.refusalCode)}`, tone: 'end' };
  }
  const known = STATUSES[order.status];
  if (!isLive(order)) return known;
  const sinceMs = (at: string): number => nowMs - Date.parse(at);
  if (order.cancelRequestedAt !== undefined) {
    const waitingMs = sinceMs(order.cancelRequestedAt);
    if (waitingMs < PATIENCE_MS) return { text: 'Being cancelled', tone: 'open' };
    return { text: `Cancel sent ${durationText(waitingMs)} ago, no answer`, tone: 'warn' };
  }
  const waitingMs = sinceMs(order.acceptedAt);
  const isSilent = order.status === 'UNACKNOWLEDGED' || order.status === 'PENDING_NEW';
  if (isSilent && waitingMs >= PATIENCE_MS) {
    return { text: `No answer for ${durationText(waitingMs)}`, tone: 'warn' };
  }
  return order.replacement?.status === 'PENDING' ? { text: 'Being changed', tone: 'open' } : known;
}

/** `Buy` or `Sell`. */
export function sideName(side: string): string {
  return side === 'buy' ? 'Buy' : 'Sell';
}

/** How an order is priced: `at 1.08450 or better`, `at the market, once it rises to 1.09000`. */
export function priceTerms(
  { side, limitPrice, stopPrice }: Pick<Order, 'limitPrice' | 'stopPrice'> & { readonly side: string },
  instrument?: Instrument,
): string {
  const [price, market] =
    limitPrice === undefined
      ? ['at the market', 'it']
      : [`at ${priceText(limitPrice, instrument)} or better`, 'the market'];
  if (stopPrice === undefined) return price;
  return `${price}, once ${market} ${side === 'buy' ? 'rises' : 'falls'} to ${priceText(stopPrice, instrument)}`;
}

/** Those that need nothing else. */
export const TIMES_IN_FORCE = ['gtc', 'ioc', 'fok'] as const;

export function timeInForceText({ timeInForce, expireAt }: Pick<Order, 'timeInForce' | 'expireAt'>): string {
  switch (timeInForce) {
    case 'gtc':
      return 'good till cancelled (GTC)';
    case 'day':
      return 'good for the day';
    case 'ioc':
      return 'immediate or cancel (IOC)';
    case 'fok':
      return 'fill or kill (FOK)';
    case 'gtd':
      return `good till ${minuteText(expireAt ?? '')} UTC`;
  }
}

/** What may still be filled: nothing once the order has ended. */
export function remainingOf(order: Order): string {
  const left = difference(order.quantity, order.cumulativeQuantity);
  return isLive(order) && !isNegative(left) ? left : '0';
}

/** Answers "why isn't it filled?" for an order that still works. */
export function waitingText(order: Order, market: string | undefined, instrument?: Instrument): string {
  const left = quantityText(remainingOf(order));
  const prices = [
    ...(order.stopPrice === undefined ? [] : [`waits for ${priceText(order.stopPrice, instrument)}`]),
    ...(order.limitPrice === undefined ? [] : [`limit ${priceText(order.limitPrice, instrument)}`]),
    ...(market === undefined ? [] : [`market ${market}`]),
  ];
  return [`${left} left`, ...prices].join(' · ');
}

const REPORTS: Readonly<Record<string, string>> = {
  FILL: 'fill',
  NEW: 'acknowledgement',
  BUST: 'bust',
  CORRECT: 'correction',
  SET_ASIDE: 'report',
};

/** What a venue has reported: `fill`, `acknowledgement`. */
export function reportNoun(type: string): string {
  return REPORTS[type] ?? `message (${plainWords(type).toLowerCase()})`;
}

/** Why an order needs a person. */
export function attentionText(attention: string): string {
  const [, type, report, status] =
    /^([A-Z_]+) (.* arrived when the order was) ([A-Z_]+)$/.exec(attention) ?? [];
  if (type === undefined || status === undefined)
    return capitalised(attention.replace('questions about', 'status requests for'));
  return capitalised(`${reportNoun(type)} ${report} ${statusName(status).toLowerCase()}`);
}

/** Begins a text with a capital letter. */
export function capitalised(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

const REASONS: Readonly<Record<string, string>> = {
  conflict: 'The same id, but different content',
  malformed: 'Could not be used',
  wrong_order: 'Does not fit its order',
  parked: 'Its order does not exist yet',
};

export const SET_ASIDE_REASONS = Object.keys(REASONS);

/** Why an execution wasn't applied. */
export function setAsideText(reason: string): string {
  return REASONS[reason] ?? plainWords(reason);
}

/** The order to which the execution was applied or, before that, the one that it names, if it exists. */
export function orderOf({
  reason,
  accountId,
  clientOrderId,
  decision,
}: Pick<Schemas['SetAsideExecution'], 'reason' | 'accountId' | 'clientOrderId' | 'decision'>):
  | { readonly accountId: string; readonly clientOrderId: string }
  | undefined {
  if (decision?.accountId != null && decision.clientOrderId !== null) {
    return { accountId: decision.accountId, clientOrderId: decision.clientOrderId };
  }
  if (reason === 'parked' || accountId === null || clientOrderId === null) return undefined;
  return { accountId, clientOrderId };
}

const DIFFERENCES: Readonly<Record<string, string>> = {
  MISSING_HERE: 'A trade is missing in Tekil',
  MISSING_THERE: 'A trade is missing in the statement',
  BUSTED_THERE: 'The broker has cancelled a trade',
  DIFFERENT: 'A trade differs',
  POSITION: 'A position differs',
};

export const DIFFERENCE_KINDS = Object.keys(DIFFERENCES);

export function differenceText(kind: string): string {
  return DIFFERENCES[kind] ?? plainWords(kind);
}

/** Who has done something, when and why: `ops, 2026-03-14 09:26: asked by phone`. */
export function deedText(by: string, at: string, reason: string): string {
  return `${by}, ${minuteText(at)}: ${reason}`;
}

const STATES: Readonly<Record<string, string>> = {
  ACTIVE: 'Active',
  REDUCE_ONLY: 'Reduce-only',
  HALTED: 'Halted',
};

export const TRADING_STATES = Object.keys(STATES);

export function tradingStateText(state: string): string {
  return STATES[state] ?? plainWords(state);
}

export function tradingStateLabel(state: Schemas['TradingRule']['state']): Label {
  return {
    text: tradingStateText(state),
    tone: ({ ACTIVE: 'done', REDUCE_ONLY: 'warn', HALTED: 'bad' } as const)[state],
  };
}

/** A map, because the fields of a message from a venue can have any name. */
const FIELDS: ReadonlyMap<string, string> = new Map([
  ['accountId', 'Account'],
  ['clientOrderId', 'Client order id'],
  ['venueOrderId', 'Venue order id'],
  ['executionId', 'Execution id'],
  ['refExecutionId', 'Refers to execution'],
  ['executedAt', 'Executed at'],
  ['orderStatus', 'Status at the venue'],
  ['order.accountId', 'Account of the other order'],
  ['order.clientOrderId', 'Client order id of the other order'],
  ['maxOrderQuantity', 'Max order quantity'],
  ['maxOrderValue', 'Max order notional'],
  ['valueCurrency', 'Currency of the notional'],
  ['reservePercent', 'Cash reserve, %'],
  ['stopWithdrawals', 'Stop withdrawals'],
  ['marginRate', 'Margin rate'],
  ['maintenanceRate', 'Maintenance rate'],
  ['marginPrice', 'Margin price'],
  ['marginCheck', 'Margin check'],
  ['minMarginRate', 'Rate floor'],
  ['minMargin', 'Min margin per unit'],
  ['closeOut', 'Close-out'],
  ['allowCloseOut', '“Allow close-outs”'],
  ['allowHigh', '“Allow a high rate”'],
  ['allowFar', '“Allow a far price”'],
  ['daysPerYear', 'Days per year'],
  ['transferId', 'Reference'],
  ['toAccountId', 'Receiving account'],
  ['maxPriceDistance', 'Max price distance, %'],
  ['maxPriceDifference', 'Max price difference'],
  ['maxOpenQuantity', 'Max open quantity'],
  ['maxPosition', 'Max position'],
  ['maxOpenOrders', 'Max open orders'],
  ['limitPrice', 'Limit price'],
  ['stopPrice', 'Stop price'],
  ['entry.limitPrice', 'Limit price'],
  ['entry.stopPrice', 'Stop price'],
  ['stopLoss.stopPrice', 'Stop loss'],
  ['stopLoss.trailingDistance', 'Trailing distance'],
  ['takeProfit.limitPrice', 'Take profit'],
  ['twap.slices', 'Slices'],
  ['twap.intervalSeconds', 'Seconds apart'],
  ['twap.limitPrice', 'Limit price'],
  ['timeInForce', 'Time in force'],
  ['expireAt', 'Expiry'],
  ['from', 'From'],
  ['to', 'To'],
]);

/** The name of an API's field as the pages show it. */
export function fieldName(field: string): string {
  return FIELDS.get(field) ?? plainWords(field.replace(/^(rates|prices)\W0\W+/, ''));
}

/** A message of the API, with its amounts and the names of its fields as the pages show them. */
export function inWords(message: string): string {
  return message
    .replace(
      /(?<!\S)(-?\d+(?:\.\d+)?) (\w+) is available(?:, and the order needs (\d+(?:\.\d+)?)(?=;|$))?/,
      (_, has: string, currency: string, needs?: string) =>
        `${availableText(has, currency)} is available${needs === undefined ? '' : `, and the order needs ${requiredText(needs, currency)}`}`,
    )
    .replace(
      /(?<!\S)(\d+(?:\.\d+)?) (\w+) is required, and (-?\d+(?:\.\d+)?)(?= is)/,
      (_, needs: string, currency: string, has: string) =>
        `${requiredText(needs, currency)} is required, and ${availableText(has, currency)}`,
    )
    .replace(/(?<=needs .*; up to )[\d.]+/, quantityText)
    .replace(/^(max[A-Z]\w+) is .*/, (text, limit: string) =>
      text
        .replace(limit, `the limit on ${fieldName(limit).replace('Max ', '').replace(', %', ' in %')}`)
        .replaceAll(/\d+(\.\d+)?/g, quantityText),
    )
    .replaceAll(/\b[a-z]+[A-Z]\w*\b/g, (name) => FIELDS.get(name)?.toLowerCase() ?? name)
    .replace(/(?<=^the order is )[A-Z_]+$/, (status) => statusName(status).toLowerCase())
    .replace(/, or null$/, ', or none');
}

/** `CANCEL_REQUESTED` and `cancelRequested` become "Cancel requested". */
export function plainWords(code: string): string {
  const words = code
    .replaceAll(/([a-z])([A-Z])/g, '$1 $2')
    .replaceAll(/[_.]/g, ' ')
    .toLowerCase();
  return capitalised(words);
}

/** `1 order`, `12 orders`, `3 retries`. */
export function countText(count: number, noun: string): string {
  return `${quantityText(String(count))} ${nounFor(count, noun)}`;
}

/** The reason for a refusal, for people. */
export function problemText({ title, detail, errors }: Schemas['Problem']): string {
  const faults = errors?.map(({ field, message }) => `${fieldName(field)} ${message}`).join('; ');
  return inWords(faults ?? detail ?? title);
}

const MAX_NAMED = 4;

/** Names the first few, and counts the others: `acme and north`, `acme, cobalt, north and 9 more`. */
export function namesText(names: readonly string[], total = names.length): string {
  const shown = total <= MAX_NAMED ? names : names.slice(0, MAX_NAMED - 1);
  const others = total - shown.length;
  const parts = others === 0 ? shown : [...shown, `${quantityText(String(others))} more`];
  return [parts.slice(0, -1).join(', '), ...parts.slice(-1)].filter((part) => part !== '').join(' and ');
}

/** `once`, `twice`, `3 times`. */
export function timesText(count: number): string {
  return ['never', 'once', 'twice'][count] ?? `${count} times`;
}

/** Why an order went to its venue. */
export const ROUTING_TEXTS = {
  request: 'as requested',
  position: 'which held the position',
  rule: 'the first in the trading rules',
  failover: 'by failover',
} as const;
