import { ZERO, type Decimal } from './decimal';

/** A bust or a correction of a fill, or of an earlier amendment of that fill. */
export interface Amendment {
  readonly executionId: string;
  /** The execution that this one cancels or replaces. */
  readonly refExecutionId: string;
  readonly type: 'BUST' | 'CORRECT';
  /** Present for CORRECT. */
  readonly quantity?: Decimal;
  /** Present for CORRECT. */
  readonly price?: Decimal;
  /** Canonical RFC 3339. */
  readonly executedAt: string;
}

/** The quantity and price of a fill after its amendments. */
export interface EffectiveTrade {
  /** Zero if the fill is busted. */
  readonly quantity: Decimal;
  readonly price: Decimal;
  /** The execution id of the amendment that decided. */
  readonly amendedBy: string | null;
}

/** A fill as it was first reported. */
export interface ReportedFill {
  readonly executionId: string;
  readonly quantity: Decimal;
  readonly price: Decimal;
}

/**
 * Finds the fill that each amendment changes. Its reference means a fill of the order, or else another amendment, whose fill it
 * then changes. So it doesn't matter which of them arrives first.
 * @param fillIds the execution ids of the order's fills, as far as they have arrived
 * @returns the amendments by the execution id of their fill; without those whose fill hasn't arrived
 */
export function amendmentsByFill<A extends Amendment>(
  fillIds: ReadonlySet<string>,
  amendments: readonly A[],
): Map<string, A[]> {
  const byId = new Map<string, Amendment>();
  // A bust and a correction may have the same id. Then the correction is meant, because a bust ends a chain.
  for (const each of amendments)
    if (each.type === 'CORRECT' || !byId.has(each.executionId)) byId.set(each.executionId, each);
  const grouped = new Map<string, A[]>();
  for (const amendment of amendments) {
    const fillId = fillBehind(amendment, fillIds, byId);
    if (fillId !== undefined) grouped.set(fillId, [...(grouped.get(fillId) ?? []), amendment]);
  }
  return grouped;
}

function fillBehind(
  amendment: Amendment,
  fillIds: ReadonlySet<string>,
  byId: ReadonlyMap<string, Amendment>,
): string | undefined {
  // References can form a circle.
  const passed = new Set<string>();
  let reference: string | undefined = amendment.refExecutionId;
  while (reference !== undefined && !passed.has(reference)) {
    if (fillIds.has(reference)) return reference;
    passed.add(reference);
    reference = byId.get(reference)?.refExecutionId;
  }
  return undefined;
}

/**
 * Applies a fill's amendments. The result doesn't depend on the order in which they arrived:
 *
 * 1. An amendment that another one refers to is replaced by it.
 * 2. Among the remaining ones a bust wins over a correction, then the latest `executedAt`, then the greatest id.
 *
 * A fill and an amendment may have the same execution id. A reference to that id always means the fill.
 * @param amendments of this fill
 */
export function effectiveTrade(fill: ReportedFill, amendments: readonly Amendment[]): EffectiveTrade {
  const deciding = decidingAmendment(fill.executionId, amendments);
  if (deciding === undefined) return { quantity: fill.quantity, price: fill.price, amendedBy: null };
  if (deciding.quantity === undefined || deciding.price === undefined) {
    return { quantity: ZERO, price: fill.price, amendedBy: deciding.executionId };
  }
  return { quantity: deciding.quantity, price: deciding.price, amendedBy: deciding.executionId };
}

/** The amendment that `effectiveTrade` follows. */
export function decidingAmendment<A extends Amendment>(
  fillId: string,
  amendments: readonly A[],
): A | undefined {
  if (amendments.length === 0) return undefined;
  const byReference = new Map<string, A[]>();
  for (const amendment of amendments) {
    const { refExecutionId } = amendment;
    byReference.set(refExecutionId, [...(byReference.get(refExecutionId) ?? []), amendment]);
  }
  const connected = new Set(byReference.get(fillId));
  // Iterating over a set includes elements added meanwhile, so this follows the whole chain.
  for (const { executionId } of connected) {
    if (executionId === fillId) continue;
    for (const next of byReference.get(executionId) ?? []) connected.add(next);
  }
  const current = [...connected].filter(
    (amendment) => amendment.executionId === fillId || !isReplaced(amendment, byReference),
  );
  // Amendments that refer to each other in a circle all replace each other; then all of them are considered.
  return (current.length > 0 ? current : [...connected]).toSorted(byPrecedence).at(-1);
}

function isReplaced(amendment: Amendment, byReference: ReadonlyMap<string, readonly Amendment[]>): boolean {
  return (byReference.get(amendment.executionId) ?? []).some((other) => other !== amendment);
}

function byPrecedence(a: Amendment, b: Amendment): number {
  if (a.type !== b.type) return a.type === 'BUST' ? 1 : -1;
  return compareText(a.executedAt, b.executedAt) || compareText(a.executionId, b.executionId);
}

function compareText(a: string, b: string): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}
