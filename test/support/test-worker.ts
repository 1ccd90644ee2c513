import { DefaultLogger, Runtime, type Worker } from '@temporalio/worker';

/** A process has one runtime, which an earlier test file may have left running. */
export function provideRuntime(): void {
  if (Runtime._instance === undefined)
    Runtime.install({ logger: new DefaultLogger('ERROR'), shutdownSignals: [] });
}

/** The running workers of a test. */
export interface RunningWorkers {
  readonly run: (worker: Worker) => { readonly stop: () => Promise<void> };
  readonly stopAll: () => Promise<void>;
}

export function runningWorkers(): RunningWorkers {
  const running = new Set<() => Promise<void>>();
  return {
    run: (worker) => {
      const done = worker.run();
      const stop = async (): Promise<void> => {
        running.delete(stop);
        if (worker.getState() === 'RUNNING') worker.shutdown();
        await done;
      };
      running.add(stop);
      return { stop };
    },
    stopAll: async () => {
      for (const stop of running) await stop();
    },
  };
}
