import { closingSince } from './exit-room';
import { announcedOfExits, heldForExits, positionOf } from './held';

/** A change that a state leaves out, such as that of an instrument's terms, is noticed after this time. */
const TRUSTED_FOR_MS = 300_000;

export interface PositionState {
  readonly position: string;
  /** Changes with whatever a check reads about the position. */
  readonly state: string;
}

/**
 * SQL for the columns of a `PositionState`. Each fill, bust and adjustment changes the row of its position.
 * @param brackets SQL for a value that changes with what the check reads of the position's brackets
 */
export const positionState = (row: string, brackets: string): string => `
  row(${positionOf(row)})::text as position, md5(row(
    ${positionOf(row)}, ${brackets}, ${heldForExits(row)}, ${announcedOfExits(row)}, ${closingSince(row)},
    reserved_for_closes(${positionOf(row)}), unbooked_fees_at(${row}.account_id, ${row}.symbol, ${row}.venue),
    (select stored from public.positions stored where (stored.account_id, stored.symbol) = (${row}.account_id, ${row}.symbol))
  )::text) as state`;

/**
 * The positions in which a periodic check has found nothing to do. Its verdict needs every fill since the oldest bracket, so it skips
 * a position for as long as that stays in the same state.
 */
export class SoundPositions {
  readonly #known = new Map<string, { readonly state: string; readonly untilMs: number }>();

  add({ position, state }: PositionState): void {
    this.#known.set(position, { state, untilMs: performance.now() + TRUSTED_FOR_MS });
  }

  listStates(): string[] {
    const nowMs = performance.now();
    for (const [position, { untilMs }] of this.#known) if (untilMs < nowMs) this.#known.delete(position);
    return [...this.#known.values()].map(({ state }) => state);
  }
}
