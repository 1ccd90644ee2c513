import { startKafka } from './kafka';
import type { RunningServer } from './managed-process';
import { startPostgres } from './postgres';
import { startTemporal } from './temporal';
import type { Terminal } from './waiting';

/** The addresses of the three servers, named like the environment variables that hold them. */
export interface ServerAddresses {
  readonly DATABASE_URL: string;
  readonly TEMPORAL_ADDRESS: string;
  readonly KAFKA_BROKERS: string;
}

export interface ServersOptions {
  readonly dataDir: string;
  /** True if the data must survive a crash of the machine. */
  readonly durable: boolean;
  /** Serve Temporal's Web UI as well. */
  readonly ui: boolean;
  /** Servers that are already running. They are used instead of starting new ones. */
  readonly external: Partial<ServerAddresses>;
  /** Maximum number of signals that a workflow run accepts. Default: 10,000. */
  readonly maxSignalsPerRun?: number;
  /** Maximum number of connections that PostgreSQL accepts. Default: 200. */
  readonly maxConnections?: number | undefined;
  /** Default: any free ports. */
  readonly ports?: Partial<Record<'postgres' | 'temporal' | 'temporalUi' | 'kafka', number>>;
  readonly terminal?: Terminal;
}

export interface Servers {
  readonly addresses: ServerAddresses;
  /** Undefined if Temporal is external. */
  readonly temporalUiUrl: string | undefined;
  /** Stops the servers that were started here, not the external ones. */
  readonly stop: () => Promise<void>;
}

/** Starts the servers that aren't external, in parallel. If one fails, the others are stopped. */
export async function startServers(given: ServersOptions): Promise<Servers> {
  const failure = new AbortController();
  const { say = () => undefined, signal = failure.signal } = given.terminal ?? {};
  const options = { ...given, terminal: { say, signal: AbortSignal.any([signal, failure.signal]) } };
  const starts = [postgresOf(options), temporalOf(options), kafkaOf(options)] as const;
  const stop = async (): Promise<void> => {
    await Promise.all(starts.map(async (start) => (await start.catch(() => undefined))?.stop()));
  };
  try {
    const [postgres, temporal, kafka] = await Promise.all(starts);
    return {
      addresses: {
        DATABASE_URL: postgres.url,
        TEMPORAL_ADDRESS: temporal.address,
        KAFKA_BROKERS: kafka.brokers,
      },
      temporalUiUrl: temporal.uiUrl,
      stop,
    };
  } catch (error) {
    failure.abort();
    await stop();
    throw error;
  }
}

type Stoppable<Facts> = Facts & Pick<RunningServer, 'stop'>;

function externalServer<Facts>(facts: Facts): Promise<Stoppable<Facts>> {
  return Promise.resolve({ ...facts, stop: () => Promise.resolve() });
}

function postgresOf({
  external,
  dataDir,
  durable,
  maxConnections,
  ports,
  terminal,
}: ServersOptions): Promise<Stoppable<{ readonly url: string }>> {
  if (external.DATABASE_URL !== undefined) return externalServer({ url: external.DATABASE_URL });
  const settings = maxConnections === undefined ? [] : [`max_connections=${maxConnections}`];
  return startPostgres({ dataDir, durable, settings, port: ports?.postgres, terminal });
}

function temporalOf({
  external,
  dataDir,
  ui,
  maxSignalsPerRun,
  ports,
  terminal,
}: ServersOptions): Promise<Stoppable<{ readonly address: string; readonly uiUrl?: string | undefined }>> {
  if (external.TEMPORAL_ADDRESS !== undefined) return externalServer({ address: external.TEMPORAL_ADDRESS });
  const uiPort = ports?.temporalUi;
  return startTemporal({ dataDir, ui, maxSignalsPerRun, port: ports?.temporal, uiPort, terminal });
}

function kafkaOf({
  external,
  dataDir,
  ports,
  terminal,
}: ServersOptions): Promise<Stoppable<{ readonly brokers: string }>> {
  if (external.KAFKA_BROKERS !== undefined) return externalServer({ brokers: external.KAFKA_BROKERS });
  return startKafka({ dataDir, port: ports?.kafka, terminal });
}
