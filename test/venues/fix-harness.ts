import { randomUUID } from 'node:crypto';
import type { OrderKey } from '../../src/domain/order';
import { readTraffic, type Traffic } from '../../src/venues/kit/stored-messages';
import type { KafkaMessage } from 'kafkajs';
import pino from 'pino';
import type { InstrumentTerms, VenueInstrument } from '../../src/contracts/instrument-names';
import type { VenueCommand } from '../../src/contracts/venue-command';
import type { Execution } from '../../src/domain/execution';
import { createVenueCommandProducer } from '../../src/kafka/venue-commands';
import { createMetrics } from '../../src/platform/metrics';
import { readFixSettings, startFixAdapter, type FixAdapter } from '../../src/venues/fix';
import { checkAdapter, type AdapterCheckOptions, type DutyResult } from '../../src/venues/kit';
import { fixEngine } from './fix-venues';
import { createTestTopics, type TestTopics } from '../support/kafka-topics';
import { createEmptyDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

/** The FIX adapter in this process, with its own database and topics, logged on at a venue. */
export interface FixHarness {
  readonly adapter: FixAdapter;
  readonly topics: TestTopics;
  /** Everything that was published. */
  readonly messages: readonly KafkaMessage[];
  /** The lines of the adapter's log. */
  readonly log: readonly string[];
  /** Runs a statement in which `journal.` stands for the adapter's schema. */
  trafficOf(order: OrderKey): Promise<Traffic>;
  query(text: string, values?: string[]): Promise<Record<string, unknown>[]>;
  send(...commands: readonly VenueCommand[]): Promise<void>;
  /** Sends a command for a symbol that the venue calls differently. */
  sendNamed(command: VenueCommand, instrument: VenueInstrument, terms?: InstrumentTerms): Promise<void>;
  /** Everything that was published about an order, also repeatedly. */
  executionsOf(order: VenueCommand): Execution[];
  waitForType(order: VenueCommand, type: Execution['type']): Promise<Execution>;
  /** Runs `adapter:check`. Returns the duties that aren't fulfilled. */
  brokenDuties(orders?: Omit<AdapterCheckOptions, 'kafka'>): Promise<DutyResult[]>;
  /** Replaces the adapter by one that knows only the journal. */
  restart(): Promise<void>;
  readonly stop: () => Promise<void>;
}

const SOURCE = 'FIX';
const WRITE_TIMEOUT_MS = 10_000;
/** An answer that comes ends the wait, so only a fault takes this long. */
const ANSWER_TIMEOUT_MS = 60_000;

/** @param session settings beside those for the local address */
export async function startFixHarness(
  port: number,
  session: object,
  awaitsLogon = true,
): Promise<FixHarness> {
  const [{ java, folder }, database, topics] = await Promise.all([
    fixEngine(),
    createEmptyDatabase(),
    createTestTopics(),
  ]);
  const kafka = { brokers: topics.brokers, topicPrefix: topics.prefix };
  const names = { senderCompId: 'TEKIL', targetCompId: 'VENUE', tls: false };
  const pace = { reconnectSeconds: 1, heartbeatSeconds: 2 };
  const groupId = `fix_${randomUUID().slice(0, 8)}`;
  const log: string[] = [];
  const start = (): Promise<FixAdapter> =>
    startFixAdapter({
      settings: readFixSettings({ host: '127.0.0.1', port, ...names, ...pace, ...session }),
      address: { host: '127.0.0.1', port },
      engine: { java, folder },
      login: { username: 'user', password: 'a secret' },
      source: SOURCE,
      groupId,
      databaseUrl: database.url,
      kafka,
      logger: pino({}, { write: (text) => log.push(text) }),
    });
  let adapter = await start();
  const commands = createVenueCommandProducer(
    topics.kafka,
    { topicOf: () => topics.names.venueCommands, timeoutMs: WRITE_TIMEOUT_MS },
    createMetrics(),
  );
  const listener = await topics.listen(topics.names.executions);
  const executionsOf = ({ clientOrderId }: VenueCommand): Execution[] =>
    listener.messages
      .map(({ value }) => JSON.parse(String(value)) as Execution)
      .filter((execution) => execution.clientOrderId === clientOrderId);
  if (awaitsLogon) await waitFor('the FIX line', () => adapter.line.state.isUp);
  return {
    get adapter() {
      return adapter;
    },
    restart: async () => {
      await adapter.stop();
      adapter = await start();
      await waitFor('the FIX line', () => adapter.line.state.isUp);
    },
    topics,
    messages: listener.messages,
    log,
    trafficOf: (order) => readTraffic(database.pool, order),
    query: async (text, values) =>
      (await database.pool.query<Record<string, unknown>>(text.replaceAll('journal.', `${groupId}.`), values))
        .rows,
    send: async (...all) => {
      for (const command of all) await commands.publish(command);
    },
    sendNamed: (command, instrument, terms) =>
      commands.publish(command, { [SOURCE]: instrument }, undefined, terms),
    executionsOf,
    waitForType: (order, type) =>
      waitFor(`${type} of ${order.clientOrderId}`, () =>
        executionsOf(order).find((each) => each.type === type),
      ),
    brokenDuties: async (orders = { quantity: '10' }) => {
      const results: DutyResult[] = [];
      for await (const result of checkAdapter({ kafka, timeoutMs: ANSWER_TIMEOUT_MS, ...orders }))
        results.push(result);
      return results.filter(({ fault }) => fault !== undefined);
    },
    stop: async () => {
      await adapter.stop();
      await listener.stop();
      await commands.close();
      await Promise.all([topics.drop(), database.drop()]);
    },
  };
}
