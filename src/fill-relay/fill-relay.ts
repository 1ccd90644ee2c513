import type { Admin, Kafka, KafkaMessage, PartitionOffset } from 'kafkajs';
import type { Slice, SliceControl } from '../fill-bridge/execution-slice';
import { FeedConsumer, type FeedConsumerOptions } from '../fill-bridge/feed-consumer';
import type { KeptClient } from '../kafka/connections';
import { committedOffsets } from '../kafka/consumer-lag';
import { protocolErrorType } from '../kafka/errors';
import { beforeOffsetReset } from '../kafka/internals/offset-resets';
import { KafkaUnavailableError, type AcknowledgedProducer } from '../kafka/producers';
import { settleWithin } from '../platform/deadline';
import type { Logger } from '../platform/logger';
import type { Metrics } from '../platform/metrics';
import type { DecoderThread, Turn } from './decoder-thread';
import { findFirstOffsets } from './first-offsets';
import { LostOffsets } from './lost-offsets';
import { OffsetCopy } from './offset-copy';
import { createPublisher, positionOf, type Publish, type RelayRoute } from './relay-publisher';
import { BEFORE_START, skipped, unreadable, type Translation } from './translation';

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

type Relay = RelaySettings &
  RelayParts & {
    readonly publish: Publish;
    /** The partitions for which this process has reported skipped messages. */
    readonly skipping: Set<number>;
  };

const MAX_BACKOFF_MS = 10_000;
const HEARTBEAT_PAUSE_MS = 500;

/** Creates the consumer of a firm's topic. A message is done when Kafka has acknowledged its translation. */
export function createFillRelay(kafka: Kafka, settings: RelaySettings, parts: RelayParts): FeedConsumer {
  const { producer, metrics, logger, onFatal } = parts;
  const relay = {
    ...settings,
    ...parts,
    publish: createPublisher(producer, settings, metrics),
    skipping: new Set<number>(),
  };
  const lost = new LostOffsets({ ...relay, onLost: (...position) => reportRecreated(relay, ...position) });
  const lookForLoss = async (): Promise<void> =>
    lost.compare(
      await parts.admin.use((client) => committedOffsets(client, settings.topic, settings.groupId)),
    );
  beforeOffsetReset(settings.groupId, async (partition) => {
    await lookForLoss();
    await reportDeleted(relay, partition);
  });
  const copy = new OffsetCopy({ ...relay, commitFor: (...commit) => consumer.commitFor(...commit) });
  const consumer: FeedConsumer = new FeedConsumer(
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
      firstOffsets: async () => {
        await lookForLoss();
        return [...(await begin(relay)), ...(await copy.findSkipped())];
      },
      onOffsets: (committed) => lost.compare(committed),
      onCommitted: () => copy.update(),
      onHeartbeat: () => {
        copy.renewIfDue();
      },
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
  return consumer;
}

async function begin(relay: Relay): Promise<PartitionOffset[]> {
  const firsts = await relay.admin
    .use((client) => findFirstOffsets(client, relay))
    .catch((err: unknown) => {
      // A partition without a leader must not stop the others.
      if (protocolErrorType(err) !== 'LEADER_NOT_AVAILABLE') throw err;
      relay.logger.warn({ err }, 'partitions without an offset are read from their beginning');
      return [];
    });
  for (const { partition, offset, passed, mayHaveLost } of firsts) {
    relay.metrics.fillRelaySkips.inc({ reason: BEFORE_START }, passed);
    if (!mayHaveLost) continue;
    const fault = `Kafka has deleted the offsets before ${offset}, and the group has no record of reading them; if no relay has, import a statement to find their trades`;
    await notify(relay, positionOf(partition, { offset: '0' }), fault);
  }
  return firsts.map(({ partition, offset }) => ({ partition, offset: String(offset) }));
}

/** Has a notice quarantined, so that an operator sees it. */
async function notify({ topic, publish, logger }: Relay, position: string, fault: string): Promise<void> {
  await publish([{ position, message: { value: null }, translation: unreadable(fault) }]);
  logger.warn({ topic, position }, fault);
}

/** One notice for each partition and process, because a planned start can skip thousands. */
async function reportSkipped(relay: Relay, partition: number, first: KafkaMessage): Promise<void> {
  if (relay.skipping.has(partition)) return;
  const fault = `it came after the relay's first run, but is skipped like all before FILL_START (${new Date(relay.startMs).toISOString()}); if that time is wrong, correct it and set a new FILL_GROUP_ID`;
  await notify(relay, positionOf(partition, first), fault);
  relay.skipping.add(partition);
}

async function relaySlice(relay: Relay, slice: Slice, control: SliceControl): Promise<void> {
  const { topic, partition, done } = slice;
  const pending = slice.messages.filter(({ offset }) => !done.has(offset));
  const startOffset = await findStart(relay, slice);
  if (pending[0] !== undefined && BigInt(pending[0].offset) < startOffset)
    await reportSkipped(relay, partition, pending[0]);
  // A later skip is news again once the partition has begun.
  if (pending.some(({ offset }) => BigInt(offset) >= startOffset)) relay.skipping.delete(partition);
  const decide = (message: KafkaMessage): Translation | undefined => {
    if (BigInt(message.offset) < startOffset) return skipped(BEFORE_START);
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

/** The notice has its minute, because a later one with the same text would count as a duplicate. */
async function reportRecreated(relay: Relay, partition: number, offset: string): Promise<void> {
  const minute = new Date().toISOString().replace(/:[\d.]+Z$/, 'Z');
  const fault = `the group's offsets were gone at ${minute}, so the topic was probably deleted and created again, and the unread messages of all its partitions are lost; import a statement to find their trades`;
  await notify(relay, positionOf(partition, { offset }), fault);
  relay.metrics.fillRelayStuckOffset.reset();
}

/** Sets a notice aside if Kafka has deleted messages of a partition that the group hasn't committed. */
async function reportDeleted(relay: Relay, partition: number): Promise<void> {
  const { admin, topic, groupId, metrics } = relay;
  const offset = (await admin.use((client) => committedOffsets(client, topic, groupId))).get(partition);
  if (offset === undefined) return;
  const ranges = await admin.use((client) => client.fetchTopicOffsets(topic));
  const range = ranges.find((each) => each.partition === partition);
  if (range === undefined) throw new Error(`partition ${partition} is not known yet`);
  const lastDeleted = BigInt(range.low) - 1n;
  if (lastDeleted < BigInt(offset)) return;
  await notify(
    relay,
    positionOf(partition, { offset }),
    `Kafka has deleted offsets ${offset} to ${lastDeleted} unread; import a statement to find their trades`,
  );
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
