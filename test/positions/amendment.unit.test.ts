import { amendmentsByFill, effectiveTrade, type Amendment } from '../../src/domain/amendment';
import { decimal, decimalText } from '../../src/domain/decimal';

const fill = { executionId: 'E1', quantity: decimal('100'), price: decimal('1.1') };

const aBust = (change: Partial<Amendment> = {}): Amendment => ({
  executionId: 'B1',
  refExecutionId: 'E1',
  type: 'BUST',
  executedAt: '2026-03-14T10:00:00Z',
  ...change,
});

const aCorrection = (quantity: string, change: Partial<Amendment> = {}): Amendment => ({
  executionId: 'C1',
  refExecutionId: 'E1',
  type: 'CORRECT',
  quantity: decimal(quantity),
  price: decimal('1.2'),
  executedAt: '2026-03-14T10:00:00Z',
  ...change,
});

const effective = (amendments: Amendment[]) => {
  const trade = effectiveTrade(fill, amendments);
  return {
    quantity: decimalText(trade.quantity),
    price: decimalText(trade.price),
    amendedBy: trade.amendedBy,
  };
};

describe('the effective quantity and price of a fill', () => {
  test('a fill without amendments counts as reported', () => {
    expect(effective([])).toEqual({ quantity: '100', price: '1.1', amendedBy: null });
  });

  test('a busted fill counts as zero', () => {
    expect(effective([aBust()])).toEqual({ quantity: '0', price: '1.1', amendedBy: 'B1' });
  });

  // https://github.com/erdewit/ib_insync/issues/364
  test('a corrected fill counts as corrected', () => {
    expect(effective([aCorrection('80')])).toEqual({ quantity: '80', price: '1.2', amendedBy: 'C1' });
  });

  test('the last correction in a chain of references decides, whichever arrived first', () => {
    const first = aCorrection('80');
    const second = aCorrection('70', {
      executionId: 'C2',
      refExecutionId: 'C1',
      executedAt: '2026-03-14T09:00:00Z',
    });
    expect(effective([first, second])).toEqual({ quantity: '70', price: '1.2', amendedBy: 'C2' });
    expect(effective([second, first])).toEqual(effective([first, second]));
  });

  test('a bust wins over a correction of the same fill', () => {
    const later = aCorrection('80', { executedAt: '2026-03-14T11:00:00Z' });
    expect(effective([aBust(), later]).amendedBy).toBe('B1');
    expect(effective([later, aBust()]).amendedBy).toBe('B1');
  });

  test('a correction of a bust restores the fill', () => {
    const correction = aCorrection('90', { executionId: 'C2', refExecutionId: 'B1' });
    expect(effective([aBust(), correction])).toMatchObject({ quantity: '90', amendedBy: 'C2' });
  });

  test('an amendment can have the execution id of its fill', () => {
    expect(effective([aBust({ executionId: 'E1' })])).toMatchObject({ quantity: '0', amendedBy: 'E1' });
    expect(effective([aCorrection('80', { executionId: 'E1' })])).toMatchObject({ quantity: '80' });
  });

  test('a bust wins over a correction that has the execution id of the fill', () => {
    const correction = aCorrection('80', { executionId: 'E1', executedAt: '2026-03-14T11:00:00Z' });
    expect(effective([correction, aBust({ executionId: 'E1' })])).toMatchObject({ quantity: '0' });
    expect(effective([correction, aBust()])).toMatchObject({ quantity: '0', amendedBy: 'B1' });
  });

  test('a bust can have the execution id of the correction that it refers to', () => {
    const bust = aBust({ executionId: 'C1', refExecutionId: 'C1' });
    expect(effective([aCorrection('80'), bust])).toMatchObject({ quantity: '0', amendedBy: 'C1' });
    expect(effective([bust, aCorrection('80')])).toMatchObject({ quantity: '0', amendedBy: 'C1' });
  });

  test('an amendment is ignored until its references lead to the fill', () => {
    expect(effective([aCorrection('70', { executionId: 'C2', refExecutionId: 'C1' })])).toMatchObject({
      quantity: '100',
    });
  });

  test('a bust wins among amendments that refer to each other in a circle', () => {
    const circle = [
      aCorrection('80'),
      aCorrection('70', { executionId: 'C2', refExecutionId: 'C1' }),
      aBust({ executionId: 'C1', refExecutionId: 'C2' }),
    ];
    expect(effective(circle)).toMatchObject({ quantity: '0' });
    expect(effective(circle.toReversed())).toMatchObject({ quantity: '0' });
  });
});

test.each([
  ['a correction of its bust', [aBust(), aCorrection('90', { refExecutionId: 'B1' })]],
  [
    'a bust with the execution id of the correction that it refers to',
    [aCorrection('80'), aBust({ executionId: 'C1', refExecutionId: 'C1' })],
  ],
])('the amendments of a fill include %s, whichever arrived first', (_, amendments) => {
  for (const arrived of [amendments, amendments.toReversed()])
    expect(amendmentsByFill(new Set(['E1']), arrived).get('E1')).toEqual(arrived);
});
