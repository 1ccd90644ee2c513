import { setTimeout as pause } from 'node:timers/promises';
import type { Pool } from '../../src/db/pool';
import type { GateVerdict } from '../../src/domain/quote-gate';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { createMarginTurns } from '../../src/services/tasks/margin';
import { startTask } from '../../src/services/tasks/start-task';
import { samplePrices } from '../../src/services/tasks/margin-prices';
import { seeded } from '../../test/support/seeded';
import { benchPool, databaseAt, migrateBench } from './bench-postgres';
import { ownMs, printRounds, type Round } from './cases';
import { withCleanup } from './processes';
import { processorMs } from './processor-time';

/** Measures order-worker's sampler and judge with many margin accounts. They run in this process, and the gate is a function. */

const ACCOUNTS = 100_000;
const CALM_SECONDS = 60;
/** Each second, each price goes up or down by this share. It is also the spread. */
const STEP = 0.0001;
/** It changes the level of about one account in a hundred. */
const GAP = { symbol: 'ES', factor: 0.964 };
const MAX_WAIT_SECONDS = 900;
const tradingDayEnd = { minuteOfDay: 0, timeZone: 'UTC' };

/** Five symbols in three currencies. An account in USD multiplies by the price of GBPUSD, and divides by that of USDJPY. */
export async function openMarginMarket(pool: Pool): Promise<void> {
  await pool.query(`
    with market (symbol, base, quote, multiplier, price) as (values
      ('EURUSD', 'EUR', 'USD', 1, 1.08345), ('GBPUSD', 'GBP', 'USD', 1, 1.25125), ('USDJPY', 'USD', 'JPY', 1, 151.235),
      ('ES', 'ES', 'USD', 50, 5001.25), ('UK100', 'UK100', 'GBP', 1, 8000.5)
    ), listed as (
      insert into instruments (symbol, base_currency, quote_currency, lot_size, tick_size, min_quantity, max_quantity)
      select symbol, base, quote, 1, 0.00001, 1, 1000000 from market
    ), terms as (
      insert into instrument_terms
        (symbol, base_currency, quote_currency, multiplier, settlement, money_decimals, margin_rate, maintenance_rate)
      select symbol, base, quote, multiplier, 'profit', 2, 0.05, 0.025 from market
    )
    insert into margin_prices (symbol, price, sampled_at, good_until) select symbol, price, now(), now() + '1 day' from market`);
}

/** Gives accounts a balance in USD, and a position in each symbol. */
export async function fundAccounts(pool: Pool, accountIds: readonly string[]): Promise<void> {
  await pool.query(
    `with funded as (
       insert into balances (account_id, currency, balance, fees, income, entry_count, updated_at)
       select unnest($1::text[]), 'USD', 10000000, 0, 0, 0, now())
     insert into positions (account_id, symbol, quantity, average_price)
     select account_id, symbol, 1 + n % 7, round(price * (1 + n % 11 / 997.0), 18)
     from unnest($1::text[]) with ordinality as a (account_id, n), margin_prices`,
    [accountIds],
  );
}

/**
 * Each account has five positions of up to 40,000 USD, two thirds of them long. Half of the accounts use less than a fifth of their
 * equity as margin, one in eight more than half, and one in fifty more than all of it.
 */
export async function openAccounts(pool: Pool, count: number, closesOut = true): Promise<void> {
  await openMarginMarket(pool);
  await pool.query(`
    select setseed(0.5);
    with sized as materialized (
      select 'account-' || n as account_id, symbol, price, (2000 + 38000 * random())::numeric as usd, settled,
             price * multiplier * case quote_currency when 'JPY' then 1 / price when 'GBP' then 1.25 else 1 end as unit
      from generate_series(1, ${count}) n, margin_prices join (
        select *, jsonb_build_object('terms', money_terms(t), 'fills', '{}'::jsonb, 'history', '{}'::jsonb) as settled
        from instrument_terms t offset 0) t using (symbol)
      order by n, symbol
    ), held as (
      insert into positions (account_id, symbol, quantity, average_price, settled)
      select account_id, symbol, round(usd / unit, 4) * case when random() < 0.67 then 1 else -1 end,
             round(price * (0.999 + random()::numeric / 499), 18), settled
      from sized
    )
    insert into balances (account_id, currency, balance, fees, income, entry_count, updated_at)
    select account_id, 'USD', round(sum(usd) * 0.05 * greatest(5 * exp(random_normal(0, 0.8)), 0.55 + 0.3 * random())::numeric, 2), 0, 0, 0, now()
    from sized group by account_id;
    insert into trading_rules (account_id, margin_currency, close_out, reason, changed_by)
    select account_id, 'USD', ${closesOut ? 'true' : 'null'}, 'a benchmark', 'bench' from balances`);
  await pool.query('vacuum analyze');
}

