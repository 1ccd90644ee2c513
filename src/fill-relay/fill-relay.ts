import type { Admin, Kafka, KafkaMessage } from 'kafkajs';
import type { Slice, SliceControl } from '../fill-bridge/execution-slice';
import { FeedConsumer, type FeedConsumerOptions } from '../fill-bridge/feed-consumer';
import type { KeptClient } from '../kafka/connections';
import { committedOffsets } from '../kafka/consumer-lag';
import { beforeOffsetReset } from '../kafka/internals/offset-resets';
import { KafkaUnavailableError, type AcknowledgedProducer } from '../kafka/producers';
import { settleWithin } from '../platform/deadline';
import type { Logger } from '../platform/logger';
import type { Metrics } from '../platform/metrics';
import type { DecoderThread, Turn } from './decoder-thread';
import { createPublisher, positionOf, type Publish, type RelayRoute } from './relay-publisher';
import { skipped, unreadable, type Translation } from './translation';

export interface RelaySettings extends RelayRoute {
  readonly groupId: string;
  /** Each partition begins with its first message of this time or later. */
  readonly startMs: number;
  /** The positions of the messages that an operator has set aside. */
  readonly setAside: ReadonlySet<string>;
}

interface RelayParts extends Pick<FeedConsumerOptions, 'onFatal'> {
  readonly admin: KeptClient<Admin>;
  readonly producer: AcknowledgedProducer;
  readonly decoder: DecoderThread;
  readonly metrics: Metrics;
  readonly logger: Logger;
}

type Relay = RelaySettings & RelayParts & { readonly publish: Publish };

const MAX_BACKOFF_MS = 10_000;
const HEARTBEAT_PAUSE_MS = 500;

/** Creates the consumer of a firm's topic. A message is done when Kafka has acknowledged its translation. */
export function createFillRelay(kafka: Kafka, settings: RelaySettings, parts: RelayParts): FeedConsumer {
  const { producer, metrics, logger, onFatal } = parts;
  const relay = { ...settings, ...parts, publish: createPublisher(producer, settings, metrics) };
  beforeOffsetReset(settings.groupId, (partition) => reportDeleted(relay, partition));
  return new FeedConsumer(
    kafka,
    {
      process: (slice, control) => relaySlice(relay, slice, control),
      unavailableServer: (error) => (error instanceof KafkaUnavailableError ? 'kafka' : undefined),
    },
    {
      topic: settings.topic,
      groupId: settings.groupId,
      // The order of an undecoded message is unknown, so one held message pauses its partition.
      parallelOrders: 1,
      maxBackoffMs: MAX_BACKOFF_MS,
      onAssigned: () => {
        metrics.fillRelayStuckOffset.reset();
      },
      onFatal,
    },
    // The relay's figures must not count as those of fill-bridge.
    {
      ...metrics,
      fillBridgeRetries: metrics.fillRelayRetries,
      fillBridgeBatchSeconds: metrics.fillRelayBatchSeconds,
    },
    logger,
  );
}

async function relaySlice(relay: Relay, slice: Slice, control: SliceControl): Promise<void> {
  const { topic, partition, done } = slice;
  const pending = slice.messages.filter(({ offset }) => !done.has(offset));
  const startOffset = await findStart(relay, slice);
  const decide = (message: KafkaMessage): Translation | undefined => {
    if (BigInt(message.offset) < startOffset) return skipped('before_start');
    const isSetAside = relay.setAside.has(positionOf(partition, message));
    return isSetAside ? unreadable('an operator has named it in FILL_SET_ASIDE') : undefined;
  };
  while (pending.length > 0) {
    const turn = await withHeartbeats(relay.decoder.translate(pending, decide), control);
    if (turn === undefined) return;
    const translated = turn.translations.flatMap((translation, index) => {
      const message = pending[index];
      return message === undefined
        ? []
        : [{ position: positionOf(partition, message), message, translation }];
    });
    await relay.publish(translated);
    for (const { offset } of pending.splice(0, translated.length)) done.add(offset);
    if (!control.mayContinue()) return;
    if (turn.failure !== undefined && pending[0] !== undefined) {
      hold(relay, slice, pending[0], turn.failure);
      return;
    }
  }
  relay.metrics.fillRelayStuckOffset.remove({ topic, partition });
}

function hold(
  { metrics, logger }: Relay,
  { topic, partition, held }: Slice,
  message: KafkaMessage,
  failure: string,
): void {
  const position = positionOf(partition, message);
  held.set(position, { server: 'decoder', error: failure });
  metrics.fillRelayStuckOffset.set({ topic, partition }, Number(message.offset));
  logger.error(
    { topic, partition, offset: message.offset, failure },
    `the decoder fails at message ${position}; fix the cause, or add ${position} to FILL_SET_ASIDE`,
  );
}

/** Sets a notice aside if Kafka has deleted messages of a partition that the group hasn't committed. */
async function reportDeleted(
  { admin, topic, groupId, publish, metrics }: Relay,
  partition: number,
): Promise<void> {
  const offset = (await admin.use((client) => committedOffsets(client, topic, groupId))).get(partition);
  if (offset === undefined) return;
  const ranges = await admin.use((client) => client.fetchTopicOffsets(topic));
  const range = ranges.find((each) => each.partition === partition);
  if (range === undefined) throw new Error(`partition ${partition} is not known yet`);
  const lastDeleted = BigInt(range.low) - 1n;
  if (lastDeleted < BigInt(offset)) return;
  const translation = unreadable(
    `Kafka has deleted offsets ${offset} to ${lastDeleted} unread; import a statement to find their trades`,
  );
  await publish([{ position: positionOf(partition, { offset }), message: { value: null }, translation }]);
  metrics.fillRelayStuckOffset.remove({ topic, partition });
}

/**
 * Returns the offset below which a slice's messages are skipped. A message's own time doesn't decide: once a partition has begun, a
 * late message or a producer's wrong clock must lose nothing.
 */
async function findStart(
  { admin, startMs }: Relay,
  { topic, partition, messages: [first] }: Slice,
): Promise<bigint> {
  const firstMs = Number(first?.timestamp ?? startMs);
  // A message without a time has -1.
  if (firstMs < 0 || firstMs >= startMs) return 0n;
  try {
    return await admin.use(async (client) => {
      const starts = await client.fetchTopicOffsetsByTimestamp(topic, startMs);
      const start = starts.find((each) => each.partition === partition);
      if (start === undefined) throw new Error(`partition ${partition} is not known yet`);
      return BigInt(start.offset);
    });
  } catch (cause) {
    throw new KafkaUnavailableError(`Kafka did not say where ${topic} starts`, {
      cause,
      mayBePublished: false,
    });
  }
}

/** Stays in the group while the decoder works. Returns undefined if the partition must be left. */
async function withHeartbeats(
  work: Promise<Turn>,
  { mayContinue, heartbeat }: SliceControl,
): Promise<Turn | undefined> {
  while (mayContinue()) {
    const turn = await settleWithin(work, HEARTBEAT_PAUSE_MS, () => undefined);
    await heartbeat();
    if (turn !== undefined) return turn;
  }
  return undefined;
}
