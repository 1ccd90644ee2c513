/**
 * Limits the closes that take a stop away. Each one that was accepted and done within the last window adds a place. The number of places
 * then settles where a close takes a little over half of the window, on a machine of any speed.
 */

export const MIN_PLACES = 8;

/** Half of it is the time that a close may spend in Tekil. */
export const PACE_WINDOW_MS = 5_000;
/** Half of it leaves a close the other half of its default deadline. */
const MAX_WINDOW_MS = 30_000;
/** A close waits for the cancels of a take profit and of a stop, and for its own order. */
const ANSWERS_PER_CLOSE = 3;
/** A shorter time may be that of a busy adapter. */
const SLOW_ANSWER_MS = 500;

/**
 * With more closes under way than this, the measured time of a venue may fall but not rise. Otherwise a queue that the closes cause at the
 * venue would admit more of them.
 */
export const CLOSES_IN_A_RUSH = 3 * MIN_PLACES;

/** @param answerMs how long the venue takes for an answer, without any time in Tekil; null if that is unknown */
export function paceWindowMs(answerMs: number | null): number {
  if (answerMs === null || answerMs < SLOW_ANSWER_MS) return PACE_WINDOW_MS;
  return Math.min(PACE_WINDOW_MS + 2 * ANSWERS_PER_CLOSE * answerMs, MAX_WINDOW_MS);
}

/** The closes that take a stop away at one venue. */
export interface VenueLoad {
  readonly areReportsBooked: boolean;
  readonly underWay: number;
  /** The part of `underWay` that belongs to the account which asks. */
  readonly own: number;
  /** The part that is older than the window, and has its stop or its closing order. */
  readonly stalled: number;
  /** The number of those that were accepted within the window, and are done. */
  readonly done: number;
}

export type Admission = 'free' | 'full' | 'account full' | 'not booking';

/**
 * One account gets half of the places at most. A stalled close takes half a place: a few are stuck orders, which must hold up nobody,
 * but many mean that Tekil or the venue is slow.
 * @param unstored the closes that were admitted, and aren't in the loads yet
 */
export function judgeAdmission(loads: readonly VenueLoad[], unstored = { all: 0, own: 0 }): Admission {
  if (loads.some(({ areReportsBooked }) => !areReportsBooked)) return 'not booking';
  if (loads.some(({ own, done }) => 2 * (own + unstored.own) >= MIN_PLACES + done)) return 'account full';
  const isFull = ({ underWay, stalled, done }: VenueLoad): boolean =>
    underWay + unstored.all - stalled / 2 >= MIN_PLACES + done;
  return loads.some(isFull) ? 'full' : 'free';
}
