import { silentLogger } from '../../src/platform/logger';
import { orderStateOf, type VenueAdapterOptions, type VenueReport } from '../../src/venues/kit';
import { declarationsOf } from '../../src/venues/kit/adapter-options';
import { readHistory, readOpenOrders } from '../../src/venues/kit/journal';
import { storeCommands, type CommandState } from '../../src/venues/kit/journal-commands';
import type { OpenChecks } from '../../src/venues/kit/open-checks';
import { openJournal, type OpenJournal } from '../../src/venues/kit/open-journal';
import { ReportWriter } from '../../src/venues/kit/report-writer';
import { createEmptyDatabase, type TestDatabase } from '../support/test-database';
import { anIdentifiedCommand } from './venue-commands';

/** Each test of a file that imports this has an empty journal, and a writer for its reports. */

let database: TestDatabase;
export let journal: OpenJournal;
const writers: ReportWriter[] = [];

beforeAll(async () => {
  database = await createEmptyDatabase();
  journal = await openJournal(
    { databaseUrl: database.url, schema: 'venue', onFatal: () => undefined },
    silentLogger(),
  );
});
afterEach(async () => {
  for (const writer of writers.splice(0)) await writer.stop();
  await journal.pool.query('delete from reports; delete from orders; delete from outgoing');
});
afterAll(async () => {
  await journal.close();
  await database.drop();
});

const sendBy = '2020-03-14T09:27:00Z';
export const SEND_BY_MS = Date.parse(sendBy);
export const { id } = anIdentifiedCommand();
export const NEW = { id, type: 'NEW' };
export const fill = (executionId: string, quantity: string, cumulativeQuantity?: string) => ({
  id,
  type: 'FILL',
  executionId,
  quantity,
  price: '1.08',
  cumulativeQuantity,
});
export const bust = (refExecutionId: string) => ({ id, type: 'BUST', executionId: 'bust', refExecutionId });
export const status = (orderStatus: string, cumulativeQuantity?: string) => ({
  id,
  type: 'STATUS',
  orderStatus,
  cumulativeQuantity,
});

export type Situation = Partial<VenueAdapterOptions> & { state?: CommandState; sentAtMs?: number };

/** A journal with an order to buy 10 and an open question about it. */
export async function setup(
  { state = 'doubtful', sentAtMs = -Infinity, ...options }: Situation = {},
  checks?: Pick<OpenChecks, 'take'>,
) {
  await storeCommands(journal.lock, [
    { command: anIdentifiedCommand({ sendBy }), state, isForeign: false },
    { command: anIdentifiedCommand({ command: 'STATUS_REQUEST' }), state: 'sent', isForeign: false },
  ]);
  const [resend, ask] = [jest.fn(), jest.fn()];
  const parts = {
    pool: journal.pool,
    declared: declarationsOf({ source: 'TEST', ...options }),
    publisher: { wake: () => undefined },
    sender: { resend, ask, lastSentAtMs: () => sentAtMs },
    ...(checks && { checks }),
  };
  const startWriter = () => writers[writers.push(new ReportWriter(parts, silentLogger())) - 1]!;
  const writer = startWriter();
  const isDisputed = async () =>
    (await journal.pool.query('select from orders where disputed_at is not null')).rowCount === 1;
  /** Restarts the writer after some time, and waits for its check of the disputes. */
  const pass = async (seconds: number) => {
    await writers.at(-1)!.stop();
    await journal.pool.query(`update orders set disputed_at = disputed_at - interval '${seconds} seconds'`);
    await startWriter().stop();
    startWriter();
  };
  return {
    writer,
    ...{ resend, ask, pass },
    report: (...reports: unknown[]) => writers.at(-1)!.write(reports as VenueReport[]),
    /** Lets the times pass that missing reports and the venue's answer have. */
    passGrace: async () => {
      while (await isDisputed()) await pass(60);
    },
  };
}

export async function outgoing(type: string) {
  const { rows } = await journal.pool.query<{ event: Record<string, string> }>(
    'select event from outgoing order by number',
  );
  return rows.map(({ event }) => event).filter((event) => event['type'] === type);
}
export const faults = async () => (await outgoing('SET_ASIDE')).map(({ fault }) => fault);
export const filled = async () => orderStateOf(await readHistory(journal.pool, id)).filled.toFixed();
export const isOpen = async () => (await readOpenOrders(journal.pool)).length === 1;
export const containing = (text: string) => expect.stringContaining(text) as string;
