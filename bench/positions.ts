import { bookExecutions } from '../src/db/executions/apply-executions';
import { storeOrder } from '../src/db/orders/accept-order';
import type { Pool } from '../src/db/pool';
import type { AcceptOrderCommand } from '../src/contracts/order-messages';
import type { Execution } from '../src/domain/execution';
import { anExecutionOf, anOrderCommand } from '../test/support/orders';
import { giveUncheckedTerms } from '../test/support/unchecked';
import { benchPool, migrateBench, withPostgres } from './support/bench-postgres';
import { heading, runBenchmark, spreadText, table } from './support/measurements';

/** Measures fills and busts on a position of 100,000 fills, depending on the age of the busted fill. */
const FILLS = 100_000;
const FILLS_PER_ORDER = 100;
const TRIES = 15;
const TRIES_FAR_BACK = 5;
const FAR_BACK = 10_000;
const BACK = [0, 1_000, 10_000, 50_000, 99_900] as const;
const ACCOUNT_ID = 'bench';
const LONG = 'LONG';

/** Accepts an order. Buys and sells alternate, so the position crosses zero again and again. */
async function accept(pool: Pool, symbol: string, index: number): Promise<AcceptOrderCommand> {
  const order = anOrderCommand({
    accountId: ACCOUNT_ID,
    clientOrderId: `${symbol}-${index}`,
    symbol,
    side: index % 2 === 0 ? 'buy' : 'sell',
    quantity: '10000',
  });
  await storeOrder(pool, order, {});
  return order;
}

const fillOf = (order: AcceptOrderCommand, place: number): Execution =>
  anExecutionOf(order, 'FILL', {
    executionId: `${order.request.symbol}-${place}`,
    quantity: String(1 + ((place * 31) % 97)),
    price: `1.${String((place * 17) % 1_000).padStart(3, '0')}`,
  });

async function apply(
  pool: Pool,
  { request }: AcceptOrderCommand,
  executions: readonly Execution[],
): Promise<number> {
  const { accountId, clientOrderId } = request;
  const startedAt = performance.now();
  await bookExecutions(pool, { accountId, clientOrderId, executions });
  return performance.now() - startedAt;
}

async function measure(tries: number, run: (attempt: number) => Promise<number>): Promise<string> {
  const timesMs: number[] = [];
  for (let attempt = 0; attempt < tries; attempt += 1) timesMs.push(await run(attempt));
  return spreadText(timesMs, 1);
}

async function buildLongPosition(pool: Pool): Promise<AcceptOrderCommand[]> {
  const orders: AcceptOrderCommand[] = [];
  for (let start = 0; start < FILLS; start += FILLS_PER_ORDER) {
    const order = await accept(pool, LONG, orders.length);
    const fills = Array.from({ length: FILLS_PER_ORDER }, (_, index) => fillOf(order, start + index));
    await apply(pool, order, fills);
    orders.push(order);
  }
  await pool.query('vacuum analyze');
  return orders;
}

async function measureAll(pool: Pool): Promise<string[][]> {
  const orders = await buildLongPosition(pool);
  const onNew = await accept(pool, 'NEW', 0);
  const onLong = await accept(pool, LONG, orders.length);
  const rows = [
    [
      'a fill on a new position',
      await measure(TRIES, (attempt) => apply(pool, onNew, [fillOf(onNew, attempt)])),
    ],
    [
      `a fill on a position of ${FILLS} fills`,
      await measure(TRIES, (attempt) => apply(pool, onLong, [fillOf(onLong, FILLS + attempt)])),
    ],
  ];
  for (const back of BACK) {
    const timesMs = await measure(back > FAR_BACK ? TRIES_FAR_BACK : TRIES, (attempt) => {
      const place = FILLS - 1 - back - attempt;
      const order = orders[Math.floor(place / FILLS_PER_ORDER)];
      if (order === undefined) throw new Error(`there is no fill at ${place}`);
      return apply(pool, order, [anExecutionOf(order, 'BUST', { refExecutionId: `${LONG}-${place}` })]);
    });
    rows.push([`a bust of a fill about ${back} back`, timesMs]);
  }
  return rows;
}

runBenchmark(() =>
  withPostgres(async (url) => {
    await migrateBench(url);
    const pool = benchPool(url, 2);
    await giveUncheckedTerms(pool, ACCOUNT_ID);
    const rows = await measureAll(pool);
    await pool.end();
    console.log(`${heading('npm run bench -- positions')} ${TRIES} executions per row.\n`);
    console.log(table(['execution', 'ms'], rows));
  }),
);
