/** When Tekil repairs a workflow whose task keeps failing, and how often. */

/** A run has stopped after this many failures of one task. Temporal makes the third attempt after one task timeout. */
export const FAILURES_OF_A_STOP = 3;

/**
 * The number of failures for which one with this cause counts. The SDK's TMPRL1100 says that the code can't replay the history. Every
 * further attempt would end in the same way, and only delay the order's fills.
 */
export function weightOfFailure(cause: string): number {
  return cause.includes('TMPRL1100') ? FAILURES_OF_A_STOP : 1;
}

/** Maximum number of repairs of one workflow. A cause that survives them would survive the next one, too. */
export const REPAIRS_OF_A_WORKFLOW = { count: 3, periodMs: 24 * 3_600_000 } as const;

/** Maximum number of repairs that may send a status request, by all processes together. The repair of a settled order sends none. */
export const REPAIR_RATE = { count: 25, periodMs: 5_000 } as const;

/**
 * The events after which an open order's workflow asks the venue until it has an answer. An acknowledged order without such a question
 * is settled: a repair reads everything that the stopped run has received, so it has nothing to ask. A venue that is closed wouldn't
 * answer, and the order would get attention.
 */
export const QUESTIONED_EVENTS = [
  ...['BUST', 'CORRECT', 'CANCELLED', 'EXPIRED', 'REJECTED', 'UNACKNOWLEDGED'],
  ...['CANCEL_REJECTED', 'CANCEL_UNANSWERED', 'CANCEL_UNSENT'],
  ...['REPLACE_REJECTED', 'REPLACE_UNANSWERED', 'REPLACE_UNSENT'],
  ...['STATUS_REQUEST_UNANSWERED', 'STATUS_REQUEST_UNSENT'],
] as const;

/**
 * - `failing`: a worker has failed at the run's task.
 * - `stopped`: it keeps failing, and the run waits for its repair.
 * - `exhausted`: its workflow was repaired too often.
 * - `unreadable`: its history can't be decoded, so terminating it could lose executions.
 * - `begun`, `done`: the repair.
 */
export type RepairState = 'failing' | 'stopped' | HeldState | 'begun' | 'done';

/** A run in one of these states needs a person. */
export const HELD_STATES = ['exhausted', 'unreadable'] as const;

export type HeldState = (typeof HELD_STATES)[number];

export const HELD_REASONS: Readonly<Record<HeldState | 'overdue', string>> = {
  exhausted: `${REPAIRS_OF_A_WORKFLOW.count} repairs have not helped`,
  unreadable: 'its history cannot be decoded',
  overdue: 'its order is overdue',
};

export function isHeld(state: RepairState): state is HeldState {
  return HELD_STATES.some((held) => held === state);
}
