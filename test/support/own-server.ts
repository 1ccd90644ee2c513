import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { filesOf } from '../../src/dev/data-directory';
import { startKafka } from '../../src/dev/kafka';
import type { RunningServer } from '../../src/dev/managed-process';
import { startPostgres } from '../../src/dev/postgres';
import { findRecordedProcess } from '../../src/dev/process-record';
import { startTemporal, type TemporalOptions } from '../../src/dev/temporal';

export type Store = 'postgresql' | 'temporal' | 'kafka';

/** A server that a test may stop and whose data it may change, because no other test uses it. */
export interface OwnServer {
  /** Stops the server, works on its files, and starts it again under the same address. */
  change(work: (files: string) => Promise<void> | void): Promise<void>;
  /** Kills the server, and starts it again under the same address after `outage`. */
  crash(outage: () => Promise<void>): Promise<void>;
  /** Suspends Temporal or Kafka with SIGSTOP. PostgreSQL's sessions would go on. */
  freeze(): void;
  thaw(): void;
  stop(): Promise<void>;
}

interface Kind {
  readonly variable: 'DATABASE_URL' | 'TEMPORAL_ADDRESS' | 'KAFKA_BROKERS';
  /** Below the data directory. */
  readonly folder: string;
  readonly start: (
    dataDir: string,
    port?: number,
    settings?: TemporalOptions['settings'],
  ) => Promise<RunningServer & { readonly address: string; readonly port: number }>;
}

const COUNTS_STATEMENTS = ['shared_preload_libraries=pg_stat_statements'];

const KINDS: Readonly<Record<Store, Kind>> = {
  postgresql: {
    variable: 'DATABASE_URL',
    folder: 'postgres',
    start: async (dataDir, port) => {
      const server = await startPostgres({ dataDir, durable: false, port, settings: COUNTS_STATEMENTS });
      return { ...server, address: server.url };
    },
  },
  temporal: {
    variable: 'TEMPORAL_ADDRESS',
    folder: 'temporal',
    start: (dataDir, port, settings = {}) => startTemporal({ dataDir, ui: false, port, settings }),
  },
  kafka: {
    variable: 'KAFKA_BROKERS',
    folder: 'kafka',
    start: async (dataDir, port) => {
      const server = await startKafka({ dataDir, port });
      return { ...server, address: server.brokers, port: Number(server.brokers.split(':')[1]) };
    },
  },
};

/** Starts a server that this test file uses instead of the shared one, until it is stopped. */
export async function startOwnServer(
  store: Store,
  settings?: TemporalOptions['settings'],
): Promise<OwnServer> {
  const { variable, folder, start } = KINDS[store];
  const shared = process.env[variable];
  const dataDir = mkdtempSync(join(tmpdir(), 'tekil-own-'));
  let server = await start(dataDir, undefined, settings);
  process.env[variable] = server.address;
  const sends = (name: NodeJS.Signals) => (): void => {
    process.kill(findRecordedProcess(filesOf(dataDir, folder).pid)!.pid, name);
  };
  return {
    freeze: sends('SIGSTOP'),
    thaw: sends('SIGCONT'),
    change: async (work) => {
      const { port } = server;
      await server.stop();
      await work(join(dataDir, folder));
      server = await start(dataDir, port, settings);
    },
    crash: async (outage) => {
      await server.kill();
      await outage();
      server = await start(dataDir, server.port, settings);
    },
    stop: async () => {
      await server.stop();
      process.env[variable] = shared;
      rmSync(dataDir, { recursive: true, force: true });
    },
  };
}

/** Copies a folder with its owner, which PostgreSQL checks. */
export function copyFiles(from: string, to: string): void {
  execFileSync('cp', ['-a', from, to]);
}
