import { startFixHarness } from './fix-harness';
import { MARKET_PRICE, STANDARD, startMarket } from './fix-market';
import { fixEngine } from './fix-venues';
import { aCommand } from './venue-commands';
import { waitFor } from '../support/wait-for';

const stops: (() => Promise<unknown>)[] = [];
// The first run in a checkout downloads the engine.
beforeAll(fixEngine, 300_000);
afterAll(async () => {
  for (const stop of stops.toReversed()) await stop();
});

test('orders are filled, charged, replaced and cancelled over FIX', async () => {
  const market = await startMarket(STANDARD);
  stops.push(market.stop);
  const tekil = await startFixHarness(market.port, {});
  stops.push(tekil.stop);

  const instrument = { name: 'EUR/USD', unit: '10' };
  const filled = aCommand({ clientOrderId: 'filled', type: 'market' });
  await tekil.sendNamed(filled, instrument);
  expect(await tekil.waitForType(filled, 'FILL')).toMatchObject({
    ...{ symbol: 'EURUSD', quantity: '10', price: MARKET_PRICE },
  });
  const sentTerms = () => [55, 38].map((tag) => market.received.at(-1)?.get(tag));
  expect(sentTerms()).toEqual(['EUR/USD', '1']);

  const resting = aCommand({ clientOrderId: 'resting' });
  await tekil.sendNamed(resting, instrument, { baseCurrency: 'EUR', quoteCurrency: 'USD', multiplier: '2' });
  await tekil.waitForType(resting, 'NEW');
  // Without the name, as a worker of an earlier version sends it.
  await tekil.send({ ...resting, command: 'REPLACE', quantity: '20' });
  expect(await tekil.waitForType(resting, 'REPLACED')).toMatchObject({ attempt: 1 });
  expect(sentTerms()).toEqual(['EUR/USD', '2']);

  // The venue refuses a message that it can't read, and names only its number.
  market.isMute = true;
  await tekil.send({ ...resting, command: 'REPLACE', attempt: 2, quantity: '30' });
  const unread = await waitFor('the message', () => market.received.find((each) => each.get(38) === '3'));
  market.send('3', `45=${unread.get(34)}|58=bad tag`);
  expect(await tekil.waitForType(resting, 'REPLACE_REJECTED')).toMatchObject({ attempt: 2 });

  const trade = `11=${String(unread.get(41))}|150=F|39=1|17=T|32=1|31=1.08|14=1`;
  market.send('8', `${trade}|12=2.5|13=3|15=USD|136=2|137=0.1|139=4|137=0.01|139=1|891=2`);
  const fees = await tekil.topics.read(tekil.topics.names.movements, 3);
  const { executionId, accountId } = await tekil.waitForType(resting, 'FILL');
  expect(fees.map(({ value }) => JSON.parse(String(value)) as unknown)).toMatchObject(
    ['-2.5', '-0.1', '-0.216'].map((amount) => ({
      kind: 'FEE',
      accountId,
      executionId,
      amount,
      currency: 'USD',
    })),
  );

  market.isMute = false;
  await tekil.send({ ...resting, command: 'CANCEL' });
  await tekil.waitForType(resting, 'CANCELLED');
  expect(await tekil.adapter.backlog()).toMatchObject({ setAside: 0 });
});
