import { MIN_LATE_ACCOUNTS } from '../../domain/backlog';
import { LATE_AFTER_MS, NOTICED_AFTER_MS, PASSED_AFTER_MS, STUCK_AFTER_MS } from '../../domain/backpressure';

/**
 * The SQL that says how late reports are booked. `booking_heartbeats` has the time up to which those of a venue are, and
 * `waiting_executions` those that wait in workflows. A time in the future is from before the clock was put back, and never counts.
 */

const ago = (milliseconds: number): string => `now() - interval '${milliseconds} ms'`;

/** The venues whose reports are booked late, for however long. The heartbeat of a retired venue doesn't count. */
export const LATE_VENUES = `
  select venue, beat_at as since from booking_heartbeats join venues on name = venue where beat_at <= ${ago(LATE_AFTER_MS)}`;

/** True for a waiting execution that isn't known to be stuck. */
export const isNoticed = (execution: string): string =>
  `${execution}.noticed_at between (select least(min(beat_at), now()) from booking_heartbeats) - interval '${PASSED_AFTER_MS} ms' and now()`;
export const isLateExecution = (execution: string): string =>
  `${execution}.noticed_at <= ${ago(LATE_AFTER_MS - NOTICED_AFTER_MS)}`;
const IS_RECENT = `noticed_at between ${ago(STUCK_AFTER_MS)} and now()`;

/** Since when the executions in a condition wait for many accounts. It has no row unless they do. */
const manyWaitSince = (condition: string): string => `
  select min(noticed_at) - interval '${NOTICED_AFTER_MS} ms' from waiting_executions where ${condition}
  group by account_id order by 1 offset ${MIN_LATE_ACCOUNTS - 1} limit 1`;

/** Since when the workers are behind. An old execution is only stuck if other fills pass it; otherwise all booking stands still. */
export const WORKERS_LATE_SINCE = manyWaitSince(`
  ${isNoticed('waiting_executions')} and (${IS_RECENT} or not exists (select from fills where booked_at between ${ago(STUCK_AFTER_MS)} and now()))`);

/** True if any execution waits in its workflow. An account with a stuck one doesn't count, so that it can't hold up the others. */
export const DOES_EXECUTION_WAIT = `exists (
  select from waiting_executions group by account_id having min(noticed_at) between ${ago(STUCK_AFTER_MS)} and now())`;

/** True if executions of many accounts have begun to wait lately. Stuck ones never count, because they need the work that this holds back. */
export const ARE_WORKERS_BUSY = `exists (${manyWaitSince(IS_RECENT)})`;
