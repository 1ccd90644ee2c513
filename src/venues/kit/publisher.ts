import { setTimeout as sleep } from 'node:timers/promises';
import type { Pool } from 'pg';
import { DATED_HEADER } from '../../contracts/movement-event';
import { setAsideKey } from '../../contracts/set-aside-report';
import { orderWorkflowId } from '../../domain/order';
import { MessageTooLargeError, type AcknowledgedProducer } from '../../kafka/producers';
import { doubling } from '../../platform/doubling';
import type { Logger } from '../../platform/logger';
import { repeat, type HurriedRepetition } from '../../platform/repeat';
import { KIND, batchStep } from '../../platform/tracing';
import { deleteOutgoing, readOutgoing, type Outgoing, type Queue } from './journal';

const MAX_BATCH_MESSAGES = 500;
const FIRST_RETRY_MS = 100;
/** A broker may refuse movements for as long as nobody has set up their topic. */
const MAX_RETRY_MS = { executions: 5_000, movements: 15_000 } as const;
/** Only a safety net: the publisher is woken up whenever something was stored. */
const IDLE_POLL_INTERVAL_MS = 5_000;

/**
 * Publishes the messages of an outbox in their sequence, until Kafka has them, however long that takes. `hurry` announces new messages,
 * but doesn't shorten the pause after a failure. `stop` leaves the batches after the current one to the next start.
 */
export function startPublisher(
  pool: Pool,
  producer: AcknowledgedProducer,
  queue: Queue,
  topic: string,
  logger: Logger,
): HurriedRepetition {
  let batchSize = MAX_BATCH_MESSAGES;
  let failures = 0;

  /** Returns true if the batch was full, so that more may be waiting. */
  const publishBatch = async (): Promise<boolean> => {
    const outgoing = await readOutgoing(pool, queue, batchSize);
    if (outgoing.length === 0) return false;
    const messages = outgoing.map(({ event, isDated }) => ({
      key: keyOf(event),
      value: JSON.stringify(event),
      ...(isDated === null ? {} : { headers: { [DATED_HEADER]: String(isDated) } }),
    }));
    const attributes = { ...KIND.producer, 'messaging.system': 'kafka', 'messaging.destination.name': topic };
    await batchStep(
      outgoing.flatMap(reportedOrder),
      'publish reports',
      () => producer.send(topic, messages),
      attributes,
    );
    const numbers = outgoing.map(({ number }) => number);
    await deleteOutgoing(pool, queue, numbers);
    const isFull = outgoing.length === batchSize;
    batchSize = MAX_BATCH_MESSAGES;
    return isFull;
  };

  return repeat(async (signal) => {
    while (!signal.aborted) {
      try {
        const isFull = await publishBatch();
        failures = 0;
        if (!isFull) return;
      } catch (error) {
        if (error instanceof MessageTooLargeError && batchSize > 1) {
          batchSize = Math.ceil(batchSize / 2);
          continue;
        }
        const pauseMs = doubling(failures, FIRST_RETRY_MS, MAX_RETRY_MS[queue]);
        failures += 1;
        logger.warn({ err: error, pauseMs }, `${queue} could not be published yet`);
        await sleep(pauseMs, undefined, { signal }).catch(() => undefined);
      }
    }
  }, IDLE_POLL_INTERVAL_MS);
}

/** The order of an execution. The answer to a check is no step of its order. */
function reportedOrder({ event }: Outgoing): string[] {
  const isExecution = !('movementId' in event) && event.type !== 'SET_ASIDE' && event.type !== 'CHECKED';
  return isExecution ? [orderWorkflowId(event)] : [];
}

function keyOf(event: Outgoing['event']): string {
  if ('movementId' in event) return event.accountId;
  return event.type === 'SET_ASIDE' ? setAsideKey(event) : orderWorkflowId(event);
}
