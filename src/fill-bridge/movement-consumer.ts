import { once } from 'node:events';
import type { Admin, Kafka } from 'kafkajs';
import type { ReadMovements } from '../contracts/movement-event';
import type { TakenMovements } from '../db/executions/movements';
import { splitIntoBatches } from '../domain/batches';
import { withAdmin } from '../kafka/connections';
import { committedOffsets } from '../kafka/consumer-lag';
import { readMovements } from '../kafka/parse-movement';
import type { ExecutionFeed } from '../kafka/topics';
import type { Logger } from '../platform/logger';
import type { Metrics } from '../platform/metrics';
import { repeat, type Repetition } from '../platform/repeat';
import { MAX_SET_ASIDE_BYTES, type ExecutionPorts, type Slice } from './execution-slice';
import { FeedConsumer, type FeedConsumerOptions, type SliceProcessor } from './feed-consumer';

export interface MovementPorts extends Pick<ExecutionPorts, 'claimSources' | 'unavailableServer'> {
  readonly take: (read: ReadMovements) => Promise<TakenMovements>;
  /** Records that no movement is left up to the end of a slice. A recovery would take its markers for lost messages. */
  readonly pass: (slice: Slice) => Promise<void>;
}

const RETRY_INTERVAL_MS = 10_000;
/** One transaction. Fills wait for the balances that it has locked. */
const BATCH_LIMITS = { maxItems: 200, maxBytes: MAX_SET_ASIDE_BYTES };

/**
 * Books a topic of movements, as soon as it exists and may be read. No failure ends the process, because executions must go on. The
 * lag shows that movements are waiting.
 */
export function startMovementConsumer(
  kafka: Kafka,
  ports: MovementPorts,
  options: Omit<FeedConsumerOptions, 'onFatal'>,
  metrics: Metrics,
  logger: Logger,
): Repetition {
  let lastFault: string | undefined;
  return repeat(async (stopping) => {
    const failure = new AbortController();
    const ending = AbortSignal.any([stopping, failure.signal]);
    const ended = once(ending, 'abort');
    const onFatal = (error: unknown): void => {
      failure.abort(error);
    };
    const consumer = new FeedConsumer(
      kafka,
      processorOf(ports, logger),
      { ...options, onFatal },
      metrics,
      logger,
    );
    withAdmin(kafka, (admin) => requireFeed(admin, options), { retry: { retries: 1 } })
      .then(() => (ending.aborted ? undefined : consumer.start()))
      .catch(onFatal);
    await ended;
    await consumer.stop();
    const err: unknown = failure.signal.reason;
    if (stopping.aborted || String(err) === lastFault) return;
    lastFault = String(err);
    logger.warn({ err, topic: options.topic }, 'movements are not being booked; retrying');
  }, RETRY_INTERVAL_MS);
}

async function requireFeed(admin: Admin, { topic, groupId }: ExecutionFeed): Promise<void> {
  if (!(await admin.listTopics()).includes(topic))
    throw new Error(
      `the topic ${topic} is missing or not allowed; run "tekil bootstrap" and "tekil kafka-acls"`,
    );
  await committedOffsets(admin, topic, groupId);
}

function processorOf(
  { claimSources, take, pass, unavailableServer }: MovementPorts,
  logger: Logger,
): SliceProcessor {
  return {
    unavailableServer,
    process: async (slice, { metrics, mayContinue, heartbeat }) => {
      const pending = slice.messages.filter(({ offset }) => !slice.done.has(offset));
      for (const messages of splitIntoBatches(pending, BATCH_LIMITS, ({ value }) => value?.length ?? 0)) {
        if (!mayContinue()) return;
        const read = await readMovements(slice, messages, claimSources);
        const { verdicts, quarantined, copies } = await take(read);
        for (const { offset } of messages) slice.done.add(offset);
        for (const { verdict } of verdicts) metrics.fillBridgeMovements.inc({ verdict });
        metrics.fillBridgeMovements.inc({ verdict: 'malformed' }, read.malformed.length);
        for (const { reason, fields, origin, detail } of quarantined) {
          metrics.quarantinedEvents.inc({ reason });
          logger.warn(
            { ...fields, ...origin, fault: detail },
            'a movement was quarantined and needs an operator',
          );
        }
        metrics.copiedMovements.inc(copies.length);
        for (const copy of copies) logger.warn(copy, 'two sources have reported the same movement');
        await heartbeat();
      }
      if (slice.messages.at(-1)?.offset !== slice.lastOffset) await pass(slice);
    },
  };
}
