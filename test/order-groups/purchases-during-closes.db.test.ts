import { seeded } from '../support/seeded';
import { Closing } from './closing';
import { Desk } from './desk';
import { api, BRACKET } from './played-venues';
import { tradeDuringClose } from './random-closes';

let desk: Desk;
beforeEach(async () => {
  desk = await Desk.open();
  await desk.enter(BRACKET);
});
afterEach(async () => {
  await desk.close();
  await api.pool.query('delete from position_closes');
});

describe.each([
  ['a plain order', () => desk.trade('more', 20), []],
  ['a bracket', () => desk.enter({ ...BRACKET, groupId: 'h' }, 20), [20]],
])('after %s has bought more during the close', (_, buy, laterExits) => {
  test('only the take profit of what is being closed makes room', async () => {
    const closing = new Closing(desk, { quantity: '40' });
    await closing.send();
    await buy();
    await desk.rest();
    expect(Object.values(desk.resting('takeProfit'))).toEqual([60, ...laterExits]);
    expect(Object.values(desk.resting())).toEqual([100, ...laterExits]);
    expect((await closing.finish()).status).toBe('DONE');
  });

  test('the stop stays if the venue rejects the cancels of the take profit', async () => {
    const closing = new Closing(desk);
    desk.stuck.uncancellable.add('g:tp:1');
    await closing.send();
    await buy();
    await closing.step();
    expect(desk.resting()).toMatchObject({ 'g:sl:1': 100 });
    expect((await closing.send()).reason).toBe('the venue does not cancel g:tp:1');
  });
});

test('a take profit shrinks again if a purchase leaves it less room', async () => {
  const closing = new Closing(desk, { quantity: '120' });
  await desk.trade('plain', 100);
  await closing.send();
  await desk.rest();
  expect(await desk.submit({ ...BRACKET, groupId: 'h', entry: undefined, quantity: '50' })).toBe(201);
  await desk.trade('more', 1);
  expect([(await closing.finish()).status, desk.held]).toEqual(['DONE', 81]);
});

test('a take profit makes room only once for an announced fill', async () => {
  const closing = new Closing(desk, { quantity: '70' });
  await closing.send();
  await desk.trade('more', 20);
  await desk.fill('g:sl:1', 10, true);
  await desk.end('g:sl:1');
  await desk.rest();
  expect(desk.resting('takeProfit')).toEqual({ 'g:tp:1': 30 });
});

describe.each([true, false])('whether or not the groups plan before the purchase (%j)', (plans) => {
  test.each([
    ['waits', () => Promise.resolve(), 40],
    ['sells', (closing: Closing) => closing.step(), 20],
  ])('a sale while the close %s is the loss of the older bracket', async (_, advance, kept) => {
    await desk.submit({ ...BRACKET, groupId: 'h' });
    const closing = new Closing(desk, { quantity: '20' });
    await closing.send();
    await advance(closing);
    await desk.trade('sale', -60);
    if (plans) await desk.rest();
    await desk.fill('h:entry:1');
    await desk.rest();
    expect(desk.resting()).toEqual({ 'g:sl:1': kept, 'h:sl:1': 100 });
    expect(desk.resting('takeProfit')).toEqual({ 'g:tp:1': kept, 'h:tp:1': 100 });
    expect([(await closing.finish()).status, desk.held]).toEqual(['DONE', kept + 100]);
  });
});

test.each([3, 4, 6, 16])(
  'the exits fit the position after random trades during a close, with the seed %d',
  async (seed) => {
    expect(await tradeDuringClose(desk, seeded(seed))).toBe('DONE');
  },
);
