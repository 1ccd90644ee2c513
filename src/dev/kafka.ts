import { randomBytes } from 'node:crypto';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createKafka } from '../kafka/client';
import { withAdmin } from '../kafka/connections';
import { silentLogger } from '../platform/logger';
import { createFilesOf } from './data-directory';
import { ManagedProcess, type RunningServer } from './managed-process';
import { freePort } from './ports';
import { run } from './programs/commands';
import { java as javaProgram } from './programs/java';
import { kafka } from './programs/kafka';
import { provide } from './programs/program';
import { START_TIMEOUT_MS, withNotices, type Terminal } from './waiting';

export interface KafkaOptions {
  /** Topics are kept here between starts. */
  readonly dataDir: string;
  readonly terminal?: Terminal | undefined;
  /** Default: any free port. */
  readonly port?: number | undefined;
  /** A second listener with its own security, for tests. */
  readonly securedListener?: SecuredListener;
  /** Makes the broker a member of a cluster, for tests. */
  readonly cluster?: Membership;
}

interface Membership {
  readonly clusterId: string;
  /** Counts from 1. */
  readonly nodeId: number;
  /** One for each member, in the order of their ids. */
  readonly controllerPorts: readonly number[];
}

export interface SecuredListener {
  readonly port: number;
  /** Lines of server.properties. */
  readonly properties: readonly string[];
  /** Users for SCRAM-SHA-512 and their passwords. */
  readonly users: Readonly<Record<string, string>>;
}

export interface KafkaServer extends RunningServer {
  /** `host:port`, the format of KAFKA_BROKERS. */
  readonly brokers: string;
  readonly port: number;
  readonly pid: number | undefined;
}

const REQUEST_TIMEOUT_MS = 2_000;
const STOP_TIMEOUT_MS = 4_000;
/** These shorten the start. They would lower the throughput of a busy broker. */
const JVM_FLAGS = ['-Xms128m', '-Xmx384m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];
const LOG_FLAGS = ['-Dorg.slf4j.simpleLogger.defaultLogLevel=warn'];

/**
 * Starts a Kafka broker, which is also a controller, on 127.0.0.1.
 * @throws {StartError} with the end of its log.
 */
export async function startKafka(options: KafkaOptions): Promise<KafkaServer> {
  const [{ path: java }, folder] = await Promise.all([provide(javaProgram), provide(kafka)]);
  const runJava = [...JVM_FLAGS, ...LOG_FLAGS, '-cp', join(folder, '*')];
  const port = options.port ?? (await freePort());
  const brokers = `127.0.0.1:${port}`;
  const files = createFilesOf(options.dataDir, 'kafka');
  const logDirectory = join(files.folder, 'log');
  const propertiesFile = join(files.folder, 'server.properties');
  const cluster = options.cluster ?? {
    clusterId: randomBytes(16).toString('base64url'),
    nodeId: 1,
    controllerPorts: [await freePort()],
  };
  writeFileSync(propertiesFile, propertiesOf(logDirectory, port, cluster, options.securedListener));
  if (!existsSync(join(logDirectory, 'meta.properties'))) {
    // An interrupted start may have left files. They can't contain messages yet.
    rmSync(logDirectory, { recursive: true, force: true });
    // Written with "=", because a random id may begin with a hyphen.
    const users = Object.entries(options.securedListener?.users ?? {}).flatMap(([name, password]) => [
      '--add-scram',
      `SCRAM-SHA-512=[name=${name},password=${password}]`,
    ]);
    const format = ['format', `--cluster-id=${cluster.clusterId}`, `--config=${propertiesFile}`, ...users];
    const formatting = run(java, [...runJava, 'kafka.tools.StorageTool', ...format], {
      name: 'formatting the storage of Kafka',
      timeoutMs: START_TIMEOUT_MS,
      signal: options.terminal?.signal,
    });
    await withNotices(formatting, () => 'Kafka: it is formatting its storage', options.terminal);
  }
  const server = await ManagedProcess.start({
    name: 'Kafka',
    command: java,
    args: [...runJava, 'kafka.Kafka', propertiesFile],
    env: { PATH: '/usr/bin:/bin' },
    logFile: files.log,
    log: 'new',
    pidFile: files.pid,
    stopSignal: 'SIGTERM',
    stopTimeoutMs: STOP_TIMEOUT_MS,
    terminal: options.terminal,
  });
  await server.waitUntilReady(() => checkBroker(brokers));
  return { brokers, port, pid: server.pid, stop: () => server.stop(), kill: () => server.kill() };
}

function propertiesOf(
  logDirectory: string,
  port: number,
  { nodeId, controllerPorts }: Membership,
  secured: SecuredListener | undefined,
): string {
  const listeners = [
    `PLAINTEXT://127.0.0.1:${port}`,
    ...(secured ? [`SASL_SSL://127.0.0.1:${secured.port}`] : []),
  ];
  const voters = controllerPorts.map((each, index) => `${index + 1}@127.0.0.1:${each}`);
  const internalTopics = ['offsets.topic', 'transaction.state.log', 'share.coordinator.state.topic'];
  return [
    'process.roles=broker,controller',
    `node.id=${nodeId}`,
    `controller.quorum.voters=${voters.join(',')}`,
    `listeners=${listeners.join(',')},CONTROLLER://127.0.0.1:${String(controllerPorts[nodeId - 1])}`,
    `advertised.listeners=${listeners.join(',')}`,
    'controller.listener.names=CONTROLLER',
    'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_SSL:SASL_SSL',
    `log.dirs=${logDirectory}`,
    ...internalTopics.flatMap((topic) => [
      `${topic}.replication.factor=${voters.length}`,
      `${topic}.min.isr=1`,
      `${topic}.num.partitions=1`,
    ]),
    `min.insync.replicas=${Math.min(voters.length, 2)}`,
    // A member of a cluster gets its partitions back soon after it returns.
    'leader.imbalance.check.interval.seconds=5',
    'auto.create.topics.enable=false',
    'group.initial.rebalance.delay.ms=0',
    // By default, an idle controller writes and syncs an empty record twice a second.
    'metadata.max.idle.interval.ms=0',
    'num.network.threads=2',
    'num.io.threads=2',
    'log.cleaner.dedupe.buffer.size=4194304',
    ...(secured?.properties ?? []),
    '',
  ].join('\n');
}

async function checkBroker(brokers: string): Promise<void> {
  const options = { brokers: [brokers], clientId: 'tekil-start', requestTimeoutMs: REQUEST_TIMEOUT_MS };
  const kafka = createKafka(options, silentLogger());
  const cluster = await withAdmin(kafka, (admin) => admin.describeCluster(), { retry: { retries: 0 } });
  if (cluster.brokers.length === 0) throw new Error('the broker is not registered yet');
}
