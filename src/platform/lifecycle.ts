import { withDeadline } from './deadline';
import type { Logger } from './logger';
import { logSecretFilesTo } from './secret-file';
import { requireNodeVersion } from './version';

/** How long a starting process waits for a server. If it ended, its supervisor's growing pauses would outlast the outage. */
export const SERVER_WAIT_MS = 86_400_000;

interface Part {
  readonly name: string;
  readonly stop: () => Promise<void>;
}

/**
 * The running parts of a process. They are stopped in reverse order, each within a time limit, so a part stops before
 * the connections that it uses are closed.
 */
export class Lifecycle {
  readonly #logger: Logger;
  readonly #stopTimeoutMs: number;
  readonly #parts: Part[] = [];
  #stopping: Promise<void> | undefined;

  constructor(logger: Logger, stopTimeoutMs = 10_000) {
    this.#logger = logger;
    this.#stopTimeoutMs = stopTimeoutMs;
  }

  /** Registers a part that has started. */
  started(name: string, stop: () => Promise<void>): void {
    this.#parts.push({ name, stop });
  }

  /** Stops all parts once. If one fails or takes too long, this is logged and the next one is stopped. */
  stop(): Promise<void> {
    this.#stopping ??= this.#stopAll();
    return this.#stopping;
  }

  async #stopAll(): Promise<void> {
    for (const { name, stop } of this.#parts.toReversed()) {
      try {
        await withDeadline(stop(), this.#stopTimeoutMs, `stopping ${name}`);
        this.#logger.info({ part: name }, 'stopped');
      } catch (error) {
        this.#logger.error({ part: name, err: error }, 'could not stop cleanly');
      }
    }
  }
}

/** Returns a function that creates a part when a process first needs it, and gives that one to every later caller. */
export function perLifecycle<Parts extends { readonly lifecycle: Lifecycle }, Part>(
  create: (parts: Parts) => Part,
): (parts: Parts) => Part {
  const created = new WeakMap<Lifecycle, Part>();
  return (parts) => {
    const part = created.get(parts.lifecycle) ?? create(parts);
    created.set(parts.lifecycle, part);
    return part;
  };
}

/**
 * Starts the parts of a process, runs until SIGINT, SIGTERM or a call of `fail`, then stops them and exits. A second
 * signal ends the process at once. If the start fails, the parts that have started are stopped and the exit code is 1.
 */
export async function runProcess(
  logger: Logger,
  start: (lifecycle: Lifecycle, fail: (error: unknown) => void) => Promise<void>,
): Promise<void> {
  requireNodeVersion();
  logSecretFilesTo(logger);
  const lifecycle = new Lifecycle(logger);
  let fail: (error: unknown) => void = () => undefined;
  const exitCode = new Promise<number>((resolve) => {
    fail = (error) => {
      logger.fatal({ err: error }, 'the process has to stop after an error');
      resolve(1);
    };
    let signals = 0;
    for (const signal of ['SIGINT', 'SIGTERM'] as const) {
      process.on(signal, () => {
        signals += 1;
        if (signals > 1) process.exit(130);
        logger.info({ signal }, 'stopping');
        resolve(0);
      });
    }
    // A `tekil run` of several processes closes its channel to stop them. That also happens if it is killed.
    process.once('disconnect', () => {
      resolve(0);
    });
    // Only a process that has had a channel has this property.
    if ('connected' in process && !process.connected) resolve(0);
  });
  // A signal doesn't wait for the start: that of a standby lasts until it takes over.
  start(lifecycle, fail).then(() => {
    logger.info('ready');
  }, fail);
  const code = await exitCode;
  await lifecycle.stop();
  process.exit(code);
}
