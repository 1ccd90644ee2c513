import { mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import type * as books from '../../src/db/books';
import type * as levels from '../../src/db/margin/levels';
import type * as migrations from '../../src/db/migrations';
import type * as orders from '../../src/db/orders/accept-order';
import { createPool, type Pool } from '../../src/db/pool';
import { GENERATION_SAMPLES } from '../../src/db/valuation/prices';
import { startPostgres } from '../../src/dev/postgres';
import type { GateVerdict } from '../../src/domain/quote-gate';
import { silentLogger } from '../../src/platform/logger';
import { repeat } from '../../src/platform/repeat';
import type * as sampler from '../../src/services/tasks/margin-prices';
import { anOrderCommand, DEADLINE_RULES } from '../../test/support/orders';
import { aVerdict } from '../../test/support/quote-source';
import { seeded } from '../../test/support/seeded';
import { benchPool } from './bench-postgres';
import { printRounds, type Round } from './cases';
import { load } from './measurements';
import { withCleanup, type Defer } from './processes';

/** Measures what prices cost, before and after an hour with an open snapshot. Each build's code runs here, and the gate is a function. */

const SYMBOLS = 500;
const HELD = 100;
const ACCOUNTS = 20;
const HOUR_SAMPLES = 3_600;
/** They fill the readings of each symbol. */
const FIRST_SAMPLES = 16;
const MAX_MEASURED_MS = 20_000;
/** Four times the default. A build that reads old versions can exceed it. */
const STATEMENT_TIMEOUT_MS = 20_000;
const ORDER_PAUSE_MS = 700;
const SETTINGS = [
  'shared_preload_libraries=pg_stat_statements',
  'shared_buffers=2GB',
  'wal_level=logical',
  'max_wal_size=8GB',
];

type Build = typeof books & typeof levels & typeof migrations & typeof orders & typeof sampler;

function loadBuild(root: string): Build {
  const read = createRequire(join(root, 'dist', 'src', 'any.js'));
  return {
    ...(read('./db/books') as typeof books),
    ...(read('./db/margin/levels') as typeof levels),
    ...(read('./db/migrations') as typeof migrations),
    ...(read('./db/orders/accept-order') as typeof orders),
    ...(read('./services/tasks/margin-prices') as typeof sampler),
  };
}

const MARKET = `
  insert into instruments (symbol, base_currency, quote_currency, lot_size, tick_size, min_quantity, max_quantity)
  select 'S' || n, 'S' || n, 'USD', 1, 0.01, 1, 1000000 from generate_series(0, ${SYMBOLS - 1}) n;
  insert into instrument_terms (symbol, base_currency, quote_currency, multiplier, settlement, money_decimals, margin_rate, maintenance_rate)
  select symbol, base_currency, 'USD', 1, 'profit', 2, 0.05, 0.025 from instruments;
  insert into positions (account_id, symbol, quantity, average_price, settled)
  select 'account-' || n % ${ACCOUNTS}, symbol, 10, 150, jsonb_build_object('terms', money_terms(t), 'fills', '{}'::jsonb, 'history', '{}'::jsonb)
  from generate_series(0, ${HELD - 1}) n join instrument_terms t on symbol = 'S' || n;
  insert into balances (account_id, currency, balance, fees, income, entry_count, updated_at)
  select distinct account_id, 'USD', 100000, 0, 0, 0, now() from positions;
  insert into trading_rules (account_id, margin_currency, reason, changed_by) select account_id, 'USD', 'a benchmark', 'bench' from balances;
  create extension pg_stat_statements`;

/** Each quote moves by up to five cents, and is old enough to be a reading of its own. Equal prices or ages would compress too well. */
function movingQuotes(): (symbol: string) => GateVerdict {
  const random = seeded(1);
  const cents = new Map<string, number>();
  return (symbol) => {
    const bid = (cents.get(symbol) ?? 15_000 + 137 * Number(symbol.slice(1))) + Math.round(10 * random() - 5);
    cents.set(symbol, bid);
    const sourceAgeMs = 2_500 + Math.round(500 * random());
    return aVerdict(symbol, { bid: bid / 100, ask: (bid + 3) / 100, sourceAgeMs });
  };
}

/** Writes the row versions that an hour's samples leave. The key is built afterwards, because checking it can take hours. */
async function addOldVersions(pool: Pool): Promise<void> {
  const { fields } = await pool.query('select * from margin_prices limit 0');
  const columns = fields.map(({ name }) => name);
  const later = columns.map((name) => (name === 'generation' ? `${name} + n / ${GENERATION_SAMPLES}` : name));
  const key = columns.filter((name) => ['symbol', 'generation'].includes(name));
  const insertFrom = (first: number): string => `
    insert into margin_prices
    select p.* from generate_series(${first}, ${HOUR_SAMPLES}) n, lateral (select ${later.join()} from present where n > 0 offset 0) p`;
  await pool.query(`
    set local session_replication_role = replica;
    create temporary table present on commit drop as table margin_prices;
    -- Without WAL, this is faster. Updates would fill each page, too.
    alter table margin_prices drop constraint margin_prices_pkey, set unlogged, set (fillfactor = 100);
    ${insertFrom(1)};
    delete from margin_prices;
    ${insertFrom(HOUR_SAMPLES)}`);
  await pool.query(`alter table margin_prices add primary key (${key.join()}); analyze margin_prices`);
}

async function numberOf(pool: Pool, expression: string): Promise<number> {
  const { rows } = await pool.query<{ value: number }>(`select (${expression})::float8 as value`);
  return rows[0]?.value ?? NaN;
}

const COUNTERS = {
  buffers: 'select sum(shared_blks_hit + shared_blks_read) from pg_stat_statements',
  'ms in PostgreSQL': 'select sum(total_exec_time) from pg_stat_statements',
  'kB of WAL': `(pg_current_wal_insert_lsn() - '0/0') / 1000`,
};

/** Returns the average cost of `work`. */
async function costOf(
  pool: Pool,
  title: string,
  times: number,
  work: () => Promise<unknown>,
): Promise<Round> {
  const read = () => Promise.all(Object.values(COUNTERS).map((each) => numberOf(pool, each)));
  const before = await read();
  const { count } = await load(1, times, work, MAX_MEASURED_MS);
  const costs = (await read()).map((after, index) => (after - (before[index] ?? NaN)) / count);
  return Object.fromEntries(
    Object.keys(COUNTERS).map((name, index) => [`${title}: ${name}`, costs[index] ?? NaN]),
  );
}

/** Returns the average bytes that `work` adds to a compressed archive. All its WAL must fit into one segment. */
async function archivedBytesOf(pool: Pool, times: number, work: () => Promise<unknown>): Promise<number> {
  await pool.query('select pg_switch_wal()');
  await load(1, times, work);
  const { rows } = await pool.query<{ wal: Buffer }>(
    `select pg_read_binary_file('pg_wal/' || file_name, 0, file_offset) as wal from pg_walfile_name_offset(pg_switch_wal())`,
  );
  return gzipSync(Buffer.concat(rows.map(({ wal }) => wal))).length / times;
}

/** The build's own statements use `limited`. */
async function startDatabase(defer: Defer, build: Build): Promise<{ pool: Pool; limited: Pool }> {
  const dataDir = mkdtempSync(join(tmpdir(), 'tekil-bench-'));
  defer(() => {
    rmSync(dataDir, { recursive: true, force: true });
  });
  const { url, stop } = await startPostgres({ dataDir, durable: false, settings: SETTINGS });
  defer(stop);
  await build.migrate({ connectionString: url }, silentLogger());
  const pool = benchPool(url, 4);
  defer(() => pool.end());
  await pool.query(MARKET);
  await build.recordChecked(pool, (await build.findPublicationState(pool)).database);
  const limits = {
    size: 2 * ACCOUNTS,
    statementTimeoutMs: STATEMENT_TIMEOUT_MS,
    connectTimeoutMs: STATEMENT_TIMEOUT_MS,
  };
  const limited = createPool({ ...limits, connectionString: url, applicationName: 'tekil' }, silentLogger());
  defer(() => limited.end());
  return { pool, limited };
}

function reportFailure(error: unknown): undefined {
  console.error('Failed after the hour:', error);
}

/** Sends an order for each account, without waiting for the earlier ones. */
async function countOutcomes(send: (number: number) => Promise<string>): Promise<Round> {
  const sent = [];
  for (let number = 0; number < ACCOUNTS; number += 1) {
    await pause(ORDER_PAUSE_MS);
    sent.push(send(number).catch(reportFailure));
  }
  const counts: Record<string, number> = {};
  for (const outcome of await Promise.all(sent)) {
    const name = `orders: ${outcome ?? 'failed'}`;
    counts[name] = (counts[name] ?? 0) + 1;
  }
  return counts;
}

async function measureBuild(defer: Defer, build: Build): Promise<Round> {
  const { pool, limited } = await startDatabase(defer, build);
  const quote = movingQuotes();
  const sample = build.samplePrices(
    limited,
    (symbols) => Promise.resolve(new Map(symbols.map((each) => [each, quote(each)]))),
    // With a clock that stands still, each turn lists the symbols.
    { tradingDayEnd: DEADLINE_RULES.tradingDayEnd, everyMs: 0, monotonicMs: () => 0 },
  );
  // One turn has room for all accounts. A slow build would always find more to judge.
  const second = () => sample().then(() => build.judgeLevels(limited, 1));
  const sendOrder = async (number: number): Promise<string> => {
    const order = anOrderCommand({ accountId: `account-${number}`, symbol: 'S0' });
    const { result } = await build.storeOrder(limited, order, { evidence: quote('S0') });
    return result.outcome;
  };

  for (let count = 0; count < FIRST_SAMPLES; count += 1) await second();
  await pool.query('vacuum analyze');
  const fresh = {
    ...(await costOf(pool, 'an idle second', 2 * GENERATION_SAMPLES, second)),
    'an idle second: kB of WAL after gzip': (await archivedBytesOf(pool, GENERATION_SAMPLES, second)) / 1_000,
  };
  const dump = await pool.connect();
  defer(() => {
    dump.release(true);
  });
  await dump.query('set idle_in_transaction_session_timeout = 0');
  await dump.query('begin isolation level repeatable read; select');
  await addOldVersions(pool);
  const aged = await costOf(pool, 'after the hour', GENERATION_SAMPLES, second).catch(reportFailure);
  // The table has no WAL any more.
  const { 'after the hour: kB of WAL': _, ...reads } = aged ?? {};

  const tryToSample = () => sample().then(() => undefined, reportFailure);
  await tryToSample();
  defer(repeat(tryToSample, 1_000).stop);
  const outcomes = await countOutcomes(sendOrder);
  const megabytes = await numberOf(pool, `pg_total_relation_size('margin_prices') / 1e6`);
  return { ...fresh, ...reads, 'MB of prices': megabytes, ...outcomes };
}

export async function measurePrices(roots: Readonly<Record<string, string>>): Promise<void> {
  const results = [];
  for (const [name, root] of Object.entries(roots))
    results.push({ name, measured: [await withCleanup((defer) => measureBuild(defer, loadBuild(root)))] });
  printRounds(`${SYMBOLS} symbols, ${HELD} of them held`, results, false);
}
