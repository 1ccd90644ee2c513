import type { Order } from '../../src/console/api/schemas';
import {
  ticketFacts,
  ticketOf,
  ticketText,
  workingQuantity,
  type Kind,
} from '../../src/console/orders/tickets';

const ACME = {
  symbol: 'ACME',
  quoteCurrency: 'USD',
  tickSize: '0.01',
  lotSize: '1',
  stopOrders: 'stop stop_limit',
};
const TERMS = {
  accountId: 'acme',
  symbol: 'ACME',
  side: 'buy',
  quantity: '100',
  timeInForce: 'day',
} as const;
const quote = { bid: 49.9, ask: 50, sourceAgeMs: 5, decidedAt: '2026-03-14T09:26:53Z' };
const MARKET = { instrument: ACME, quote, nowMs: Date.parse(quote.decidedAt), held: '0' };

function factsOf(kind: Kind, terms: object, typed: object, market = {}): string[] {
  const facts = ticketFacts(ticketOf(kind, { ...TERMS, ...terms }, typed), { ...MARKET, ...market });
  return facts.map(({ name, value }) => `${name} ${value}`);
}

test.each([
  [{}, '47', {}, ['Notional 5,000.00 USD', 'Loss at the stop −300.00 USD']],
  [{ limitPrice: '48' }, '47', {}, ['Notional 4,800.00 USD', 'Loss at the stop −100.00 USD']],
  [{ limitPrice: '55' }, '47', {}, ['Notional 5,000.00 USD', 'Loss at the stop −300.00 USD']],
  [{ side: 'sell' }, '52', {}, ['Notional 4,990.00 USD', 'Loss at the stop −210.00 USD']],
  [
    {},
    '47',
    { instrument: { ...ACME, multiplier: '10' } },
    ['Notional 50,000.00 USD', 'Loss at the stop −3,000.00 USD'],
  ],
  [
    {},
    '47',
    { quote: undefined },
    ['Notional unknown: there is no price', 'P&L at the stop unknown: there is no price'],
  ],
  [{}, '50', {}, ['Notional 5,000.00 USD']],
  [{}, '52', {}, ['Notional 5,000.00 USD']],
  [{ side: 'sell' }, '47', {}, ['Notional 4,990.00 USD']],
  [{}, 'x', {}, ['Notional 5,000.00 USD']],
  [{ quantity: 'x' }, '47', {}, []],
])('a bracket with %j and a stop at %s, in a market with %j, shows %j', (terms, stopLoss, market, facts) => {
  expect(factsOf('bracket', terms, { stopLoss }, market)).toEqual(facts);
});

test.each([
  ['53', ['Notional 5,000.00 USD', 'Profit at the take profit +300.00 USD']],
  ['50', ['Notional 5,000.00 USD']],
  ['47', ['Notional 5,000.00 USD']],
])('a bracket with a take profit at %s shows %j', (takeProfit, facts) => {
  expect(factsOf('bracket', {}, { takeProfit })).toEqual(facts);
});

test.each([
  ['100', '1', '1 × 34 and 2 × 33'],
  ['100', '0.0001', '1 × 33.3334 and 2 × 33.3333'],
  ['0.3', '1', '3 × 0.1'],
])('a TWAP of %s with a lot of %s has the slices %s', (quantity, lotSize, sizes) => {
  const facts = factsOf(
    'twap',
    { quantity },
    { slices: '3', intervalSeconds: '60' },
    { instrument: { ...ACME, lotSize } },
  );
  expect(facts).toContain(`Slice sizes ${sizes}`);
});

test.each([
  ['bracket', { stopLoss: '52' }, 'The stop loss 52 is not below the price of the entry'],
  ['bracket', { takeProfit: '5.2' }, 'The take profit 5.2 is not above the price of the entry'],
  ['bracket', {}, 'Type a stop loss, a take profit or both.'],
  ['bracket', { trailingDistance: '1' }, 'the trailing stop loss begins'],
  ['twap', { slices: '2.5', intervalSeconds: '60' }, 'as whole numbers'],
  ['twap', { slices: '1000000', intervalSeconds: '60' }, '2 to 1,000 slices'],
] as const)('a %s with %j says: %s', (kind, typed, text) => {
  expect(ticketText(ticketOf(kind, TERMS, typed), MARKET)).toContain(text);
});

test.each([
  [{ stopPrice: '40' }, '45', true],
  [{ side: 'sell', stopPrice: '60' }, '55', true],
  [{ stopPrice: '40' }, '51', false],
  [{ stopPrice: '40', limitPrice: '42' }, '45', false],
] as const)(
  'an entry with %j that the market has passed, and a take profit at %s, gets a warning: %s',
  (terms, takeProfit, isWarned) => {
    const text = ticketText(ticketOf('bracket', { ...TERMS, ...terms }, { takeProfit }), MARKET);
    expect(text.includes(`The take profit ${takeProfit} is not`)).toBe(isWarned);
  },
);

test('the two exits of a group count once for what open orders close', () => {
  const orders = [
    { quantity: '100', groupId: 'g', role: 'stopLoss' },
    { quantity: '100', groupId: 'g', role: 'takeProfit', cumulativeQuantity: '30' },
    { quantity: '20', groupId: 'h', role: 'takeProfit' },
    { quantity: '5' },
    { quantity: '900', side: 'buy' },
  ].map((order) => ({ side: 'sell', status: 'NEW', cumulativeQuantity: '0', ...order }) as Order);
  expect(workingQuantity(orders, 'sell')).toBe('125');
});
