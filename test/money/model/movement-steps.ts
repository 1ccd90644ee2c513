import { randomUUID } from 'node:crypto';
import { Readable } from 'node:stream';
import { listSetAside } from '../../../src/db/executions/set-aside-events';
import { decideDifference, listDifferences } from '../../../src/db/reconciliation/differences';
import { importStatement } from '../../../src/db/reconciliation/statements';
import { anExecutionOf, anOrderCommand } from '../../support/orders';
import { aFee, balancesOf, deliverMovements } from '../movements';
import { textOf } from './arithmetic';
import type { Step, World } from './world';

/** Movements, adjustments and breaks on their way into the books. */

const FAR_AHEAD = '2999-01-01T00:00:00Z';

/** Financing of a day that may be closed is booked once. What only resembles it waits for a person. */
export const reportFinancing: Step = async (world) => {
  const { pool, account, books } = world;
  const [amount, atMs] = [-world.upTo(5_000), world.nowMs - world.pick([0, 1, 2])! * 86_400_000];
  const financing = aFee(account.accountId, {
    ...{ kind: 'FINANCING', movementId: randomUUID(), executionId: undefined, symbol: 'ACME' },
    ...{ amount: textOf(amount), occurredAt: new Date(atMs).toISOString() },
  });
  const misspelt = `${account.accountId}x`;
  const wrong = world.pick([
    { symbol: 'CALL' },
    { occurredAt: '2026-01-01T00:00:00Z' },
    { accountId: misspelt },
    { revision: 2, amount: '-99', occurredAt: FAR_AHEAD },
  ]);
  await deliverMovements(pool, [financing, { ...financing, ...wrong }, financing]);
  books.payments.push({ currency: 'USD', amount, atMs });
  const waiting = await listSetAside(pool, { decided: false, limit: 100 });
  expect(waiting.filter(({ executionId }) => executionId === financing.movementId)).toHaveLength(1);
  expect(await balancesOf(pool, misspelt)).toEqual({});
};

export const splitTooEarly: Step = async ({ account, books }) => {
  const split = account.adjust(books.assets[0]!.symbol, { kind: 'SPLIT', ratio: '2:1', at: FAR_AHEAD });
  await expect(split).rejects.toThrow('takes effect at');
};

/** A venue takes two coins as fees and reports one. Only the other is a break, and its adoption charges only that. */
export const chargeCoins: Step = async (world) => {
  const { pool, account, books } = world;
  const order = world.pick(books.orders.filter(({ asset }) => asset.base !== undefined));
  if (order === undefined) return;
  const { asset, venue } = order;
  const source = venue.toUpperCase();
  const held = books.heldAgainst(asset, -1, venue);
  await account.report('-1', {
    source,
    currency: asset.base,
    symbol: asset.symbol,
    occurredAt: world.tick(),
  });
  expect(await findBreaks(world, source, held - 1)).toEqual([]);
  const { id } = (await findBreaks(world, source, held - 2))[0]!;
  for (const by of ['ann', 'bob'])
    await decideDifference(pool, { id, decision: 'adopt', kind: 'FEE', reason: 'a test', by });
  // For the position and for the balance, both together are a sale for nothing.
  const command = anOrderCommand({ accountId: account.accountId });
  const sale = { ...order, command, sign: -1, cancelledAt: 0 } as const;
  const fill = anExecutionOf(command, 'FILL', { quantity: '2', executedAt: world.tick() });
  books.trades.push({ order: sale, fill, quantity: 2, price: 0, splits: [] });
};

async function findBreaks(world: World, source: string, quantity: number) {
  const { accountId } = world.account;
  const at = world.tick();
  const line = { position: { accountId, symbol: 'BTCUSDT', position: String(quantity) }, place: 'line 1' };
  const statement = { source, name: at, importedBy: 'test', from: at, to: at };
  await importStatement(world.pool, { ...statement, lines: () => Readable.from([line]) });
  return listDifferences(world.pool, { source, accountId, closed: false, limit: 10 });
}
