import { findFunds } from '../../../src/db/money/balances';
import { listOpenOrders } from '../../../src/db/orders/open-orders';
import { listVenueQuantities } from '../../../src/db/positions/venue-positions';
import { textOf } from './arithmetic';
import { isOpen, VENUES, type Order } from './books';
import type { Step } from './world';

/** What must hold after any step. */

export const checkFunds: Step = async ({ pool, account, books }) => {
  for (const currency of ['USD', 'USDT', 'BTC', 'EUR']) {
    expect({ currency, ...(await findFunds(pool, account.accountId, currency)) }).toMatchObject({
      currency,
      balance: textOf(books.balance(currency)),
      available: textOf(books.available(currency)),
    });
  }
};

export const checkPositions: Step = async ({ pool, account: { accountId }, books }) => {
  for (const asset of books.assets) {
    expect(await listVenueQuantities(pool, { accountId, symbol: asset.symbol })).toEqual(
      VENUES.map((venue) => ({ venue, quantity: String(books.heldAgainst(asset, -1, venue)) })),
    );
  }
};

export const checkCommitments: Step = async ({ pool, account: { accountId }, books }) => {
  const { rows } = await pool.query(
    `select (held - selling)::float8 as lowest, (held + buying)::float8 as highest
     from unnest($2::text[]) with ordinality as s (symbol, place), exposure($1, symbol, null) order by place`,
    [accountId, books.assets.map(({ symbol }) => symbol)],
  );
  expect(rows).toEqual(
    books.assets.map((asset) => ({
      lowest: books.closable(asset, -1),
      highest: 0 - books.closable(asset, 1),
    })),
  );
};

/** `cancel-all --keep-reducing` spares what closes a position, in sum and at its venue, after late fills and older spared orders. */
export const checkCancelAll: Step = async ({ pool, account: { accountId }, books }) => {
  const counted: Order[] = books.orders.filter((order) => !isOpen(order));
  for (const order of books.orders.filter(isOpen)) {
    const { asset, sign, venue } = order;
    if ([undefined, venue].every((where) => books.closable(asset, sign, where, [...counted, order]) >= 0))
      counted.push(order);
  }
  const { symbol } = books.assets[0]!;
  const expected = books.orders.filter((order) => order.asset.symbol === symbol && !counted.includes(order));
  const scope = { accountId, symbol, keepReducing: true };
  const listed = await listOpenOrders(pool, scope, { after: undefined, limit: 1_000 });
  expect(new Set(listed.map(({ clientOrderId }) => clientOrderId))).toEqual(
    new Set(expected.map(({ command }) => command.request.clientOrderId)),
  );
};

export const verifyPositions: Step = async ({ account }) => {
  expect(await account.differences()).toEqual([]);
};
