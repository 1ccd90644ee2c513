import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startKafka, type KafkaServer } from '../../src/dev/kafka';
import { freePort } from '../../src/dev/ports';
import { startPostgres, type PostgresServer } from '../../src/dev/postgres';
import { startTemporal, type TemporalServer } from '../../src/dev/temporal';
import { prepareTemporalOnPostgres } from '../temporal/temporal-on-postgres';
import { startRelay, type Relay } from './relay';

/** As in deploy/temporal. With several partitions, new tasks overtake a backlog. */
export const ONE_PARTITION = {
  'matching.numTaskqueueWritePartitions': 1,
  'matching.numTaskqueueReadPartitions': 1,
};

/**
 * Returns a function that starts Temporal, always on the same port. TEMPORAL_SERVER_BIN selects a server on PostgreSQL, as in
 * production, instead of the development server.
 */
async function prepareTemporal(
  postgres: PostgresServer,
  dataDir: string,
): Promise<() => Promise<TemporalServer>> {
  if (process.env['TEMPORAL_SERVER_BIN'] !== undefined)
    return prepareTemporalOnPostgres(postgres.url, dataDir);
  const port = await freePort();
  return () => startTemporal({ dataDir, ui: false, port, settings: ONE_PARTITION });
}

/** Servers of their own, which can crash. PostgreSQL and Temporal are behind relays, so connections can fail, too. */
export class Servers {
  readonly postgresRelay: Relay;
  readonly temporalRelay: Relay;
  readonly #dataDir: string;
  #postgres: PostgresServer;
  readonly #startTemporal: () => Promise<TemporalServer>;
  #temporal: TemporalServer;
  #kafka: KafkaServer;

  private constructor(
    dataDir: string,
    startTemporalAgain: () => Promise<TemporalServer>,
    [postgres, temporal, kafka]: readonly [PostgresServer, TemporalServer, KafkaServer],
    [postgresRelay, temporalRelay]: readonly [Relay, Relay],
  ) {
    this.#dataDir = dataDir;
    this.#startTemporal = startTemporalAgain;
    this.#postgres = postgres;
    this.#temporal = temporal;
    this.#kafka = kafka;
    this.postgresRelay = postgresRelay;
    this.temporalRelay = temporalRelay;
  }

  /** Starts the servers and writes their addresses to the environment, where the test support reads them. */
  static async start(): Promise<Servers> {
    const dataDir = mkdtempSync(join(tmpdir(), 'tekil-torture-'));
    const postgres = await startPostgres({ dataDir, durable: false });
    const start = await prepareTemporal(postgres, dataDir);
    const [temporal, kafka] = await Promise.all([start(), startKafka({ dataDir })]);
    const relays = await Promise.all([startRelay(postgres.port), startRelay(temporal.port)]);
    const url = new URL(postgres.url);
    url.port = String(relays[0].port);
    process.env['DATABASE_URL'] = url.href;
    process.env['TEMPORAL_ADDRESS'] = `127.0.0.1:${relays[1].port}`;
    process.env['KAFKA_BROKERS'] = kafka.brokers;
    return new Servers(dataDir, start, [postgres, temporal, kafka], relays);
  }

  async crashPostgres(whileDown: () => Promise<unknown>): Promise<void> {
    await this.#postgres.kill();
    await whileDown();
    this.#postgres = await startPostgres({
      dataDir: this.#dataDir,
      durable: false,
      port: this.#postgres.port,
    });
  }

  async crashTemporal(whileDown: () => Promise<unknown>): Promise<void> {
    await this.#temporal.kill();
    await whileDown();
    this.#temporal = await this.#startTemporal();
  }

  async crashKafka(whileDown: () => Promise<unknown>): Promise<void> {
    await this.#kafka.kill();
    await whileDown();
    this.#kafka = await startKafka({ dataDir: this.#dataDir, port: this.#kafka.port });
  }

  async freezeKafka(whileFrozen: () => Promise<unknown>): Promise<void> {
    const { pid } = this.#kafka;
    if (pid === undefined) throw new Error('Kafka has no process');
    process.kill(pid, 'SIGSTOP');
    await whileFrozen();
    process.kill(pid, 'SIGCONT');
  }

  async stop(): Promise<void> {
    await Promise.all([this.postgresRelay.close(), this.temporalRelay.close()]);
    await Promise.all([this.#postgres.stop(), this.#temporal.stop(), this.#kafka.stop()]);
    rmSync(this.#dataDir, { recursive: true, force: true });
  }
}
