import type { ExecutionEvent } from '../../contracts/execution-event';
import { decimal, ZERO, type Decimal } from '../../domain/decimal';
import type { ReportedStatus } from '../../domain/execution';
import type { OrderHistory } from './journal';
import type { IdentifiedCommand } from './journal-commands';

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
  const replaced = executions.findLast(({ type }) => type === 'REPLACED');
  const terms =
    commands.find(({ command, attempt }) => command === 'REPLACE' && attempt === replaced?.attempt) ??
    commands.find(({ command }) => command === 'NEW_ORDER');
  const trades = tradesOf(executions);
  const filled = trades.reduce((sum, { quantity }) => sum.plus(quantity), ZERO);
  const value = trades.reduce((sum, { quantity, price }) => sum.plus(quantity.times(price)), ZERO);
  const end = executions.findLast(({ type }) => type in ENDINGS)?.type as keyof typeof ENDINGS | undefined;
  const isFilled = terms !== undefined && filled.gte(terms.quantity);
  return { terms, filled, value, status: end === undefined ? (isFilled ? 'FILLED' : 'LIVE') : ENDINGS[end] };
}

interface Trade {
  readonly quantity: Decimal;
  readonly price: Decimal;
}

/** The trades after their busts and corrections. Of two fills with one id the first counts, as in Tekil's books. */
function tradesOf(executions: readonly ExecutionEvent[]): Trade[] {
  const trades = new Map<string, Trade | undefined>();
  /** The id of the fill that each correction belongs to. An amendment may refer to either. */
  const corrected = new Map<string, string>();
  for (const execution of executions) {
    const { type, executionId, refExecutionId } = execution;
    if (type === 'FILL' && !trades.has(executionId)) trades.set(executionId, tradeOf(execution));
    if (refExecutionId === undefined) continue;
    const fillId = corrected.get(refExecutionId) ?? refExecutionId;
    if (type === 'CORRECT') corrected.set(executionId, fillId);
    trades.set(fillId, tradeOf(execution));
  }
  return [...trades.values()].filter((trade) => trade !== undefined);
}

function tradeOf({ quantity, price }: ExecutionEvent): Trade | undefined {
  if (quantity === undefined || price === undefined) return undefined;
  return { quantity: decimal(quantity), price: decimal(price) };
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

/** The end of an order that the venue has stated but never reported; undefined if there is none. */
export function unreportedEnd(
  status: ReportedStatus | undefined,
  { executions }: OrderHistory,
): keyof typeof ENDINGS | undefined {
  return status !== undefined && status in ENDINGS && !executions.some(({ type }) => type in ENDINGS)
    ? (status as keyof typeof ENDINGS)
    : undefined;
}
