import { positiveInt } from './fields';

/** fill-bridge, which delivers executions. */
export const fillBridgeSettings = {
  /** Maximum number of orders that are signalled at the same time. */
  FILL_BRIDGE_PARALLEL_ORDERS: positiveInt.default(16),
  /** Longest pause between two retries while a server is down. For PostgreSQL and Kafka, it is 2 s at most. */
  FILL_BRIDGE_MAX_BACKOFF_MS: positiveInt.default(10_000),
};
