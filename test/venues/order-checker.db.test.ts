import { silentLogger } from '../../src/platform/logger';
import { declarationsOf } from '../../src/venues/kit/adapter-options';
import { storeCommands, type IdentifiedCommand } from '../../src/venues/kit/journal-commands';
import { OpenChecks } from '../../src/venues/kit/open-checks';
import { createOrderChecker } from '../../src/venues/kit/order-checker';
import { ReportWriter } from '../../src/venues/kit/report-writer';
import { anIdentifiedCommand } from './venue-commands';
import { waitFor } from '../support/wait-for';
import { faults, journal } from './report-journal';

test("the venue is asked neither about an unknown order nor about another adapter's", async () => {
  const orderOf = (clientOrderId: string) => anIdentifiedCommand({ clientOrderId });
  await storeCommands(journal.lock, [
    { command: orderOf('foreign'), state: 'doubtful', isForeign: true },
    { command: orderOf('own'), state: 'doubtful', isForeign: false },
  ]);
  const asked: string[] = [];
  const sender = { check: ({ clientOrderId }: IdentifiedCommand) => void asked.push(clientOrderId) };
  const parts = { pool: journal.pool, sender, writer: { writeCheckAnswer: () => Promise.resolve() } };
  const logger = silentLogger();
  const warn = jest.spyOn(logger, 'warn');
  const checks = ['unknown', 'foreign', 'own'].map((clientOrderId) =>
    anIdentifiedCommand({ clientOrderId, command: 'STATUS_REQUEST', isCheck: true }),
  );
  createOrderChecker(parts, logger)(checks);
  await waitFor('the checks', () => asked.length > 0 || warn.mock.calls.length > 0);
  expect(asked).toEqual(['own']);
});

test('a status of an unknown order answers no check, and is set aside', async () => {
  const parts = {
    pool: journal.pool,
    declared: declarationsOf({ source: 'TEST' }),
    publisher: { wake: () => undefined },
    sender: { resend: jest.fn(), ask: jest.fn(), lastSentAtMs: () => -Infinity },
    checks: new OpenChecks(),
  };
  const writer = new ReportWriter(parts, silentLogger());
  const written = writer.write([{ id: 'unknown', type: 'STATUS', orderStatus: 'LIVE' }]);
  await writer.stop();
  expect(await faults()).toHaveLength(1);
  await written;
});
