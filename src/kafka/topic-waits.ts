/**
 * Tells a message's wait for Kafka from its wait for its reader. Its stamp is from before Kafka had it, so the reader would otherwise
 * get the blame for a broker that stood still.
 */
import type { Consumer } from 'kafkajs';
import { KIND, recordWait, type Attributes } from '../platform/tracing';

/** A broker is silent if its answer to a fetch is this much later than the fetch's own wait allows. */
const SILENT_AFTER_MS = 500;
/** A timer that is later than this shows that the reader itself stood still. */
const MAX_TIMER_DELAY_MS = 250;
/** The default of kafkajs. */
const DEFAULT_FETCH_WAIT_MS = 5_000;

/** The last time in which this process was ready to read, and a broker didn't answer. */
let silence = { fromMs: 0, untilMs: 0 };

/** Notices when a consumer's brokers are silent. */
export function watchFetches(consumer: Consumer, fetchWaitMs = DEFAULT_FETCH_WAIT_MS): void {
  const limitMs = fetchWaitMs + SILENT_AFTER_MS;
  const fetches = new Map<
    number,
    { readonly fromMs: number; readonly timer: NodeJS.Timeout; isLate: boolean }
  >();
  consumer.on(consumer.events.FETCH_START, ({ payload: { nodeId } }) => {
    // A fetch that has failed leaves its entry, and the silence goes on.
    if (fetches.has(nodeId)) return;
    const check = (): void => {
      fetch.isLate = Date.now() - fetch.fromMs < limitMs + MAX_TIMER_DELAY_MS;
    };
    const fetch = { fromMs: Date.now(), timer: setTimeout(check, limitMs).unref(), isLate: false };
    fetches.set(nodeId, fetch);
  });
  consumer.on(consumer.events.FETCH, ({ payload: { nodeId } }) => {
    const fetch = fetches.get(nodeId);
    fetches.delete(nodeId);
    clearTimeout(fetch?.timer);
    if (fetch?.isLate === true) silence = { fromMs: fetch.fromMs, untilMs: Date.now() };
  });
}

/**
 * Records how long a message has waited until it was read, as steps of its order.
 * @param topic its name without a prefix
 * @param stampMs from the producer's clock, so it can be wrong. Kafka has -1 for none
 */
export function recordTopicWait(
  order: string,
  topic: string,
  { stampMs, readMs }: { readonly stampMs: number; readonly readMs: number },
  attributes: Attributes,
): void {
  if (!(stampMs > 0)) return;
  let startMs = Math.min(stampMs, readMs);
  if (silence.fromMs <= startMs && startMs < silence.untilMs && silence.untilMs <= readMs) {
    recordWait(order, 'wait for Kafka', { startMs, endMs: silence.untilMs }, attributes);
    startMs = silence.untilMs;
  }
  const received = { ...KIND.consumer, 'messaging.system': 'kafka', ...attributes };
  recordWait(order, `wait in ${topic}`, { startMs, endMs: readMs }, received);
}
