import { depositText } from '../../src/console/positions/margin';

test.each([
  ['9806', '9751', 'USD', '432.55 USD'],
  ['104.999', '100', 'USD', '0.01 USD'],
  ['-600', '4200', 'USD', '5,010.00 USD'],
  ['900', '1001', 'JPY', '152 JPY'],
])(
  'with an equity of %s and a margin of %s %s, a deposit of %s ends the call',
  (equity, initialMargin, currency, deposit) => {
    expect(depositText({ equity, initialMargin, currency })).toContain(`a deposit of ${deposit} ends`);
  },
);

test.each([
  ['105', '100'],
  ['-5', '0'],
  [null, null],
])('with an equity of %s and a margin of %s, no deposit is named', (equity, initialMargin) => {
  expect(depositText({ equity, initialMargin, currency: 'USD' })).toBeUndefined();
});
