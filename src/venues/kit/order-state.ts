import type { ExecutionEvent } from '../../contracts/execution-event';
import { decimal, ZERO, type Decimal } from '../../domain/decimal';
import type { ReportedStatus } from '../../domain/execution';
import type { OrderHistory } from './journal';
import type { IdentifiedCommand } from './journal-commands';
import { stepsOf, type TradeStep } from './trade-sequence';

/** A summary of the venue's reports about an order. */
export interface OrderState {
  /** The command with the order's present terms: its NEW_ORDER, or the last replacement that the venue has confirmed. */
  readonly terms: IdentifiedCommand | undefined;
  readonly filled: Decimal;
  /** The sum of quantity times price. */
  readonly value: Decimal;
  readonly status: ReportedStatus;
}

const ENDINGS = { CANCELLED: 'CANCELLED', REJECTED: 'REJECTED', EXPIRED: 'EXPIRED' } as const;

export function orderStateOf({ commands, executions }: OrderHistory): OrderState {
  const replaced = Math.max(
    ...executions.filter(({ type }) => type === 'REPLACED').map(({ attempt = 0 }) => attempt),
  );
  const terms =
    commands.find(({ command, attempt }) => command === 'REPLACE' && attempt === replaced) ??
    commands.find(({ command }) => command === 'NEW_ORDER');
  const trades = tradesOf(executions);
  const filled = trades.reduce((sum, { quantity }) => sum.plus(quantity), ZERO);
  const value = trades.reduce((sum, { quantity, price }) => sum.plus(decimal(quantity).times(price)), ZERO);
  const end = executions.findLast(({ type }) => type in ENDINGS)?.type as keyof typeof ENDINGS | undefined;
  const isFilled = terms !== undefined && filled.gte(terms.quantity);
  return { terms, filled, value, status: end === undefined ? (isFilled ? 'FILLED' : 'LIVE') : ENDINGS[end] };
}

/** The last step of each fill. */
export function tradesOf(executions: readonly ExecutionEvent[]): TradeStep[] {
  return [...new Map(stepsOf(executions).map((step) => [step.fillId, step])).values()];
}

/** The replacements that the venue has neither confirmed nor refused. */
export function openReplacements({ commands, executions }: OrderHistory): IdentifiedCommand[] {
  const isAnswered = (own: number): boolean =>
    executions.some(
      ({ type, attempt = 0 }) =>
        (type === 'REPLACED' && attempt >= own) || (type === 'REPLACE_REJECTED' && attempt === own),
    );
  return commands.filter(({ command, attempt }) => command === 'REPLACE' && !isAnswered(attempt));
}

/** The latest replacement that the venue has carried out, or may have. */
export function latestReplacement(order: OrderHistory): IdentifiedCommand | undefined {
  const latest = openReplacements(order).at(-1) ?? orderStateOf(order).terms;
  return latest?.command === 'REPLACE' ? latest : undefined;
}

/** The end of an order that the venue has stated but never reported; undefined if there is none. */
export function unreportedEnd(
  status: ReportedStatus | undefined,
  { executions }: OrderHistory,
): keyof typeof ENDINGS | undefined {
  return status !== undefined && status in ENDINGS && !executions.some(({ type }) => type in ENDINGS)
    ? (status as keyof typeof ENDINGS)
    : undefined;
}
