import { Desk } from './desk';
import { BRACKET, OCO, SHORT } from './played-venues';
import { walkSales } from './random-sales';

let desk: Desk;
const open = async (options?: Parameters<typeof Desk.open>[0]) => (desk = await Desk.open(options));
afterEach(() => desk.close());

/** Lets everything come to rest, and returns the stops at the venue and the reasons for attention. */
async function outcome(): Promise<unknown[]> {
  await desk.rest();
  return [desk.resting(), await desk.attention()];
}

describe.each([
  ['buy', 1],
  ['sell', -1],
])('a trailing stop after a %s', (side, sign) => {
  const at = (gain: number): number => 100 + sign * gain;
  const stopLoss = { stopPrice: String(at(-5)), trailingDistance: '5' };
  const request = { ...BRACKET, side, quantity: '10', stopLoss, takeProfit: undefined };

  test('that the venue will not enlarge keeps trailing, and gets a second part that trails with it', async () => {
    (await open()).refusesGrowth = true;
    await desk.enter(request, 4);
    await desk.fill('g:entry:1');
    for (const gain of [10, 20]) {
      await desk.quote(at(gain));
      expect(await desk.stopPrices()).toEqual([String(at(gain - 5))]);
      await desk.wait();
    }
    expect(await outcome()).toEqual([{ 'g:sl:1': 4, 'g:sl:2': 6 }, []]);
    await desk.quote(at(30));
    expect(await desk.stopPrices()).toEqual([String(at(25)), String(at(25))]);
    await desk.trade('sale', -sign * 7);
    expect(await outcome()).toEqual([{ 'g:sl:2': 3 }, []]);
    await desk.quote(at(40));
    expect(await desk.stopPrices()).toEqual([String(at(35))]);
  });

  test('keeps its price in a successor, although its second part has ended further back', async () => {
    (await open()).refusesGrowth = true;
    await desk.enter(request, 4);
    await desk.fill('g:entry:1');
    for (const step of ['rest', 'wait', 'wait'] as const) await desk[step]();
    await desk.trade('sale', -sign * 6);
    for (const gain of [30, 26]) await desk.quote(at(gain));
    desk.faults.rejectsReplace = 1;
    await desk.trade('another', -sign);
    expect([await outcome(), await desk.stopPrices()]).toEqual([[{ 'g:sl:3': 3 }, []], [String(at(25))]]);
  });

  test('needs attention once it has failed to follow for long, until its next move', async () => {
    await (await open()).enter(request, 4);
    desk.faults.rejectsReplace = 100;
    for (const gain of [10, 25]) await desk.quote(at(gain));
    expect(await desk.attention()).toEqual([]);
    await desk.quote(at(0));
    await desk.wait();
    expect(await desk.attention()).toEqual(['stop_stuck']);
    desk.faults.rejectsReplace = 0;
    await desk.fill('g:entry:1');
    expect(await outcome()).toEqual([{ 'g:sl:1': 10 }, ['stop_stuck']]);
    await desk.quote(at(26));
    expect([await desk.stopPrices(), await desk.attention()]).toEqual([[String(at(21))], []]);
  });
});

test.each([
  ['buy', { stopPrice: '90' }, '85', '95', ['stop_unworkable']],
  ['sell', { stopPrice: '110.0' }, '115', '105', ['stop_unworkable']],
  ['buy', { stopPrice: '90' }, '85', '101', []],
  ['buy', { stopPrice: '90', type: 'limit', limitPrice: '92' }, '85', '95', []],
  ['buy', { stopPrice: '105', type: 'limit', limitPrice: '94' }, '95', '110', ['stop_unworkable']],
])(
  'at 100, a %s with %j and exits at %s and %s has the attention %j',
  async (side, terms, stopPrice, limitPrice, reasons) => {
    const entry = { type: 'market', timeInForce: 'gtc', ...terms };
    await open();
    expect(
      await desk.submit({ ...BRACKET, side, entry, stopLoss: { stopPrice }, takeProfit: { limitPrice } }),
    ).toBe(201);
    expect(await desk.attention()).toEqual(reasons);
    await desk.fill('g:entry:1');
    expect(await outcome()).toEqual([{ 'g:sl:1': 100 }, reasons]);
  },
);

test('an entry that is moved beyond its take profit needs attention', async () => {
  await (await open()).submit({ ...BRACKET, takeProfit: { limitPrice: '101' } });
  await desk.tekil.post('/v1/orders/g:entry:1/replace', { replaceId: 'r', limitPrice: '102' });
  expect(await outcome()).toEqual([{}, ['stop_unworkable']]);
});

describe('a stop that buys in a cash account', () => {
  test('needs attention while the proceeds and the free balance do not cover it', async () => {
    await (await open({ symbol: 'COIN', cash: 499 })).transfer(200, 'COIN');
    expect(await desk.submit({ ...BRACKET, ...SHORT })).toBe(201);
    expect(await desk.attention()).toEqual(['stop_unfunded']);
    await desk.fill('g:entry:1');
    expect(await outcome()).toEqual([{ 'g:sl:1': 100 }, ['stop_unfunded']]);
    await desk.transfer(1);
    expect(await outcome()).toEqual([{ 'g:sl:1': 100 }, []]);
    await desk.submit({ ...BRACKET, ...SHORT, groupId: 'h' });
    expect([await outcome(), (await desk.tekil.read()).attention]).toEqual([
      [{ 'g:sl:1': 100 }, ['stop_unfunded']],
      null,
    ]);
  });

  test('is paid for or needs attention in a random run', async () => {
    const { told, due } = await walkSales(1);
    expect([told, new Set(due).size]).toEqual([due, 2]);
  });
});

describe.each([
  ['sell', 1, {}],
  ['buy', -1, SHORT],
])('a cancel of all orders that %s', (side, sign, terms) => {
  const cancelAll = () => desk.tekil.post('/v1/cancel-all', { cancelId: 'c', side });

  test('leaves no exit if the stop is not acknowledged yet', async () => {
    await (await open()).trade('first', sign * 100);
    await desk.tekil.submit({ ...OCO, ...terms });
    await cancelAll();
    expect([await outcome(), desk.resting('takeProfit')]).toEqual([[{}, []], {}]);
    expect((await desk.tekil.read()).status).toBe('CANCELLED');
  });

  test('reaches exits that are still to be placed, but not those of a later fill', async () => {
    await open();
    for (const groupId of ['g', 'h']) await desk.submit({ ...BRACKET, ...terms, groupId });
    await desk.fill('g:entry:1');
    await cancelAll();
    await desk.fill('h:entry:1');
    expect([await outcome(), desk.resting('takeProfit')]).toEqual([
      [{ 'h:sl:1': 100 }, []],
      { 'h:tp:1': 100 },
    ]);
  });

  test('spares a bracket whose position another order has closed', async () => {
    await (await open()).enter({ ...BRACKET, ...terms }, 40);
    await desk.trade('sale', -sign * 40);
    await desk.rest();
    await cancelAll();
    await desk.rest();
    expect(desk.resting('entry')).toEqual({ 'g:entry:1': 60 });
    await desk.fill('g:entry:1');
    expect(await outcome()).toEqual([{ 'g:sl:2': 60 }, []]);
  });

  test('spares the working entry of a bracket without a stop', async () => {
    await (await open()).enter({ ...BRACKET, ...terms, stopLoss: undefined }, 40);
    await cancelAll();
    await desk.rest();
    expect([desk.resting('entry'), desk.resting('takeProfit')]).toEqual([{ 'g:entry:1': 60 }, {}]);
  });
});
