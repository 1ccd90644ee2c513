import { findNight } from '../../src/db/nights/night-state';
import { importInstruments } from '../../src/db/trading/instruments';
import { anInstrument, PROFIT } from '../money/funded-account';
import { TESTER } from '../support/author';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { at, Broker, MON, RATES, THU } from './broker';

let database: TestDatabase;
let broker: Broker;

beforeEach(async () => {
  database = await createTestDatabase();
  broker = await Broker.open(database.pool);
});
afterEach(() => database.drop());

const EURUSD = RATES[0]!;
const notesOf = async (...given: Parameters<Broker['rates']>) => (await broker.rates(...given)).notes.join();

test('an import says whose swaps it leaves as they are', async () => {
  const [rate, free, ofPlan] = [
    { ...EURUSD, symbol: 'GBPUSD' },
    { long: '0', short: '0' },
    { plan: 'retail' },
  ];
  await (await broker.client()).trade('GBPUSD', '1000', '1.25', at(MON));
  expect(await notesOf([rate], ofPlan)).toBe('');
  await (await broker.client('unchecked')).trade('GBPUSD', '1000', '1.25', at(MON));
  expect(await notesOf([rate], ofPlan)).toContain('outside the plan retail hold GBPUSD without a rate');
  await broker.night(MON);
  expect((await findNight(database.pool, MON)).withoutRate).toEqual(['GBPUSD']);
  expect(await notesOf([rate])).toBe("a plan's own rate still counts for GBPUSD in retail");
  expect(await notesOf([free], ofPlan)).toContain('retail is not swap-free: its own rates for GBPUSD');
  expect(await notesOf([free, { ...rate, ...free }], ofPlan)).not.toContain('still count');
});

test('an import says whose swaps it ends or sets to zero', async () => {
  const free = { long: '0', short: '0' };
  expect(await notesOf([{ ...EURUSD, short: '0' }, { symbol: 'US500', ...free }, RATES[3]!])).toBe(
    'this sets the swaps of all accounts to zero for EURUSD (short), US500',
  );
  expect(await notesOf([{ symbol: 'ACME', ...free }], { plan: 'retail' })).toBe(
    'this sets the swaps of the plan retail to zero for ACME',
  );
  expect(await notesOf([free], { plan: 'retail' })).toContain(
    'ends the swaps of the plan retail in all symbols',
  );
});

test('an import says how long another triple day makes the week', async () => {
  expect(await notesOf([{ ...EURUSD, long: '-8' }], { from: THU })).toBe('');
  expect(await notesOf([{ ...EURUSD, tripleDay: undefined }], { from: THU })).toContain(
    `EURUSD from Wed to none (the week of ${MON} counts 9 days)`,
  );
});

test('a closing price can be negative, unless it converts a currency in use', async () => {
  await importInstruments(database.pool, [anInstrument('OIL', { ...PROFIT, baseCurrency: 'WTI' })], TESTER);
  await broker.rates([{ symbol: 'OIL', long: '-10', short: '0', daysPerYear: 360 }]);
  const client = await broker.client();
  await client.trade('OIL', '100', '10', at(MON));
  await broker.night(MON);
  await broker.givePrices(MON, { OIL: '-36' });
  await broker.run();
  expect(await client.amounts()).toEqual(['-1']);
  await client.deposit('1', 'BTC', at(MON));
  await expect(broker.givePrices(MON, { BTCUSD: '-1' })).rejects.toThrow('must be above 0');
});
