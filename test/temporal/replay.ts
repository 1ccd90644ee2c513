import { Worker, type ReplayResult, type ReplayWorkerOptions } from '@temporalio/worker';
import { inSandbox } from '../../src/temporal/workflow-thread';

/** Replays histories in the workers' sandbox, without a server and without activities. Returns one result for each. */
export function replayHistories(
  options: ReplayWorkerOptions,
  histories: Parameters<typeof Worker.runReplayHistories>[1],
): Promise<ReplayResult[]> {
  // The SDK's type lacks this option. Without it, the SDK replays in this thread, and hooks all of its promises from then on.
  const inThread = { ...options, debugMode: false };
  return inSandbox('lean', async () => {
    const results = [];
    for await (const result of Worker.runReplayHistories(inThread, histories)) results.push(result);
    return results;
  });
}
