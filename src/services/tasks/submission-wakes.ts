import type { Client } from '@temporalio/client';
import type { SubmissionDependencies } from '../../../activities';
import type { FollowCommand } from '../../contracts/submissions';
import { isolateAtOnce } from '../../db/isolation';
import { listEnded } from '../../db/order-groups/ends';
import type { Pool } from '../../db/pool';
import { settleWithin } from '../../platform/deadline';
import type { Lifecycle } from '../../platform/lifecycle';
import { wakeSubmission } from '../../temporal/submission-worker';
import { startTask, type TaskParts } from './start-task';

/** Further workflows notice an end by their timers. */
const MAX_WATCHED = 5_000;
const PARALLEL_SIGNALS = 16;
/** How long a process that stops tries to hand its workflows over. */
const HANDOVER_MS = 1_000;

interface WakeParts extends TaskParts {
  readonly pool: Pool;
  readonly temporal: Client;
  readonly rpcTimeoutMs: number;
}

/**
 * Starts to signal the workflows whose order or group has ended. Each turn is one statement for all of them. The list is only in
 * memory, because a workflow that it loses still has its timer.
 */
export function startSubmissionWakes(
  lifecycle: Lifecycle,
  { pool, temporal, rpcTimeoutMs, ...parts }: WakeParts,
): SubmissionDependencies['wakeAtEnd'] {
  const watched = new Map<string, FollowCommand['awaited']>();
  const wake = async (workflowId: string): Promise<void> => {
    const awaited = watched.get(workflowId);
    await wakeSubmission(temporal, rpcTimeoutMs, workflowId);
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
  startTask(lifecycle, parts, 'submission_wakes', async () => {
    if (watched.size > 0) await wakeAll(await listEnded(pool, watched));
  });
  return (workflowId, awaited) => {
    if (watched.size < MAX_WATCHED) watched.set(workflowId, awaited);
  };
}
