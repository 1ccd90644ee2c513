import { randomUUID } from 'node:crypto';
import { endOrder } from '../../src/db/executions/end-order';
import { bookMovements } from '../../src/db/executions/movements';
import { bookFeesInKind } from '../../src/db/positions/adjustments';
import { inTransaction } from '../../src/db/transaction';
import { TESTER } from '../support/author';
import { Closing } from './closing';
import { Desk } from './desk';
import { api, BRACKET } from './played-venues';

/** What a close takes of a position, beside other accounts, symbols and venues that use the same ids. */

const CLOSING_ORDER = 'close:c:1';
const LAPSED = 'sell_by = accepted_at, lapses_at = accepted_at';

afterEach(() => api.pool.query('delete from position_closes'));

/** Long 100 at `main`, and a close of a part that has had no round. */
async function setup(quantity = '40') {
  const desk = await Desk.open();
  await desk.tekil.hold(100);
  const closing = new Closing(desk, { quantity, venue: 'main' });
  await closing.send();
  return { desk, closing };
}

type Setup = Awaited<ReturnType<typeof setup>>;

async function sell({ desk, closing }: Setup): Promise<void> {
  await closing.round();
  await desk.serve();
  await desk.fill(CLOSING_ORDER, 10);
}

async function endWithoutTotal(own: Setup): Promise<void> {
  await sell(own);
  await own.desk.tekil.report(CLOSING_ORDER, 'CANCELLED', { executedAt: inSeconds(30) });
}

async function lapse(own: Setup): Promise<void> {
  await endWithoutTotal(own);
  await own.closing.change(LAPSED);
  await own.closing.round();
}

function inSeconds(seconds: number): string {
  return new Date(Date.now() + seconds * 1_000).toISOString();
}

async function read({ tekil }: Desk, { symbol = 'ACME', heldSide = 'buy', venue = 'main' } = {}) {
  const { rows } = await api.pool.query<Record<string, unknown>>(
    `select reserved::float8, ordered::float8, closing_since($1, $2, $3, $4) is not null as "isClosing",
            held_to_close($1, $2, case $3 when 'buy' then 'sell' else 'buy' end, $4)::float8 as "closable"
     from reserved_for_closes($1, $2, $3, $4)`,
    [tekil.accountId, symbol, heldSide, venue],
  );
  return rows[0]!;
}

describe('a close of 40 whose closing order has filled 10', () => {
  test.each<[string, (own: Setup) => Promise<void>, { ordered: number; closable: number }]>([
    [
      'is overdue',
      async (own) => {
        await sell(own);
        await own.closing.change(LAPSED);
        await own.closing.round();
      },
      { ordered: 30, closable: 90 },
    ],
    [
      'has ended without a total, and the close sells no more',
      async (own) => {
        await endWithoutTotal(own);
        await own.closing.change(`reason = 'a test'`);
      },
      { ordered: 0, closable: 90 },
    ],
    ['has no total at the end of the close', lapse, { ordered: 0, closable: 60 }],
    [
      'is live again after the end of the close',
      async (own) => {
        await lapse(own);
        await own.desk.tekil.report(CLOSING_ORDER, 'STATUS', {
          orderStatus: 'LIVE',
          executedAt: inSeconds(31),
        });
      },
      { ordered: 30, closable: 90 },
    ],
  ])(
    'reserves 30 of its own position, and nothing else, if the closing order %s',
    async (_, advance, expected) => {
      const [own, other] = [await setup(), await setup('70')];
      await advance(own);
      await advance(other);
      const { desk } = own;
      await desk.order('bid', 7);
      await desk.order('ended', 5);
      await desk.tekil.report('ended', 'CANCELLED');

      expect(await read(desk)).toEqual({ reserved: 30, isClosing: true, ...expected });
      const untouched = { reserved: 0, ordered: 0, isClosing: false, closable: 0 };
      expect(await read(desk, { venue: 'b' })).toEqual(untouched);
      expect(await read(desk, { symbol: 'LOTS' })).toEqual(untouched);
      expect(await read(desk, { heldSide: 'sell' })).toEqual({ ...untouched, closable: -90 });
    },
  );

  test.each<[string, (desk: Desk) => Promise<unknown>]>([
    [
      'the venue states its total',
      ({ tekil }) =>
        tekil.report(CLOSING_ORDER, 'CANCELLED', { cumulativeQuantity: '10', executedAt: inSeconds(31) }),
    ],
    [
      'the venue answers a status request',
      ({ tekil }) => tekil.report(CLOSING_ORDER, 'STATUS', { orderStatus: 'CANCELLED' }),
    ],
    [
      'an operator ends its closing order',
      ({ tekil }) => endOrder(api.pool, { accountId: tekil.accountId, clientOrderId: CLOSING_ORDER }, TESTER),
    ],
  ])('withholds nothing as soon as %s', async (_, settle) => {
    const own = await setup();
    await lapse(own);
    await settle(own.desk);
    expect(await read(own.desk)).toMatchObject({ reserved: 0, closable: 90 });
  });

  test('withholds nothing at another venue from the next close', async () => {
    const own = await setup();
    await lapse(own);
    await own.desk.tekil.hold(20, 'b');
    const next = new Closing(own.desk, { closeId: 'next', venue: 'b' });
    expect(await next.finish()).toMatchObject({ status: 'DONE', filledQuantity: '20' });
  });

  test('does not hide the fill of a client order with a similar id from the next close', async () => {
    const [own, other] = [await setup(), await setup()];
    await lapse(own);
    await new Closing(own.desk, { closeId: 'next', quantity: '20' }).send();
    // After a purchase, the quantity that is to stay no longer limits a close.
    for (const { desk } of [own, other]) await desk.tekil.hold(50);
    await own.desk.trade('close:c:9', -5);
    expect(await read(own.desk)).toMatchObject({ reserved: 30 + 15 });
    await other.desk.trade(CLOSING_ORDER, -5);
    expect(await read(other.desk)).toMatchObject({ reserved: 35 });
  });
});

