import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../src/platform/package-root';
import { BREAKS, editsOf } from './breaks';
import { check, type Observations } from './checker/check';
import type { Evidence, Message } from './checker/evidence';
import { idAtVenue, VENUE_RULES } from './checker/judge';
import type { Ledger, LedgerOrder } from './venue/ledger';

const order = 'acme/1';
const message = { accountId: 'acme', clientOrderId: '1', source: 'V', side: 'buy' };
const fill: Message = { ...message, type: 'FILL', executionId: 'E1', quantity: '10', price: '1.1' };

const terms = { symbol: 'EURUSD', side: 'buy', quantity: '10', timeInForce: 'ioc' };
const trade = { id: 'E1', quantity: '10', price: '1.1', fee: '0.13' };
const usd = { account: 'acme', currency: 'USD' };
const deposit = { ...usd, kind: 'DEPOSIT', reference: 'p1', amount: '100' };
/** 0.105 is rounded to the even cent. */
const commission = { ...usd, kind: 'FEE', source: 'tekil-commission', amount: '-0.1' };

function aLedger(...orders: readonly Partial<LedgerOrder>[]): Ledger {
  const filled: LedgerOrder = {
    ...{ id: idAtVenue(order), terms, status: 'FILLED', trades: [trade], traded: '10' },
    ...{ cancelsReceived: 0, isCancelRefused: false },
  };
  return {
    ...{ forgetsEndedOrders: false, restartsNumbers: false, pendingSteps: 0, habits: {} },
    orders: orders.map((change) => ({ ...filled, ...change })),
  };
}

const NO_EFFECT = {
  at: '',
  quantity: '',
  price: '',
  isTrade: 'false',
  newUnits: '',
  oldUnits: '',
  lotSize: '',
};

/** The books after one order was filled and the venue had reported the fill twice. */
const healthy: Evidence = {
  orders: [
    {
      order,
      status: 'FILLED',
      quantity: '10',
      cumulative: '10',
      verdict: 'open',
      decidedAt: '',
      attention: '',
    },
  ],
  groups: [],
  keys: [{ order, status: '201', answer: '{}' }],
  fills: [
    {
      id: 'V E1',
      order,
      position: 'acme/EURUSD',
      side: 'buy',
      quantity: '10',
      price: '1.10',
      sequence: '1',
      at: '',
      commission: '-0.1',
    },
  ],
  amendments: [],
  closeOuts: [],
  adjustments: [],
  positions: [{ position: 'acme/EURUSD', quantity: '10', average: '1.1', profit: '0' }],
  balances: [{ ...usd, amount: '44.77' }],
  entries: [
    deposit,
    { ...usd, kind: 'FILL', amount: '-55' },
    { ...usd, kind: 'FEE', amount: '-0.13' },
    commission,
  ],
  fees: [{ order, amount: '-0.13' }],
  processed: [{ id: 'V FILL E1' }],
  quarantined: [],
  parked: [],
  executions: [fill, fill],
  commands: [{ ...message, ...terms, command: 'NEW_ORDER', attempt: '1' }],
  runs: [{ workflowId: 'order:acme:1', status: 'COMPLETED' }],
};
const answer = { method: 'POST', path: '/v1/orders', order, isDifferent: false, status: 201, body: '{}' };
const paid = { ...answer, path: '/v1/operator/transfers', order: 'savings/p1' };
const observed: Observations = {
  ledger: aLedger({}),
  answers: [answer, paid],
  payments: [{ transferId: 'p1', kind: 'DEPOSIT', accountId: 'acme', amount: '100' }],
  deaths: [],
  closedGate: [],
  documentedErrors: new Set(['422 IDEMPOTENCY_KEY_REUSED']),
};

test('correct books contain no violation', () => {
  expect(check(healthy, observed)).toEqual([]);
});

test("the firm's entries count in a balance, in their own currency", () => {
  const swap = { account: 'acme', currency: 'GBP', kind: 'FINANCING', source: 'tekil-firm', amount: '-2' };
  const books = { ...healthy, entries: [...healthy.entries, swap] };
  expect(check({ ...books, balances: [...healthy.balances, swap] }, observed)).toEqual([]);
  expect(check(books, observed).map(({ rule }) => rule)).toContain('balances are exact');
});

