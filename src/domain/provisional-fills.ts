import { isInWindow, isNear, parseProvisionalId, statedExecIdOf } from './content-matching';
import { decimal, decimalText, ZERO, type Decimal } from './decimal';
import type { Execution } from './execution';
import { execIdOf } from './venue-ids';

/** A fill with the quantity and price that count. */
export interface OrderFill extends Pick<Execution, 'source' | 'executionId' | 'executedAt'> {
  readonly quantity: string;
  readonly price: string;
  readonly amendedBy?: string | null;
}

type Amending = Omit<Execution, 'accountId' | 'clientOrderId' | 'symbol' | 'side'>;

export function isProvisional({ executionId }: Pick<Execution, 'executionId'>): boolean {
  return parseProvisionalId(executionId) !== undefined;
}

/** True if a fill was executed at the time that the statement gives for a provisional one. */
export function isAtTimeOf(
  provisional: Pick<OrderFill, 'executionId' | 'executedAt'>,
  { executedAt }: OrderFill,
): boolean {
  const { precision = 'second' } = parseProvisionalId(provisional.executionId) ?? {};
  return isInWindow(Date.parse(executedAt), { atMs: Date.parse(provisional.executedAt), precision });
}

/** True if a fill has the ExecID that the statement gives for a provisional one. Their clocks needn't agree then. */
function hasExecIdOf(provisional: OrderFill, { executionId, executedAt }: OrderFill): boolean {
  const { precision = 'second' } = parseProvisionalId(provisional.executionId) ?? {};
  const isSameDay = isNear(Date.parse(executedAt), { atMs: Date.parse(provisional.executedAt), precision });
  return isSameDay && statedExecIdOf(provisional.executionId) === (execIdOf(executionId) ?? executionId);
}

/**
 * The busts and corrections with which an order's provisional fills give way to fills that were reported after them. Quantity
 * and price needn't be equal, because a statement may have one line for several fills.
 * @param overfill how far all fills together exceed the order. This much gives way at any time: the time zone may have been wrong
 */
export function replaceProvisional(
  provisional: readonly OrderFill[],
  reported: readonly OrderFill[],
  overfill: Decimal,
): Amending[] {
  const rests = provisional.map((fill) => ({ fill, left: decimal(fill.quantity) }));
  let excess = overfill;
  const take = (quantity: Decimal, from: typeof rests): void => {
    let wanted = quantity;
    for (const rest of from) {
      const part = rest.left.lt(wanted) ? rest.left : wanted;
      [rest.left, wanted, excess] = [rest.left.minus(part), wanted.minus(part), excess.minus(part)];
    }
  };
  for (const late of reported) {
    const near = rests.filter(({ fill }) => isAtTimeOf(fill, late));
    const equal = near.filter(
      ({ fill, left }) => left.eq(late.quantity) && decimal(fill.price).eq(late.price),
    );
    const named = rests.filter(({ fill }) => hasExecIdOf(fill, late));
    take(decimal(late.quantity), named.length > 0 ? named : [...equal, ...near]);
  }
  if (excess.gt(ZERO)) take(excess, rests);
  return rests
    .filter(({ fill, left }) => !left.eq(fill.quantity))
    .map(({ fill, left }) => amendmentOf(fill, left));
}

function amendmentOf(
  { source, executionId, executedAt, price, amendedBy }: OrderFill,
  left: Decimal,
): Amending {
  const reason = 'the venue has reported this trade under its own id';
  const common = {
    source,
    executedAt,
    reason,
    refExecutionId: amendedBy ?? executionId,
    fromStatement: true,
  } as const;
  // With the id of the fill, a recovery knows that the lost adoption brings the bust back, too.
  if (left.eq(ZERO)) return { ...common, type: 'BUST', executionId };
  const quantity = decimalText(left);
  return { ...common, type: 'CORRECT', executionId: `${executionId}:${quantity}`, quantity, price };
}