function verdictAt(symbol: string, mid: number): GateVerdict {
  const side = (sign: number): number => Number((mid * (1 + (sign * STEP) / 2)).toPrecision(7));
  const line = {
    feed: 'bench',
    session: '1',
    lastSequence: '1',
    lost: '0',
    suspect: false,
    suspectSince: null,
  };
  const ages = { silenceMs: 0, sourceAgeMs: 0, clockOffsetMs: 0, decidedAt: new Date().toISOString() };
  return { symbol, verdict: 'open', bid: side(-1), ask: side(1), ...line, ...ages };
}

async function untilNone(pool: Pool, query: string, values: unknown[] = []): Promise<void> {
  for (let seconds = 0; seconds < MAX_WAIT_SECONDS; seconds += 1) {
    await pause(1_000);
    if ((await pool.query(`${query} limit 1`, values)).rowCount === 0) return;
  }
  throw new Error(`accounts are still due after ${MAX_WAIT_SECONDS} s`);
}

async function measureCalm(pool: Pool, postgres: number, mids: Map<string, number>): Promise<Round> {
  // As after a long run, the regular valuations are spread over their half hour.
  await pool.query(
    `update margin_levels set due_at = now() + random() * interval '30 minutes' where slack > 0`,
  );
  await pool.query('vacuum analyze');
  await pool.query('checkpoint');
  await pause(3_000);
  const read = () => ({
    database: processorMs({ postgres })['postgres'] ?? NaN,
    node: ownMs(),
    atMs: performance.now(),
  });
  // The work depends on how far prices wander, so each run has the same walk.
  const random = seeded(1);
  const before = read();
  for (let seconds = 0; seconds < CALM_SECONDS; seconds += 1) {
    for (const [symbol, mid] of mids) mids.set(symbol, mid * (random() < 0.5 ? 1 - STEP : 1 + STEP));
    await pause(1_000);
  }
  const after = read();
  const percent = (name: 'database' | 'node'): number =>
    (100 * (after[name] - before[name])) / (after.atMs - before.atMs);
  return {
    'a calm market, % of a core': percent('database') + percent('node'),
    'of these, PostgreSQL': percent('database'),
  };
}

/** The other prices rest, so that each change of level is one of the gap. */
async function measureGap(pool: Pool, mids: Map<string, number>): Promise<Round> {
  await pause(4_000 + 1_000 * Math.random());
  const price = (mids.get(GAP.symbol) ?? NaN) * GAP.factor;
  const quotedAt = new Date();
  mids.set(GAP.symbol, price);
  await pause(5_000);
  await untilNone(pool, 'select from margin_corridors where symbol = $1 and low > $2', [
    GAP.symbol,
    price * (1 + STEP),
  ]);
  const { rows } = await pool.query<Round>(
    `select count(distinct split_part(subject, ' ', 1))::integer as "levels that a gap changes",
            extract(epoch from min(done_at) - $1)::float8 as "from its first quote to the first level, s",
            extract(epoch from max(done_at) - $1)::float8 as "to the last level, s",
            extract(epoch from now() - $1)::float8 as "until no account is due, s"
     from audit_log where action = 'change margin level' and done_at > $1`,
    [quotedAt],
  );
  return rows[0] ?? {};
}

/** @param postgres the server's process id */
export function measureValuation(url: string, postgres: number, accounts = ACCOUNTS): Promise<void> {
  return withCleanup(async (defer) => {
    const server = benchPool(url, 1);
    defer(() => server.end());
    await server.query('create database valuation');
    defer(() => server.query('drop database valuation'));
    await migrateBench(databaseAt(url, 'valuation'));
    const pool = benchPool(databaseAt(url, 'valuation'), 3);
    defer(() => pool.end());
    await openAccounts(pool, accounts);
    const { rows } = await pool.query<{ symbol: string; price: string }>(
      'delete from margin_prices returning symbol, price',
    );
    const mids = new Map(rows.map(({ symbol, price }) => [symbol, Number(price)]));
    const quotesOf = () =>
      Promise.resolve(new Map([...mids].map(([symbol, mid]) => [symbol, verdictAt(symbol, mid)])));
    const logger = silentLogger();
    const lifecycle = new Lifecycle(logger);
    defer(() => lifecycle.stop());
    const startedAtMs = performance.now();
    const parts = { logger, metrics: createMetrics() };
    const { prices, levels } = createMarginTurns(
      parts,
      pool,
      samplePrices(pool, quotesOf, { tradingDayEnd }),
    );
    startTask(lifecycle, parts, 'margin_prices', prices);
    startTask(lifecycle, parts, 'margin_levels', levels);
    await untilNone(pool, 'select from margin_marks');
    const round = {
      'the first valuation of all, s': (performance.now() - startedAtMs) / 1_000,
      ...(await measureCalm(pool, postgres, mids)),
      ...(await measureGap(pool, mids)),
    };
    printRounds('accounts with five positions', [{ name: String(accounts), measured: [round] }], false);
  });
}
