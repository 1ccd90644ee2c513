import { randomUUID } from 'node:crypto';
import { firstRow } from '../../src/db/pool';
import { openStatement } from '../../src/files/statements/statement-file';
import { anAcceptedOrder, anExecutionOf, applyTo, keyOf } from '../support/orders';
import { fileOf } from './read-exports';
import { adoptByTwo, database, importLines, PERIOD, recheck } from './statements';

/** Trades without an execution id, on the days when clocks change. */

async function stated(timeZone: string, times: readonly string[]) {
  const source = randomUUID();
  const order = await anAcceptedOrder(database.pool, { quantity: '100' });
  const key = keyOf(order);
  const rows = times.map((time) => `${time},${key.accountId},EURUSD,buy,10,1.1`);
  const { lines } = await openStatement(fileOf(['Time,Account,Symbol,Side,Qty,Price', ...rows].join('\n')), {
    timeZone,
  });
  const terms = { source, quantity: '10', price: '1.1' };
  const position = {
    text: 'select trim_scale(quantity) as held from positions where account_id = $1',
    values: [key.accountId],
  };
  return {
    key,
    fill: (executedAt: string) =>
      applyTo(database.pool, order, anExecutionOf(order, 'FILL', { ...terms, executedAt })),
    importFile: () => importLines(source, [], { ...PERIOD, lines }),
    open: () => recheck(source),
    held: async () => (await firstRow<{ held: string }>(database.pool, position))?.held,
  };
}

test.each<[string, string, string[], number]>([
  ['Europe/Amsterdam', '2026-10-25 02:10:07', ['2026-10-25T00:10:07Z'], 0],
  ['Europe/Amsterdam', '2026-10-25 02:10:07', ['2026-10-25T01:10:08.5Z'], 0],
  ['Europe/Amsterdam', '2026-10-25 02:10', ['2026-10-25T01:10:45Z'], 0],
  ['Europe/Amsterdam', '2026-10-25 02:10:07', ['2026-10-25T00:10:07Z', '2026-10-25T01:10:07Z'], 0],
  ['Europe/Amsterdam', '2026-10-25 02:10:07', ['2026-10-25T00:40:07Z'], 2],
  ['Europe/Amsterdam', '2026-10-25 01:10:07', ['2026-10-25T00:10:07Z'], 2],
  ['Europe/Amsterdam', '2026-10-25 02:10:07 CEST', ['2026-10-25T01:10:07Z'], 2],
  ['America/New_York+7', '2026-11-01 08:30:07', ['2026-11-01T06:30:07Z'], 0],
  ['Europe/Amsterdam', '2026-10-25', ['2026-10-25T22:59:00Z'], 0],
  ['Europe/Amsterdam', '2026-10-25 00:00:00', ['2026-10-25T22:59:00Z'], 0],
  ['Europe/Amsterdam', '2026-03-29', ['2026-03-29T22:30:00Z'], 2],
  ['Africa/Cairo', '2026-04-24', ['2026-04-23T22:00:00Z', '2026-04-24T20:59:00Z'], 0],
  ['Africa/Cairo', '2026-04-24', ['2026-04-23T21:30:00Z'], 2],
  ['America/Santiago', '2026-09-06 00:00', ['2026-09-06T04:00:00Z'], 0],
  ['America/Havana', '2026-11-01', ['2026-11-01T04:30:00Z', '2026-11-02T04:30:00Z'], 0],
])('in %s, %s and fills at %j leave %i breaks', async (zone, time, fills, breaks) => {
  const { fill, importFile, open } = await stated(
    zone,
    fills.map(() => time),
  );
  for (const executedAt of fills) await fill(executedAt);
  await importFile();
  expect(await open()).toHaveLength(breaks);
});

test("an adopted trade gives way to the venue's report of the second moment, and to none in between", async () => {
  const { key, fill, importFile, open, held } = await stated('Europe/Amsterdam', ['2026-10-25 02:10:07']);
  await importFile();
  await adoptByTwo((await open())[0]!, key);
  await fill('2026-10-25T00:40:00Z');
  expect(await held()).toBe('20');
  await fill('2026-10-25T01:10:07.3Z');
  expect(await held()).toBe('20');
});
