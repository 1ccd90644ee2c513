import type { GroupRequest } from '../../src/domain/order-groups/group';
import { findGroupFaults } from '../../src/domain/order-groups/plan';
import { incrementsOf } from '../../src/domain/order-groups/situation';
import { BRACKET, INCREMENTS, TWAP } from './model';

describe('a new group', () => {
  const market = {
    quote: { bid: 101, ask: 102 },
    increments: INCREMENTS,
    checksTicks: true,
    stopOrders: ['stop'],
    isOpposed: false,
    isHeld: true,
  };
  const { entry, ...exits } = BRACKET;

  test.each<[GroupRequest, string[]]>([
    [BRACKET, []],
    [TWAP, []],
    [{ ...TWAP, quantity: '2' }, ['twap.slices must be at most 2, because a slice must be at least 1']],
    [{ ...TWAP, quantity: '100.5' }, ['quantity must be a multiple of 1']],
    [
      { ...BRACKET, stopLoss: { stopPrice: '100' } },
      ['stopLoss.stopPrice must be below the price of the entry, 100'],
    ],
    [
      { ...BRACKET, entry: { ...entry!, limitPrice: '108' }, stopLoss: { stopPrice: '105' } },
      ['stopLoss.stopPrice must be below the market price, 102'],
    ],
    [
      { ...exits, takeProfit: { limitPrice: '101' } },
      ['takeProfit.limitPrice must be above the market price, 101'],
    ],
    [
      { ...exits, side: 'sell' },
      [
        'stopLoss.stopPrice must be above the market price, 102',
        'takeProfit.limitPrice must be below the market price, 102',
      ],
    ],
    [
      { ...BRACKET, takeProfit: { limitPrice: '110.001' } },
      ['takeProfit.limitPrice must be a multiple of 0.01'],
    ],
    [
      { ...BRACKET, stopLoss: { stopPrice: '95', limitPrice: '94' } },
      ['stopLoss needs an order of the type stop_limit; the instrument allows these stop orders: stop'],
    ],
  ])('%j has the faults %j', (request, faults) => {
    expect(findGroupFaults(request, market).map(({ field, message }) => `${field} ${message}`)).toEqual(
      faults,
    );
  });

  test("takes its lot size from the quantity's last place if no instrument fits", () => {
    const sample = { ...INCREMENTS, lotSize: '1000', isSample: true };
    expect(incrementsOf('1.25', null).lotSize).toBe('0.01');
    expect(['5000', '10'].map((quantity) => incrementsOf(quantity, sample).lotSize)).toEqual(['1000', '1']);
  });
});
