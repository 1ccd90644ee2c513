import type { Evidence, Row } from './checker/evidence';
import type { Case } from './checker/judge';
import { checkMargin, type MarginAccount, type SentQuote } from './checker/margin';
import type { LedgerOrder } from './venue/ledger';

/** An account with 1,000 buys 90 OIL at 1.1, which needs 990. At 1, its equity is 100 against 360, and it is closed out. */

const CLOSED_MS = 60_000;
const CLAIM = {
  ...{ symbol: 'OIL', side: 'sell', quantity: '90', currency: 'USD', prices: { OIL: '1' } },
  ...{ equity: '100', initialMargin: '900', maintenanceMargin: '360' },
};
const FILL = { id: 'V 1', order: 'acme/1', position: 'acme/OIL', side: 'buy', quantity: '90', price: '1.1' };

const aQuote = (atMs: number, mid: string, change: Partial<SentQuote> = {}): SentQuote => ({
  ...{ symbol: 'OIL', mid, isCrossed: false, atMs },
  ...change,
});

function anOrder(id: string, change: Row, atVenue: Partial<LedgerOrder> = {}): Case {
  const { side = 'buy', quantity = '90' } = change;
  const row = { order: `acme/${id}`, account: 'acme', symbol: 'OIL', number: id, acceptedMs: '1000' };
  const entry = { terms: { side }, traded: quantity, trades: [{ quantity }], ...atVenue };
  return { row: { ...row, side, quantity, ...change }, entries: [entry] } as unknown as Case;
}

const opening = anOrder('1', {});
const aClosing = (number: number, change: Row = {}, atVenue: Partial<LedgerOrder> = {}): Case =>
  anOrder(
    `close-out:OIL:${number}`,
    { side: 'sell', closesOut: 'true', number: `1${number}`, acceptedMs: String(CLOSED_MS), ...change },
    atVenue,
  );

interface Story {
  readonly orders?: readonly Case[];
  /** One for each closing order. */
  readonly claims?: readonly object[];
  readonly quotes?: readonly SentQuote[];
  readonly account?: Partial<MarginAccount>;
  readonly amendments?: readonly Row[];
}

function brokenRules({
  orders = [opening, aClosing(1)],
  claims = [{}],
  quotes = [aQuote(0, '1.1'), aQuote(CLOSED_MS - 2_000, '1')],
  account,
  amendments = [],
}: Story): string[] {
  const evidence: Partial<Evidence> = {
    amendments,
    fills: [{ ...FILL, bookedMs: '2000' }],
    entries: [{ account: 'acme', amount: '1000', recordedMs: '0' }],
    closeOuts: claims.map((claim, index) => ({
      order: `acme/close-out:OIL:${index + 1}`,
      claim: JSON.stringify({ ...CLAIM, ...claim }),
      atMs: String(CLOSED_MS),
    })),
  };
  const answers = orders
    .filter(({ row }) => /\/\d$/.test(row['order'] ?? ''))
    .map(({ row: { order = '', acceptedMs } }) => ({
      ...{ method: 'POST', path: '/v1/orders', order, isDifferent: false },
      ...{ status: 201, atMs: Number(acceptedMs) },
    }));
  const accounts = [{ accountId: 'acme', symbol: 'OIL', currency: 'USD', closesOut: true, ...account }];
  return checkMargin(evidence as Evidence, orders, answers, { accounts, quotes }).map(({ rule }) => rule);
}

const NEEDS = 'no accepted order needs more than the equity';
const AUDITED = 'an order that no client has sent is a close-out with one audit entry';
const PRICES = 'a close-out has good prices';
const BELOW = 'a close-out needs an equity below the maintenance margin';
const REVERSES = 'a close-out reverses no position';

