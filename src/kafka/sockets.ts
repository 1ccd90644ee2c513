import { once, setMaxListeners } from 'node:events';
import { connect, isIP, type Socket } from 'node:net';
import { addAbortSignal } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect as connectWithTls } from 'node:tls';
import type { KafkaConfig } from 'kafkajs';
import { settleWithin } from '../platform/deadline';

interface Target {
  readonly host: string;
  readonly port: number;
  readonly ssl: KafkaConfig['ssl'] | null;
  readonly onConnect?: () => void;
}

export const CONNECTION_TIMEOUT_MS = 2_000;
const KEEP_ALIVE_MS = 60_000;
/** Time that a broker gets to answer before the next one is asked as well. */
const HEAD_START_MS = 100;
/** Length, API key 18, version 0, correlation id and an empty client id. A broker answers it without a login. */
const API_VERSIONS_REQUEST = Buffer.from([0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 0, 0, 0]);

/** Opens a connection to a broker that `signal` destroys. @throws if the signal has fired */
export function openSocket({ host, port, ssl, onConnect }: Target, signal: AbortSignal): Socket {
  signal.throwIfAborted();
  setMaxListeners(0, signal);
  const name = isIP(host) === 0 ? { servername: host } : {};
  const tls = ssl === true ? {} : (ssl ?? false);
  const socket =
    tls === false
      ? connect({ host, port }, onConnect)
      : connectWithTls({ host, port, ...name, ...tls }, onConnect);
  // Otherwise a request waits until the broker has acknowledged the packet of the one before it.
  socket.setNoDelay();
  return addAbortSignal(signal, socket.setKeepAlive(true, KEEP_ALIVE_MS));
}

/**
 * Returns a function that chooses the broker from which a new client learns the cluster: the first that answers, beginning with
 * another one each time. kafkajs would stay with a broker that accepts connections and is silent. If none answers, all are
 * returned, so that kafkajs reports the reason.
 */
export function chooseSeeds(brokers: readonly string[], ssl: Target['ssl']): () => Promise<string[]> {
  let turn = -1;
  return async () => {
    turn = (turn + 1) % brokers.length;
    const rotated = [...brokers.slice(turn), ...brokers.slice(0, turn)];
    if (rotated.length === 1) return rotated;
    const search = new AbortController();
    const { signal } = search;
    setMaxListeners(0, signal);
    const answers = rotated.map(async (broker, index) => {
      await sleep(index * HEAD_START_MS, undefined, { signal });
      const [host = '', port] = broker.split(':');
      const socket = openSocket({ host, port: Number(port), ssl }, signal).on('error', () => undefined);
      socket.write(API_VERSIONS_REQUEST);
      await once(socket, 'data');
      return [broker];
    });
    const seeds = await settleWithin(Promise.any(answers), CONNECTION_TIMEOUT_MS, () => rotated).catch(
      () => rotated,
    );
    search.abort();
    return seeds;
  };
}
