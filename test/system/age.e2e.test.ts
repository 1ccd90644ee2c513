import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createApiKey } from '../../src/db/operators/api-keys';
import { createPool } from '../../src/db/pool';
import { importInstruments } from '../../src/db/trading/instruments';
import { run } from '../../src/dev/programs/commands';
import { silentLogger } from '../../src/platform/logger';
import { packageRoot } from '../../src/platform/package-root';
import { TASKS } from '../../src/services/tasks/task-list';
import { listedSamples } from '../monitoring/listed-samples';
import {
  ageBooks,
  BUSY_ACCOUNT,
  HELD,
  settleBrackets,
  TRADED,
  type Installation,
} from '../database/aged-books';
import { costsDuring, daysAgo, openReader, shortText, type StatementCost } from '../database/aged-reads';
import { startOwnServer } from '../support/own-server';
import { freeTestPort } from '../support/ports';
import { startService, type ServiceProcess } from '../support/service-process';
import { startSystem } from '../support/system';
import { waitFor } from '../support/wait-for';

/** A small form of `npm run bench -- aged`. It finds the tasks in their list and the routes in the OpenAPI document. */

const HISTORY = { days: 365, orders: 22_500, accounts: 2 };
/** The orders, events, fills and entries each have more pages than this. Some statements need 200 for their fixed work. */
const MAX_BUFFERS = 300;
const TIMEOUT_MS = 600_000;

const stops: (() => Promise<unknown>)[] = [];
let installation: Installation;
let processes: ServiceProcess[];
let background = new Set<string>();

beforeAll(async () => {
  const postgres = await startOwnServer('postgresql');
  stops.push(() => postgres.stop());
  const system = await startSystem({
    services: ['quote-health'],
    symbols: { [TRADED]: 1.0845, [HELD]: 1.271 },
    env: {
      SAMPLE_INTERVAL_MS: '2000',
      TEMPORAL_SUBMISSION_ACCOUNTS: BUSY_ACCOUNT,
      TEMPORAL_SUBMISSION_TASK_QUEUE: randomUUID(),
    },
  });
  stops.push(() => system.stop());
  const { env, apiUrl, database } = system;
  const venue = await startService('dist/src/services/simulated-venue.js', {
    ...env,
    VENUE_GROUP_ID: system.taskQueue,
    VENUE_CONTROL_PORT: String(await freeTestPort()),
    QUOTE_FEED_PORT: String(await freeTestPort('udp')),
  });
  stops.push(() => venue.stop());
  processes = await Promise.all(
    (['order-worker', 'fill-bridge', 'order-api'] as const).map((name) => system.start(name)),
  );
  const limits = { size: 1, statementTimeoutMs: TIMEOUT_MS, connectTimeoutMs: TIMEOUT_MS };
  const pool = createPool(
    { connectionString: database.url, applicationName: 'age', ...limits },
    silentLogger(),
  );
  stops.push(() => pool.end());
  const tekil = (...args: string[]) =>
    run(process.execPath, [join(packageRoot(), 'dist/src/cli/main.js'), ...args], {
      env,
      timeoutMs: TIMEOUT_MS,
    });
  installation = { pool, apiUrl, tekil, createApiKey, importInstruments };
  await ageBooks(installation, HISTORY);
  await settleBrackets(installation);
}, TIMEOUT_MS);

afterAll(async () => {
  for (const stop of stops.toReversed()) await stop();
});

/** A statement's first call on a connection also reads the catalogue, so only what is expensive each time counts. */
async function findExpensive(measure: () => Promise<StatementCost[]>, maxBuffers: number): Promise<string[]> {
  const find = async () => (await measure()).filter(({ calls, buffers }) => buffers / calls > maxBuffers);
  let found = await find();
  for (let attempt = 0; attempt < 2 && found.length > 0; attempt += 1) {
    const texts = new Set(found.map(({ text }) => text));
    found = (await find()).filter(({ text }) => texts.has(text));
  }
  return found.map((cost) => `${Math.round(cost.buffers / cost.calls)} buffers: ${shortText(cost)}`);
}

/** The first needs an adapter's address, and the second runs four times an hour. Neither reads the books. */
const NOT_AWAITED = ['venue_health', 'dedup_window'];

async function awaitEachTask(): Promise<void> {
  const names = [...Object.keys(TASKS), ...['order-worker', 'fill-bridge'].flatMap(listedSamples)];
  const nowSeconds = Date.now() / 1_000;
  for (const sample of names.filter((name) => !NOT_AWAITED.includes(name)))
    await waitFor(`a turn of ${sample}`, async () => {
      for (const each of processes)
        if ((await each.metric('tekil_sample_timestamp_seconds', { sample })) > nowSeconds) return true;
      return false;
    });
}

