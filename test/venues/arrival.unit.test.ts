import { movementEvent } from '../../src/contracts/movement-event';
import { decimal, decimalText } from '../../src/domain/decimal';
import { MovementBook } from '../../src/domain/movement';
import { orderStateOf, type VenueReport } from '../../src/venues/kit';
import { reportToKit } from './kit-fees';
import { permutations } from '../support/permutations';
import { anIdentifiedCommand } from './venue-commands';

type Report = Omit<VenueReport, 'id'>;

const ORDER = anIdentifiedCommand();
const REPLACEMENTS = ['12', '15'].map((quantity, index) =>
  anIdentifiedCommand({ command: 'REPLACE', attempt: index + 1, quantity }),
);

const fill = (executionId: string, quantity: string, cumulativeQuantity: string): Report => ({
  ...{ type: 'FILL', executionId, quantity, price: '100', cumulativeQuantity },
});
const correct = (executionId: string, refExecutionId: string, quantity: string, total: string): Report => ({
  ...fill(executionId, quantity, total),
  ...{ type: 'CORRECT', refExecutionId, price: '99' },
});
const bust = (refExecutionId: string, cumulativeQuantity: string): Report => ({
  ...{ type: 'BUST', executionId: `bust-${refExecutionId}`, refExecutionId, cumulativeQuantity },
});
const usd = (amount: string) => ({ currency: 'USD', amount });
const BNB = { currency: 'BNB', amount: '-0.01' };

/** What Tekil gets from the kit, and whether the venue is asked or a person called. */
function resultOf(reports: readonly Report[]) {
  const { order, batch } = reportToKit(
    reports.map((report) => ({ id: ORDER.id, ...report })),
    { orderId: ORDER.id, commands: [ORDER, ...REPLACEMENTS] },
  );
  const { filled, value, terms } = orderStateOf(order);
  const book = new MovementBook([]);
  const faults = batch.reports.flatMap(({ notice, movement }) => {
    if (movement === undefined || 'fault' in movement) return (notice ?? movement)?.fault ?? [];
    return book.report(movementEvent.parse(movement)).verdict === 'conflict' ? 'conflict' : [];
  });
  const fees: Record<string, string> = {};
  for (const { occurredAt, currency, amount } of book.entries) {
    const name = `${currency} on ${occurredAt?.slice(5, 10)}`;
    fees[name] = decimalText(decimal(fees[name] ?? '0').plus(amount));
  }
  return {
    trades: `${decimalText(filled)} of ${terms?.quantity} for ${decimalText(value)}`,
    fills: order.executions.filter(({ type }) => type === 'FILL').length,
    fees: Object.fromEntries(Object.entries(fees).filter(([, amount]) => amount !== '0')),
    isQuiet: faults.length === 0 && batch.changes.every(({ isDisputed }) => !isDisputed),
  };
}

function expectInEveryOrder(reports: readonly Report[], expected: object): void {
  for (const arrivals of permutations(reports)) {
    const sequence = arrivals.map((report) => reports.indexOf(report));
    expect({ sequence, ...resultOf(arrivals) }).toEqual({ sequence, ...resultOf(reports), ...expected });
  }
}

const timed = (reports: readonly Report[]): Report[] =>
  reports.map((report, second) => ({ ...report, executedAt: `2026-03-12T09:00:0${second}Z` }));
const withoutTotalsOfAmendments = (reports: readonly Report[]): Report[] =>
  reports.map((report) => (report.refExecutionId ? { ...report, cumulativeQuantity: undefined } : report));

describe.each<[string, (reports: readonly Report[]) => readonly Report[]]>([
  ['times and totals', timed],
  ['totals', (reports) => reports],
  ['times, and totals in its fills', (reports) => timed(withoutTotalsOfAmendments(reports))],
])('every order of arrival gives the trades of a venue that states %s', (_, style) => {
  test.each<[string, Report[], string]>([
    ['a corrected price', [fill('A', '10', '10'), correct('C', 'A', '10', '10')], '10 of 10 for 990'],
    [
      'a busted fill and the next one',
      [fill('A', '10', '10'), bust('A', '0'), fill('B', '10', '10')],
      '10 of 10 for 1000',
    ],
    ['a bust after two fills', [fill('A', '4', '4'), fill('B', '4', '8'), bust('A', '4')], '4 of 10 for 400'],
    [
      'two fills after a bust',
      [fill('A', '8', '8'), bust('A', '0'), fill('B', '4', '4'), fill('D', '4', '8')],
      '8 of 10 for 800',
    ],
    [
      'a lower quantity and the rest',
      [fill('A', '10', '10'), correct('C', 'A', '6', '6'), fill('B', '4', '10')],
      '10 of 10 for 994',
    ],
    [
      'a higher quantity and the rest',
      [fill('A', '4', '4'), correct('C', 'A', '6', '6'), fill('B', '4', '10')],
      '10 of 10 for 994',
    ],
    [
      'a chain of amendments between fills',
      [
        fill('A', '6', '6'),
        correct('C', 'A', '5', '5'),
        fill('B', '2', '7'),
        correct('E', 'C', '3', '5'),
        bust('B', '3'),
      ],
      '3 of 10 for 297',
    ],
    [
      'a cancel after a correction',
      [fill('A', '8', '8'), correct('C', 'A', '6', '6'), { type: 'CANCELLED', cumulativeQuantity: '6' }],
      '6 of 10 for 594',
    ],
  ])('%s', (__, reports, trades) => {
    const fills = reports.filter(({ type }) => type === 'FILL').length;
    expectInEveryOrder(style(reports), { trades, fills, isQuiet: true });
  });
});

