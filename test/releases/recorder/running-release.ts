import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { KafkaMessage } from 'kafkajs';
import { Client } from 'pg';
import { readRunningSystem, type RunningSystem } from '../../../src/dev/running-system';
import { createKafka } from '../../../src/kafka/client';
import { venueTopics } from '../../../src/kafka/topics';
import { silentLogger } from '../../../src/platform/logger';
import { newKeyFor } from '../../support/idempotency-keys';
import { temporalClient } from '../../support/temporal-client';
import { waitFor } from '../../support/wait-for';
import { SECOND, type Venue } from '../installations';

const START_TIMEOUT_MS = 300_000;
const REQUEST_TIMEOUT_MS = 20_000;
const COMMAND_TIMEOUT_MS = 30_000;

/** A request that a user sent, with the answer that the release gave. */
export interface RecordedRequest {
  readonly method: 'GET' | 'POST' | 'PATCH';
  readonly path: string;
  /** The name of the API key. */
  readonly key: string;
  readonly body?: unknown;
  /** Further headers, with names in lower case. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly status: number;
  /** The exact text. */
  readonly answer: string;
}

export type Details = Readonly<Record<string, unknown>>;

export type Request = [
  key: string,
  method: RecordedRequest['method'],
  path: string,
  body?: unknown,
  headers?: RecordedRequest['headers'],
];

const programOf = (checkout: string): string => join(checkout, 'dist', 'src', 'cli', 'main.js');

