import type { Logger } from '../../platform/logger';
import { repeat, type Repetition } from '../../platform/repeat';

export const POLL_INTERVAL_MS = 1_000;

/** Repeats `work` until it is stopped. A failure that lasts is logged once. */
export function keepPolling(
  subject: string,
  work: () => Promise<void>,
  logger: Logger,
  pauseMs: () => number = () => POLL_INTERVAL_MS,
): Repetition {
  let failure: string | undefined;
  return repeat(async () => {
    try {
      await work();
      if (failure !== undefined) logger.info(`${subject} are read again`);
      failure = undefined;
    } catch (error) {
      const { message } = error as Error;
      if (message !== failure) logger.warn(`${subject} cannot be read: ${message}`);
      failure = message;
    }
  }, pauseMs);
}