test('the last replacement counts in every order of arrival', () => {
  const confirmations = REPLACEMENTS.map(({ id }) => ({ id, type: 'REPLACED' as const }));
  expectInEveryOrder([...confirmations, fill('A', '12', '12')], {
    trades: '12 of 15 for 1200',
    isQuiet: true,
  });
});

test.each<[string, Report[]]>([
  ['a missing fill', [fill('A', '4', '4'), bust('A', '0'), fill('D', '4', '8')]],
  [
    'a trade with a second id',
    [fill('A', '4', '4'), fill('B', '4', '8'), bust('A', '4'), fill('B2', '4', '4')],
  ],
])('%s beside a bust is noticed in every order of arrival', (_, reports) => {
  for (const arrivals of permutations(timed(reports))) expect(resultOf(arrivals).isQuiet).toBe(false);
});

describe('a fill that is repeated under a new id, and busted', () => {
  const [first, busted] = timed([fill('A', '10', '10'), bust('A', '0')]) as [Report, Report];
  const again = { ...first, executionId: 'A2' };

  test.each([[busted], withoutTotalsOfAmendments([busted])])(
    'is booked once, or disputed if the repetition came first and is published already (%#)',
    (amendment) => {
      for (const arrivals of permutations([first, amendment, again])) {
        const sequence = arrivals.map(({ executionId }) => executionId);
        const booked = arrivals.indexOf(first) < arrivals.indexOf(again) && {
          trades: '0 of 10 for 0',
          fills: 1,
        };
        expect({ sequence, ...resultOf(arrivals) }).toMatchObject({ sequence, ...booked, isQuiet: false });
      }
    },
  );

  test.each<[string, Report, Report]>([
    ['has another price', busted, { ...again, price: '99' }],
    ['may be later than a bust without a time', bust('A', '0'), again],
    [
      'may be later than a bust with the time of its trade',
      { ...busted, executedAt: first.executedAt },
      again,
    ],
  ])('is a trade of its own if it %s', (_, amendment, second) => {
    expect(resultOf([first, amendment, second])).toMatchObject({ fills: 2, isQuiet: true });
  });
});

const X = { ...fill('X', '10', '10'), executedAt: '2026-03-12T09:00:00Z' };
const total = (amount: string, executedAt: string): Report => ({
  ...{ cumulativeQuantity: '10', orderFees: [usd(amount)], executedAt },
});

test.each<[string, Report[], Record<string, string>]>([
  [
    'a repetition with another currency in front',
    [
      { ...X, fees: [usd('-3')] },
      { ...X, fees: [BNB, usd('-3')] },
      { ...X, fees: [usd('-3'), BNB] },
    ],
    { 'USD on 03-12': '-3', 'BNB on 03-12': '-0.01' },
  ],
  [
    'a repetition with another fee in front',
    [
      { ...X, fees: [usd('-3')] },
      { ...X, fees: [usd('-1'), usd('-3')] },
    ],
    { 'USD on 03-12': '-4' },
  ],
  [
    'a repetition with a total in another currency',
    [
      { ...X, orderFees: [usd('-3')] },
      { ...X, orderFees: [BNB, usd('-3')] },
    ],
    { 'USD on 03-12': '-3', 'BNB on 03-12': '-0.01' },
  ],
  [
    'a repetition with the fee of a fill that may be held',
    [
      ...timed([fill('A', '10', '10'), bust('A', '0'), fill('B', '10', '10')]),
      { ...fill('B', '10', '10'), executedAt: '2026-03-12T09:00:02Z', fees: [usd('-3')] },
      { ...fill('B', '10', '10'), executedAt: '2026-03-12T09:00:02Z', fees: [BNB, usd('-3')] },
    ],
    { 'USD on 03-12': '-3', 'BNB on 03-12': '-0.01' },
  ],
  [
    'a fill that may be held, and its repetition without a fee or a total',
    [
      ...timed([fill('A', '10', '10'), bust('A', '0'), { ...fill('B', '10', '10'), fees: [usd('-3')] }]),
      { ...fill('B', '10', '10'), executedAt: '2026-03-12T09:00:02Z', cumulativeQuantity: undefined },
    ],
    { 'USD on 03-12': '-3' },
  ],
  [
    'a correction a day after its fill',
    [
      { ...X, fees: [usd('-10')] },
      { ...correct('C', 'X', '10', '10'), fees: [usd('-8')], executedAt: '2026-03-13T09:00:00Z' },
    ],
    { 'USD on 03-12': '-10', 'USD on 03-13': '2' },
  ],
  [
    'a bust a day after its fill',
    [
      { ...X, fees: [usd('-10')] },
      { ...bust('X', '0'), fees: [usd('0')], executedAt: '2026-03-13T09:00:00Z' },
    ],
    { 'USD on 03-12': '-10', 'USD on 03-13': '10' },
  ],
  [
    'a total a minute after its fill',
    [{ ...X, fees: [usd('-4')] }, total('-10', '2026-03-12T09:01:00Z')],
    { 'USD on 03-12': '-10' },
  ],
  [
    'a total a day after its fill',
    [{ ...X, fees: [usd('-4')] }, total('-10', '2026-03-13T09:00:00Z')],
    { 'USD on 03-12': '-4', 'USD on 03-13': '-6' },
  ],
  [
    'a later total that adds nothing',
    [{ ...X, fees: [usd('-4')] }, total('-4', '2026-03-13T09:00:00Z')],
    { 'USD on 03-12': '-4' },
  ],
])('every order of arrival gives the same fees on the same days for %s', (_, reports, fees) => {
  expectInEveryOrder(reports, { fees, isQuiet: true });
});
