import { applyAdjustment, type Adjustment } from '../../src/domain/adjustment';
import { fixedPoint } from '../../src/domain/decimal';
import type { Position } from '../../src/domain/position';
import { shown, type ShownPosition } from './trades';

const held = (quantity: string, average: string): Position => ({
  quantity: fixedPoint(quantity),
  averagePrice: fixedPoint(average),
  realisedProfit: 0n,
});
const move = (quantity: string, price: string | null, isTrade = false): Adjustment => ({
  quantity: fixedPoint(quantity),
  price: price === null ? null : fixedPoint(price),
  isTrade,
});

test.each<[string, Position, Adjustment, ShownPosition]>([
  [
    'what is brought in counts at its price',
    held('10', '1'),
    move('30', '1.2'),
    { quantity: '40', averagePrice: '1.15', realisedProfit: '0' },
  ],
  [
    'what is taken out realises nothing',
    held('10', '1'),
    move('-4', '9'),
    { quantity: '6', averagePrice: '1', realisedProfit: '0' },
  ],
  [
    'a fee in kind costs what it was bought for',
    held('10', '1.5'),
    move('-2', '0', true),
    { quantity: '8', averagePrice: '1.5', realisedProfit: '-3' },
  ],
  [
    'a split keeps the cost',
    held('-10', '3'),
    { newUnits: 3n, oldUnits: 2n },
    { quantity: '-15', averagePrice: '2', realisedProfit: '0' },
  ],
  [
    'the rest of a split is paid out at its price',
    held('7.5', '2'),
    { lotSize: fixedPoint('2'), price: fixedPoint('3') },
    { quantity: '6', averagePrice: '2', realisedProfit: '1.5' },
  ],
  [
    'without a price, the rest leaves at the average price',
    held('-7.5', '2'),
    { lotSize: fixedPoint('1'), price: null },
    { quantity: '-7', averagePrice: '2', realisedProfit: '0' },
  ],
])('%s', (_, position, adjustment, expected) => {
  expect(shown(applyAdjustment(position, adjustment))).toEqual(expected);
});
