import { decimal, decimalText, type Decimal } from '../decimal';
import type { OrderRequest, OrderTerms } from '../order';
import { hasFailedCancels } from '../order-progress';
import type { Quote } from '../price';
import { isOpen, type Child } from './children';
import type { GroupProgress, GroupRequest, Role } from './group';

/** What planners are given, and what they return. */

/** The increments of a symbol, as decimal text. */
export interface Increments {
  readonly lotSize: string;
  readonly minQuantity: string;
  /** Null if there is no such limit. */
  readonly maxQuantity: string | null;
  readonly tickSize: string;
}

/** Everything that a plan depends on. */
export interface Situation {
  readonly request: GroupRequest;
  readonly acceptedAtMs: number;
  /** The result of the plan before. */
  readonly before: Pick<GroupProgress, 'status' | 'state'>;
  readonly isCancelRequested: boolean;
  /** True if a split or a symbol change has made the group's quantities and prices wrong. */
  readonly isOutdated: boolean;
  /** True if a close has ended without selling all that the bracket had given up for it. */
  readonly wasToReturn?: boolean;
  /** In sequence. */
  readonly children: readonly Child[];
  /**
   * What the account holds on the group's side at its venue, less what older groups have to close if the group is out of step or
   * fees are missing. Announced fills count as sold. Null while a booking that a restore has lost waits for a decision.
   */
  readonly held: string | null;
  /** What the account has held of the group's position without a break, by the corrected books. Present if `needsKept`, and it is out of step or has less than nothing open. */
  readonly kept?: string | undefined;
  /** What the orders of others leave of the position for the group's exits. Present if `needsRoom`. */
  readonly room?: string | undefined;
  /** The most that the take profit may have while a close waits to take the stop. Otherwise null or absent. */
  readonly profitRoom?: string | null;
  /** True if the account has the cash check. */
  readonly isChecked: boolean;
  /** True if it has, and the proceeds of the entry and the free balance don't pay for the stop. */
  readonly isUnfunded: boolean;
  /** How long the venue may take to move a stop. */
  readonly answerTimeoutMs: number;
  /** The market price on the group's side when it was accepted. Null if a restore has lost it. */
  readonly firstQuote: string | null;
  readonly increments: Increments;
  /** True if a slice that is due has to wait for its turn from the budget. */
  readonly lacksSliceTurn?: boolean;
  /** Absent if the stop has no turn to move, the gate is closed or silent, the market is closed, or trading is halted. */
  readonly quote?: Quote | undefined;
  readonly nowMs: number;
}

export type ChildTerms = Omit<OrderRequest, 'accountId' | 'clientOrderId' | 'symbol' | 'venue'>;

export interface Placement {
  readonly do: 'place';
  readonly role: Role;
  readonly terms: ChildTerms;
}

export type Step =
  | Placement
  | { readonly do: 'replace'; readonly clientOrderId: string; readonly terms: Partial<OrderTerms> }
  | { readonly do: 'cancel'; readonly clientOrderId: string };

export interface Plan extends GroupProgress {
  readonly steps: readonly Step[];
  /** The part of the position that its exits close, and that younger groups can't count on. Default: none. */
  readonly claimedQuantity?: string;
  /** What the group waits for, in words. Absent if it has ended. */
  readonly nextStep?: string | undefined;
  /** When to plan again, if nothing happens before. */
  readonly wakeAtMs?: number | undefined;
  /** True if a slice is due at that time, so that the plan needs a turn. */
  readonly awaitsSlice?: boolean;
  /** When `protectedQuantity` changes, unless the venue answers. It also counts for a cancelled group. */
  readonly protectedUntilMs?: number | undefined;
  /** The price from which a trailing stop moves: the bid of a long position, the ask of a short one. */
  readonly wakePrice?: string | undefined;
}

/** Cancels those of the orders that are open, unless a cancel is on its way or a person was called. */
export function cancelling(children: readonly Child[]): Step[] {
  return children
    .filter((child) => isOpen(child) && !child.isCancelPending && !hasFailedCancels(child))
    .map(({ clientOrderId }) => ({ do: 'cancel', clientOrderId }));
}

/** The earliest of the times that are given. */
export function earliest(times: readonly (number | undefined)[]): number | undefined {
  const known = times.filter((time) => time !== undefined);
  return known.length === 0 ? undefined : Math.min(...known);
}

/** The instrument of a symbol. A sample refuses nothing. */
export type KnownIncrements = Increments & { readonly isSample: boolean };

/** Without an instrument that fits the quantity, a lot is one unit of the quantity's last decimal place. */
export function incrementsOf(quantity: string, instrument: KnownIncrements | null): Increments {
  if (instrument?.isSample === false) return instrument;
  const fits = instrument !== null && isMultiple(decimal(quantity), instrument.lotSize);
  const lotSize = fits ? instrument.lotSize : lastPlaceOf(quantity);
  return { lotSize, minQuantity: lotSize, maxQuantity: null, tickSize: instrument?.tickSize ?? FINEST_TICK };
}

const FINEST_TICK = '0.000000000000000001';

export function isMultiple(value: Decimal, increment: string): boolean {
  return value.mod(increment).eq('0');
}

function lastPlaceOf(quantity: string): string {
  const places = quantity.split('.')[1]?.length ?? 0;
  return decimalText(decimal('10').pow(-places));
}
