import { execFile, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { startPostgres, type PostgresServer } from '../../src/dev/postgres';
import { postgres } from '../../src/dev/programs/postgres';
import { provide } from '../../src/dev/programs/program';
import { temporal } from '../../src/dev/programs/temporal';
import { packageRoot } from '../../src/platform/package-root';
import { serverAddress } from '../support/environment';
import { freeTestPort } from '../support/ports';
import { PATIENT_LIMITS } from '../support/system';
import { waitFor } from '../support/wait-for';

export const STEP_TIMEOUT_MS = 600_000;
const LOG_CHARACTERS = 2_000;

export interface Outcome {
  readonly code: number;
  /** Standard output and standard error. */
  readonly output: string;
}

/** An operator's terminal in a folder with the packed package, and servers that have nothing of this installation yet. */
export class ProductionMachine {
  readonly folder = mkdtempSync(join(tmpdir(), 'tekil-production-'));
  readonly #dataDir = mkdtempSync(join(tmpdir(), 'tekil-production-data-'));
  /** The shell has a process group of its own, so that its background jobs can be ended with it. */
  readonly #shell = spawn('bash', { cwd: this.folder, detached: true, stdio: ['pipe', 'pipe', 'ignore'] });
  #output = '';
  #postgres: PostgresServer | undefined;

  constructor() {
    this.#shell.stdout.on('data', (chunk: Buffer) => {
      this.#output += chunk.toString();
    });
  }

  /** Returns the values for the addresses in docs/production.md. */
  async prepare(): Promise<Record<string, string>> {
    // Roles belong to a whole server, so the shared one is not empty enough.
    this.#postgres = await startPostgres({ dataDir: this.#dataDir, durable: false });
    const name = `production-${randomUUID()}`;
    const [apiPort, gatePort] = [await freeTestPort(), await freeTestPort()];
    const settings = {
      ...PATIENT_LIMITS,
      PATH: [process.env['PATH'], await provide(postgres()), dirname((await provide(temporal)).path)].join(
        delimiter,
      ),
      npm_config_prefer_offline: true,
      npm_config_audit: false,
      NODE_COMPILE_CACHE: join(this.#dataDir, 'compile-cache'),
      KAFKA_TOPIC_PREFIX: `${name}.`,
      KAFKA_EXECUTIONS_GROUP_ID: name,
      API_PORT: apiPort,
      GATE_PORT: gatePort,
      QUOTE_GATE_URL: `http://127.0.0.1:${gatePort}`,
      QUOTE_FEED_PORT: await freeTestPort('udp'),
      CONSOLE_PORT: 0,
      VENUE_CONTROL_PORT: 0,
    };
    await this.run(`
      unset DATABASE_URL TEMPORAL_ADDRESS KAFKA_BROKERS
      export ${assignments(settings)}
      psql ${this.#postgres.url} -c "create role owner login createrole password 'secret'" -c 'create database tekil owner owner'`);
    await promisify(execFile)('npm', ['pack', '--silent', '--ignore-scripts', packageRoot()], {
      cwd: this.folder,
    });
    return {
      DATABASE: `127.0.0.1:${this.#postgres.port}/tekil`,
      OWNER: 'owner:secret',
      API: `http://127.0.0.1:${apiPort}`,
      KAFKA_BROKERS: serverAddress('KAFKA_BROKERS'),
      TEMPORAL_ADDRESS: serverAddress('TEMPORAL_ADDRESS'),
      TEMPORAL_NAMESPACE: name,
    };
  }

  /** Types commands into the shell, which stops at the first that fails. Variables and background jobs stay. */
  async attempt(commands: string): Promise<Outcome> {
    this.#output = '';
    const step = `step() { trap 'code=$?; trap - ERR; return' ERR\n${commands}\ntrap - ERR; }`;
    this.#shell.stdin.write(`${step}\ncode=0; step < /dev/null 2>&1; echo "[exit $code]"\n`);
    const [, output = '', code] = await waitFor(
      commands,
      () => /^(.*)\[exit (\d+)\]\n/s.exec(this.#output) ?? false,
      STEP_TIMEOUT_MS,
    ).catch((cause: unknown) => {
      throw new Error(this.#report(commands), { cause });
    });
    return { code: Number(code), output: output.trim() };
  }

  /** Like `attempt`, for commands that must succeed. Returns their output. */
  async run(commands: string): Promise<string> {
    const { code, output } = await this.attempt(commands);
    if (code !== 0) throw new Error(this.#report(commands));
    return output;
  }

  logs(): string[] {
    const files = readdirSync(this.folder).filter((file) => file.endsWith('.log'));
    return files.map((file) => readFileSync(join(this.folder, file), 'utf8'));
  }

  #report(commands: string): string {
    return [commands, this.#output, ...this.logs()].map((text) => text.slice(-LOG_CHARACTERS)).join('\n');
  }

  async remove(): Promise<void> {
    if (this.#shell.exitCode === null) process.kill(-this.#shell.pid!, 'SIGKILL');
    await this.#postgres?.stop();
    for (const folder of [this.folder, this.#dataDir]) rmSync(folder, { recursive: true, force: true });
  }
}

/** Writes variables for a shell, which expands those in the values. */
export function assignments(variables: object): string {
  return Object.entries(variables)
    .map(([name, value]) => `${name}="${String(value)}"`)
    .join(' ');
}
