import { movementEvent } from '../../src/contracts/movement-event';
import { setAsideReport } from '../../src/contracts/set-aside-report';
import { decimal, ZERO } from '../../src/domain/decimal';
import { silentLogger } from '../../src/platform/logger';
import { orderStateOf, type IdentifiedCommand } from '../../src/venues/kit';
import { declarationsOf } from '../../src/venues/kit/adapter-options';
import { readHistory, readOutgoing } from '../../src/venues/kit/journal';
import { storeCommands } from '../../src/venues/kit/journal-commands';
import { openJournal, type OpenJournal } from '../../src/venues/kit/open-journal';
import { ReportWriter } from '../../src/venues/kit/report-writer';
import { createEmptyDatabase, type TestDatabase } from '../support/test-database';
import { anIdentifiedCommand } from './venue-commands';

/** A journal with one order, which is emptied before each test of the file that imports this. */

let database: TestDatabase;
export let journal: OpenJournal;
export let writer: ReportWriter;
export const { id } = anIdentifiedCommand();

beforeAll(async () => {
  database = await createEmptyDatabase();
  journal = await openJournal(
    { databaseUrl: database.url, schema: 'venue', onFatal: () => undefined },
    silentLogger(),
  );
  writer = aWriter({ reportsFees: true });
});
export function aWriter(options: object): ReportWriter {
  const parts = {
    publisher: { wake: jest.fn() },
    sender: { ask: jest.fn(), resend: jest.fn(), lastSentAtMs: () => 0 },
  };
  const declared = declarationsOf({ source: 'TEST', ...options });
  return new ReportWriter({ pool: journal.pool, declared, ...parts }, silentLogger());
}
export const storeOrder = (order: Partial<IdentifiedCommand> = {}) =>
  storeCommands(
    journal.lock,
    [anIdentifiedCommand(order), anIdentifiedCommand({ command: 'STATUS_REQUEST' })].map((command) => ({
      command,
      state: 'sent',
      isForeign: false,
    })),
  );
export async function resetJournal(order?: Partial<IdentifiedCommand>): Promise<void> {
  await journal.pool.query(
    'delete from reports; delete from orders; delete from outgoing; delete from outgoing_movements',
  );
  await storeOrder(order);
}
beforeEach(() => resetJournal());
afterAll(async () => {
  await writer.stop();
  await journal.close();
  await database.drop();
});

/** Each queued movement as `id revision amount currency`, or its fault. */
export async function queued(): Promise<string[]> {
  return (await readOutgoing(journal.pool, 'movements', 100)).map(({ event }) => {
    if ('fault' in event) return setAsideReport.parse(event).fault;
    const { movementId, revision, amount, currency } = movementEvent.parse(event);
    return `${movementId.replace('20260314:', '').replace(id, 'order')} ${revision} ${amount} ${currency}`;
  });
}
/** The sum of the last revision of each queued fee. */
export async function booked(currency = 'USD'): Promise<string> {
  const fees = (await queued()).map((line) => line.split(' '));
  const amounts = new Map(
    fees.map(([movementId, , amount = '', unit]) => [movementId, unit === currency ? decimal(amount) : ZERO]),
  );
  return [...amounts.values()].reduce((sum, amount) => sum.plus(amount), ZERO).toFixed();
}
export const filled = async () => orderStateOf(await readHistory(journal.pool, id)).filled.toFixed();
export const oneWith = (text: string): unknown[] => [expect.stringContaining(text)];
