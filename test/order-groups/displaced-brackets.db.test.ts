import { Desk } from './desk';
import { BRACKET } from './played-venues';

/** The bracket `g` holds 100. Another order sells some of it, and then the younger bracket `h` buys. */

let desk: Desk;
afterEach(() => desk.close());

async function setup(symbol?: string): Promise<void> {
  desk = await Desk.open({ symbol });
  await desk.enter(BRACKET);
  await desk.submit({ ...BRACKET, groupId: 'h' });
}

async function exits(): Promise<unknown> {
  await desk.rest();
  const sumOf = (role: string, groupId: string) =>
    Object.entries(desk.resting(role)).reduce(
      (sum, [id, size]) => sum + (id.startsWith(groupId) ? size : 0),
      0,
    );
  return {
    stops: [sumOf('stopLoss', 'g'), sumOf('stopLoss', 'h')],
    takeProfits: [sumOf('takeProfit', 'g'), sumOf('takeProfit', 'h')],
    attention: await desk.attention(),
  };
}

describe.each([true, false])('whether or not the groups plan before the purchase (%j)', (plans) => {
  test.each([
    [60, 100],
    [60, 30],
    [100, 100],
  ])(
    'a sale of %d is the loss of the older bracket, and the younger one keeps its %d',
    async (sold, bought) => {
      await setup();
      await desk.trade('sale', -sold);
      if (plans) await desk.rest();
      await desk.fill('h:entry:1', bought);
      const sizes = [100 - sold, bought];
      expect(await exits()).toEqual({ stops: sizes, takeProfits: sizes, attention: [] });
    },
  );

  test('the younger bracket has its whole stop if that of the older one was cancelled', async () => {
    await setup();
    await desk.cancel('g:sl:1');
    await desk.rest();
    await desk.trade('sale', -60);
    if (plans) await desk.rest();
    await desk.fill('h:entry:1');
    expect(await exits()).toEqual({ stops: [0, 100], takeProfits: [40, 100], attention: [] });
  });
});

test('the older bracket gets its quantity back if the sale is busted', async () => {
  await setup();
  const sale = await desk.trade('sale', -60);
  await desk.fill('h:entry:1');
  await desk.rest();
  await desk.amend(sale);
  expect(await exits()).toEqual({ stops: [100, 100], takeProfits: [100, 100], attention: [] });
});

test('the older bracket yields nothing that another purchase provides', async () => {
  await setup();
  await desk.trade('sale', -60);
  await desk.trade('purchase', 20);
  await desk.fill('h:entry:1');
  expect(await exits()).toEqual({ stops: [60, 100], takeProfits: [60, 100], attention: [] });
});

test('a sale after the purchase is the loss of the younger bracket', async () => {
  await setup();
  await desk.fill('h:entry:1');
  await desk.trade('sale', -60);
  expect(await exits()).toEqual({ stops: [100, 40], takeProfits: [100, 40], attention: [] });
});

test('the older bracket yields nothing while a stop of the client leaves the younger one no room', async () => {
  await setup();
  await desk.tekil.account.accepted({ symbol: 'ACME', side: 'sell', quantity: '1', stopPrice: '90' });
  await desk.serve();
  await desk.trade('sale', -60);
  await desk.fill('h:entry:1', 60);
  await desk.end('h:entry:1');
  expect(await exits()).toMatchObject({ stops: [100, 0], attention: [] });
});

test('the younger bracket grows only when the venue has made the older stop smaller', async () => {
  await setup();
  desk.stuck.silent.add('g:sl:1');
  await desk.trade('sale', -60);
  await desk.fill('h:entry:1');
  expect(await exits()).toMatchObject({ stops: [100, 40] });
  desk.stuck.silent.clear();
  expect(await exits()).toEqual({ stops: [40, 100], takeProfits: [40, 100], attention: [] });
});

test('the older bracket yields no lot of which the younger one could only take a part', async () => {
  await setup('LOTS');
  await desk.order('sale', -60);
  await desk.fill('sale', 3);
  await desk.fill('h:entry:1');
  await desk.fill('sale', 4);
  expect(await exits()).toMatchObject({ stops: [100, 90], attention: [] });
});

test('a younger bracket that has ended comes back, however long the older stop takes to shrink', async () => {
  await setup();
  desk.stuck.silent.add('g:sl:1');
  await desk.trade('sale', -100);
  await desk.fill('h:entry:1');
  for (let turn = 0; turn < 3; turn += 1) await desk.rest();
  desk.stuck.silent.clear();
  expect(await exits()).toEqual({ stops: [0, 100], takeProfits: [0, 100], attention: [] });
});
