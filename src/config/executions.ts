import { z } from 'zod';
import { positiveInt } from './fields';

/** fill-bridge, which delivers executions. */
export const fillBridgeSettings = {
  /** Maximum number of orders that are signalled at the same time. */
  FILL_BRIDGE_PARALLEL_ORDERS: positiveInt.default(16),
  /** Longest pause between two retries while a server is down. For PostgreSQL and Kafka, it is 2 s at most. */
  FILL_BRIDGE_MAX_BACKOFF_MS: positiveInt.default(10_000),
};

/** fill-relay, which reads a firm's own topic. `readRelaySettings` checks them where they are used. */
export const fillRelaySettings = {
  /** The topic with your own fills; KAFKA_TOPIC_PREFIX is not added. */
  FILL_TOPIC: z.string().optional(),
  /** The path of the module that decodes its messages. */
  FILL_DECODER: z.string().optional(),
  /** The source of the relayed executions and movements; never change it. */
  FILL_SOURCE: z.string().optional(),
  /** Each partition begins with its first message of this time or later, e.g. 2026-03-14T00:00:00Z. */
  FILL_START: z.string().optional(),
  /** The consumer group; unset means tekil-fill-relay.trades.executions for those two topics. A new group reads from FILL_START. */
  FILL_GROUP_ID: z.string().min(1).optional(),
  /** Messages that are quarantined instead of decoded, by partition and offset, e.g. 2:1207,0:88. */
  FILL_SET_ASIDE: z.string().optional(),
  /** Time limit for decoding one message. */
  FILL_DECODER_TIMEOUT_MS: positiveInt.default(5_000),
};
