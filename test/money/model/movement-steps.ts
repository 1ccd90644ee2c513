import { randomUUID } from 'node:crypto';
import { Readable } from 'node:stream';
import { listSetAside } from '../../../src/db/executions/set-aside-events';
import { decideDifference, listDifferences } from '../../../src/db/reconciliation/differences';
import { importStatement } from '../../reconciliation/import-statement';
import { anExecutionOf, anOrderCommand } from '../../support/orders';
import { permutations } from '../../support/permutations';
import { aFee, balancesOf, deliverMovements } from '../movements';
import { textOf } from './arithmetic';
import type { Order } from './books';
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
  const wrong = [
    { symbol: 'CALL' },
    { occurredAt: '2026-01-01T00:00:00Z' },
    { accountId: misspelt },
    { revision: 2, amount: '-99', occurredAt: FAR_AHEAD },
  ].map((change) => ({ ...financing, ...change }));
  await deliverMovements(pool, [financing, ...wrong, financing]);
  books.payments.push({ currency: 'USD', amount, atMs });
  const waiting = await listSetAside(pool, { decided: false, limit: 100 });
  expect(waiting.filter(({ executionId }) => executionId === financing.movementId)).toHaveLength(
    wrong.length,
  );
  expect(await balancesOf(pool, misspelt)).toEqual({});
};

/** A fee is revised on each of the next two days. The three revisions arrive in any order. */
export const reviseFee: Step = async (world) => {
  const movementId = randomUUID();
  const revisions = [1, 2, 3].map((revision) => ({
    revision,
    currency: world.pick(['USD', 'USD', 'USDT'])!,
    amount: -world.upTo(5_000),
    atMs: world.nowMs - (3 - revision) * 86_400_000,
  }));
  for (const { amount, atMs, ...fee } of world.pick([...permutations(revisions)])!)
    await world.account.report(textOf(amount), {
      ...fee,
      movementId,
      occurredAt: new Date(atMs).toISOString(),
    });
  for (const [index, fee] of revisions.entries()) {
    const next = revisions[index + 1];
    world.books.payments.push(fee, ...(next ? [{ ...fee, amount: -fee.amount, atMs: next.atMs }] : []));
  }
};

export const splitTooEarly: Step = async ({ account, books }) => {
  const split = account.adjust(books.assets[0]!.symbol, { kind: 'SPLIT', ratio: '2:1', at: FAR_AHEAD });
  await expect(split).rejects.toThrow('takes effect at');
};

/** A venue reports a coin as a fee. The balance pays at once. */
export const reportCoinFee: Step = (world) => chargeCoinFee(world)();

/** Charges the fee now, and returns the delivery of its report. */
export function chargeCoinFee(world: World): () => Promise<void> {
  const { account, books } = world;
  const order = world.pick(books.orders.filter(({ asset }) => asset.base !== undefined));
  if (order?.asset.base === undefined) return () => Promise.resolve();
  const { base: currency, symbol } = order.asset;
  const fee = { source: order.venue.toUpperCase(), currency, symbol, occurredAt: world.tick() };
  books.payments.push({ currency, amount: -1_000, atMs: world.nowMs });
  books.coinFees.push(order);
  return () => account.report('-1', fee);
}

/** The position follows the fees that the balance has paid. */
export function takeOutCoinFees(world: World, fees: readonly Order[]): void {
  const { books } = world;
  for (const order of fees) {
    sellForNothing(world, order);
    books.payments.push({ currency: 'BTC', amount: 1_000, atMs: world.nowMs });
  }
  books.coinFees = books.coinFees.filter((order) => !fees.includes(order));
}

/** Takes a coin out of the position and the balance. */
function sellForNothing({ account, books, nowMs }: World, order: Order): void {
  const command = anOrderCommand({ accountId: account.accountId });
  const sale = { ...order, command, sign: -1, cancelledAt: 0 } as const;
  const fill = anExecutionOf(command, 'FILL', { quantity: '1', executedAt: new Date(nowMs).toISOString() });
  books.trades.push({ order: sale, fill, quantity: 1, price: 0 });
}

/** A statement deducts the reported fees, and maybe another coin. Only that is a break, and its adoption charges only that. */
export const stateCoins: Step = async (world) => {
  const { pool, books } = world;
  const order = world.pick(books.orders.filter(({ asset }) => asset.base !== undefined));
  if (order === undefined) return;
  const { asset, venue } = order;
  const fees = books.coinFees.filter((each) => each.venue === venue);
  const unreported = world.pick([0, 1])!;
  const stated = books.heldAgainst(asset, -1, venue) - fees.length - unreported;
  const breaks = await findBreaks(world, venue.toUpperCase(), stated);
  expect(breaks).toHaveLength(unreported);
  takeOutCoinFees(world, fees);
  for (const { id } of breaks) {
    for (const by of ['ann', 'bob'])
      await decideDifference(pool, { id, decision: 'adopt', kind: 'FEE', reason: 'a test', by });
    sellForNothing(world, order);
  }
};

async function findBreaks(world: World, source: string, quantity: number) {
  const { accountId } = world.account;
  const at = world.tick();
  const line = { position: { accountId, symbol: 'BTCUSDT', position: String(quantity) }, place: 'line 1' };
  const statement = { source, name: at, importedBy: 'test', from: at, to: at };
  await importStatement(world.pool, { ...statement, lines: () => Readable.from([line]) });
  return listDifferences(world.pool, { source, accountId, closed: false, limit: 10 });
}