test('a closing order that expires without an acknowledgement or a total may have filled', async () => {
  const { desk, closing } = await setup();
  await closing.round();
  await desk.tekil.report(CLOSING_ORDER, 'EXPIRED');
  await closing.change(LAPSED);
  await closing.round();
  expect(await read(desk)).toMatchObject({ reserved: 40, closable: 60 });
});

test.each([
  ['sells no more', `reason = 'a test'`],
  ['comes from a recovery', 'stored_in = null'],
  ['has lapsed', LAPSED],
])('a close without a closing order reserves nothing if it %s', async (_, change) => {
  const { desk, closing } = await setup();
  expect(await read(desk)).toMatchObject({ reserved: 40 });
  await closing.change(change);
  expect(await read(desk)).toMatchObject({ reserved: 0 });
});

test.each(['g:sl:1', 'g:tp:1'])('an announced fill of %s counts as sold at its venue', async (exit) => {
  const desk = await Desk.open();
  await desk.enter(BRACKET);
  await desk.tekil.hold(50, 'b');
  const closing = new Closing(desk);
  await closing.send();
  await closing.change(`waits_at = '{}'`);
  await desk.fill(exit, 10, true);
  await desk.end(exit);
  expect([await read(desk), await read(desk, { venue: 'b' })]).toMatchObject([
    { reserved: 90 },
    { reserved: 50 },
  ]);
});

test('only its own closing order dates from a close, unless the close comes from a recovery', async () => {
  const [own, other] = [await setup(), await Desk.open()];
  await own.closing.round();
  const isDated = async ({ tekil }: Desk, id: string) => {
    const text = 'select where close_accepted_at($1, $2) is not null';
    return (await api.pool.query(text, [tekil.accountId, id])).rowCount === 1;
  };
  expect(await isDated(own.desk, CLOSING_ORDER)).toBe(true);
  expect(await isDated(own.desk, 'close:c:2')).toBe(false);
  expect(await isDated(other, CLOSING_ORDER)).toBe(false);
  expect(await read(other)).toMatchObject({ isClosing: false });
  await own.closing.change('stored_in = null');
  expect(await isDated(own.desk, CLOSING_ORDER)).toBe(false);
});

describe('a spot position', () => {
  const COIN = { symbol: 'COIN', price: '100' };

  async function charge({ tekil }: Desk, source: string, symbol: string, fee: number): Promise<void> {
    const movement = {
      source,
      accountId: tekil.accountId,
      kind: 'FEE',
      movementId: randomUUID(),
      revision: 1,
      symbol,
      currency: symbol.replace('USDT', ''),
      amount: String(-fee),
      occurredAt: inSeconds(0),
    } as const;
    await inTransaction(api.pool, (connection) => bookMovements(connection, [movement]));
  }

  /** Buys 10 and pays a fee at each venue. Then takes the fees out of the position. */
  async function payInKind(desk: Desk, symbol: string): Promise<void> {
    const { account, accountId } = desk.tekil;
    for (const venue of ['main', 'b']) {
      await account.trade(venue, 10, { symbol, price: '100' });
      await charge(desk, venue.toUpperCase(), symbol, 5);
    }
    const position = { accountId, symbol, at: inSeconds(1) };
    await inTransaction(api.pool, (connection) => bookFeesInKind(connection, position, 'tester'));
  }

  test('lacks only the fees that its own venue has charged in its base currency', async () => {
    const [desk, other] = [await Desk.open(), await Desk.open()];
    for (const venue of ['main', 'b']) await desk.tekil.account.trade(venue, 100, COIN);
    await charge(desk, 'MAIN', 'COIN', 1);
    await charge(desk, 'B', 'COIN', 2);
    await payInKind(desk, 'BTCUSDT');
    await payInKind(other, 'COIN');
    expect(await read(desk, { symbol: 'COIN' })).toMatchObject({ closable: 99 });
    expect(await read(desk, { symbol: 'COIN', venue: 'b' })).toMatchObject({ closable: 98 });
  });

  test('is limited by its balance only if its own account has the cash check', async () => {
    await Desk.open({ cash: 1 });
    const desk = await Desk.open();
    await desk.transfer(10_000);
    await desk.tekil.account.trade('main', 100, COIN);
    await desk.transfer(-30, 'COIN');
    expect(await read(desk, { symbol: 'COIN' })).toMatchObject({ closable: 100 });
    await desk.tekil.account.setRule({ funds: 'cash' });
    expect(await read(desk, { symbol: 'COIN' })).toMatchObject({ closable: 70 });
  });

  test('can be bought back in full if it is short, whatever its balance is', async () => {
    const desk = await Desk.open();
    await desk.tekil.account.trade('main', -100, COIN);
    await desk.tekil.account.setRule({ funds: 'cash' });
    expect(await read(desk, { symbol: 'COIN', heldSide: 'sell' })).toMatchObject({ closable: 100 });
  });
});
