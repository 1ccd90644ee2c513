import { databaseFault } from '../db/errors';
import { isKafkaAway } from '../kafka/errors';
import { failureText } from '../platform/failure-text';
import { pollUntil } from '../platform/repeat';
import { durationText, START_TIMEOUT_MS, withNotices, type Terminal } from './waiting';

const LIMITS = { timeoutMs: START_TIMEOUT_MS, intervalMs: 1_000 };
/** gRPC's messages for a server that is away or slow. */
const TEMPORAL_AWAY = /^(Failed to connect before the deadline|4 DEADLINE_EXCEEDED|14 UNAVAILABLE)/;

/**
 * Repeats a step of the start while a server is away or slow, and says which one.
 * @throws any other error at once, such as a refused login
 */
export async function awaitLateServers<T extends object>(
  step: () => Promise<T>,
  terminal: Terminal,
): Promise<T> {
  let awaited = 'PostgreSQL, Temporal or Kafka to answer';
  let lastServer: string | undefined;
  const tryOnce = async (): Promise<T | undefined> => {
    terminal.signal.throwIfAborted();
    try {
      return await step();
    } catch (error) {
      const server = lateServerOf(error);
      terminal.signal.throwIfAborted();
      if (server === undefined) throw new Error(textWithCause(error), { cause: error });
      awaited = `${server}: ${textWithCause(error)}`;
      if (server !== lastServer) terminal.say(`waiting for ${awaited}`);
      lastServer = server;
      return undefined;
    }
  };
  const result = await withNotices(pollUntil(tryOnce, LIMITS), () => awaited, terminal);
  if (result === undefined) throw new Error(`waited ${durationText(LIMITS.timeoutMs)} for ${awaited}`);
  return result;
}

/** The message of an error, and that of its cause unless it is a part of the first. */
function textWithCause(error: unknown): string {
  const text = failureText(error);
  const cause = error instanceof Error && error.cause !== undefined ? failureText(error.cause) : '';
  return text.includes(cause) ? text : `${text}: ${cause}`;
}

function lateServerOf(error: unknown): string | undefined {
  if (isKafkaAway(error)) return 'Kafka';
  if (isTemporalAway(error)) return 'Temporal';
  return databaseFault(error) === 'permanent' ? undefined : 'PostgreSQL';
}

function isTemporalAway(error: unknown): boolean {
  return error instanceof Error && (TEMPORAL_AWAY.test(error.message) || isTemporalAway(error.cause));
}
