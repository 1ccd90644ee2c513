import assert from 'node:assert/strict';
import { Kafka, logLevel, type KafkaConfig, type LogEntry, type SASLOptions } from 'kafkajs';
import type { Logger } from '../platform/logger';
import { staleFileHint } from '../platform/secret-file';
import './internals/aborted-transactions';
import './internals/batch-decoder';
import './internals/idle-connections';
import './internals/stopped-fetchers';
import './internals/stopped-members';
import './internals/partial-metadata';
import './internals/leaderless-requests';
import './internals/leaderless-consumers';
import './internals/unanswered-metadata';
import { limitLogin } from './login';
import { chooseSeeds, CONNECTION_TIMEOUT_MS, openSocket } from './sockets';

/** The addresses of the brokers, and how to connect to them. */
export interface KafkaServers {
  readonly brokers: readonly string[];
  /** Unset: without TLS. */
  readonly tls?: KafkaConfig['ssl'];
  readonly login?: SASLOptions & { readonly passwordFile?: string | undefined };
}

export interface KafkaClientOptions extends KafkaServers {
  /** Appears in the broker's logs and metrics. */
  readonly clientId: string;
  /** Time limit for one request to one broker. */
  readonly requestTimeoutMs: number;
}

/** Retries inside kafkajs before it reports a failure: about six seconds of waiting in total. */
const CLIENT_RETRY = { initialRetryTime: 200, maxRetryTime: 3_000, retries: 5 } as const;

interface ClientConfig extends KafkaConfig {
  readonly sasl?: SASLOptions;
  readonly brokers: () => Promise<string[]>;
  readonly logCreator: () => (entry: LogEntry) => void;
}

const configs = new WeakMap<Kafka, ClientConfig>();

/** Creates a Kafka client that reads every common codec and logs to our logger. Use it through connections.ts. */
export function createKafka(options: KafkaClientOptions, logger: Logger): Kafka {
  const config = {
    brokers: chooseSeeds(options.brokers, options.tls),
    ...(options.tls === undefined ? {} : { ssl: options.tls }),
    ...(options.login === undefined ? {} : { sasl: options.login }),
    clientId: options.clientId,
    connectionTimeout: CONNECTION_TIMEOUT_MS,
    requestTimeout: options.requestTimeoutMs,
    retry: CLIENT_RETRY,
    logLevel: logLevel.INFO,
    logCreator: () => (entry: LogEntry) => {
      forward(entry, logger, options.login?.passwordFile);
    },
  };
  const kafka = new Kafka(config);
  configs.set(kafka, config);
  return kafka;
}

/** Returns a copy of a client of `createKafka`. When `signal` fires, its sockets are destroyed, and it can't open new ones. */
export function kafkaUntil(kafka: Kafka, signal: AbortSignal, requestTimeoutMs?: number): Kafka {
  const config = configs.get(kafka);
  assert(config !== undefined, 'a Kafka client comes from createKafka');
  return new Kafka({
    ...config,
    ...(requestTimeoutMs === undefined ? {} : { requestTimeout: requestTimeoutMs }),
    ...(config.sasl === undefined ? {} : { sasl: limitLogin(config.sasl, signal) }),
    brokers: () => (signal.aborted ? [] : config.brokers()),
    socketFactory: (target) => openSocket(target, signal),
    logCreator: () => (entry) => {
      if (!signal.aborted) config.logCreator()(entry);
    },
  });
}

/**
 * kafkajs logs an error even if it is about to retry, so its errors become warnings, and its information becomes debug
 * output. Fatal errors are logged by the process that ends because of them.
 */
function forward({ level, namespace, log }: LogEntry, logger: Logger, passwordFile?: string): void {
  const { message, timestamp, logger: library, ...facts } = log;
  const isRefused =
    passwordFile !== undefined &&
    /authentication failed: (?!Closed|Not connected|Connection|Request)/i.test(message);
  const fields = {
    ...facts,
    kafkajs: namespace,
    ...(isRefused ? { hint: staleFileHint(passwordFile) } : {}),
  };
  if (level <= logLevel.WARN) logger.warn(fields, message);
  else logger.debug(fields, message);
}