test.each<[string, Partial<Evidence>, Partial<Observations>]>([
  ['every request gets the same answer', {}, { answers: [answer, { ...answer, body: '{"a":1}' }] }],
  ['a key is never used for two orders', {}, { answers: [answer, { ...answer, isDifferent: true }] }],
  [
    'errors are documented',
    {},
    { answers: [answer, { ...answer, status: 500, body: '{"code":"INTERNAL"}' }] },
  ],
  [
    'no order is accepted while the gate is closed',
    { orders: [{ ...healthy.orders[0], verdict: 'closed' }] },
    {},
  ],
  ['every execution is applied once or set aside', { processed: [] }, {}],
  ['no fill is invented', { executions: [] }, {}],
  ['positions are exact', { positions: [{ ...healthy.positions[0], quantity: '20' }] }, {}],
  [
    'positions are exact',
    { adjustments: [{ ...NO_EFFECT, position: 'acme/EURUSD', sequence: '1', quantity: '1' }] },
    {},
  ],
  [
    'an adjustment is booked once',
    {},
    { answers: [answer, { ...answer, path: '/v1/operator/adjustments/a-1/book', status: 200 }] },
  ],
  ['an order adds up its fills', { orders: [{ ...healthy.orders[0], cumulative: '20' }] }, {}],
  [
    'an order is sent once',
    { commands: [...healthy.commands, { ...message, command: 'NEW_ORDER', attempt: '2' }] },
    {},
  ],
  [
    'an order has an open run exactly while it is live',
    { runs: [{ ...healthy.runs[0]!, status: 'RUNNING' }] },
    {},
  ],
  ['no order is entered twice', {}, { ledger: aLedger({}, { status: 'REJECTED', trades: [] }) }],
  ['no order is invented', {}, { ledger: aLedger({}, { id: 'OTHER' }) }],
  [
    'an order is entered with its terms',
    {},
    { ledger: aLedger({ terms: { ...terms, timeInForce: 'gtc' } }) },
  ],
  ['an order that is live at the venue is open', {}, { ledger: aLedger({ status: 'LIVE' }) }],
  [
    'each trade is booked once or waits for a person',
    {},
    { ledger: aLedger({ trades: [{ ...trade, price: '1.2' }] }) },
  ],
  [
    'a report that is set aside reaches a person',
    { executions: [fill, { ...message, type: 'SET_ASIDE' }] },
    {},
  ],
  ['a report that is set aside reaches a person', { quarantined: [{ order }] }, {}],
  ['a transfer has one answer', {}, { answers: [answer, paid, { ...paid, status: 409 }] }],
  ['a transfer moves money once', { entries: [...healthy.entries, deposit] }, {}],
  ['a transfer moves money once', {}, { answers: [answer, { ...paid, status: 409 }] }],
  ['each fee is booked once', { fees: [] }, {}],
  ['each fee is booked once', { fees: [...healthy.fees, ...healthy.fees], quarantined: [{ order }] }, {}],
  [
    'a commission follows from the trades of its order',
    { fills: [{ ...healthy.fills[0], commission: '-0.11' }] },
    {},
  ],
  [
    'a commission follows from the trades of its order',
    {},
    { ledger: aLedger({ trades: [{ ...trade, quantity: '0' }] }) },
  ],
  ['each commission is posted once', { entries: [...healthy.entries, commission] }, {}],
  ['balances are exact', { balances: [{ ...usd, amount: '44.87' }] }, {}],
  ['balances are exact', { positions: [...healthy.positions, { position: 'acme/OIL', profit: '0.01' }] }, {}],
  ['a balance is the sum of its entries', { entries: [deposit] }, {}],
  ['balances are exact', {}, { ledger: aLedger({ trades: [{ ...trade, price: '1.1003' }] }) }],
  ['no withdrawal overdraws', { entries: [{ ...deposit, account: 'savings', balance: '-1' }] }, {}],
  ['no process ends by itself', {}, { deaths: ['fill-bridge ended with 1'] }],
])('a violation is found: %s', (rule, evidence, observations) => {
  const violations = check({ ...healthy, ...evidence }, { ...observed, ...observations });
  expect(violations.map((violation) => violation.rule)).toContain(rule);
});

