import { join } from 'node:path';
import type { ProcessName } from '../cluster/installation';
import type { RunLog } from '../torture/log';
import { startProgram, type Program } from '../torture/program';
import { Supervised } from '../torture/supervised';

export type Env = Readonly<Record<string, string>>;

const PROBE_TIMEOUT_MS = 5_000;

/** Starts a process that writes its log to the file in LOG_FILE, as in step 5 of docs/production.md, and waits until `path` answers. */
export function launch(name: ProcessName, root: string, env: Env, path = '/readyz'): Promise<Program> {
  const program =
    name === 'adapter'
      ? [join(root, 'docs/examples/rest-adapter.mjs')]
      : [join(root, 'dist/src/cli/main.js'), 'run', name];
  return startProgram({
    command: 'sh',
    args: ['-c', 'exec "$@" >> "$LOG_FILE" 2>&1', 'sh', process.execPath, ...program],
    env,
    hasOwnSession: true,
    isReady: async () => (await askAdmin(env, path)).ok,
  });
}

export const askAdmin = (env: Env, path: string): Promise<Response> =>
  fetch(`http://127.0.0.1:${env['ADMIN_PORT']}${path}`, { signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) });

/** A process of the installation, under a supervisor. */
export class Service {
  /** The folder of the version that the next start runs. */
  root: string;
  pid = Number.NaN;
  readonly env: Env;
  readonly supervised: Supervised;
  #changes: Env | undefined;

  constructor(name: ProcessName, env: Env, place: { root: string; folder: string; log: RunLog }) {
    this.root = place.root;
    this.env = env;
    let starts = 0;
    const start = async (): Promise<Program> => {
      const LOG_FILE = join(place.folder, `${name}.${(starts += 1)}.log`);
      const started = await launch(name, this.root, { ...env, LOG_FILE, ...this.#changes });
      this.pid = started.pid;
      return started;
    };
    this.supervised = new Supervised(name, start, place.log);
  }

  /** @param changes apply until the next call */
  async restart(changes?: Env): Promise<void> {
    await this.supervised.stop();
    this.#changes = changes;
    await this.supervised.start();
  }

  async restoreSettings(): Promise<void> {
    if (this.#changes !== undefined) await this.restart();
  }
}
