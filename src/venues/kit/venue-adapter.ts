import type { VenueCommand } from '../../contracts/venue-command';
import { createLogger, type Logger } from '../../platform/logger';
import { connectToKafka, type AdapterKafka } from './adapter-kafka';
import { createCommandConsumer, type ReceivedCommand } from './command-consumer';
import { CommandSender } from './command-sender';
import { ExecutionPublisher } from './execution-publisher';
import {
  deleteUnclaimed,
  findNamedOrder,
  readBacklog,
  readHistory,
  readOpenOrders,
  readProgress,
  readUnclaimed,
  storeCommands,
  type Backlog,
  type IdentifiedCommand,
  type NamedOrder,
  type OrderHistory,
  type StoredCommand,
} from './journal';
import { openJournal } from './open-journal';
import { commandId, DEFAULT_ID_FORMAT, orderId, type IdFormat } from './order-ids';
import { ReportWriter } from './report-writer';
import type { VenueReport } from './venue-report';

/** Stores reports of the venue. `position` says how far the venue's reports have been read. */
export type Report = (reports: readonly VenueReport[], position?: string) => Promise<void>;

export interface VenueAdapterOptions {
  /** The `source` of the executions. */
  readonly source: string;
  /** The consumer group that reads the commands. It also names the schema of the journal, so never change it. */
  readonly groupId: string;
  readonly databaseUrl: string;
  readonly kafka: AdapterKafka;
  /**
   * Sends a command to the venue. It is called once for each command, in time, and for one order not again before it has
   * ended. If it throws a NotSentError, the command is tried again. After any other error nobody knows whether the venue has
   * the command, so Tekil asks for the order's status.
   */
  readonly send: (command: IdentifiedCommand, report: Report) => Promise<void>;
  /** True if the venue refuses an id that it has seen, also while it enters that order and after its end. Default: false. */
  readonly refusesRepeatedIds?: boolean | undefined;
  /** True if the venue answers status requests about orders that have ended. Default: false. */
  readonly remembersEndedOrders?: boolean | undefined;
  /** The longest time after its `sendBy` at which an order can still appear at the venue. Default: a minute. */
  readonly maxEntryDelayMs?: number | undefined;
  /** The order types that the adapter can send. Other orders are rejected. Default: all. */
  readonly orderTypes?: readonly VenueCommand['type'][] | undefined;
  /** The times in force that the adapter can send. Other orders are rejected. Default: all. */
  readonly timesInForce?: readonly VenueCommand['timeInForce'][] | undefined;
  /** True if the adapter must not start beside another one that takes the same commands. Default: false. */
  readonly exclusive?: boolean | undefined;
  /** The time for which ended orders stay in the journal. Default: 90 days, or Infinity if 0.3.0 or earlier created it. */
  readonly keepEndedOrdersMs?: number | undefined;
  /** The ids that the venue accepts. Never change this either. */
  readonly ids?: IdFormat;
  /** Called for every command that arrives, also for one that is known. */
  readonly onReceived?: (command: VenueCommand, isNew: boolean) => void;
  /** Called if the adapter can't continue. The process should end and be started again. */
  readonly onFatal?: (error: unknown) => void;
  readonly logger?: Logger;
}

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

const MAX_ORDERS_IN_PROGRESS = 1_000;
/** How long the venue may take to become reachable after a restart. */
const RECOVERY_WINDOW_MS = 3_600_000;

/** Connects a venue to Tekil. Does every duty of docs/venue-adapters.md but the conversation with the venue. */
export async function startVenueAdapter(options: VenueAdapterOptions): Promise<VenueAdapter> {
  const { source, groupId, databaseUrl, ids = DEFAULT_ID_FORMAT } = options;
  const logger = options.logger ?? createLogger(groupId, 'info');
  const onFatal = options.onFatal ?? endProcess(logger);
  const schema = schemaOf(groupId);
  const journal = await openJournal({ databaseUrl, schema, onFatal }, logger);
  const { pool } = journal;
  const { beganAt, position } = await readProgress(pool);
  const { kafka, producer, commandTopic, executionTopic } = connectToKafka(options.kafka, groupId, logger);

  const publisher = new ExecutionPublisher(pool, producer, executionTopic, logger);
  const onStored = (): void => {
    publisher.wake();
  };
  const onUnsent = (order: IdentifiedCommand): Promise<void> => sender.send(order);
  const writer = new ReportWriter(pool, { source, onStored, onUnsent }, logger);
  const report: Report = (reports, readTo) => writer.write(reports, readTo);
  const send = (command: IdentifiedCommand) => options.send(command, report);
  const sender = new CommandSender({ send, report, journalBeganAt: beganAt }, logger);

  /** After a restore from a backup, the journal has forgotten orders that the venue works, until a command names them. */
  const claimReports = async (stored: readonly StoredCommand[]): Promise<void> => {
    const orderIds = stored
      .filter(({ command, isFirst }) => isFirst && command.command !== 'NEW_ORDER')
      .map(({ command }) => command.orderId);
    const unclaimed = orderIds.length === 0 ? [] : await readUnclaimed(pool, orderIds);
    if (unclaimed.length === 0) return;
    await writer.write(unclaimed);
    await deleteUnclaimed(pool, orderIds);
  };
  const store = async (received: readonly ReceivedCommand[]): Promise<void> => {
    const commands = received.map((each) => identify(each, ids));
    const stored = await storeCommands(pool, commands);
    await claimReports(stored);
    for (const { command, isNew, isFirst } of stored) {
      options.onReceived?.(command, isNew);
      // If another command came first, Tekil has been told that the order isn't worked.
      if (isNew && (isFirst || command.command !== 'NEW_ORDER')) void sender.send(command);
    }
  };
  const isBusy = (): boolean => sender.load >= MAX_ORDERS_IN_PROGRESS;
  const consumerOptions = { source, topic: commandTopic, groupId, store, isBusy, onFatal };
  const consumer = createCommandConsumer(kafka, consumerOptions, logger);
  // The process may have been killed after it had stored these orders and before it had sent them.
  for (const order of await readOpenOrders(pool, false)) void sender.send(questionAbout(order));
  await consumer.start();
  return {
    schema,
    report,
    position: position ?? undefined,
    historyOf: (id) => readHistory(pool, id),
    findOrder: (ids) => findNamedOrder(pool, ids),
    openOrders: () => readOpenOrders(pool, true),
    backlog: () => readBacklog(pool),
    stop: async () => {
      await consumer.stop();
      await sender.stop();
      await writer.stop();
      await publisher.stop();
      await producer.close();
      await journal.close();
    },
  };
}

function identify({ command, ...rest }: ReceivedCommand, ids: IdFormat): IdentifiedCommand {
  return { ...command, id: commandId(command, ids), orderId: orderId(command, ids), ...rest };
}

/** A question of the adapter itself. Its answer isn't published, unless it contains something new. */
function questionAbout(order: IdentifiedCommand): IdentifiedCommand {
  const sendBy = new Date(Date.now() + RECOVERY_WINDOW_MS).toISOString();
  return { ...order, id: order.orderId, command: 'STATUS_REQUEST', sendBy };
}

/** The name of a schema that needs no quotes. */
function schemaOf(groupId: string): string {
  return groupId.toLowerCase().replaceAll(/[^a-z0-9_]/g, '_');
}

function endProcess(logger: Logger): (error: unknown) => void {
  return (error) => {
    logger.fatal({ err: error }, 'the venue adapter has to stop');
    process.exit(1);
  };
}