export function versionOf(checkout: string): string {
  return (JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8')) as { version: string }).version;
}

/**
 * A release that `tekil start` runs in its own, built checkout. It is used only through its command line, its HTTP API and
 * the control API of its simulated venues, which every later version offers as well.
 */
export class RunningRelease {
  readonly keys: Record<string, string> = {};
  readonly requests: RecordedRequest[] = [];
  readonly system: RunningSystem;
  readonly version: string;
  readonly #checkout: string;
  readonly #process: ChildProcess;

  private constructor(checkout: string, started: ChildProcess, system: RunningSystem) {
    this.#checkout = checkout;
    this.#process = started;
    this.system = system;
    this.version = versionOf(checkout);
  }

  /** @param dataDir ends in `-two` for a release with two venues, as `tekil start` names it */
  static async start(
    checkout: string,
    dataDir: string,
    env: Readonly<Record<string, string>>,
  ): Promise<RunningRelease> {
    // The release needs servers of its own, because their data is recorded.
    const { DATABASE_URL, TEMPORAL_ADDRESS, KAFKA_BROKERS, ...others } = process.env;
    const venue = dataDir.endsWith('-two') ? 'two' : 'simulated';
    const started = spawn(process.execPath, [programOf(checkout), 'start', '--venue', venue], {
      cwd: checkout,
      env: { ...others, ...env, TEKIL_DATA: dataDir.replace(/-two$/, '') },
      stdio: 'inherit',
    });
    const system = await waitFor('the release to run', () => readRunningSystem(dataDir), START_TIMEOUT_MS);
    return new RunningRelease(checkout, started, system);
  }

  async stop(): Promise<void> {
    const ended = new Promise((resolve) => this.#process.once('exit', resolve));
    this.#process.kill('SIGINT');
    await ended;
  }

  /** Runs each scheduled workflow once. */
  async runSchedules(): Promise<void> {
    const { client, close } = await temporalClient(this.system.temporalAddress);
    for await (const { scheduleId } of client.schedule.list()) {
      const schedule = client.schedule.getHandle(scheduleId);
      await schedule.trigger();
      const workflowId = await waitFor(`a run of ${scheduleId}`, async () => {
        const { recentActions } = (await schedule.describe()).info;
        return recentActions.at(-1)?.action.workflow.workflowId;
      });
      await client.workflow.getHandle(workflowId).result();
    }
    await close();
  }

  /** Reads the messages of a venue's topic `executions`, one on each line, except those whose key begins with `without`. */
  async readExecutions(venue: Venue, without: string): Promise<string> {
    const brokers = this.system.kafkaBrokers.split(',');
    const kafka = createKafka({ brokers, clientId: 'release', requestTimeoutMs: 5_000 }, silentLogger());
    const admin = kafka.admin();
    await admin.connect();
    const { executions } = venueTopics('', venue.name);
    const ends = await admin.fetchTopicOffsets(executions);
    await admin.disconnect();
    const consumer = kafka.consumer({ groupId: 'release' });
    const messages: KafkaMessage[] = [];
    await consumer.connect();
    await consumer.subscribe({ topics: [executions], fromBeginning: true });
    await consumer.run({
      eachMessage: ({ message }) => {
        messages.push(message);
        return Promise.resolve();
      },
    });
    const count = ends.reduce((sum, { high }) => sum + Number(high), 0);
    await waitFor('all executions', () => messages.length === count);
    await consumer.disconnect();
    return messages
      .map(({ key, value }) => ({ key: String(key), value: String(value) }))
      .filter(({ key }) => !key.startsWith(without))
      .map((message) => `${JSON.stringify(message)}\n`)
      .join('');
  }

  /** Runs `tekil` with these arguments and returns what it prints. */
  async tekil(...args: readonly string[]): Promise<string> {
    const { databaseUrl, temporalAddress, kafkaBrokers, venueSettings } = this.system;
    const env = { DATABASE_URL: databaseUrl, TEMPORAL_ADDRESS: temporalAddress, KAFKA_BROKERS: kafkaBrokers };
    const { stdout } = await promisify(execFile)(process.execPath, [programOf(this.#checkout), ...args], {
      env: { PATH: process.env['PATH'], ...env, ...venueSettings },
      timeout: COMMAND_TIMEOUT_MS,
    });
    return stdout.trim();
  }

  /** Creates a migrated database with the partitioned dedup layout, and returns its URL. */
  async createPartitionedDatabase(): Promise<string> {
    const client = new Client({ connectionString: this.system.databaseUrl });
    await client.connect();
    await client.query('create database partitioned');
    await client.end();
    const url = this.system.databaseUrl.replace(/[^/]*$/, 'partitioned');
    await this.tekil('migrate', '--dedup-layout', 'partitioned', '--database-url', url);
    return url;
  }

  async createKey(name: string, ...options: readonly string[]): Promise<void> {
    this.keys[name] = await this.tekil('api-key', 'create', ...options);
  }

  /** Sends a request, records it with its answer and returns the status code. */
  async record(...request: Request): Promise<number> {
    const recorded = await this.#send(request);
    if (recorded.method === 'GET' && recorded.status !== 200)
      throw new Error(`${recorded.path} returned ${recorded.answer}`);
    this.requests.push(recorded);
    return recorded.status;
  }

  /** Sends a request and returns the parsed answer. */
  async call<Answer = Details>(...request: Request): Promise<Answer> {
    const { method, path, status, answer } = await this.#send(request);
    if (status >= 400) throw new Error(`${method} ${path} returned ${status}: ${answer}`);
    return JSON.parse(answer) as Answer;
  }

  async #send([key, method, path, body, headers]: Request): Promise<RecordedRequest> {
    const response = await fetch(`${this.system.apiUrl}${path}`, {
      method,
      headers: {
        authorization: `Bearer ${this.keys[key]}`,
        'content-type': 'application/json',
        ...newKeyFor(method, path),
        ...headers,
      },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
    });
    const answer = await response.text();
    return { method, path, key, body, headers, status: response.status, answer };
  }

  /** Calls the control API of a simulated venue. */
  async control(venue: Venue, method: 'POST' | 'PUT', path: string, body: unknown): Promise<void> {
    const url = venue === SECOND ? this.system.secondControlUrl : this.system.venueControlUrl;
    const response = await fetch(`${url}${path}`, {
      method,
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
      signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
    });
    if (!response.ok) throw new Error(`${path} returned ${response.status}: ${await response.text()}`);
  }
}
