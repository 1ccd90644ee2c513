import { changeTradingRule } from '../src/db/trading/trading-rules';
import { storeOrder } from '../src/db/orders/accept-order';
import type { Pool } from '../src/db/pool';
import { importInstruments } from '../src/db/trading/instruments';
import { anInstrument, FULL } from '../test/money/funded-account';
import { TESTER } from '../test/support/author';
import { anOrderCommand } from '../test/support/orders';
import { aVerdict } from '../test/support/quote-source';
import { giveUncheckedTerms } from '../test/support/unchecked';
import { benchPool, migrateBench, withPostgres } from './support/bench-postgres';
import { heading, percentile, runBenchmark, spreadText, table } from './support/measurements';
import { fundAccounts, openMarginMarket } from './support/valuation';

/** Measures how long it takes to store a new order, with and without the checks against limits, cash and margin. */
const ROUNDS = 7;
const CALLS = 200;
const OPEN_ORDERS = 100;

const CASES = [
  { name: 'no checks', accountId: 'unchecked' },
  { name: 'the default limits', accountId: 'default' },
  { name: `limits of an account with ${OPEN_ORDERS} open orders`, accountId: 'limited' },
] as const;

interface Account {
  readonly accountId: string;
  readonly symbol?: string;
}

/** Returns the time that it took, in milliseconds, and the order's id. */
async function store(pool: Pool, account: Account): Promise<{ ms: number; clientOrderId: string }> {
  const order = anOrderCommand(account);
  const decision = account.symbol === undefined ? {} : { evidence: aVerdict(account.symbol) };
  const startedAt = performance.now();
  const { result } = await storeOrder(pool, order, decision);
  if (result.outcome !== 'accepted') throw new Error(`an order was refused: ${result.reason}`);
  return { ms: performance.now() - startedAt, clientOrderId: order.request.clientOrderId };
}

/** The median time to store an order, in milliseconds. */
async function measure(pool: Pool, account: Account): Promise<number> {
  const timesMs: number[] = [];
  for (let call = 0; call < CALLS; call += 1) {
    const { ms, clientOrderId } = await store(pool, account);
    timesMs.push(ms);
    // The number of open orders stays the same.
    await pool.query(
      `update orders set status = 'CANCELLED' where account_id = $1 and client_order_id = $2`,
      [account.accountId, clientOrderId],
    );
  }
  return percentile(timesMs, 0.5);
}

/** Returns the medians of each account's rounds. */
async function alternate(pool: Pool, accounts: readonly Account[]): Promise<number[][]> {
  const results = accounts.map(() => [] as number[]);
  for (let round = 0; round <= ROUNDS; round += 1) {
    for (const [index, account] of accounts.entries()) {
      const medianMs = await measure(pool, account);
      // The first round isn't counted.
      if (round > 0) results[index]?.push(medianMs);
    }
  }
  return results;
}

/** Returns a row of the table for a cash account and a margin account, each with five positions. */
async function compareFunds(pool: Pool, openOrders: number): Promise<string[]> {
  const cash = { accountId: `cash-${openOrders}`, symbol: 'ACME' };
  const margin = { accountId: `margin-${openOrders}`, symbol: 'EURUSD' };
  const reason = 'a benchmark';
  await fundAccounts(pool, [cash.accountId, margin.accountId]);
  await changeTradingRule(pool, { accountId: cash.accountId, funds: 'cash', reason }, 'bench');
  const rule = { accountId: margin.accountId, margin: 'USD', closeOut: true, reason };
  await changeTradingRule(pool, rule, 'bench');
  for (let order = 0; order < openOrders; order += 1) {
    await store(pool, cash);
    await store(pool, margin);
  }
  const [ofCash = [], ofMargin = []] = await alternate(pool, [cash, margin]);
  const ratios = ofMargin.map((ms, round) => ms / (ofCash[round] ?? NaN));
  return [String(openOrders), ...[ofCash, ofMargin, ratios].map((values) => spreadText(values, 2))];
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
    await giveUncheckedTerms(pool, ...CASES.map(({ accountId }) => accountId));
    await skipChecks(pool, 'unchecked');
    const limits = { maxOpenOrders: 1_000, maxPosition: '1000000', maxOpenQuantity: '1000000' };
    await changeTradingRule(pool, { accountId: 'limited', ...limits, reason: 'a benchmark' }, 'bench');
    for (let order = 0; order < OPEN_ORDERS; order += 1) await store(pool, { accountId: 'limited' });
    const results = await alternate(
      pool,
      CASES.map(({ accountId }) => ({ accountId })),
    );
    await openMarginMarket(pool);
    await importInstruments(pool, [anInstrument('ACME', FULL)], TESTER);
    const funds = [await compareFunds(pool, 0), await compareFunds(pool, OPEN_ORDERS)];
    await pool.end();
    console.log(`${heading('npm run bench -- limits')} ${ROUNDS} rounds of ${CALLS} orders, alternating.\n`);
    const rows = CASES.map(({ name }, index) => {
      const added = (results[index] ?? []).map((ms, round) => ms - (results[0]?.[round] ?? 0));
      return [name, spreadText(results[index] ?? [], 2), index === 0 ? '' : spreadText(added, 2)];
    });
    console.log(table(['storing an order', 'p50, ms', 'more than without checks, ms'], rows));
    console.log(
      `\n${table(['open orders', 'cash account, ms', 'margin account, ms', 'margin, divided by cash'], funds)}`,
    );
  }),
);
