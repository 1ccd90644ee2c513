import { Closing } from './closing';
import { Desk } from './desk';
import { api, BRACKET } from './played-venues';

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
