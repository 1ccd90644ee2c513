import type { VenueReport } from '../../src/venues/kit';
import { readOutgoing } from '../../src/venues/kit/journal';
import { withCommission } from '../../src/venues/simulated/commission';
import { permutations } from '../support/permutations';
import {
  aWriter,
  booked,
  filled,
  id,
  journal,
  oneWith,
  queued,
  resetJournal,
  storeOrder,
  writer,
} from './fee-journal';

describe('the kit', () => {
  const FILL = { id, type: 'FILL', executionId: 'X', quantity: '4', price: '50' } as const;
  const CORRECT = { ...FILL, type: 'CORRECT', executionId: 'C', refExecutionId: 'X', quantity: '3' } as const;
  const BUST = { id, type: 'BUST', executionId: 'B', refExecutionId: 'C' } as const;
  const FEE = { currency: 'USD', amount: '-1' };
  const charged = (...fees: object[]) => ({ ...FILL, fees: fees.map((fee) => ({ ...FEE, ...fee })) });

  test('publishes the fee of a resent fill once, and again for a status request', async () => {
    for (const report of [FILL, charged({}), charged({ amount: '-1.0' })]) await writer.write([report]);
    expect(await queued()).toEqual(['X:commission 1 -1 USD']);
    expect(await readOutgoing(journal.pool, 'executions', 100)).toHaveLength(1);
    await writer.write([{ id, type: 'STATUS', orderStatus: 'LIVE' }]);
    expect(await queued()).toEqual(['X:commission 1 -1 USD', 'X:commission 1 -1 USD']);
  });

  test(`books no fee from a venue's own field that a released adapter passes on`, async () => {
    const released = aWriter({});
    await released.write([charged({ amount: '1' })]);
    await released.stop();
    expect([await queued(), await filled()]).toEqual([[], '4']);
  });

  test('passes on a changed fee with the revision that the adapter gives', async () => {
    await writer.write([
      charged({}, { currency: 'BNB' }),
      charged({ amount: '-2' }),
      charged({ revision: 2 }),
    ]);
    expect(await queued()).toEqual([
      'X:commission 1 -1 USD',
      'X:commission#2 1 -1 BNB',
      'X:commission 1 -2 USD',
      'X:commission 2 -1 USD',
    ]);
  });

  test('revises a fee with each amendment, and not with their late copies', async () => {
    for (const report of [FILL, CORRECT, BUST, CORRECT, FILL])
      await writer.write([withCommission(report, { rate: '0.005', currency: 'USD' })]);
    expect(await queued()).toEqual([
      'X:commission 1 -0.02 USD',
      'X:commission 2 -0.015 USD',
      'X:commission 3 0 USD',
    ]);
  });

  const total = (amount: string) => ({ orderFees: [{ ...FEE, amount }] });
  const FIRST = { ...FILL, cumulativeQuantity: '4', ...total('-1') };
  const SECOND = { ...FILL, executionId: 'Y', cumulativeQuantity: '8', ...total('-2') };

  test.each<[string, VenueReport[], string[]]>([
    ['a copy of an earlier fill', [FIRST, SECOND, FIRST], ['1 -1', '2 -2']],
    ['a copy of the last fill', [FIRST, { id, ...total('-3') }, FIRST], ['1 -1', '2 -3']],
    ['a fill that was overtaken', [SECOND, FIRST], ['1 -2']],
  ])("the order's total in %s takes no fee back", async (_, reports, revisions) => {
    for (const report of reports) await writer.write([report]);
    expect(await queued()).toEqual(revisions.map((each) => `order:commission+rest ${each} USD`));
  });

  test('books the first total in a repeated fill, and compares it only with the fills up to that one', async () => {
    const [first, second] = [charged({}), { ...charged({}), executionId: 'Y' }];
    for (const report of [first, second, { ...first, ...total('-1') }, { ...second, ...total('-2.5') }])
      await writer.write([report]);
    expect((await queued()).slice(2)).toEqual(['order:commission+rest 1 -0.5 USD']);
  });

  test("takes a fee that a fill states late out of the order's total, but not that of a later fill", async () => {
    const later = { ...charged({}), executionId: 'Y' };
    for (const report of [FILL, { id, ...total('-3') }, later, charged({}), charged({})])
      await writer.write([report]);
    expect(await queued()).toEqual([
      'order:commission+rest 1 -3 USD',
      'Y:commission 1 -1 USD',
      'X:commission 1 -1 USD',
      'order:commission+rest 2 -2 USD',
    ]);
  });

  const X = { ...charged({}), cumulativeQuantity: '4' };
  const Y = { ...charged({ amount: '-2' }), executionId: 'Y', cumulativeQuantity: '8' };
  const Z = { ...charged({ amount: '-4' }), executionId: 'Z', quantity: '2', cumulativeQuantity: '10' };
  const totalAt = (cumulativeQuantity: string, amount: string) => ({
    id,
    cumulativeQuantity,
    ...total(amount),
  });
  const at = (second: number, report: VenueReport) => ({
    ...report,
    executedAt: `2026-03-14T09:00:0${second}Z`,
  });
  const amended = (executionId: string, refExecutionId: string, quantity: string) => ({
    ...charged({ amount: `-${quantity}` }),
    ...{ type: 'CORRECT' as const, executionId, refExecutionId, quantity },
  });
  const TEN = { ...charged({ amount: '-10' }), quantity: '10' };
  const REFUND = { ...BUST, refExecutionId: 'X', fees: [{ ...FEE, amount: '0' }] };
  const BNB = { currency: 'BNB', amount: '-0.01' };
  const unnumbered = (fill: VenueReport) => ({ ...fill, cumulativeQuantity: undefined });

  test.each<[string, VenueReport[], string]>([
    ['a total, its fills and a later fill', [totalAt('8', '-3.5'), X, Y, Z], '-7.5'],
    ['two totals and their fills', [totalAt('4', '-1.25'), totalAt('8', '-3.5'), X, Y], '-3.5'],
    ['a total in a status', [{ ...totalAt('8', '-3.5'), type: 'STATUS', orderStatus: 'LIVE' }, X, Y], '-3.5'],
    ['a total in a cancellation', [{ ...totalAt('8', '-3.5'), type: 'CANCELLED' }, X, Y], '-3.5'],
    ['a total in a fill', [{ ...Y, ...total('-3.5') }, X, Z], '-7.5'],
    ['a total in a repeated fill', [{ ...X, ...total('-1.5') }, X, Y], '-3.5'],
    ['a total that equals the fee of its first fill', [totalAt('8', '-1'), X, Y], '-1'],
    ["the last fill's total and the final one", [FIRST, totalAt('4', '-3')], '-3'],
    [
      'a total and all fills without a filled total',
      [totalAt('8', '-3.5'), ...[X, Y].map(unnumbered)],
      '-3.5',
    ],
    [
      'a total in two currencies',
      [
        { ...X, fees: [BNB], orderFees: [BNB] },
        { ...Y, orderFees: [BNB, { ...FEE, amount: '-2' }] },
      ],
      '-2',
    ],
    ['a correction of a correction', [TEN, amended('C1', 'X', '8'), amended('C2', 'C1', '6')], '-6'],
    [
      'two corrections of a fill',
      [TEN, at(1, amended('C2', 'X', '8')), at(2, amended('C1', 'X', '6'))],
      '-6',
    ],
    ['a correction that drops a currency', [charged(BNB, {}), amended('C', 'X', '3')], '-3'],
    [
      'a total in a bust',
      [
        { ...FIRST, ...total('-4') },
        { ...SECOND, quantity: '6', cumulativeQuantity: '10', ...total('-10') },
        { ...BUST, refExecutionId: 'Y', ...total('-4') },
      ],
      '-4',
    ],
    ['a total with only a time', [at(1, X), at(2, { id, ...total('-3.5') }), at(3, Y)], '-5.5'],
    [
      'a total between fills with only a time',
      [at(1, unnumbered(X)), totalAt('4', '-1.5'), at(2, unnumbered(Y))],
      '-3.5',
    ],
    ['a late commission and a refund', [FILL, totalAt('4', '-10'), REFUND], '0'],
    ['a late commission and a correction', [FILL, totalAt('4', '-4'), amended('C', 'X', '3')], '-3'],
  ])('books the same fees in any order of arrival for %s', async (_, reports, expected) => {
    const sums = new Set<string>();
    for (const arrivals of permutations(reports)) {
      await resetJournal();
      for (const report of arrivals) await writer.write([report]);
      sums.add(await booked());
    }
    expect([...sums]).toEqual([expected]);
  });

  test.each<[string, VenueReport[], string]>([
    ['covers fills that follow it in the same batch', [totalAt('8', '-3.5'), Y, X, Z], '-7.5'],
    ['without a filled total covers a fill that was overtaken', [Y, { id, ...total('-3.5') }, X, Z], '-7.5'],
    [
      'after a bust covers the fill that it overtakes',
      [X, { ...BUST, refExecutionId: 'X' }, totalAt('4', '-3.5'), { ...Y, cumulativeQuantity: '4' }],
      '-3.5',
    ],
    [
      'after a bust replaces a late one from before it',
      [X, Y, { ...BUST, refExecutionId: 'Y' }, totalAt('8', '-3.5'), totalAt('4', '-3.25')],
      '-3.25',
    ],
    [
      'from before a correction is ignored',
      [X, { ...charged({ amount: '-2' }), ...CORRECT, quantity: '5' }, totalAt('4', '-1')],
      '-2',
    ],
  ])('a total %s', async (_, reports, expected) => {
    await writer.write(reports);
    expect(await booked()).toBe(expected);
  });

  test('calls a person once if a bust refunds an unknown share of a total', async () => {
    const fills = [FILL, { ...FILL, executionId: 'Y' }];
    for (const report of [...fills, totalAt('8', '-8'), REFUND, REFUND]) await writer.write([report]);
    expect((await queued()).slice(1)).toEqual(['X:commission 2 0 USD', ...oneWith("X's share")]);
    await writer.write([at(1, { ...REFUND, ...total('-5') })]);
    expect(await booked()).toBe('-5');
  });

  test('sets aside another total in a repeated fill', async () => {
    await writer.write([FIRST, { ...FIRST, ...total('-2') }]);
    expect(await queued()).toEqual(['order:commission+rest 1 -1 USD', ...oneWith('another total')]);
  });

  test.each<[string, object]>([
    ['fees.0: amount must be a decimal string', charged({ amount: -1 })],
    ['fees.0: amount must', charged({ amount: 1n })],
    ['fees.0: currency must', charged({ currency: 'U\0' })],
    ['fees.0: currency must', { fees: [null] }],
    ['fees must be a list', { fees: FEE }],
    [':commission 1 -1 USD', { ...charged({}), executionId: 'x'.repeat(256) }],
  ])('publishes a fill and "%s"', async (text, change) => {
    await writer.write([{ ...FILL, ...change }]);
    expect([await filled(), await queued()]).toEqual(['4', oneWith(text)]);
  });

  test('keeps the fees of a fill with it while that is set aside', async () => {
    await writer.write([{ ...charged({}), price: 'high' }]);
    await journal.pool.query('delete from orders');
    await writer.write([charged({})]);
    expect(await queued()).toEqual([]);
    await storeOrder();
    await writer.claim([id]);
    expect(await queued()).toEqual(['X:commission 1 -1 USD']);
  });

  test('publishes financing and dividends', async () => {
    const swap = { ...FEE, accountId: 'acme', kind: 'FINANCING', movementId: 'S' } as const;
    await writer.writeMovements([
      swap,
      { ...swap, accountId: '\0' },
      { ...swap, kind: 'DIVIDEND', amount: '7', revision: 2 },
    ]);
    expect(await queued()).toEqual(['S 1 -1 USD', ...oneWith('accountId must'), 'S 2 7 USD']);
  });
});
