import { execFile, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { programFolder } from '../../src/dev/home';
import { startPostgres, type PostgresServer } from '../../src/dev/postgres';
import { postgres } from '../../src/dev/programs/postgres';
import { provide } from '../../src/dev/programs/program';
import { packageRoot } from '../../src/platform/package-root';
import { serverAddress } from '../support/environment';
import { freeTestPort } from '../support/ports';
import { PATIENT_LIMITS } from '../support/system';
import { waitFor } from '../support/wait-for';
import { fixEngine } from '../venues/fix-venues';
import { startBroker, type ScriptedBroker } from './scripted-broker';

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
  #broker: ScriptedBroker | undefined;
  #ownValues: Readonly<Record<string, string>> = {};

  constructor() {
    this.#shell.stdout.on('data', (chunk: Buffer) => {
      this.#output += chunk.toString();
    });
  }

  /** The broker of the page. */
  get broker(): ScriptedBroker {
    return this.#broker!;
  }

  /** @param host the name under which Kafka and Temporal are reached */
  async prepare(host = '127.0.0.1'): Promise<void> {
    [this.#postgres, this.#broker] = await Promise.all([
      // Roles belong to a whole server, so the shared one is not empty enough.
      startPostgres({ dataDir: this.#dataDir, durable: false }),
      startBroker('password4'),
      fixEngine(),
    ]);
    const name = `production-${randomUUID().slice(0, 8)}`;
    const [apiPort, gatePort] = [await freeTestPort(), await freeTestPort()];
    // Other tests share the machine, Kafka and Temporal, and Kafka has one broker.
    const settings = {
      ...PATIENT_LIMITS,
      PATH: [process.env['PATH'], await provide(postgres())].join(delimiter),
      npm_config_prefer_offline: true,
      npm_config_audit: false,
      NODE_COMPILE_CACHE: join(this.#dataDir, 'compile-cache'),
      TEKIL_HOME: programFolder(),
      TEMPORAL_NAMESPACE: name,
      KAFKA_TOPIC_PREFIX: `${name}.`,
      KAFKA_REPLICATION_FACTOR: 1,
      API_PORT: apiPort,
      GATE_PORT: gatePort,
      QUOTE_GATE_URL: `http://127.0.0.1:${gatePort}`,
    };
    await this.run(`
      unset DATABASE_URL TEMPORAL_ADDRESS KAFKA_BROKERS
      export ${assignments(settings)}
      psql ${this.#postgres.url} -c "create role tekil_owner login createrole password 'password1'" -c 'create database tekil owner tekil_owner'`);
    await promisify(execFile)('npm', ['pack', '--silent', '--ignore-scripts', packageRoot()], {
      cwd: this.folder,
    });
    const session = (port: number): string => `"host": "127.0.0.1", "tls": false, "port": ${port}`;
    this.#ownValues = {
      'postgres.example.com:5432/tekil?sslmode=verify-full': `127.0.0.1:${this.#postgres.port}/tekil?sslmode=disable`,
      'kafka-1.example.com:9092,kafka-2.example.com:9092,kafka-3.example.com:9092': serverAddress(
        'KAFKA_BROKERS',
      ).replaceAll('127.0.0.1', host),
      'temporal.example.com:7233': serverAddress('TEMPORAL_ADDRESS').replace('127.0.0.1', host),
      '_TLS=on': '_TLS=off',
      '"host": "fix.example.com", "port": 9880': session(this.#broker.orderPort),
      '"host": "fix.example.com", "port": 9881': session(this.#broker.quotePort),
      '"MYFIRM"': '"TEKIL"',
      '"BROKER"': '"VENUE"',
      'Sun 17:00-Fri 17:00': 'Mon 00:00-Sun 24:00',
      '127.0.0.1:8080': `127.0.0.1:${apiPort}`,
    };
  }

  /** Replaces the example values in a command of docs/production.md with those of this machine. */
  own(command: string): string {
    return Object.entries(this.#ownValues).reduce(
      (text, [example, own]) => text.replaceAll(example, own),
      command,
    );
  }

  /** Sends SIGTERM to all background jobs, and returns their exit codes. */
  stopJobs(): Promise<string> {
    return this.run(
      'pids=$(jobs -rp); for pid in $pids; do kill $pid; done; for pid in $pids; do wait $pid; echo -n $?; done',
    );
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
    await Promise.all([this.#postgres?.stop(), this.#broker?.stop()]);
    for (const folder of [this.folder, this.#dataDir]) rmSync(folder, { recursive: true, force: true });
  }
}

/** Writes variables for a shell, which expands those in the values. */
export function assignments(variables: object): string {
  return Object.entries(variables)
    .map(([name, value]) => `${name}="${String(value)}"`)
    .join(' ');
}
