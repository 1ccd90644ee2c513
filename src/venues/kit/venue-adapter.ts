import type { Pool } from 'pg';
import type { GroupMember } from '../../kafka/group-member';
import { movementTopicOf } from '../../kafka/topics';
import { settleWithin } from '../../platform/deadline';
import { createLogger, type Logger } from '../../platform/logger';
import { startProbe } from '../../platform/probe/watch';
import { repeat, type Repetition } from '../../platform/repeat';
import { startTracing } from '../../platform/start-tracing';
import { connectToKafka, type AdapterConnection } from './adapter-kafka';
import { declarationsOf, type Report, type VenueAdapterOptions } from './adapter-options';
import { createCommandConsumer } from './command-consumer';
import { CommandIntake } from './command-intake';
import { CommandSender } from './command-sender';
import { readStreamName } from './consumer-groups';
import {
  readBacklog,
  readMovementWaitSeconds,
  readOpenOrders,
  readUnfinishedOrders,
  recordStart,
  type Backlog,
  type NamedOrder,
  type OrderHistory,
  type Queue,
} from './journal';
import { pruneOrders, type IdentifiedCommand } from './journal-commands';
import type { Queryable } from './journal-lock';
import { openJournal, refuseCopiedJournal, schemaOf } from './open-journal';
import { createOrderChecker } from './order-checker';
import { createOrderReader, type OrderReader } from './order-reader';
import { findAdapterGroup } from './consumer-groups';
import { Predecessors } from './predecessors';
import { startPublisher } from './publisher';
import { keepReportingReadiness } from './readiness';
import { ReportWriter } from './report-writer';
import { refuseRivals } from './rival-adapters';
import { TrafficLog } from './traffic-log';
import type { VenueMovement } from './venue-report';

export interface VenueAdapter {
  /** The schema of the journal. */
  readonly schema: string;
  readonly report: Report;
  /** The last position that was stored with reports; undefined if there is none. */
  readonly position: string | undefined;
  /** Everything that is known about an order, by its id at the venue or that of one of its commands. */
  readonly historyOf: (id: string) => Promise<OrderHistory>;
  /** The order that a message of the venue is about, by the ids in it. The first one that is known counts, then the venue's own. */
  readonly findOrder: (ids: readonly string[], venueOrderId?: string) => Promise<NamedOrder | undefined>;
  /** The NEW_ORDER of each order that the venue has reported and that hasn't ended. */
  readonly openOrders: () => Promise<readonly IdentifiedCommand[]>;
  readonly backlog: () => Promise<Backlog>;
  readonly stop: () => Promise<void>;
}

export interface RunningAdapter extends VenueAdapter {
  /** Stores financing, dividends and other movements for publication. Tekil books a repeated one once. */
  readonly reportMovements: (movements: readonly VenueMovement[]) => Promise<void>;
  /** For monitoring: how long the oldest movement has waited for Kafka, or 0. */
  readonly movementWaitSeconds: () => Promise<number>;
  /** For monitoring. Each rejects with the reason if the adapter can't read commands, use its journal, or publish to Kafka. */
  readonly checks: Readonly<Record<'commands' | 'journal' | 'kafka', () => Promise<void>>>;
}

/** Programs may implement a released type themselves, so each addition gets a type of its own. */
export type StartedAdapter = RunningAdapter & Pick<OrderReader, 'messagesOf'>;

export interface AdapterKit extends StartedAdapter {
  /** `openOrders`, and also the orders that were sent without an answer so far, and the ended ones that still lack fills. */
  readonly unfinishedOrders: () => Promise<readonly IdentifiedCommand[]>;
}

/** The result of `startVenueAdapter`. */
export interface RecordingKit extends AdapterKit {
  /** Keeps the message with which a command went to the venue, for `tekil order show`. It must contain no secret. */
  readonly recordSent: (commandId: string, raw: string) => void;
}

const LEAVE_GROUP_MS = 3_000;
const DAY_MS = 86_400_000;
const DEFAULT_KEEP_MS = 90 * DAY_MS;
const PRUNING = {
  batchSize: 200,
  minPauseMs: 1_000,
  maxPauseMs: 600_000,
  maxKeepMs: 36_500 * DAY_MS,
} as const;

type Stop = () => Promise<void>;

/**
 * Connects a venue to Tekil. Does every duty of docs/venue-commands.md but the conversation with the venue.
 * @throws if an option is invalid, a server can't be reached, the journal is pinned to another address, or the adapter is `exclusive` and another one is trading
 */
export async function startVenueAdapter(options: VenueAdapterOptions): Promise<RecordingKit> {
  const stops: Stop[] = [];
  const stopAll = async (): Promise<void> => {
    for (const stop of stops.toReversed()) await stop();
  };
  let stopping: Promise<void> | undefined;
  try {
    return { ...(await startParts(options, stops)), stop: () => (stopping ??= stopAll()) };
  } catch (error) {
    await stopAll();
    throw error;
  }
}