const only = (...orders: Case[]): Story => ({ orders, claims: [] });
const late = { acceptedMs: String(CLOSED_MS + 20_000) };
const inEuros = (rate: string): Story => ({
  account: { currency: 'EUR' },
  quotes: [aQuote(0, '1.1'), aQuote(0, rate, { symbol: 'EURUSD' }), aQuote(CLOSED_MS, '1')],
  claims: [
    {
      currency: 'EUR',
      prices: { OIL: '1', EURUSD: '1.25' },
      equity: '80',
      initialMargin: '720',
      maintenanceMargin: '288',
    },
  ],
});
const halved = {
  quantity: '45',
  equity: '100',
  prices: { OIL: '0.9' },
  initialMargin: '405',
  maintenanceMargin: '162',
};
const corrected: Story = {
  orders: [opening, aClosing(1, { quantity: '45' })],
  claims: [halved],
  quotes: [aQuote(0, '1.1'), aQuote(CLOSED_MS, '0.9')],
};

test.each<[string, Story, string[]]>([
  ['a right close-out', {}, []],
  ['an order that is too large', only(anOrder('1', { quantity: '91' })), [NEEDS]],
  ['an order that is too large with an open one', only(opening, anOrder('2', { quantity: '1' })), [NEEDS]],
  ['an order after a rejected one', only(anOrder('1', {}, { endedAtMs: 999 }), anOrder('2', {})), []],
  ['an order after a loss', only(opening, anOrder('2', { quantity: '1', ...late })), [NEEDS]],
  ['an order that reduces after a loss', only(opening, anOrder('2', { side: 'sell', ...late })), []],
  [
    'an order that reverses after a loss',
    only(opening, anOrder('2', { side: 'sell', quantity: '120', ...late })),
    [NEEDS],
  ],
  ['an order without a price', { ...only(opening), quotes: [] }, [NEEDS]],
  ['a closing order without its mark', { orders: [opening, aClosing(1, { closesOut: 'false' })] }, [AUDITED]],
  ['a closing order without an audit entry', { claims: [] }, [AUDITED, PRICES]],
  ['an audit entry without an order', { orders: [opening] }, [AUDITED]],
  ['an audit entry with another quantity', { claims: [{ quantity: '9' }] }, [AUDITED]],
  [
    'an account that has not opted in',
    { account: { closesOut: false } },
    ['only an account that has opted in is closed out'],
  ],
  ['a price that was never sent', { quotes: [aQuote(0, '1.1')] }, [PRICES]],
  [
    'a price behind a closed gate',
    { quotes: [aQuote(0, '1.1'), aQuote(CLOSED_MS, '1', { isCrossed: true })] },
    [PRICES],
  ],
  [
    'an old price',
    { quotes: [aQuote(0, '1.1'), aQuote(5_000, '1'), aQuote(CLOSED_MS - 9_000, '1.1')] },
    [PRICES],
  ],
  ['an account in EUR', inEuros('1.25'), []],
  ['an account in EUR, at a rate that was never sent', inEuros('1.2'), [PRICES]],
  ['an equity that the account never had', { claims: [{ equity: '99' }] }, [BELOW]],
  [
    'a close-out at a margin call',
    {
      quotes: [aQuote(0, '1.1'), aQuote(CLOSED_MS, '1.05')],
      claims: [{ prices: { OIL: '1.05' }, equity: '550', initialMargin: '945', maintenanceMargin: '378' }],
    },
    [BELOW],
  ],
  [
    'a close-out after a correction',
    { ...corrected, amendments: [{ id: FILL.id, quantity: '45', price: '1.1' }] },
    [],
  ],
  [
    'a close-out of more than a correction has left',
    {
      ...corrected,
      orders: [opening, aClosing(1)],
      claims: [{ ...halved, quantity: '90' }],
      amendments: [{ id: FILL.id, quantity: '45', price: '1.1' }],
    },
    [BELOW],
  ],
  ['the same figures without a correction', corrected, [BELOW]],
  ['a doubled close-out', { orders: [opening, aClosing(1), aClosing(2)], claims: [{}, {}] }, [REVERSES]],
  [
    'a second close-out after a rejected one',
    { orders: [opening, aClosing(1, {}, { trades: [] }), aClosing(2)], claims: [{}, {}] },
    [],
  ],
  ['a close-out at another venue', { orders: [opening, aClosing(1, { venue: 'b' })] }, [REVERSES]],
])('margin is judged: %s', (_, story, broken) => {
  expect(brokenRules(story)).toEqual(broken);
});
