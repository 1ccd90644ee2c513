import { databaseFault } from '../../db/errors';
import { isKafkaAway } from '../../kafka/errors';
import { SERVER_WAIT_MS } from '../../platform/lifecycle';
import type { Logger } from '../../platform/logger';
import { pollUntil } from '../../platform/repeat';

const LIMITS = { timeoutMs: SERVER_WAIT_MS, intervalMs: 500 };

const isServerAway = (error: unknown): boolean =>
  isKafkaAway(error) || databaseFault(error) === 'unreachable';

/**
 * Repeats a step of a process's start while Kafka or PostgreSQL is away. A step that fails must leave nothing running.
 * @param isAway recognises the outage of another server
 * @throws any other error at once, such as a refused login
 */
export async function awaitServers<T>(
  step: () => Promise<T>,
  logger: Logger,
  isAway = isServerAway,
): Promise<T> {
  let cause: unknown;
  const done = await pollUntil(async () => {
    try {
      return { result: await step() };
    } catch (error) {
      if (!isAway(error)) throw error;
      cause = error;
      logger.warn({ err: error }, 'waiting for a server');
      return undefined;
    }
  }, LIMITS);
  if (done === undefined) throw new Error(`a server did not answer within ${LIMITS.timeoutMs} ms`, { cause });
  return done.result;
}