describe('an open order without fills', () => {
  const TRADE = 'each trade is booked once or waits for a person';
  const STUCK = 'an open order is live at the venue or waits for a person';
  const CANCEL = 'no cancel is forgotten';
  const live = { status: 'LIVE' as const, trades: [], traded: '0' };
  const lossy = { ...aLedger({}), forgetsEndedOrders: true, restartsNumbers: true };
  const skipping = { ...aLedger({ isFillSkipped: true }), forgetsEndedOrders: true };
  const quarantined = [{ order }];

  test.each<[string, Ledger, string, Partial<Evidence>, string[]]>([
    ['filled, and nobody is called', lossy, '', {}, [TRADE, STUCK]],
    ['filled, with attention but no cause', aLedger({}), 'look', {}, [TRADE, STUCK]],
    ['filled, with the report in quarantine', aLedger({}), 'look', { quarantined }, []],
    ['filled, with the report lost for good', lossy, 'look', {}, []],
    ['filled, with the report skipped', skipping, 'look', {}, []],
    ['filled, with the report skipped and nobody called', skipping, '', {}, [TRADE, STUCK]],
    [
      'filled, at a venue that skips other reports',
      { ...skipping, orders: lossy.orders },
      'look',
      {},
      [TRADE],
    ],
    ['filled, and booked twice', lossy, 'look', { fills: [...healthy.fills, ...healthy.fills] }, [TRADE]],
    ['unknown, and nobody is called', aLedger(), '', {}, [STUCK]],
    ['unknown, with attention', aLedger(), 'look', {}, []],
    ['live, and the cancel never arrived', aLedger(live), 'cancel it', {}, [CANCEL]],
    ['live, and the cancels were missed', aLedger({ ...live, cancelsReceived: 5 }), '', {}, [CANCEL]],
    ['live, and the cancel was given up', aLedger({ ...live, cancelsReceived: 5 }), 'cancel it', {}, []],
    ['live, and the cancel was refused', aLedger({ ...live, isCancelRefused: true }), '', {}, []],
  ])('is judged by the ledger: %s', (_, ledger, attention, change, broken) => {
    const orders = [{ ...healthy.orders[0], status: 'NEW', attention }];
    const answers = [answer, { ...answer, path: '/v1/orders/1/cancel', status: 202 }];
    const violations = check({ ...healthy, orders, fills: [], ...change }, { ...observed, ledger, answers });
    expect(violations.map(({ rule }) => rule).filter((rule) => rule in VENUE_RULES)).toEqual(broken);
  });
});

describe('an order group', () => {
  const STOP = 'a position has its stop or needs attention';
  const submitted = { ...answer, path: '/v1/order-groups', order: 'acme/' };
  const cancelled = { ...submitted, path: '/v1/order-groups/g/cancel', status: 200, body: '["g:entry:1"]' };
  const stop = (quantity: string) => ({ status: 'LIVE' as const, trades: [], traded: '0', quantity });

  test.each<[string, Record<string, Partial<LedgerOrder>>, object, string[]]>([
    ['protected', { 'entry:1': {}, 'sl:1': stop('10') }, {}, []],
    ['without its stop', { 'entry:1': {} }, {}, [STOP]],
    ['with a stop that is too small', { 'entry:1': {}, 'sl:1': stop('9') }, {}, [STOP]],
    ['without its stop, with attention', { 'entry:1': {} }, { attention: 'look' }, []],
    [
      'with two stops',
      { 'entry:1': {}, 'sl:1': stop('10'), 'sl:2': stop('10') },
      { attention: 'look' },
      ['no role trades more than its group'],
    ],
    [
      'cancelled',
      { 'entry:1': {}, 'sl:1': stop('10') },
      { answers: [submitted, cancelled] },
      ['no order follows the confirmed cancel of its group'],
    ],
  ])('is judged by the ledger: %s', (_, children, change, broken) => {
    const { attention, answers } = { attention: '', answers: [submitted], ...change };
    const groups = [{ account: 'acme', status: 'OPEN', quantity: '10', hasStop: 'true', attention }];
    const orders = Object.keys(children).map((name) => ({ ...healthy.orders[0], order: `acme/g:${name}` }));
    const ledger = aLedger(
      ...Object.entries(children).map(([name, entry]) => ({ id: idAtVenue(`acme/g:${name}`), ...entry })),
    );
    const violations = check({ ...healthy, groups, orders }, { ...observed, ledger, answers });
    expect(violations.filter(({ detail }) => detail.startsWith('the group')).map(({ rule }) => rule)).toEqual(
      broken,
    );
  });
});

test.each(['checker', 'venue'])('the %s imports nothing from the product', (name) => {
  const folder = join(__dirname, name);
  const code = readdirSync(folder).map((file) => readFileSync(join(folder, file), 'utf8'));
  expect(code.join('').match(/from '(?:tekil|\.\.\/(?!venue\/|\.\.\/support\/seeded')).*/g)).toBeNull();
});

test.each(BREAKS)('the deliberate fault can still be made: $name', (broken) => {
  for (const { file, from } of editsOf(broken))
    expect(readFileSync(join(packageRoot(), file), 'utf8').split(from)).toHaveLength(2);
});
