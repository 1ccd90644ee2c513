import type { AcceptOrderCommand } from '../src/contracts/order-messages';
import type { Pool } from '../src/db/pool';
import { openMarket } from '../test/money/funded-account';
import { anAcceptedOrder, anExecutionOf, applyTo } from '../test/support/orders';
import { giveUncheckedTerms } from '../test/support/unchecked';
import { benchPool, databaseAt, migrateBench, withPostgres } from './support/bench-postgres';
import { heading, runBenchmark, spreadText, table } from './support/measurements';

/** Measures in turns a fill that posts nothing, and one on a balance with few and with many entries. The argument is the larger number. */
const SIZES = [0, 10_000, Number(process.argv[2] ?? 10_000_000)];
const ROUNDS = 9;
const FILLS_PER_ROUND = 100;

interface Books {
  readonly entries: number;
  readonly pool: Pool;
  readonly order: AcceptOrderCommand;
  readonly timesMs: number[];
}

/** Each size has a database of its own, so that the indexes differ as well. */
async function openBooks(url: string, entries: number): Promise<Books> {
  await migrateBench(url);
  const pool = benchPool(url, 1);
  if (entries > 0) await openMarket(pool);
  await pool.query(
    `insert into money_entries (account_id, currency, sequence, amount, balance, kind, reference, occurred_at, recorded_at)
     select 'bench', 'USD', n, 1, n, 'FILL', 'E-' || n, to_timestamp(n), to_timestamp(n) from generate_series(1, $1::bigint) n`,
    [entries],
  );
  await pool.query(
    `insert into balances (account_id, currency, balance, fees, income, entry_count, updated_at)
     values ('bench', 'USD', $1::bigint, 0, 0, $1::bigint, now())`,
    [entries],
  );
  await pool.query('vacuum analyze money_entries');
  await pool.query('checkpoint');
  await giveUncheckedTerms(pool, 'bench');
  const order = await anAcceptedOrder(pool, { accountId: 'bench', symbol: 'ACME', quantity: '100000' });
  return { entries, pool, order, timesMs: [] };
}

async function measureRound({ pool, order }: Books): Promise<number> {
  const startedAt = performance.now();
  for (let fill = 0; fill < FILLS_PER_ROUND; fill += 1)
    await applyTo(pool, order, anExecutionOf(order, 'FILL'));
  return (performance.now() - startedAt) / FILLS_PER_ROUND;
}

runBenchmark(() =>
  withPostgres(async (url) => {
    const server = benchPool(url, 1);
    const all: Books[] = [];
    for (const [index, entries] of SIZES.entries()) {
      await server.query(`create database books_${index}`);
      all.push(await openBooks(databaseAt(url, `books_${index}`), entries));
    }
    // Warms up.
    for (const books of all) await measureRound(books);
    for (let round = 0; round < ROUNDS; round += 1) {
      for (const books of all) books.timesMs.push(await measureRound(books));
    }
    await Promise.all([server, ...all.map(({ pool }) => pool)].map((pool) => pool.end()));
    console.log(`${heading('npm run bench -- money')} ${ROUNDS} rounds of ${FILLS_PER_ROUND} fills.\n`);
    console.log(
      table(
        ['entries of the balance', 'ms per fill'],
        all.map(({ entries, timesMs }) => [String(entries), spreadText(timesMs, 2)]),
      ),
    );
  }),
);
