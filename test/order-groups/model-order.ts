import { decimal, decimalText, largest, ZERO } from '../../src/domain/decimal';
import type { Execution, ExecutionType, ReportedStatus } from '../../src/domain/execution';
import { missingQuantity } from '../../src/domain/missing-fills';
import type { Child } from '../../src/domain/order-groups/children';
import type { Role } from '../../src/domain/order-groups/group';
import type { ChildTerms } from '../../src/domain/order-groups/situation';
import type { OrderProgress } from '../../src/domain/order-progress';
import { unfilledQuantity } from '../../src/domain/order-state';

/** An order of a `GroupModel`, as Tekil and the venue know it. */

export type Command =
  | { readonly do: 'new' | 'cancel' | 'ask' }
  | {
      readonly do: 'replace';
      readonly attempt: number;
      readonly quantity: string;
      readonly stopPrice: string | null;
      readonly limitPrice: string | null;
    };

export interface Report {
  readonly type: ExecutionType;
  readonly change?: Partial<Execution>;
  /** What it adds to the filled quantity. */
  readonly traded?: number;
}

export class ModelOrder {
  readonly id: string;
  readonly role: Role;
  readonly terms: ChildTerms;
  readonly placedAtMs: number;
  /** What Tekil knows. */
  progress: OrderProgress;
  reportedFills = 0;
  isAmended = false;
  isCancelledOnRequest = false;
  changedAtMs = 0;
  cancelledAtMs = 0;
  totalRequests = { requests: 0, requestedAtMs: 0 };
  readonly replacements: (NonNullable<Child['replacement']> & {
    isResizing: boolean;
    limitPrice: string | null;
  })[] = [];
  /** What the venue knows. */
  readonly atVenue: {
    status: ReportedStatus | 'UNKNOWN';
    quantity: number;
    stopPrice: string | null;
    limitPrice: string | null;
    filled: number;
  };
  readonly commands: Command[] = [];
  readonly reports: Report[] = [];
  /** Fills that the venue reports only when it is asked. */
  readonly withheld: Report[] = [];
  /** Fills that come on a way of their own, so that ends and answers overtake them. */
  readonly relayed: Report[] = [];

  constructor(id: string, role: Role, terms: ChildTerms, placedAtMs: number, isRefused: boolean) {
    this.id = id;
    this.role = role;
    this.terms = terms;
    this.placedAtMs = placedAtMs;
    const stopPrice = terms.stopPrice ?? null;
    const limitPrice = terms.limitPrice ?? null;
    this.atVenue = { status: 'UNKNOWN', quantity: Number(terms.quantity), stopPrice, limitPrice, filled: 0 };
    this.progress = {
      ...{ status: isRefused ? 'REFUSED' : 'PENDING_NEW', reports: {}, attention: [], overfilled: false },
      ...{
        quantity: decimal(terms.quantity),
        limitPrice,
        stopPrice,
        requestedQuantity: null,
      },
      ...{ cumulativeQuantity: ZERO, cumulativeCost: ZERO, venueOrderId: null, endReason: null },
      ...{ cancelAttempt: 0, isCancelPending: false, cancelRejections: 0, unansweredCancels: 0 },
    };
    if (!isRefused) this.commands.push({ do: 'new' });
  }

  get unfilled(): number {
    return this.atVenue.status === 'LIVE' ? this.atVenue.quantity - this.atVenue.filled : 0;
  }

  /** @param attempt that of the latest replacement when the exit was changed */
  sinceChange(attempt: number | undefined): Child['sinceChange'] {
    if (attempt === undefined) return null;
    const moves = this.replacements.slice(attempt).filter(({ isResizing }) => !isResizing);
    const count = (status: string): number => moves.filter((move) => move.status === status).length;
    return { isMoved: count('REPLACED') > 0, rejections: count('REJECTED') };
  }

  get child(): Child {
    const { progress } = this;
    const { filledQuantity, answers = {} } = progress.reports;
    const hasTotal = filledQuantity !== undefined || Object.keys(answers).some((answer) => answer !== 'LIVE');
    const isUnconfirmed = ['CANCELLED', 'EXPIRED'].includes(progress.status) && !hasTotal;
    return {
      ...progress,
      unconfirmedQuantity: decimalText(isUnconfirmed ? largest(unfilledQuantity(progress), ZERO) : ZERO),
      ...{
        clientOrderId: this.id,
        role: this.role,
        placedAtMs: this.placedAtMs,
        changedAtMs: this.changedAtMs,
      },
      quantity: decimalText(progress.quantity),
      requestedQuantity: progress.requestedQuantity && decimalText(progress.requestedQuantity),
      cumulativeQuantity: decimalText(progress.cumulativeQuantity),
      missingQuantity: decimalText(
        missingQuantity({ ...progress, cumulativeQuantity: decimal(String(this.reportedFills)) }),
      ),
      isCancelledOnRequest: this.isCancelledOnRequest,
      replacement: this.replacements.at(-1) ?? null,
      resizing: this.replacements.findLast(({ isResizing }) => isResizing) ?? null,
      unmovedSinceMs: null,
      cancellingSinceMs: progress.isCancelPending ? this.cancelledAtMs : null,
    };
  }
}
