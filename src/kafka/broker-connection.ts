import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { Broker, Kafka } from 'kafkajs';
import { protocolErrorType } from './errors';
import { connectBroker, type BrokerAddress } from './internals/brokers';

/** The least time between two attempts to connect. Hosted brokers limit the rate of logins, and each may need a token. */
const RECONNECT_INTERVAL_MS = 500;

interface Destination {
  /** Default: the first broker that answers. */
  readonly address?: BrokerAddress;
  /** An older connection is replaced. */
  readonly maxAgeMs: number;
}

/** A connection to one broker, for one call at a time. It is kept while the broker answers, even with refusals. */
export class BrokerConnection {
  readonly #kafka: Kafka;
  #socket = new AbortController();
  #kept: { readonly address: BrokerAddress | undefined; readonly broker: Broker } | undefined;
  #openedAtMs = -Infinity;
  #isClosed = false;

  constructor(kafka: Kafka) {
    this.#kafka = kafka;
  }

  /** Connects if necessary, and then runs `work` once. */
  async use<T>(destination: Destination, work: (broker: Broker) => Promise<T>): Promise<T> {
    try {
      return await work(this.#keptFor(destination) ?? (await this.#connect(destination)));
    } catch (error) {
      if (protocolErrorType(error) === undefined) this.#disconnect();
      throw error;
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#disconnect();
  }

  #keptFor({ address, maxAgeMs }: Destination): Broker | undefined {
    const kept = this.#kept;
    if (kept === undefined || performance.now() - this.#openedAtMs >= maxAgeMs) return undefined;
    return isDeepStrictEqual(kept.address, address) && kept.broker.isConnected() ? kept.broker : undefined;
  }

  async #connect({ address }: Destination): Promise<Broker> {
    this.#disconnect();
    const pauseMs = this.#openedAtMs + RECONNECT_INTERVAL_MS - performance.now();
    if (pauseMs > 0) await sleep(pauseMs);
    if (this.#isClosed) throw new Error('the connection to Kafka was closed');
    this.#openedAtMs = performance.now();
    const broker = await connectBroker(this.#kafka, this.#socket.signal, address);
    this.#kept = { address, broker };
    return broker;
  }

  #disconnect(): void {
    this.#socket.abort();
    this.#socket = new AbortController();
    this.#kept = undefined;
  }
}
