import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import type { RelayCommand } from './relay-thread';

/** Forwards TCP connections to a server and can disturb them. */
export interface Relay {
  readonly port: number;
  /** Closes all connections, like a firewall that restarts. */
  cut(): Promise<void>;
  /** Delivers nothing for a while, in both directions, and doesn't tell either end. Then closes the connections. */
  stall(ms: number): Promise<void>;
  /** Adds this time to each round trip from now on. */
  delay(ms: number): Promise<void>;
  close(): Promise<void>;
}

const ANSWER_TIMEOUT_MS = 60_000;

/** Starts a relay in a thread of its own. In the thread of the clients, each statement would wait for their work. */
export async function startRelay(targetPort: number): Promise<Relay> {
  const thread = new Worker(join(__dirname, 'relay-thread.ts'), {
    execArgv: ['--require', 'tsx/cjs'],
    workerData: targetPort,
  });
  const answer = () => once(thread, 'message', { signal: AbortSignal.timeout(ANSWER_TIMEOUT_MS) });
  const tell = async (command: RelayCommand): Promise<void> => {
    thread.postMessage(command);
    await answer();
  };
  const [port] = (await answer()) as [number];
  return {
    port,
    cut: () => tell('cut'),
    stall: async (ms) => {
      await tell('stall');
      await sleep(ms);
      await tell('cut');
    },
    delay: (delayMs) => tell({ delayMs }),
    close: async () => {
      await thread.terminate();
    },
  };
}
