import type { Pool } from '../../src/db/pool';
import { findPosition } from '../../src/db/positions/positions';
import { verifyPositions } from '../../src/db/positions/verify-positions';
import { listDifferences } from '../../src/db/reconciliation/differences';
import { importStatementFile } from '../../src/db/reconciliation/import-statement-file';
import { claimSources } from '../../src/db/venues/venue-sources';
import { anExecutionOf, applyTo } from '../support/orders';
import { fixReportTime } from '../support/report-time';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { aRoutedAccount, type RoutedAccount } from './routed-account';

fixReportTime('2026-03-14T09:26:53Z');

let database: TestDatabase;
let pool: Pool;
let account: RoutedAccount;

beforeAll(async () => {
  database = await createTestDatabase();
  ({ pool } = database);
});
afterAll(() => database.drop());
beforeEach(async () => {
  account = await aRoutedAccount(pool);
});

async function verify(): Promise<unknown[]> {
  const differences: unknown[] = [];
  await verifyPositions(pool, account.accountId, (difference) => differences.push(difference));
  return differences;
}

/** Checks the stored quantities, and those with which statements are compared. */
async function expectHeld(expected: readonly string[], symbol = 'EURUSD'): Promise<void> {
  const { rows } = await pool.query<{ quantity: string }>(
    `select trim_scale(booked_quantity(source, $1, $2, 'infinity'))::text as quantity from unnest('{MAIN,B}'::text[]) source`,
    [account.accountId, symbol],
  );
  expect([await account.held(symbol), rows.map(({ quantity }) => quantity), await verify()]).toEqual([
    expected,
    expected,
    [],
  ]);
}

function amend({ order, fill }: Awaited<ReturnType<RoutedAccount['trade']>>, quantity?: string) {
  const reference = { source: fill.source, refExecutionId: fill.executionId };
  return applyTo(
    pool,
    order,
    quantity === undefined
      ? anExecutionOf(order, 'BUST', reference)
      : anExecutionOf(order, 'CORRECT', { ...reference, quantity, price: '1' }),
  );
}

describe('quantities by venue', () => {
  test('count an opening balance without a source at main, also in statements', async () => {
    const { accountId } = account;
    await account.adjust({
      kind: 'OPENING_BALANCE',
      quantity: '100',
      price: '1',
      at: '2026-03-01T00:00:00Z',
    });
    const { order } = await account.trade('b', 40);
    for (const [source, quantity] of Object.entries({ MAIN: 100, B: 40 })) {
      const file = () => [Buffer.from(`accountId,symbol,position\n${accountId},EURUSD,${quantity}`)];
      await importStatementFile(pool, {
        source,
        name: 'day.csv',
        to: '2026-03-15T00:00:00Z',
        file,
        importedBy: 'ann',
      });
      expect(await listDifferences(pool, { source, closed: false, limit: 9 })).toEqual([]);
    }
    expect(await findPosition(pool, order.request)).toMatchObject({ quantity: '140' });
    await expectHeld(['100', '40']);
  });

  test('follow duplicates, corrections, a split, a trade from before it, and busts', async () => {
    const [first, second] = [await account.trade('main', 60), await account.trade('b', -40)];
    await applyTo(pool, second.order, second.fill);
    await expectHeld(['60', '-40']);
    await amend(second, '30');
    await account.adjust({ kind: 'SPLIT', ratio: '3:2', at: '2026-04-01T00:00:00Z' });
    await expectHeld(['90', '-45']);
    const late = await account.trade('b', 10);
    await account.trade('b', 7, { executedAt: '2026-04-02T00:00:00Z' });
    await expectHeld(['90', '-23']);
    await amend(first);
    await amend(late);
    await expectHeld(['0', '-38']);
  });

  test('move with two renamings, as do later fills and corrections under the old symbol', async () => {
    const [first, second] = [await account.trade('main', 60), await account.trade('b', 40)];
    await account.trade('b', 5, { symbol: 'NEWER' });
    const open = await account.accepted({ venue: 'b' });
    await account.adjust({ kind: 'RENAMING', newSymbol: 'NEW' });
    await expectHeld(['60', '40'], 'NEW');
    await account.adjust({ kind: 'RENAMING', symbol: 'NEW', newSymbol: 'NEWER' });
    await applyTo(pool, open, anExecutionOf(open, 'FILL', { source: 'B', quantity: '3' }));
    await expectHeld(['60', '48'], 'NEWER');
    await amend(first, '50');
    await amend(second, '10');
    await expectHeld(['50', '18'], 'NEWER');
    for (const symbol of ['EURUSD', 'NEW']) await expectHeld(['0', '0'], symbol);
    await account.adjust({ kind: 'RENAMING', symbol: 'NEWER', newSymbol: 'EURUSD' });
    await expectHeld(['50', '18']);
  });

  test('count an adjustment at the venue of its source, as soon as that has reported', async () => {
    await account.adjust({ kind: 'OPENING_BALANCE', quantity: '5', price: '1', source: 'B' });
    await account.adjust({ kind: 'TRANSFER', quantity: '20', price: '1', source: 'B2' });
    expect(await account.held()).toEqual(['20', '5']);
    await claimSources(pool, 'b', ['B2']);
    expect(await account.held()).toEqual(['0', '25']);
  });

  test('are verified with the positions', async () => {
    await account.trade('b', 40);
    await pool.query('update venue_positions set quantity = 41 where account_id = $1', [account.accountId]);
    expect(await verify()).toMatchObject([
      { where: 'venue b', stored: 'quantity 41', recomputed: 'quantity 40' },
    ]);
  });
});
