import { counter, histogram, sampled } from './metric-kinds';

/** The metrics of fill-relay, a part of those in metrics.ts. */
export const RELAY_METRICS = {
  fillRelayMessages: counter('tekil_fill_relay_messages_total', 'Messages passed on', 'verdict'),
  fillRelaySkips: counter('tekil_fill_relay_skips_total', 'Messages skipped', 'reason'),
  fillRelayRetries: counter('tekil_fill_relay_retries_total', 'Retries of a batch', 'cause'),
  fillRelayBatchSeconds: histogram('tekil_fill_relay_batch_seconds', 'Time to relay a batch of messages'),
  fillRelayStuckOffset: sampled(
    'tekil_fill_relay_stuck_offset',
    'Offset of the message at which the decoder fails',
    'topic',
    'partition',
  ),
  fillRelayLagMessages: sampled(
    'tekil_fill_relay_lag_messages',
    'Messages after the committed offset of fill-relay',
    'topic',
    'partition',
  ),
  fillRelayCommittedOffset: sampled(
    'tekil_fill_relay_committed_offset',
    'Committed offset of fill-relay',
    'topic',
    'partition',
  ),
} as const;
