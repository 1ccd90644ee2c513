import { registerVenues } from '../../src/db/venues/register-venues';
import { claimSources } from '../../src/db/venues/venue-sources';
import { changeVenue, recordVenueHealth } from '../../src/db/venues/venues';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { ClosingDesk, limit, WHOLE } from './closing-desk';
import { Market } from './market';

let database: TestDatabase;
let market: Market;
beforeAll(async () => {
  database = await createTestDatabase();
  await registerVenues(database.pool, ['b']);
  for (const venue of ['main', 'b']) await claimSources(database.pool, venue, [venue.toUpperCase()]);
});
beforeEach(async () => {
  await database.pool.query(`update venues set state = 'ACTIVE', is_up = null, checked_at = null`);
  market = await Market.open(database.pool);
});
afterAll(() => database.drop());

/** An account with 10,000 that holds these quantities of EURUSD at 1.1, after a fall to 1.04. */
async function setup(atMain: string, atB: string, price = '1.04') {
  const account = await market.account('10000', { venues: ['main', 'b'] });
  await account.trade('EURUSD', atMain, '1.1', 'main');
  await account.trade('EURUSD', atB, '1.1', 'b');
  await market.hold({ EURUSD: price });
  return account;
}

const halt = (venue: string) => changeVenue(market.pool, venue, { state: 'HALTED', reason: 'a test' }, 'ann');

test('each venue sells what it holds, the larger holding first', async () => {
  const account = await setup('80000', '120000');
  await market.closeOut();
  await account.report('close-out:EURUSD:1', 'FILL', { source: 'B', quantity: '120000', price: '1.04' });
  await market.closeOut();
  expect(await account.closingOrders()).toEqual([
    'close-out:EURUSD:1 sell 120000 b',
    'close-out:EURUSD:2 sell 80000 main',
  ]);
});

test('with a short holding at one venue, no more than the net position is sold', async () => {
  const account = await setup('-20000', '220000');
  await market.closeOut();
  expect(await account.closingOrders()).toEqual(['close-out:EURUSD:1 sell 200000 b']);
});

test.each([
  ['halted', () => halt('b')],
  ['down', () => recordVenueHealth(market.pool, 'b', false)],
])('a venue that is %s keeps its holding, and the other sells only its own', async (_, close) => {
  const account = await setup('80000', '120000');
  await close();
  await market.closeOut();
  await account.report('close-out:EURUSD:1', 'FILL', { source: 'MAIN', quantity: '80000', price: '1.04' });
  await market.closeOut();
  expect([await account.closingOrders(), (await account.margin()).obstacle]).toEqual([
    ['close-out:EURUSD:1 sell 80000 main'],
    'the venue b is closed',
  ]);
});

test('a buy at a silent venue is cancelled, and not waited for', async () => {
  const account = await market.account('10000', { venues: ['main', 'b'] });
  const desk = new ClosingDesk(market, account);
  await account.trade('EURUSD', '200000', '1.1', 'main');
  await desk.rest('buy', '1000', { side: 'buy', venue: 'b', ...limit('1') });
  await market.hold({ EURUSD: '1.04' });
  expect([await desk.round(), await account.cancelled()]).toEqual([[`${WHOLE} main`], ['buy']]);
});

test('a sell at the venue with the opposite holding is cancelled, and counts until it ends', async () => {
  const account = await setup('-20000', '220000', '1.1');
  const desk = new ClosingDesk(market, account);
  await desk.rest('sell', '30000', { venue: 'main', ...limit('1.2') });
  await market.hold({ EURUSD: '1.04' });
  expect([await desk.round(), await account.cancelled()]).toEqual([[], ['sell']]);
  expect(await desk.laterRound()).toEqual(['close-out:EURUSD:1 sell 170000 b']);
});

test('a silent venue holds up the other for the time of a step', async () => {
  const desk = new ClosingDesk(market, await setup('80000', '120000'));
  await desk.round();
  expect(await desk.round()).toHaveLength(1);
  await desk.laterRound();
  expect(await desk.laterRound()).toEqual([
    'close-out:EURUSD:1 sell 120000 b',
    'close-out:EURUSD:2 sell 80000 main',
  ]);
});
