import { databaseFault } from '../../db/errors';
import { isKafkaAway } from '../../kafka/errors';
import { failureText } from '../../platform/failure-text';
import { SERVER_WAIT_MS } from '../../platform/lifecycle';
import type { Logger } from '../../platform/logger';
import { pollUntil } from '../../platform/repeat';

const INTERVAL_MS = 500;

const isServerAway = (error: unknown): boolean =>
  isKafkaAway(error) || databaseFault(error) === 'unreachable';

/**
 * Repeats a step of a process's start while Kafka or PostgreSQL is away. A step that fails must leave nothing running.
 * @param options `isAway` recognises the outage of another server
 * @throws any other error at once, such as a refused login
 */
export async function awaitServers<T>(
  step: () => Promise<T>,
  logger: Logger,
  { server = 'a server', isAway = isServerAway, timeoutMs = SERVER_WAIT_MS } = {},
): Promise<T> {
  let cause: unknown;
  const done = await pollUntil(
    async () => {
      try {
        return { result: await step() };
      } catch (error) {
        if (!isAway(error)) throw error;
        cause = error;
        logger.warn({ err: error }, 'waiting for a server');
        return undefined;
      }
    },
    { timeoutMs, intervalMs: INTERVAL_MS },
  );
  if (done === undefined)
    throw new Error(`${server} did not answer within ${timeoutMs} ms: ${failureText(cause)}`, { cause });
  return done.result;
}
