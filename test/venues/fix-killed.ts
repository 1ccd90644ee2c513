import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { VenueCommand } from '../../src/contracts/venue-command';
import { startKafka, type KafkaServer } from '../../src/dev/kafka';
import { startPostgres, type PostgresServer } from '../../src/dev/postgres';
import type { Execution } from '../../src/domain/execution';
import { createKafka } from '../../src/kafka/client';
import { createAcknowledgedProducer } from '../../src/kafka/producers';
import { ensureTopics, topicNames } from '../../src/kafka/topics';
import { silentLogger } from '../../src/platform/logger';
import { FixMessage } from '../../src/fix/fix-message';
import { CTRADER, startMarket } from './fix-market';
import { fixEngine, startExecutor } from './fix-venues';
import { startService, type ServiceProcess } from '../support/service-process';
import { startTcpRelay } from '../support/tcp-relay';
import { aCommand, anIdentifiedCommand } from './venue-commands';
import { waitFor } from '../support/wait-for';

const PATIENCE_MS = 120_000;
const QUESTION_INTERVAL_MS = 10_000;
const PROBE_INTERVAL_MS = 1_000;
const TIMEOUT_MS = 600_000;

export type Fault = 'engine' | 'adapter' | 'cut' | 'freeze' | 'postgres' | 'kafka';

interface Run {
  readonly faults: readonly Fault[];
  readonly ordersPerFault: number;
  /** How long Kafka is away the first time. */
  readonly kafkaAwayMs: number;
}

const FAULTS: readonly Fault[] = ['engine', 'adapter', 'cut', 'freeze', 'postgres', 'kafka'];

/** The size of a drill. */
export const LONG_RUN: Run = { ordersPerFault: 42, faults: [...FAULTS, ...FAULTS], kafkaAwayMs: 600_000 };

interface Venue {
  readonly port: number;
  /** The ids of all orders that the venue has worked. */
  readonly worked: () => readonly string[];
  readonly session: object;
  readonly stop: () => Promise<void>;
}

const stops: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const stop of stops.splice(0).toReversed()) await stop();
});

/** Repeats what was missed, and can't be asked about orders. */
async function startQuickFix(): Promise<Venue> {
  const { logFile, ...executor } = await startExecutor();
  // Lines such as `<time, session, outgoing> (message)`. A message that comes after a gap arrives, but may not be worked.
  const worked = (): string[] => {
    const fills = readFileSync(logFile, 'utf8')
      .split('\n')
      .filter((line) => line.includes('outgoing> ('))
      .map((line) => new FixMessage(line.slice(line.indexOf('(') + 1)))
      .filter((message) => message.get(35) === '8' && message.get(39) === '2');
    // A repetition has the same ExecID. It can be the only copy in the log, if the order was filled while the line was down.
    return [...new Map(fills.map((fill) => [fill.get(17), fill.get(11) ?? ''])).values()];
  };
  return { ...executor, worked };
}

/** Forgets what was missed, and can be asked. */
async function startCTrader(): Promise<Venue> {
  const market = await startMarket({ ...CTRADER, refusesRepeatedIds: true });
  const session = { profile: 'ctrader', refusesRepeatedIds: true, instruments: { EURUSD: { name: '1' } } };
  return { ...market, worked: () => market.entered, session };
}

const VENUES = {
  'keeps its numbers': startQuickFix,
  'restarts its numbers and refuses repeated ids': startCTrader,
};

/** The servers and the adapter, which can be killed one by one. */
async function startParts(venue: Venue, run: Run) {
  const folder = mkdtempSync(join(tmpdir(), 'tekil-fix-'));
  stops.push(() => rm(folder, { recursive: true, force: true }));
  const relay = await startTcpRelay(venue.port);
  stops.push(relay.stop);
  let postgres: PostgresServer = await startPostgres({ dataDir: folder, durable: false });
  let kafka: KafkaServer = await startKafka({ dataDir: folder });
  stops.push(() => Promise.all([postgres.kill(), kafka.kill()]));
  await ensureTopics(
    { brokers: [kafka.brokers], prefix: '', partitions: 3, replicationFactor: 1 },
    silentLogger(),
  );
  const settings = join(folder, 'fix.json');
  const names = { senderCompId: 'TEKIL', host: '127.0.0.1', port: relay.port, tls: false };
  const pace = { heartbeatSeconds: 3, reconnectSeconds: 1, maxMessagesPerSecond: 200 };
  writeFileSync(settings, JSON.stringify({ ...venue.session, ...names, ...pace }));
  const engine = await fixEngine();
  const env = {
    VENUE_DATABASE_URL: postgres.url,
    KAFKA_BROKERS: kafka.brokers,
    FIX_SETTINGS_FILE: settings,
    FIX_ENGINE_FOLDER: engine.folder,
    FIX_JAVA: engine.java,
  };
  const start = (): Promise<ServiceProcess> => startService('dist/src/services/fix-adapter.js', env);
  let adapter = await start();
  stops.push(() => adapter.stop());
  let { kafkaAwayMs } = run;
  const disturbances: Record<Fault, () => unknown> = {
    engine: () => process.kill(Number(execFileSync('pgrep', ['-P', String(adapter.pid)])), 'SIGKILL'),
    adapter: async () => {
      await adapter.kill();
      adapter = await start();
    },
    cut: relay.cut,
    freeze: relay.freeze,
    postgres: async () => {
      await postgres.kill();
      postgres = await startPostgres({ dataDir: folder, durable: false, port: postgres.port });
    },
    kafka: async () => {
      await kafka.kill();
      await waitFor(
        'fills that wait for Kafka',
        async () => (await adapter.metric('tekil_venue_outgoing_executions')) > 0,
      );
      await sleep(kafkaAwayMs);
      kafkaAwayMs = 0;
      kafka = await startKafka({ dataDir: folder, port: kafka.port });
    },
  };
  return { brokers: kafka.brokers, disturbances };
}

