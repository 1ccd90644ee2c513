import type { SubmissionDependencies } from '../../../activities';
import type { FollowCommand } from '../../contracts/submissions';
import { isolateAtOnce } from '../../db/isolation';
import { listEnded } from '../../db/order-groups/ends';
import { settleWithin } from '../../platform/deadline';
import { perLifecycle } from '../../platform/lifecycle';
import { wakeSubmission } from '../../temporal/submission-worker';
import { defineTask, type TemporalParts } from './task';

/** Further workflows notice an end by their timers. */
const MAX_WATCHED = 5_000;
const PARALLEL_SIGNALS = 16;
/** How long a process that stops tries to hand its workflows over. */
const HANDOVER_MS = 1_000;

/**
 * Signals the workflows whose order or group has ended. Each turn is one statement for all of them. The list is only in
 * memory, because a workflow that it loses still has its timer.
 */
export const submissionWakesOf = perLifecycle(
  ({ lifecycle, config, mainPool: pool, temporal }: TemporalParts) => {
    const watched = new Map<string, FollowCommand['awaited']>();
    const wake = async (workflowId: string): Promise<void> => {
      const awaited = watched.get(workflowId);
      await wakeSubmission(temporal.client, config.TEMPORAL_RPC_TIMEOUT_MS, workflowId);
      // The workflow may have looked already, and found its order open again.
      if (watched.get(workflowId) === awaited) watched.delete(workflowId);
    };
    const wakeAll = async (workflowIds: readonly string[]): Promise<void> => {
      const all = workflowIds.map((item) => ({ accountId: watched.get(item)?.accountId ?? '', item }));
      for (let at = 0; at < all.length; at += PARALLEL_SIGNALS) {
        const some = all.slice(at, at + PARALLEL_SIGNALS);
        const failures = await isolateAtOnce(pool, 'submission_wakes', some, ({ item }) => wake(item));
        // Their timers wake them.
        for (const { item } of failures) watched.delete(item);
      }
    };
    lifecycle.started('handover of submissions', async () => {
      // Their next look puts them on the list of another process.
      await settleWithin(wakeAll([...watched.keys()]), HANDOVER_MS, () => undefined).catch(() => undefined);
    });
    const turn = async (): Promise<void> => {
      if (watched.size > 0) await wakeAll(await listEnded(pool, watched));
    };
    const wakeAtEnd: SubmissionDependencies['wakeAtEnd'] = (workflowId, awaited) => {
      if (watched.size < MAX_WATCHED) watched.set(workflowId, awaited);
    };
    return { turn, wakeAtEnd };
  },
);

export const submissionWakes = defineTask({
  process: 'order-api',
  work: 'tell submissions that their orders have ended',
  pauseMs: 250,
  maxPauseMs: 5_000,
  alert: 'ticket',
  isOff: (config) => config.TEMPORAL_SUBMISSION_ACCOUNTS.length === 0,
  create: (parts) => submissionWakesOf(parts).turn,
});
