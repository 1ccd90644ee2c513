import { Desk } from './desk';
import { BRACKET } from './played-venues';

let desk: Desk;
const open = async (options?: Parameters<typeof Desk.open>[0]) => (desk = await Desk.open(options));
afterEach(() => desk.close());

test('the first stop of a second bracket leaves out a fee in the base currency', async () => {
  await (await open({ symbol: 'COIN', cash: 100_000 })).enter(BRACKET);
  await desk.submit({ ...BRACKET, groupId: 'h' });
  await desk.fill('h:entry:1');
  await desk.charge(1);
  await desk.plan();
  await desk.serve();
  expect(desk.resting()).toEqual({ 'g:sl:1': 100, 'h:sl:1': 99 });
});

test('exits without a fill have not closed too much if the entry is corrected after a sale', async () => {
  const { read } = (await open()).tekil;
  await desk.submit(BRACKET);
  const entry = await desk.fill('g:entry:1');
  await desk.rest();
  await desk.trade('sale', -60);
  await desk.rest();
  await desk.amend(entry, 50);
  await desk.rest();
  expect(await read()).toMatchObject({ status: 'DONE', openQuantity: '0', attention: null });
});
