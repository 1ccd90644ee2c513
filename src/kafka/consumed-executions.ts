import { isUtf8 } from 'node:buffer';
import { createHash } from 'node:crypto';
import type { KafkaMessage } from 'kafkajs';
import type { MalformedMessage } from '../contracts/malformed-message';
import { jsonBytes, splitIntoBatches } from '../domain/batches';
import type { HashedExecution } from '../domain/content-hash';
import { SIGNAL_LIMITS } from '../domain/execution';
import { orderWorkflowId, parseOrderWorkflowId, type OrderKey } from '../domain/order';
import { batchFaultOf } from './internals/record-batches';
import { MAX_EVENT_BYTES, type MalformedExecution } from './parse-execution';

/** What fill-bridge and a recovery make of parsed messages: signals for orders, or rows of the quarantine. */

/** An execution with its offset in the partition (a 64-bit number as text). */
export interface ConsumedExecution extends HashedExecution {
  readonly offset: string;
}

/** The executions of one order, in order, split into signals. */
export interface OrderDelivery {
  readonly key: OrderKey;
  readonly signals: readonly (readonly ConsumedExecution[])[];
}

/** Groups executions by order. Orders are sorted by their first execution; the sequence within an order is kept. */
export function groupByOrder(executions: readonly ConsumedExecution[]): OrderDelivery[] {
  const deliveries = new Map<string, { key: OrderKey; executions: ConsumedExecution[] }>();
  for (const consumed of executions) {
    const { accountId, clientOrderId } = consumed.execution;
    const key = { accountId, clientOrderId };
    const workflowId = orderWorkflowId(key);
    const delivery = deliveries.get(workflowId);
    if (delivery === undefined) deliveries.set(workflowId, { key, executions: [consumed] });
    else delivery.executions.push(consumed);
  }
  return [...deliveries.values()].map((delivery) => ({
    key: delivery.key,
    signals: splitIntoBatches(delivery.executions, SIGNAL_LIMITS, ({ execution }) => jsonBytes(execution)),
  }));
}

/** A message that can't be read as an execution, with the reason. */
export interface UnreadableMessage {
  readonly topic: string;
  readonly partition: number;
  readonly message: KafkaMessage;
  readonly parsed: MalformedExecution;
}

/** Converts a message to a row of `quarantined_events`. */
export function quarantineRowOf({ topic, partition, message, parsed }: UnreadableMessage): MalformedMessage {
  const { key, value, offset } = message;
  // Unreadable batches have no content. A decision about one must not hide the next.
  const content =
    batchFaultOf(message) === undefined ? value : Buffer.from(`${topic} ${partition}:${offset}`);
  return {
    reason: 'malformed',
    detail: parsed.fault,
    payload: payloadText(value?.subarray(0, MAX_EVENT_BYTES) ?? Buffer.alloc(0)),
    contentHash: messageHash(key, content),
    // The key names the order even if the message has no value.
    fields: { ...parseOrderWorkflowId(key?.toString('utf8') ?? ''), ...parsed.fields },
    origin: { topic, partition, offset },
  };
}

/** Hashes key and value, so the same value under two keys is quarantined twice. */
function messageHash(key: Buffer | null, value: Buffer | null): string {
  const hash = createHash('sha256');
  for (const part of [key, value]) {
    hash.update(part === null ? 'absent;' : `${part.length};`).update(part ?? '');
  }
  return hash.digest('hex');
}

export function payloadText(value: Buffer): string {
  const isText = isUtf8(value) && !value.includes(0);
  return isText ? value.toString('utf8') : `base64:${value.toString('base64')}`;
}
