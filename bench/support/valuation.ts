import type { Pool } from '../../src/db/pool';
import { benchPool, databaseAt, migrateBench } from './bench-postgres';
import { runRounds, type Case, type Round } from './cases';
import { withCleanup } from './processes';

/** Measures how long it takes to value all margin accounts. It needs only PostgreSQL. */

const SIZES = [20_000, 10_000, 5_000];
const STATEMENTS = {
  'judging all levels, ms': 'select judge_margin_levels(true)',
  'all figures, with the used margin, ms': `
    select sum(v.equity), sum(v.initial_margin), sum(v.maintenance_margin), sum(v.used_margin)
    from trading_rules r, value_account(r.account_id, true) v where r.margin_currency is not null`,
};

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

async function openAccounts(pool: Pool, count: number): Promise<void> {
  const accountIds = Array.from({ length: count }, (_, index) => `account-${index}`);
  await openMarginMarket(pool);
  await fundAccounts(pool, accountIds);
  await pool.query(
    `insert into trading_rules (account_id, margin_currency, reason, changed_by)
     select unnest($1::text[]), 'USD', 'a benchmark', 'bench'`,
    [accountIds],
  );
  await pool.query('vacuum analyze');
}

async function measureRound(pool: Pool): Promise<Round> {
  const round: Record<string, number> = {};
  for (const [name, text] of Object.entries(STATEMENTS)) {
    const startedAtMs = performance.now();
    await pool.query(text);
    round[name] = performance.now() - startedAtMs;
  }
  const { rowCount } = await pool.query('select from margin_levels');
  if (rowCount !== 0) throw new Error(`${rowCount} accounts could not be valued, or lack margin`);
  return round;
}

/** Each size has a database of its own. */
export function measureValuation(url: string, rounds: number, sizes = SIZES): Promise<unknown> {
  return withCleanup(async (defer) => {
    const server = benchPool(url, 1);
    defer(() => server.end());
    const cases: Case[] = [];
    for (const size of sizes) {
      const name = `valuation_${size}`;
      await server.query(`create database ${name}`);
      defer(() => server.query(`drop database ${name}`));
      await migrateBench(databaseAt(url, name));
      const pool = benchPool(databaseAt(url, name), 1, true);
      defer(() => pool.end());
      await openAccounts(pool, size);
      await measureRound(pool);
      cases.push({ name: String(size), run: () => measureRound(pool) });
    }
    return runRounds('accounts with five positions', cases, rounds);
  });
}
