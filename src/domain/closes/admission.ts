/**
 * Limits the closes that take a stop away. Each one that was accepted and done within the last window adds a place. The number of places
 * then settles where a close takes a little over half of the window, on a machine of any speed.
 */

export const PACE_WINDOW_MS = 5_000;
export const MIN_PLACES = 8;

/** The closes that take a stop away at one venue. */
export interface VenueLoad {
  readonly areReportsBooked: boolean;
  readonly underWay: number;
  /** The part of `underWay` that belongs to the account which asks. */
  readonly own: number;
  /** The number of those that were accepted within the window, and are done. */
  readonly done: number;
}

export type Admission = 'free' | 'full' | 'account full' | 'not booking';

/** One account gets half of the places at most. */
export function judgeAdmission(loads: readonly VenueLoad[]): Admission {
  if (loads.some(({ areReportsBooked }) => !areReportsBooked)) return 'not booking';
  if (loads.some(({ own, done }) => 2 * own >= MIN_PLACES + done)) return 'account full';
  return loads.some(({ underWay, done }) => underWay >= MIN_PLACES + done) ? 'full' : 'free';
}