/** Starts the parts of an adapter, and adds to `stops` how each one is stopped. */
async function startParts(options: VenueAdapterOptions, stops: Stop[]): Promise<Omit<RecordingKit, 'stop'>> {
  const declared = declarationsOf(options);
  const {
    source,
    groupId,
    databaseUrl,
    logger = createLogger(groupId, 'info'),
    onFatal = endProcess(logger, () => consumer.stop()),
  } = options;
  await refuseCopiedJournal(databaseUrl, groupId, options.kafka);
  stops.push(await startTracing({ service: groupId, logger }));
  const schema = schemaOf(groupId);
  const connection = connectToKafka(options.kafka, groupId, logger);
  const { kafka, producer, commandTopic: topic } = connection;
  const consumer: GroupMember = createCommandConsumer(
    kafka,
    {
      source,
      topic,
      groupId: await findAdapterGroup(kafka, topic, groupId),
      onFatal,
      store: (received, range) => intake.store(received, range),
      isBusy: () => intake.isBusy,
    },
    logger,
  );
  const onTakenOver = (error: unknown): void => {
    // The other process needs the partitions, also if `onFatal` doesn't end this one.
    consumer.stop().catch(() => undefined);
    onFatal(error);
  };
  const journal = await openJournal({ databaseUrl, schema, onFatal: onTakenOver }, logger);
  const { pool, lock } = journal;
  stops.push(journal.close, startProbe(pool, schema, logger, options.onProbe).stop);

  const report: Report = (reports, readTo) => writer.write(reports, readTo);
  const publisher = startPublishers(pool, connection, logger);
  const sender = new CommandSender(
    { journal, declared, report, send: (...call) => options.send(...call) },
    logger,
  );
  const traffic = new TrafficLog(pool, logger);
  const writer: ReportWriter = new ReportWriter(
    { pool, declared, publisher, sender, traffic, checks: sender.checks },
    logger,
  );
  const check = createOrderChecker({ pool, sender, writer }, logger);
  const intake: CommandIntake = new CommandIntake({ lock, sender, writer, check, options }, logger);
  stops.push(...[traffic, publisher, writer, sender, consumer].map((part) => () => part.stop()));

  const place = { kafka, pool, topic, schema, stream: await readStreamName(kafka, topic) };
  if (declared.exclusive) await refuseRivals(place, 'unannounced', logger);
  await lock.announce(place.stream);
  await consumer.start();
  if (declared.exclusive) await refuseRivals(place, 'announced', logger);

  const progress = await recordStart(pool);
  await intake.open(progress, new Predecessors(place, progress, declared.exclusive));
  const keepMs = declared.keepEndedOrdersMs ?? (progress.prunesByDefault ? DEFAULT_KEEP_MS : Infinity);
  if (keepMs <= PRUNING.maxKeepMs) stops.push(keepPruning(lock, keepMs, logger).stop);
  const checks = {
    commands: () => consumer.check(),
    journal: () => lock.check(),
    kafka: () => producer.check(),
  };
  stops.push(reportReadiness(options, topic, checks, logger));
  const position = progress.position ?? undefined;
  return { schema, report, position, checks, ...accessTo(pool, writer, traffic) };
}

/** The functions with which an adapter reads its journal, and adds to it. */
function accessTo(
  pool: Pool,
  writer: ReportWriter,
  traffic: TrafficLog,
): Omit<RecordingKit, 'stop' | 'schema' | 'report' | 'position' | 'checks'> {
  return {
    reportMovements: (movements) => writer.writeMovements(movements),
    recordSent: (id, raw) => {
      traffic.addSent(id, raw);
    },
    movementWaitSeconds: () => readMovementWaitSeconds(pool),
    ...createOrderReader(pool),
    openOrders: () => readOpenOrders(pool),
    unfinishedOrders: () => readUnfinishedOrders(pool),
    backlog: () => readBacklog(pool),
  };
}

function reportReadiness(
  { databaseUrl, groupId, reportedLine: line }: VenueAdapterOptions,
  commandTopic: string,
  checks: RunningAdapter['checks'],
  logger: Logger,
): Stop {
  const place = {
    databaseUrl,
    schema: schemaOf(groupId),
    commandTopic,
    adminUrl: line?.adminUrl ?? (() => ''),
  };
  return keepReportingReadiness(place, { ...(line && { line: line.check }), ...checks }, logger).stop;
}

function startPublishers(
  pool: Pool,
  { producer, movementProducer, executionTopic }: AdapterConnection,
  logger: Logger,
): { readonly wake: (queue: Queue) => void; readonly stop: Stop } {
  const publishers = {
    executions: startPublisher(pool, producer, 'executions', executionTopic, logger),
    movements: startPublisher(pool, movementProducer, 'movements', movementTopicOf(executionTopic), logger),
  };
  return {
    wake: (queue) => {
      publishers[queue].hurry();
    },
    stop: async () => {
      await Promise.all([publishers.executions.stop(), publishers.movements.stop()]);
      await Promise.all([producer.close(), movementProducer.close()]);
    },
  };
}

function keepPruning(journal: Queryable, keepMs: number, logger: Logger): Repetition {
  const { batchSize, minPauseMs, maxPauseMs } = PRUNING;
  const prune = async (stopping: AbortSignal): Promise<void> => {
    try {
      while (!stopping.aborted) if ((await pruneOrders(journal, keepMs, batchSize)) === 0) return;
    } catch (error) {
      logger.warn({ err: error }, 'ended orders could not be pruned from the journal');
    }
  };
  return repeat(prune, Math.min(Math.max(keepMs, minPauseMs), maxPauseMs));
}

/** Without `leaveGroup`, the next process would get no commands until this one's session has expired. */
function endProcess(logger: Logger, leaveGroup: Stop): (error: unknown) => void {
  return (error) => {
    logger.fatal({ err: error }, 'the venue adapter has to stop');
    const exit = (): never => process.exit(1);
    settleWithin(leaveGroup(), LEAVE_GROUP_MS, exit).then(exit, exit);
  };
}
