import type { KafkaMessage } from 'kafkajs';
import { orderWorkflowId } from '../domain/order';
import type { ConsumedExecution } from '../kafka/consumed-executions';
import { recordTopicWait } from '../kafka/topic-waits';

interface Reading {
  readonly topic: string;
  readonly partition: number;
  readonly messages: readonly Pick<KafkaMessage, 'offset' | 'timestamp'>[];
}

/** The highest offset and stamp that this process has read, by topic and partition. The offsets of a new topic begin again. */
const furthest = new Map<string, { readonly offset: number; readonly stampMs: number }>();

/**
 * Notes that messages are read now, and returns a function that records the waits of those that matter. A wait ends at the first
 * reading: a retry would blame fill-bridge for the server that has failed. Leave duplicates out, which can be days old.
 */
export function noteReading({
  topic,
  partition,
  messages,
}: Reading): (reports: readonly ConsumedExecution[]) => void {
  const readMs = Date.now();
  const place = `${topic} ${partition}`;
  const before = furthest.get(place) ?? { offset: -1, stampMs: 0 };
  const unread = messages.filter(
    ({ offset, timestamp }) => Number(offset) > before.offset || Number(timestamp) > before.stampMs,
  );
  const stamps = new Map(unread.map(({ offset, timestamp }) => [offset, Number(timestamp)]));
  furthest.set(place, {
    offset: Math.max(before.offset, Number(messages.at(-1)?.offset ?? -1)),
    stampMs: Math.max(before.stampMs, ...stamps.values()),
  });
  return (reports) => {
    for (const { offset, execution } of reports) {
      const stampMs = stamps.get(offset);
      if (stampMs === undefined) continue;
      const attributes = {
        'messaging.destination.name': topic,
        'tekil.report': execution.type,
        'tekil.execution': execution.executionId,
      };
      recordTopicWait(orderWorkflowId(execution), 'executions', { stampMs, readMs }, attributes);
    }
  };
}