export function testKilledFixAdapter(kind: keyof typeof VENUES, run: Run): void {
  const name = `a venue that ${kind} works no order twice through ${run.faults.length} faults, and each fill is published`;
  test(name, async () => checkRun(await VENUES[kind](), run), TIMEOUT_MS + run.kafkaAwayMs);
}

async function checkRun(venue: Venue, run: Run): Promise<void> {
  stops.push(venue.stop);
  const { brokers, disturbances } = await startParts(venue, run);
  const kafka = createKafka(
    { brokers: [brokers], clientId: 'drill', requestTimeoutMs: 5_000 },
    silentLogger(),
  );
  const { venueCommands, executions } = topicNames('');
  const producer = createAcknowledgedProducer(kafka, 10_000);
  stops.push(() => producer.close());

  const all: VenueCommand[] = [];
  const publish = (commands: readonly VenueCommand[]): Promise<void> =>
    producer.send(
      venueCommands,
      commands.map((command) => ({ key: command.clientOrderId, value: JSON.stringify(command) })),
    );
  const place = async (count: number): Promise<string[]> => {
    const orders = Array.from({ length: count }, (_, index) =>
      aCommand({ clientOrderId: `order-${all.length + index}`, type: 'market', timeInForce: 'gtc' }),
    );
    all.push(...orders);
    await publish(orders);
    return orders.map((order) => anIdentifiedCommand(order).id);
  };
  const countWorked = (ids: readonly string[]): number =>
    venue.worked().filter((id) => ids.includes(id)).length;
  // Each fault comes in the middle of its orders. More orders follow until one gets through.
  for (const fault of run.faults) {
    const ids = await place(run.ordersPerFault);
    await waitFor('some of the orders', () => countWorked(ids) > ids.length / 4, PATIENCE_MS);
    await disturbances[fault]();
    const probes: string[] = [];
    const isWorking = async (): Promise<boolean> => {
      probes.push(...(await place(1)));
      await sleep(PROBE_INTERVAL_MS);
      return countWorked(probes) > 0;
    };
    await waitFor(`an order after the fault "${fault}"`, isWorking, PATIENCE_MS);
  }

  const filled = new Map<string, Set<string>>();
  const consumer = kafka.consumer({ groupId: 'drill', maxWaitTimeInMs: 100 });
  await consumer.connect();
  stops.push(() => consumer.disconnect());
  await consumer.subscribe({ topics: [executions], fromBeginning: true });
  await consumer.run({
    eachMessage: ({ message }) => {
      const { type, clientOrderId, executionId, quantity } = JSON.parse(String(message.value)) as Execution;
      const fills = filled.get(clientOrderId) ?? new Set();
      if (type === 'FILL') filled.set(clientOrderId, fills.add(`${executionId} ${quantity}`));
      return Promise.resolve();
    },
  });
  // Like Tekil, which asks about orders of which it hears nothing.
  let attempt = 0;
  const questions = setInterval(() => {
    attempt += 1;
    const silent = all.filter(({ clientOrderId }) => !filled.has(clientOrderId));
    void publish(silent.map((order) => ({ ...order, command: 'STATUS_REQUEST', attempt })));
  }, QUESTION_INTERVAL_MS);
  stops.push(() => {
    clearInterval(questions);
    return Promise.resolve();
  });
  // An order that was lost with the line is sent again only to a venue that would refuse a second copy.
  const expected = (): number =>
    'refusesRepeatedIds' in venue.session ? all.length : new Set(venue.worked()).size;
  await waitFor('all fills', () => filled.size === expected(), PATIENCE_MS);
  expect([...filled.values()].filter((fills) => fills.size !== 1 || ![...fills][0]?.endsWith(' 10'))).toEqual(
    [],
  );
  const worked = venue.worked();
  expect(worked).toEqual([...new Set(worked)]);
}
