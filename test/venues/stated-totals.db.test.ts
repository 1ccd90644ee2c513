import { bust, fill, id, journal, NEW, setup, status } from './report-journal';

const CANCELLED = { id, type: 'CANCELLED' };

/** The ends with their totals and the answers, each where it was published first. */
async function published(): Promise<string[]> {
  const { rows } = await journal.pool.query<{ text: string }>(
    `select concat_ws(' ', event ->> 'type', event ->> 'cumulativeQuantity') as "text" from outgoing
     where event ->> 'type' not in ('NEW', 'FILL', 'BUST') group by 1, event ->> 'executionId' order by min(number)`,
  );
  return rows.map(({ text }) => text);
}

test.each([
  ['a lost cancel', [status('CANCELLED', '3')], ['CANCELLED 3', 'STATUS']],
  ['a lost expiry', [fill('T1', '1'), status('EXPIRED', '3')], ['EXPIRED 3', 'STATUS']],
  ['an end without a total', [CANCELLED, status('CANCELLED', '3')], ['CANCELLED', 'CANCELLED 3', 'STATUS']],
  [
    'an end with a lower total',
    [{ ...CANCELLED, cumulativeQuantity: '0' }, status('CANCELLED', '3')],
    ['CANCELLED 0', 'CANCELLED 3', 'STATUS'],
  ],
  [
    'an end with the same total',
    [{ ...CANCELLED, cumulativeQuantity: '3' }, status('CANCELLED', '3.0')],
    ['CANCELLED 3', 'STATUS'],
  ],
  ['a bust', [fill('T1', '4'), bust('T1'), status('CANCELLED', '3')], ['CANCELLED 3', 'STATUS']],
  ['a total in a fill', [fill('T2', '1', '3'), status('CANCELLED')], ['CANCELLED 3', 'STATUS']],
  [
    'an order that the venue has forgotten',
    [fill('T2', '1', '3'), CANCELLED, status('UNKNOWN', '0')],
    ['CANCELLED', 'CANCELLED 3', 'STATUS'],
  ],
  [
    "the kit's own question",
    [status('LIVE'), CANCELLED, status('CANCELLED', '3')],
    ['STATUS', 'CANCELLED', 'CANCELLED 3'],
  ],
  [
    'a FILLED that was taken back',
    [status('FILLED'), status('LIVE', '0'), CANCELLED, status('UNKNOWN')],
    ['STATUS', 'CANCELLED'],
  ],
  [
    'a FILLED without a total',
    [status('FILLED'), status('CANCELLED'), status('UNKNOWN')],
    ['STATUS', 'CANCELLED 10'],
  ],
  [
    'a FILLED that has overtaken a fill',
    [status('FILLED'), { ...fill('T1', '1'), orderStatus: 'LIVE' }, CANCELLED, status('UNKNOWN')],
    ['STATUS', 'CANCELLED', 'CANCELLED 10'],
  ],
  [
    'a FILLED before an end with a total',
    [status('FILLED'), { ...CANCELLED, cumulativeQuantity: '3' }, status('UNKNOWN')],
    ['STATUS', 'CANCELLED 3'],
  ],
  [
    'an end with a status but no total',
    [fill('T2', '1', '3'), { ...CANCELLED, orderStatus: 'CANCELLED' }, status('UNKNOWN')],
    ['CANCELLED', 'CANCELLED 3', 'STATUS'],
  ],
  [
    'a bust that has overtaken a fill',
    [
      fill('T1', '4', '4'),
      { ...bust('T1'), cumulativeQuantity: '2' },
      fill('T2', '2', '6'),
      CANCELLED,
      status('UNKNOWN'),
    ],
    ['CANCELLED', 'STATUS'],
  ],
  ['complete fills', [fill('T1', '3'), status('CANCELLED', '3')], ['STATUS', 'CANCELLED 3']],
  ['a live order', [status('LIVE', '3')], ['STATUS']],
])(
  'a total that the fills lack is published once, and before the answer: %s',
  async (_, reports, expected) => {
    const { report } = await setup();
    await report(NEW, ...reports);
    await report(reports.at(-1));
    expect(await published()).toEqual(expected);
  },
);