test(
  'after a year, no background task reads the history',
  async () => {
    const measure = async () => {
      const costs = await costsDuring(installation.pool, awaitEachTask);
      background = new Set(costs.map(({ text }) => text));
      return costs;
    };
    expect(await findExpensive(measure, MAX_BUFFERS)).toEqual([]);
  },
  TIMEOUT_MS,
);

interface Parameter {
  readonly name: string;
  readonly in: string;
  readonly required?: boolean;
  readonly schema: { readonly enum?: string[]; readonly const?: string; readonly format?: string };
}

/** The values of required parameters. */
const REQUIRED: Readonly<Record<string, string>> = {
  accountId: BUSY_ACCOUNT,
  clientOrderId: 'latest',
  groupId: 'none',
  executionRef: 'q1',
  symbol: TRADED,
  currency: 'USD',
  side: 'buy',
  quantity: '1',
  day: daysAgo(1),
  from: daysAgo(1),
  to: daysAgo(0),
  limit: '5',
};

/** The values of optional ones. Few rows match them, so a list without an index reads to its end. */
const RARE: Readonly<Record<string, string>> = {
  ...REQUIRED,
  symbol: HELD,
  refusalCode: 'NO_QUOTE',
  at: daysAgo(1),
  after: '0',
  price: '1',
  limitPrice: '1',
  venue: 'main',
};

function valuesOf({ name, schema }: Parameter, known: typeof RARE): string[] {
  const value = known[name];
  if (value === undefined) return schema.enum ?? [schema.const ?? 'none'];
  return [schema.format === 'date-time' ? `${value}T00:00:00Z` : value];
}

/** Returns each route's plain request, and one for each value of each optional parameter, by their names. */
function listRequests(): (readonly [name: string, path: string])[] {
  const { paths } = JSON.parse(readFileSync(join(packageRoot(), 'docs/openapi.json'), 'utf8')) as {
    paths: Record<string, { get?: { parameters?: Parameter[] } }>;
  };
  return Object.entries(paths).flatMap(([route, { get }]) => {
    if (get === undefined || JSON.stringify(get).includes('text/event-stream')) return [];
    const parameters = (get.parameters ?? []).filter((each) => each.in === 'query' && each.name !== 'cursor');
    const needed = parameters.filter(({ name, required }) => required === true || name === 'limit');
    const query = needed.map((each) => `${each.name}=${valuesOf(each, REQUIRED)[0]}`).join('&');
    const plain = `${route.replaceAll(/\{(\w+)\}/g, (_, name: string) => REQUIRED[name] ?? 'none')}?${query}`;
    const filtered = parameters
      .filter((each) => !needed.includes(each))
      .flatMap((each) =>
        valuesOf(each, RARE).map(
          (value) => [`${route}?${each.name}`, `${plain}&${each.name}=${value}`] as const,
        ),
      );
    return [[route, plain] as const, ...filtered];
  });
}

const EXEMPT: readonly RegExp[] = [
  // These have a bound of their own: a million orders, a count's limit, 128 pages of a BRIN index, and the steps of a bisection.
  /order(s|-count)\?text$/,
  /order-count\?to$/,
  /overview$/,
  /allowed-quantity/,
  // It looks up each account once for each of 30 days.
  /open-days$/,
  // These read all history: an account's P&L without a first day, its own audit entries, and the search for a person's name.
  /^\/v1\/profits($|\?to|\?by)/,
  /log\?(by|accountId)$/,
  // A month costs up to 31 days, with the statements of a day.
  /months\//,
  // These need a second parameter, or a booked night.
  /(positions|fills)\?by$/,
  /closures\?from$/,
  /nights\/\{day\}$/,
];

/** A position's page has 200 fills, each with its order and its checkpoint. The list of its fills runs the same statement with a limit. */
const isPageOfFills = (name: string, text: string): boolean =>
  name === '/v1/operator/positions/{accountId}/{symbol}' && text.includes('position_stretch');

test(
  'after a year, no list or report reads the history',
  async () => {
    const read = await openReader(installation);
    const faults: string[] = [];
    for (const [name, path] of listRequests().filter(
      ([each]) => !EXEMPT.some((pattern) => pattern.test(each)),
    )) {
      const request = async (): Promise<void> => {
        const status = await read(path);
        if (status !== 200 && status !== 404) faults.push(`${name}: ${path} has the status ${status}`);
      };
      const measure = async () =>
        (await costsDuring(installation.pool, request)).filter(
          ({ text }) => !background.has(text) && !isPageOfFills(name, text),
        );
      for (const fault of await findExpensive(measure, MAX_BUFFERS)) faults.push(`${path}: ${fault}`);
    }
    expect(faults).toEqual([]);
  },
  TIMEOUT_MS,
);
