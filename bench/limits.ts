import { changeTradingRule } from '../src/db/trading/trading-rules';
import { storeOrder } from '../src/db/orders/accept-order';
import type { Pool } from '../src/db/pool';
import { anOrderCommand } from '../test/support/orders';
import { benchPool, migrateBench, withPostgres } from './support/bench-postgres';
import { heading, percentile, runBenchmark, spreadText, table } from './support/measurements';

/** Measures how long it takes to store a new order, with and without the checks against limits. */
const ROUNDS = 7;
const CALLS = 200;
const OPEN_ORDERS = 100;

const CASES = [
  { name: 'no checks', accountId: 'unchecked' },
  { name: 'the default limits', accountId: 'default' },
  { name: `limits of an account with ${OPEN_ORDERS} open orders`, accountId: 'limited' },
] as const;

/** The median time to store an order, in milliseconds. */
async function measure(pool: Pool, accountId: string): Promise<number> {
  const timesMs: number[] = [];
  for (let call = 0; call < CALLS; call += 1) {
    const order = anOrderCommand({ accountId });
    const startedAt = performance.now();
    await storeOrder(pool, order, {});
    timesMs.push(performance.now() - startedAt);
    // The number of open orders stays the same.
    await pool.query(
      `update orders set status = 'CANCELLED' where account_id = $1 and client_order_id = $2`,
      [accountId, order.request.clientOrderId],
    );
  }
  return percentile(timesMs, 0.5);
}

/** Makes the checks return at once for one account. */
async function skipChecks(pool: Pool, accountId: string): Promise<void> {
  const { rows } = await pool.query<{ source: string }>(
    `select pg_get_functiondef('check_order'::regproc) as source`,
  );
  const source = rows[0]?.source ?? '';
  await pool.query(
    source.replace('\nbegin\n', `\nbegin\n  if account = '${accountId}' then return null; end if;\n`),
  );
}

runBenchmark(() =>
  withPostgres(async (url) => {
    await migrateBench(url);
    const pool = benchPool(url, 1);
    await skipChecks(pool, 'unchecked');
    const limits = { maxOpenOrders: 1_000, maxPosition: '1000000', maxOpenQuantity: '1000000' };
    await changeTradingRule(pool, { accountId: 'limited', ...limits, reason: 'a benchmark' }, 'bench');
    for (let order = 0; order < OPEN_ORDERS; order += 1)
      await storeOrder(pool, anOrderCommand({ accountId: 'limited' }), {});
    const results = CASES.map(() => [] as number[]);
    for (let round = 0; round <= ROUNDS; round += 1) {
      for (const [index, { accountId }] of CASES.entries()) {
        const medianMs = await measure(pool, accountId);
        // The first round isn't counted.
        if (round > 0) results[index]?.push(medianMs);
      }
    }
    await pool.end();
    console.log(`${heading('npm run bench:limits')} ${ROUNDS} rounds of ${CALLS} orders, alternating.\n`);
    const rows = CASES.map(({ name }, index) => {
      const added = (results[index] ?? []).map((ms, round) => ms - (results[0]?.[round] ?? 0));
      return [name, spreadText(results[index] ?? [], 2), index === 0 ? '' : spreadText(added, 2)];
    });
    console.log(table(['storing an order', 'p50, ms', 'more than without checks, ms'], rows));
  }),
);
