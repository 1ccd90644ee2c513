import { equityParts } from '../../src/console/positions/equity';

test('the parts of the equity stay in their currencies, and a missing price makes no sum', () => {
  const held = (
    settlement: string,
    currency: string,
    price: string | null,
    unrealisedProfit: string | null,
  ) => ({ quantity: '-2', multiplier: '10', settlement, currency, price, unrealisedProfit });
  const snapshot = {
    balances: [
      { currency: 'EUR', balance: '0' },
      { currency: 'USD', balance: '100.1' },
    ],
    positions: [
      ...[
        held('profit', 'USD', '1', '0.2'),
        held('profit', 'USD', '1', '0.1'),
        held('spot', 'USD', null, null),
      ],
      ...[held('profit', 'JPY', null, null), held('profit', 'JPY', '1', '5'), held('full', 'EUR', '3', '7')],
    ],
  };
  expect(equityParts(snapshot as never, 'USD')).toEqual([
    { name: 'Balance', amounts: [['USD', '100.1']] },
    {
      name: 'Unrealised P&L',
      amounts: [
        ['USD', '0.3'],
        ['JPY', null],
      ],
    },
    { name: 'Value of holdings', amounts: [['EUR', '-60']] },
  ]);
});
