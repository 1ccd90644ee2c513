import { join } from 'node:path';
import { packageRoot } from '../platform/package-root';
import { filesOf } from './data-directory';
import { ManagedProcess, NotReadyError, StartTimeoutError } from './managed-process';
import type { Terminal } from './waiting';

export interface ServiceOptions {
  readonly name: string;
  /** Its file in src/services, if that has another name. */
  readonly program?: string;
  readonly node: string;
  readonly dataDir: string;
  readonly env: NodeJS.ProcessEnv;
  /** Serves `/readyz`. */
  readonly adminUrl: string;
  readonly terminal: Terminal;
  /** Called when the process has been restarted and is ready. */
  readonly onRestarted: () => void;
  /** Called when the process has ended too often, or isn't ready in time after a restart. */
  readonly onGivenUp: (cause: string) => void;
}

const PROBE_TIMEOUT_MS = 3_000;
const STOP_TIMEOUT_MS = 2_500;
const MAX_RESTARTS = 5;
const RESTART_WINDOW_MS = 60_000;

/**
 * The Node.js flags of a process, here and in docker-compose.yml. When fill-bridge reads a topic again, most of its
 * memory is garbage at once: with a larger young generation it collects less often, and uses 100 MiB more.
 */
export function nodeFlagsOf(name: string): readonly string[] {
  return name === 'fill-bridge' ? ['--max-semi-space-size=64'] : [];
}

/** One of Tekil's processes, restarted when it ends unexpectedly. */
export class SupervisedService {
  readonly #options: ServiceOptions;
  #process: ManagedProcess | undefined;
  #stopping = false;
  /** When the process ended unexpectedly, within the last RESTART_WINDOW_MS. */
  #failures: readonly number[] = [];

  constructor(options: ServiceOptions) {
    this.#options = options;
  }

  /** Undefined before the start. */
  get pid(): number | undefined {
    return this.#process?.pid;
  }

  /** Starts the process and waits until it is ready. @throws {StartError} with the end of its log. */
  async start(): Promise<void> {
    await this.#run('new');
  }

  async stop(): Promise<void> {
    this.#stopping = true;
    await this.#process?.stop();
  }

  async #run(log: 'new' | 'continued'): Promise<void> {
    const { name, program = name, node, dataDir, env, adminUrl, terminal } = this.#options;
    const files = filesOf(dataDir, name);
    const script = join(packageRoot(), 'dist', 'src', 'services', `${program}.js`);
    const process_ = await ManagedProcess.start({
      name,
      command: node,
      args: ['--enable-source-maps', ...nodeFlagsOf(name), script],
      env,
      logFile: files.log,
      log,
      pidFile: files.pid,
      stopSignal: 'SIGTERM',
      stopTimeoutMs: STOP_TIMEOUT_MS,
      terminal,
    });
    this.#process = process_;
    if (this.#stopping) return process_.stop();
    await process_.waitUntilReady(() => checkReady(adminUrl));
    void process_.ended.then((how) => this.#restart(`${how}, see ${files.log}`));
  }

  async #restart(reason: string): Promise<void> {
    const { name, terminal, onRestarted, onGivenUp } = this.#options;
    const { say, signal } = terminal;
    if (this.#stopping || signal.aborted) return;
    const now = performance.now();
    this.#failures = [...this.#failures.filter((at) => at > now - RESTART_WINDOW_MS), now];
    if (this.#failures.length > MAX_RESTARTS) {
      onGivenUp(
        `${name} ended ${this.#failures.length} times within a minute and isn't restarted again: ${reason}`,
      );
      return;
    }
    say(reason);
    say(`restarting ${name}`);
    try {
      await this.#run('continued');
      say(`${name} is ready again`);
      onRestarted();
    } catch (error) {
      if (error instanceof StartTimeoutError) onGivenUp(error.message);
      else await this.#restart(error instanceof Error ? error.message : String(error));
    }
  }
}

async function checkReady(adminUrl: string): Promise<void> {
  const response = await fetch(`${adminUrl}/readyz`, { signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) });
  if (response.ok) return;
  const { failing } = (await response.json()) as { readonly failing: Readonly<Record<string, string>> };
  const reasons = Object.entries(failing).map(([check, reason]) => `its check "${check}" fails: ${reason}`);
  throw new NotReadyError(reasons.join('; '));
}
