import { Desk, type Trade } from './desk';
import { BRACKET, OCO, SHORT } from './played-venues';

let desk: Desk;
const open = async (options?: Parameters<typeof Desk.open>[0]) => (desk = await Desk.open(options));
afterEach(() => desk.close());

/** Lets everything come to rest, and returns the stops at the venue and the reasons for attention. */
async function outcome(): Promise<unknown[]> {
  await desk.rest();
  return [desk.resting(), await desk.attention()];
}

/** An order of 200 has filled 100, which exits without an entry protect. */
async function setup(sign = 1): Promise<Trade> {
  await (await open()).order('first', sign * 200);
  const trade = await desk.fill('first', 100);
  expect(await desk.submit({ ...OCO, ...(sign > 0 ? {} : SHORT) })).toBe(201);
  await desk.rest();
  return trade;
}

test.each([
  [1, 0, 'g:sl:2'],
  [-1, 0, 'g:sl:2'],
  [1, 60, 'g:sl:1'],
])(
  'exits come back when a fill (sign %d) is corrected to %d and the rest is booked again',
  async (sign, left, stop) => {
    const trade = await setup(sign);
    await desk.amend(trade, left);
    expect(await outcome()).toEqual([left === 0 ? {} : { [stop]: left }, []]);
    await desk.fill('first', 100 - left);
    expect(await desk.attention()).toEqual(['unprotected']);
    expect(await outcome()).toEqual([{ [stop]: 100 }, []]);
  },
);

test('exits stay, and are still checked, if the new fill arrives before the bust', async () => {
  const trade = await setup();
  await desk.fill('first', 100);
  await desk.amend(trade);
  expect(await outcome()).toEqual([{ 'g:sl:1': 100 }, []]);
  await desk.end('g:sl:1');
  expect(await desk.attention()).toEqual(['unprotected']);
});

test('exits come back after each bust, also of a fill from long before them', async () => {
  let trade = await setup();
  const { pool, accountId } = desk.tekil;
  await pool.query(`update fills set booked_at = booked_at - interval '1 day' where account_id = $1`, [
    accountId,
  ]);
  for (const stop of ['g:sl:2', 'g:sl:3']) {
    await desk.amend(trade);
    await desk.rest();
    trade = await desk.fill('first', 100);
    expect(await outcome()).toEqual([{ [stop]: 100 }, []]);
  }
});

test('what was sold before a bust does not come back with the order that was busted', async () => {
  const trade = await setup();
  await desk.trade('sale', -60);
  await desk.amend(trade);
  await desk.rest();
  await desk.fill('first', 200);
  expect(await outcome()).toEqual([{ 'g:sl:2': 40 }, []]);
});

test('a sale after a harmless bust is still a sale', async () => {
  await setup();
  await desk.amend(await desk.fill('first', 50));
  await desk.trade('sale', -60);
  await desk.rest();
  await desk.fill('first', 60);
  expect(await outcome()).toEqual([{ 'g:sl:1': 40 }, []]);
});

test('a position that another order brings back needs attention until the group is cancelled', async () => {
  const trade = await setup();
  await desk.amend(trade);
  await desk.rest();
  await desk.trade('second', 100);
  expect(await outcome()).toEqual([{}, ['unprotected']]);
  await desk.tekil.post('/v1/order-groups/g/cancel');
  await desk.fill('first', 100);
  expect(await outcome()).toEqual([{}, []]);
});

test('neither a second bracket nor a second venue makes up for a bust', async () => {
  const trade = await setup();
  await desk.amend(trade);
  await desk.rest();
  await desk.enter({ ...BRACKET, groupId: 'h' });
  await desk.tekil.hold(100, 'b');
  expect(await outcome()).toEqual([{ 'h:sl:1': 100 }, []]);
  await desk.fill('first', 100);
  expect(await outcome()).toEqual([{ 'g:sl:2': 100, 'h:sl:1': 100 }, []]);
});

test('of two groups on a busted fill, the older one comes back first', async () => {
  await (await open()).order('first', 200);
  const trade = await desk.fill('first', 100);
  for (const groupId of ['g', 'h']) await desk.submit({ ...OCO, groupId, quantity: '50' });
  await desk.amend(trade);
  await desk.rest();
  await desk.fill('first', 70);
  expect(await outcome()).toEqual([{ 'g:sl:2': 50, 'h:sl:2': 20 }, []]);
});

test('a bust of a fill from before a split counts in the new units', async () => {
  await (await open()).order('first', 200);
  const trade = await desk.fill('first', 50);
  await desk.end('first');
  await desk.tekil.account.adjust({ kind: 'SPLIT', symbol: 'ACME', ratio: '2:1' });
  expect(await desk.submit(OCO)).toBe(201);
  await desk.amend(trade);
  await desk.rest();
  await desk.trade('second', 100);
  await outcome();
  expect((await desk.tekil.read()).unprotectedQuantity).toBe('100');
});

test.each([
  ['first', [{ 'g:sl:2': 40 }, []]],
  ['second', [{}, ['unprotected']]],
])('a bust that leaves the account short is made up for in pieces by the %s order', async (id, expected) => {
  const trade = await setup();
  await desk.order('second', 100);
  await desk.trade('sale', -60);
  await desk.amend(trade);
  await desk.rest();
  for (const quantity of [60, 40]) await desk.fill(id, quantity);
  expect(await outcome()).toEqual(expected);
});

test.each([
  ['after', 100, []],
  ['before', 100, []],
  ['after', 60, [40]],
  ['after', 1, [99]],
])(
  'a fill that is entered again with its first time, %s its bust, does not undo a sale of %d',
  async (arrival, sold, stops) => {
    const trade = await setup();
    await desk.trade('sale', -sold);
    await desk.rest();
    await desk.trade('second', sold);
    if (arrival === 'before') await desk.enterAgain(trade, 100);
    await desk.amend(trade);
    await desk.rest();
    if (arrival === 'after') await desk.enterAgain(trade, 100);
    await desk.rest();
    expect([Object.values(desk.resting()), await desk.attention()]).toEqual([stops, []]);
  },
);

test('exits come back if one part of a busted fill is entered again with its first time', async () => {
  const trade = await setup();
  await desk.amend(trade);
  await desk.rest();
  await desk.enterAgain(trade, 40);
  expect(await outcome()).toEqual([{ 'g:sl:2': 40 }, []]);
  await desk.fill('first', 60);
  expect(await desk.attention()).toEqual(['unprotected']);
  expect(await outcome()).toEqual([{ 'g:sl:2': 100 }, []]);
});

test.each([60, 50])('a second correction, to %d, does not undo a sale after the first', async (quantity) => {
  const trade = await setup();
  await desk.amend(trade, 60);
  await desk.trade('sale', -60);
  await desk.rest();
  await desk.trade('second', 60);
  await desk.amend(trade, quantity);
  expect(await outcome()).toEqual([{}, ['unprotected']]);
});
