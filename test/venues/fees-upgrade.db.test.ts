import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { VenueReport } from '../../src/venues/kit';
import { readOutgoing } from '../../src/venues/kit/journal';
import { filled, id, journal, queued, writer } from './fee-journal';

type Report = Omit<VenueReport, 'id'>;

/** Each line of a release's file has the reports that its kit was given for an order, and the rows that it wrote. Never change them. */
async function storeOrderOf(release: string, name: string): Promise<Report[]> {
  const { reports, rows } = readFileSync(join(__dirname, `fees-of-${release}.jsonl`), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as { name: string; reports: Report[]; rows: object[] })
    .find((order) => order.name === name)!;
  await journal.pool.query(
    `insert into reports (order_id, digest, event, statement, movement)
     select $1, * from json_to_recordset($2) as r (digest text, event json, statement json, movement json)`,
    [id, JSON.stringify(rows)],
  );
  // An answer to a status request would also repeat the published fees.
  await journal.pool.query('update commands set is_answered = true');
  return reports;
}

const usd = (amount: string) => [{ currency: 'USD', amount }];
const FILL = { type: 'FILL', executionId: 'Z', quantity: '2', price: '50' } as const;
const REFUND = { type: 'BUST', executionId: 'B', refExecutionId: 'X', fees: usd('0') } as const;

test.each<[string, Report, string[]]>([
  ['fees', { ...REFUND, refExecutionId: 'C' }, ['X:commission 3 0']],
  ['totals', { ...FILL, cumulativeQuantity: '8', orderFees: usd('-2') }, ['order:commission+rest 3 -2']],
  ['surcharge', { ...FILL, cumulativeQuantity: '7', fees: usd('-1') }, ['Z:commission 1 -1']],
  ['late', REFUND, ['X:commission 2 0', 'order:commission+rest 2 0']],
  [
    'ahead',
    { ...FILL, quantity: '4', cumulativeQuantity: '4', fees: usd('-1') },
    ['Z:commission 1 -1', 'order:commission+rest 2 -2'],
  ],
  ['currencies', { type: 'STATUS', orderStatus: 'LIVE' }, ['order:commission#2+rest 2 0']],
  [
    'overtaken',
    { ...FILL, type: 'CORRECT', executionId: 'C1', refExecutionId: 'X', quantity: '8', fees: usd('-8') },
    ['X:commission 3 -6', 'C1:commission 3 0'],
  ],
  ['revised', { ...FILL, fees: usd('-1') }, ['Z:commission 1 -1']],
])('only the difference is published for the order "%s" of release 0.4.0', async (name, next, expected) => {
  const reports = await storeOrderOf('0.4.0', name);
  const copies = reports.filter(({ type }) => type !== undefined);
  for (const report of [next, ...copies, next]) await writer.write([{ id, ...report }]);
  expect(await queued()).toEqual(expected.map((line) => `${line} USD`));
});

test.each<[string, string[]]>([
  ['currencies', []],
  ['grown', []],
  ['total', []],
  ['early', []],
  ['totals', []],
  // Its fill was set aside. Revision 2 still counts, and the first one only gives its day.
  ['overtaken', ['X:commission 1 -3 USD']],
  // Another amount under a published revision isn't booked, but quarantined.
  ['doubled', ['X:commission#2 1 -0.01 BNB']],
])(
  'no fee of the order "%s" of release 0.5.0 is booked again, however its copies list them',
  async (name, expected) => {
    const reports = await storeOrderOf('0.5.0', name);
    const turned = reports.map((each) => ({
      ...each,
      fees: each.fees?.toReversed(),
      orderFees: each.orderFees?.toReversed(),
    }));
    for (const report of [...turned, ...reports]) await writer.write([{ id, ...report }]);
    expect([await queued(), await filled()]).toEqual([expected, '4']);
  },
);

test('a fill that 0.5.0 has set aside behind its correction is published when it is repeated', async () => {
  const [, fill] = await storeOrderOf('0.5.0', 'overtaken');
  await writer.write([{ id, ...fill }]);
  expect(await readOutgoing(journal.pool, 'executions', 9)).toMatchObject([{ event: { executionId: 'X' } }]);
});
