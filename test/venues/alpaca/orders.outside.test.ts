// runs: waiting
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { decimal } from '../../../src/domain/decimal';
import { testWithRecordings } from '../../support/recordings';
import { waitFor } from '../../support/wait-for';
import { NO_MONEY, WRONG_KEYS } from './answers';
import { recorded, type Fields } from './documents';
import { ok, OwnLedger, REPEATED } from './ledger';
import {
  expectCleanRequests,
  expectSameBooks,
  expireAfterTimeout,
  passAdapterCheck,
  sendBurst,
  BURST_TIMEOUT_MS,
  TRADES,
} from './ledger-cases';
import { startStage, tekil, type Stage } from './stage';

const ledger = new OwnLedger();
let stage: Stage;

const recordedFills = () => (recorded('TradeActivity').body as Fields[]).toReversed();
const atVenue = ({ id }: { id: string }) => ledger.orders.find((each) => each['client_order_id'] === id)!;
const UA_FILLS = ['309 at 7.35', '371 at 7.35'];
const fillsOfUa = () =>
  [
    { qty: '371', cum_qty: '371' },
    { qty: '309', cum_qty: '680' },
  ].map((fill) => ({ ...fill, id: randomUUID(), symbol: 'UA', side: 'buy', price: '7.35' }));

/** Moves a symbol's quote, unless it has been moved before. A fill far from its quote would be impossible. */
async function quoteNear(symbol: string, price: number) {
  const { front, system } = stage;
  if (!front.quotes.has(symbol)) front.quotes.set(symbol, { bp: price, ap: price });
  const { bp } = front.quotes.get(symbol) as { bp: number };
  const url = `${system.env['QUOTE_GATE_URL']}/v1/gate/${symbol}`;
  await waitFor('the quote', async () => (await (await fetch(url)).text()).includes(`"bid":${bp},`));
}

/** Submits an order that has these fills when Alpaca answers its POST. */
async function trade(fills: readonly Fields[], quantity?: string, then?: (order: Fields) => void) {
  const { symbol, side, price, cum_qty: total } = fills.at(-1)!;
  await quoteNear(symbol!, Number(price));
  const order = stage.anOrder({ symbol: symbol!, side: side!, quantity: quantity ?? total! });
  stage.front.next(order.post, async (pass) => {
    await pass();
    for (const fill of fills) ledger.fill(atVenue(order), fill);
    then?.(atVenue(order));
    return ok(atVenue(order));
  });
  expect(await order.submit()).toMatchObject({ status: 201 });
  return order;
}

async function listLate(fills: readonly { id: string }[]) {
  for (const { id } of fills) stage.front.delayed.add(id);
  await sleep(12_000);
  for (const { id } of fills) stage.front.delayed.delete(id);
}

