/**
 * The only place that creates and replaces producers, consumers and admin clients. kafkajs doesn't recover from a silent broker: it
 * keeps the connection and the old leaders. So a client that has failed is never used again, unless a leader has only refused its
 * messages.
 */
import type { Admin, AdminConfig, Consumer, ConsumerConfig, Kafka, Producer, ProducerConfig } from 'kafkajs';
import { settleWithin } from '../platform/deadline';
import { kafkaUntil } from './client';
import { protocolErrorType, SilentBrokerError } from './errors';
import { listAllGroups } from './group-list';

type Client = Admin | Consumer | Producer;
type OnTimeout = (event: { readonly payload: { readonly broker: string; readonly apiName: string } }) => void;

/** Time that requests to the other brokers get to finish when a client has failed. */
const DRAIN_MS = 1_000;
/** Time that a consumer gets to leave its group. Otherwise the group waits for the end of its session. */
const LEAVE_MS = 3_000;
/**
 * The request timeout of consumers. It must be longer than a session: if the leader of a group is killed while the group
 * rebalances, the others get no answer until its session has expired.
 */
const GROUP_REQUEST_TIMEOUT_MS = 15_000;
/** kafkajs waits five seconds more than this for a silent coordinator to answer a request to join. */
const REBALANCE_TIMEOUT_MS = 15_000;
/** Time to notice new partitions. A consumer must do so well within the send window of an order. */
const METADATA_MAX_AGE_MS = { consumer: 5_000, producer: 30_000 } as const;
/** Answers of a leader that works. A new client would cost a login, and get the same answer. */
const LEADER_REFUSALS: ReadonlySet<string | undefined> = new Set([
  'MESSAGE_TOO_LARGE',
  'NOT_ENOUGH_REPLICAS',
]);

/** One client of kafkajs, from its first request to its first failure. */
class Connection<C extends Client> {
  readonly #sockets = new AbortController();
  readonly #client: C;
  readonly #connected: Promise<void>;
  /** The work in progress, and how to reject it. */
  readonly #calls = new Map<Promise<unknown>, (reason: unknown) => void>();
  #closing: Promise<void> | undefined;

  constructor(create: (signal: AbortSignal, onTimeout: OnTimeout) => C) {
    this.#client = create(this.#sockets.signal, ({ payload: { broker, apiName } }) => {
      const reason = new SilentBrokerError(
        `the broker ${broker} did not answer the request ${apiName} in time`,
      );
      this.#closing ??= this.#close(reason, DRAIN_MS);
    });
    this.#connected = this.#client.connect();
  }

  get isOpen(): boolean {
    return this.#closing === undefined;
  }

  use<T>(work: (client: C) => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const call = this.#connected.then(() => {
        this.#sockets.signal.throwIfAborted();
        return work(this.#client);
      });
      this.#calls.set(call, reject);
      void call.finally(() => this.#calls.delete(call)).then(resolve, reject);
    });
  }

  /** Ends the client for good, also if brokers are silent. Work that doesn't finish meanwhile is rejected. */
  close(): Promise<void> {
    return (this.#closing ??= this.#close(new Error('the connection to Kafka was closed'), LEAVE_MS));
  }

  async #close(reason: Error, leaveMs: number): Promise<void> {
    const client: Client = this.#client;
    if ('stop' in client) await settleWithin(Promise.allSettled([client.stop()]), leaveMs, () => undefined);
    else await settleWithin(Promise.allSettled(this.#calls.keys()), DRAIN_MS, () => undefined);
    // `disconnect` of kafkajs would wait for silent brokers, and its retries would connect again afterwards.
    this.#sockets.abort();
    for (const reject of this.#calls.values()) reject(reason);
  }
}

/** A client that connects on first use, and is replaced after a failure. */
export interface KeptClient<C> {
  /** Runs `work` at most once. If it fails, its requests may have reached a broker. */
  readonly use: <T>(work: (client: C) => Promise<T>) => Promise<T>;
  /** Afterwards nothing is sent any more, and `use` rejects. */
  readonly close: () => Promise<void>;
}

function keep<C extends Client>(create: (signal: AbortSignal, onTimeout: OnTimeout) => C): KeptClient<C> {
  let current: Connection<C> | undefined;
  let replaced: Promise<unknown> = Promise.resolve();
  let isClosed = false;
  return {
    use: async (work) => {
      if (isClosed) throw new Error('the connection to Kafka was closed');
      if (current?.isOpen !== true) {
        replaced = Promise.all([replaced, current?.close()]).then(() => undefined);
        current = new Connection(create);
      }
      const connection = current;
      try {
        return await connection.use(work);
      } catch (error) {
        // Other calls must not get this error: a broker's refusal says nothing about their requests.
        if (!LEADER_REFUSALS.has(protocolErrorType(error))) void connection.close();
        throw error;
      }
    },
    close: async () => {
      isClosed = true;
      await Promise.all([replaced, current?.close()]);
    },
  };
}

export function keepProducer(kafka: Kafka, config: ProducerConfig): KeptClient<Producer> {
  return keep((signal, onTimeout) => {
    const defaults = { allowAutoTopicCreation: false, metadataMaxAge: METADATA_MAX_AGE_MS.producer };
    const producer = kafkaUntil(kafka, signal).producer({ ...defaults, ...config });
    producer.on(producer.events.REQUEST_TIMEOUT, onTimeout);
    return producer;
  });
}

export function keepAdmin(kafka: Kafka, config?: AdminConfig): KeptClient<Admin> {
  return keep((signal, onTimeout) => {
    const admin = kafkaUntil(kafka, signal).admin(config);
    admin.on(admin.events.REQUEST_TIMEOUT, onTimeout);
    return { ...admin, listGroups: () => listAllGroups(admin) };
  });
}

/** A consumer stops reading when it is closed, or when a broker doesn't answer it in time. */
export function keepConsumer(kafka: Kafka, config: ConsumerConfig): KeptClient<Consumer> {
  return keep((signal, onTimeout) => {
    const consumer = kafkaUntil(kafka, signal, GROUP_REQUEST_TIMEOUT_MS).consumer({
      allowAutoTopicCreation: false,
      metadataMaxAge: METADATA_MAX_AGE_MS.consumer,
      rebalanceTimeout: REBALANCE_TIMEOUT_MS,
      ...config,
      retry: { restartOnFailure: () => Promise.resolve(!signal.aborted), ...config.retry },
    });
    consumer.on(consumer.events.REQUEST_TIMEOUT, onTimeout);
    return consumer;
  });
}

/** Connects an admin client for some work. */
export function withAdmin<T>(
  kafka: Kafka,
  work: (admin: Admin) => Promise<T>,
  config?: AdminConfig,
): Promise<T> {
  return useOnce(keepAdmin(kafka, config), work);
}

/** Connects a consumer for some work. Rejects without waiting for the work if a broker doesn't answer in time. */
export function withConsumer<T>(
  kafka: Kafka,
  config: ConsumerConfig,
  work: (consumer: Consumer) => Promise<T>,
): Promise<T> {
  return useOnce(keepConsumer(kafka, config), work);
}

async function useOnce<C, T>(client: KeptClient<C>, work: (client: C) => Promise<T>): Promise<T> {
  try {
    return await client.use(work);
  } finally {
    await client.close();
  }
}
