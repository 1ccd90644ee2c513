import { randomUUID } from 'node:crypto';
import type { SubmissionActivities } from '../../../activities';
import type { FollowResult, PlaceResult } from '../../../src/contracts/submissions';
import { createMetrics } from '../../../src/platform/metrics';
import { createSubmissionWorker } from '../../../src/temporal/submission-worker';
import { workflowBundlePath } from '../../../src/temporal/worker';
import { writeHistory } from './history-file';
import type { TemporalHarness } from '../../support/temporal-harness';
import { waitFor } from '../../support/wait-for';

const RESULT = { status: 201, body: {}, replayed: false };
const AWAITED = { accountId: 'acme', clientOrderId: 'recorded' };

/** Records a submission that takes every turn: it fails, is postponed, accepted, open, cancelled, and ends. */
export async function recordSubmission(harness: TemporalHarness, folder: string): Promise<void> {
  const answers = [
    undefined,
    { outcome: 'postponed', reason: 'Too many requests' },
    { outcome: 'answered', result: RESULT, awaited: AWAITED },
  ] as (PlaceResult | undefined)[];
  let looks = 0;
  const activities: SubmissionActivities = {
    placeSubmission: () => {
      const answer = answers.shift();
      return answer === undefined ? Promise.reject(new Error('no answer')) : Promise.resolve(answer);
    },
    followSubmission: ({ isCancelled }): Promise<FollowResult> => {
      looks += 1;
      return Promise.resolve(
        isCancelled ? { outcome: 'ended', ended: {} } : { outcome: 'open', status: 'NEW' },
      );
    },
  };
  const taskQueue = `submissions-${randomUUID()}`;
  const parts = { connection: harness.connection, namespace: 'default', taskQueue, activities };
  const limits = { shutdownGraceMs: 1_000, shutdownForceMs: 60_000 };
  const worker = await createSubmissionWorker(
    { ...parts, ...limits, workflowBundlePath: workflowBundlePath(), metrics: createMetrics() },
    1,
  );
  await worker.runUntil(async () => {
    const run = await harness.client.workflow.start('submitOrder', {
      taskQueue,
      workflowId: taskQueue,
      args: [AWAITED],
    });
    await waitFor('the second look', () => looks > 1);
    await run.cancel();
    await run.result();
    await writeHistory(folder, 'submission', run);
  });
}
