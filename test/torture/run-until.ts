import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';

/** For each part of the system. */
const STOP_TIMEOUT_MS = 30_000;

/** Waits for a run or the signal, and then stops what the run has started. */
export async function runUntil<T>(
  signal: AbortSignal,
  run: (lifecycle: Lifecycle) => Promise<T>,
): Promise<T> {
  const lifecycle = new Lifecycle(silentLogger(), STOP_TIMEOUT_MS);
  const interrupted = new Promise<never>((_, reject) => {
    signal.addEventListener('abort', () => {
      reject(signal.reason as Error);
    });
  });
  try {
    return await Promise.race([run(lifecycle), interrupted]);
  } finally {
    await lifecycle.stop();
  }
}