describe('the whole system with alpaca-adapter', () => {
  beforeAll(async () => {
    stage = await startStage(ledger);
  });
  afterEach(() => {
    expectCleanRequests(stage);
  });
  afterAll(() => stage.stop());

  testWithRecordings('books the 17 recorded orders', async () => {
    const fills = recordedFills();
    const ids = [...new Set(fills.map((fill) => fill['order_id']))];
    const orders = await Promise.all(ids.map((id) => trade(fills.filter((fill) => fill['order_id'] === id))));
    for (const order of orders) await order.reaches('FILLED');
    expect([orders.length, (await stage.list('fills')).length]).toEqual([17, 20]);
    expect([await stage.positions(), await stage.balances()]).toEqual([{ WAT: '26' }, { USD: '995106.33' }]);
  });

  test('sends an order once if Alpaca refuses connections after its answer', async () => {
    const order = await trade(fillsOfUa(), '680', () => {
      stage.front.close();
    });
    await order.reaches('NEW');
    await sleep(2_000);
    await stage.front.listen();
    await order.reaches('FILLED');
    expect([order.posts(), await order.fills()]).toEqual([1, UA_FILLS]);
    expect(stage.adapter().log()).toContain('Alpaca could not be reached (ECONNREFUSED)');
  });

  test('rejects what Alpaca refuses, and looks an order up after any other answer', async () => {
    await ledger.setPrice('SPY', '500.25');
    const refused = stage.anOrder();
    stage.front.next(refused.post, () => NO_MONEY);
    await refused.submit();
    expect(await refused.reaches('REJECTED')).toMatchObject({ rejectionReason: 'insufficient buying power' });
    const replies = [REPEATED, WRONG_KEYS, { status: 404, body: '<html>' }, { status: 429 }];
    const orders = replies.map((reply) => {
      const order = stage.anOrder();
      stage.front.next(order.post, (pass) => pass().then(() => reply));
      return order;
    });
    for (const order of orders) await order.submit();
    for (const order of orders) await order.reaches('FILLED');
    expect(orders.map((order) => order.posts())).toEqual([1, 1, 1, 1]);
  });

  test.each(Object.entries(TRADES))('%s', async (_, run) => {
    await run(stage);
    await expectSameBooks(stage);
  });

  describe('side by side', () => {
    test.concurrent('an order that never arrived expires, and is not sent again', () =>
      expireAfterTimeout(stage));

    test.concurrent('a filled order gets the fill that is listed 12 s after the next one', async () => {
      const fills = fillsOfUa();
      const [, order] = await Promise.all([listLate(fills.slice(0, 1)), trade(fills)]);
      await order.reaches('FILLED');
      expect(await order.fills()).toEqual(UA_FILLS);
    });

    test.concurrent('an end waits for the fills that are listed 12 s late', async () => {
      const fills = fillsOfUa();
      const [, order] = await Promise.all([
        listLate(fills),
        trade(fills, '1000', (own) => (own['status'] = 'canceled')),
      ]);
      expect(await order.reaches('CANCELLED')).toMatchObject({ cumulativeQuantity: '680' });
      expect((await order.executions()).slice(0, 4)).toMatchObject([
        { type: 'NEW' },
        { quantity: '371' },
        { quantity: '309' },
        { type: 'CANCELLED', cumulativeQuantity: '680' },
      ]);
    });

    test.concurrent('an order is not replaced, and ends if Alpaca rejects it after taking it', async () => {
      const order = stage.anOrder({
        limitPrice: '400',
        timeInForce: 'gtd',
        expireAt: new Date(Date.now() + 3_600_000).toISOString(),
      });
      await order.submit();
      await order.reaches('NEW');
      await order.change('replace', { replaceId: 'more', quantity: '20' });
      await waitFor('the reason', async () =>
        JSON.stringify(await order.read()).includes('cancel it and send another'),
      );
      expect(atVenue(order)).toMatchObject({ qty: '10', time_in_force: 'gtc' });
      atVenue(order)['status'] = 'rejected';
      await order.reaches('REJECTED');
    });

    test.concurrent('a quiet quote passes the gate, and an order that cannot be sent says what to send', async () => {
      const { front, anOrder, system } = stage;
      const agedBy = (ms: number) => ({ t: new Date(Date.now() - ms).toISOString() });
      front.quotes.set('BTC/USD', agedBy(8_064)).set('LTC/USD', agedBy(270_783)).set('AAPL', { ap: 0 });
      for (const [symbol, code] of Object.entries({ 'LTC/USD': 'STALE_AT_SOURCE', AAPL: 'NO_QUOTE' })) {
        const url = `${system.env['QUOTE_GATE_URL']}/v1/gate/${encodeURIComponent(symbol)}`;
        await waitFor(code, async () => (await (await fetch(url)).text()).includes(code));
        expect((await anOrder({ symbol }).submit()).body).toContain(code);
      }
      const unsent = {
        'send it as gtc, gtd or ioc': anOrder({ symbol: 'BTC/USD', timeInForce: 'day' }),
        'send the order with its key': anOrder({}, await system.client()),
      };
      for (const [advice, order] of Object.entries(unsent)) {
        await order.submit();
        expect((await order.reaches('REJECTED'))['rejectionReason']).toContain(advice);
        expect(order.posts()).toBe(0);
      }
    });
  });

  test('has the books of the ledger after those, with nothing set aside', () => expectSameBooks(stage));

  test('does not start with the keys of another account, and sends no waiting order', async () => {
    const { front, system, anOrder } = stage;
    const { accountId } = ledger;
    await stage.adapter().stop();
    const order = anOrder({ limitPrice: '400' });
    await order.submit();
    ledger.accountId = randomUUID();
    front.calls.length = 0;
    const { code, out } = await tekil(front, 'run alpaca-adapter', system.env);
    ledger.accountId = accountId;
    expect(out).toContain('the keys belong to another Alpaca account');
    expect([code, front.calls.map(({ path }) => path)]).toEqual([1, ['/v2/account']]);
  });

  test('books a fee once, also if it is read twice and after a restart', async () => {
    const fee = { id: 'fee-1', activity_type: 'CFEE', symbol: 'ETHUSD', qty: '-0.000195', net_amount: '0' };
    ledger.activities.push(fee, fee);
    await stage.restart();
    await waitFor('the fee', async () => (await stage.balances())['ETH']);
    const { USD: before } = await stage.balances();
    ledger.activities.push({ ...fee, id: 'taken-back', status: 'canceled' });
    // It is listed after the repetitions.
    ledger.activities.unshift({ id: 'fee-2', activity_type: 'FEE', net_amount: '-1' });
    await stage.restart();
    await waitFor('the second fee', async () => (await stage.balances())['USD'] !== before);
    expect(await stage.balances()).toEqual({ ETH: '-0.000195', USD: decimal(before!).minus('1').toFixed() });
    expect(await stage.setAside()).toEqual([]);
  });

  test('passes tekil adapter-check', () => passAdapterCheck(stage));

  test(
    'lets a cancel pass, and the rest of 100 orders expire, when the limit is nearly used up',
    async () => {
      expect(await sendBurst(stage, 100)).toBeLessThan(72);
    },
    2 * BURST_TIMEOUT_MS,
  );
});
