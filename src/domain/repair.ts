/** When Tekil repairs a workflow whose task keeps failing, and how often. */

/** A run has stopped after this many failures of one task. Temporal makes the third attempt after one task timeout. */
export const FAILURES_OF_A_STOP = 3;

/** Maximum number of repairs of one workflow. A cause that survives them would survive the next one, too. */
export const REPAIRS_OF_A_WORKFLOW = { count: 3, periodMs: 24 * 3_600_000 } as const;

/** Maximum number of repairs by all processes together. Each one starts a run, which sends a status request to the venue. */
export const REPAIR_RATE = { count: 25, periodMs: 5_000 } as const;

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
