import { groupStatusOf, shortfallOf, type GroupOutline } from '../../src/console/orders/groups';
import { priceQuestion } from '../../src/console/orders/trades';

test.each([
  [{ protectedQuantity: '100' }, 'open', undefined],
  [{ protectedQuantity: '40' }, 'warn', '60 unprotected'],
  [{ unprotectedQuantity: '100' }, 'bad', '100 unprotected'],
  [{ stopLoss: undefined }, 'open', undefined],
  [{ status: 'CANCELLED' }, 'warn', '100 left without exits'],
  [{ status: 'CANCELLED', openQuantity: '0' }, 'end', undefined],
  [{ twap: {}, quantity: '600' }, 'open', undefined],
  [{ twap: {}, quantity: '600', status: 'EXPIRED' }, 'warn', '500 not filled'],
])('a group with %j is marked as %s: %s', (change, tone, shortfall) => {
  const group = {
    ...{
      status: 'OPEN',
      quantity: '100',
      filledQuantity: '100',
      openQuantity: '100',
      protectedQuantity: '0',
    },
    ...{ stopLoss: { stopPrice: '95' }, attention: null, ...change },
  } as GroupOutline;
  expect([groupStatusOf(group).tone, shortfallOf(group)]).toEqual([tone, shortfall]);
});

test.each([
  [{ side: 'sell', stopPrice: '95', limitPrice: '105' }, 'The limit price is above the stop price'],
  [{ side: 'buy', stopPrice: '105', limitPrice: '104' }, 'The limit price is below the stop price'],
  [{ side: 'sell', stopPrice: '-95' }, 'The stop price is not above 0'],
  [{ side: 'buy', stopLoss: '-95' }, 'The stop loss is not above 0'],
  [{ side: 'buy', limitPrice: '94', stopLoss: '95' }, 'The stop loss 95 is not below the price of the entry'],
  [
    { side: 'sell', limitPrice: '106', stopLoss: '105' },
    'The stop loss 105 is not above the price of the entry',
  ],
  [{ side: 'buy', limitPrice: '105', stopLoss: '101' }, 'The stop loss 101 is not below'],
  [{ side: 'sell', stopPrice: '95', limitPrice: '94' }, undefined],
  [{ side: 'buy', stopLoss: '95' }, undefined],
  [{ side: 'sell', limitPrice: '101', stopLoss: '105' }, undefined],
])('the ticket, at a market of 100 and with %j, asks: %s', (change, doubt) => {
  const terms = {
    accountId: 'acme',
    symbol: 'EURUSD',
    quantity: '1',
    timeInForce: 'day',
    ...change,
  } as const;
  const quote = { bid: 100, ask: 100, sourceAgeMs: 5, decidedAt: '2026-03-14T09:26:53Z' };
  const market = { instrument: undefined, quote, nowMs: Date.parse(quote.decidedAt), held: '0' };
  expect(priceQuestion(terms, market)).toEqual(doubt && expect.stringContaining(doubt));
});
