import { sendToVenue } from '../../activities/order-lifecycle';
import type { ActivityDependencies } from '../../activities/dependencies';
import { importInstruments } from '../../src/db/trading/instruments';
import { createTermsFinder } from '../../src/db/trading/terms-finder';
import { TESTER } from '../support/author';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { aCommand } from '../venues/venue-commands';
import { anInstrument, FULL } from './funded-account';

let database: TestDatabase;
beforeAll(async () => {
  database = await createTestDatabase();
  const instruments = [anInstrument('PENCE', { ...FULL, multiplier: '0.01' }), anInstrument('PLAIN', {})];
  await importInstruments(database.pool, instruments, TESTER);
});
afterAll(() => database.drop());

test.each([
  ['PENCE', { baseCurrency: 'PENCE', quoteCurrency: 'USD', multiplier: '0.01' }],
  ['PLAIN', { baseCurrency: 'PLAIN', quoteCurrency: 'USD' }],
  ['OTHER', undefined],
])(
  'a new order of %s has its terms beside the command, whose fields stay as released',
  async (symbol, terms) => {
    const publishCommand = jest.fn();
    const deps: Partial<ActivityDependencies> = {
      publishCommand,
      findInstruments: () => Promise.resolve({}),
      findTerms: createTermsFinder(database.pool),
    };
    await sendToVenue(deps as ActivityDependencies, aCommand({ symbol }));
    expect(publishCommand.mock.calls).toEqual([[aCommand({ symbol }), {}, undefined, terms]]);
  },
);
