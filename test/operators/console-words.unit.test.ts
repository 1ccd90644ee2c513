import { csvOf } from '../../src/console/tables/csv';
import { decisionEffect, sourceDoubt } from '../../src/console/format/differences';
import { faultTasks } from '../../src/console/trading/faults';
import {
  amountOf,
  commaDoubt,
  compareTexts,
  currencyOf,
  moneyText,
  openProfit,
  priceText,
  quantityText,
  roundedPrice,
  sumByCurrency,
} from '../../src/console/format/figures';
import { stepsOf, type Story } from '../../src/console/orders/life';
import { withAskers } from '../../src/domain/askers';
import { remarkOf } from '../../src/console/positions/margin';
import { marketText, withUnquoted } from '../../src/console/quotes/market';
import { limitOf, ruleText } from '../../src/console/trading/rules';
import { effectText, priceQuestion } from '../../src/console/orders/trades';
import {
  attentionText,
  fieldName,
  inWords,
  namesText,
  orderOf,
  statusOf,
  waitingText,
} from '../../src/console/format/words';

const EURUSD = {
  ...{ symbol: 'EURUSD', quoteCurrency: 'USD', tickSize: '0.00001' },
  stopOrders: 'stop stop_limit',
};

describe('the console shows', () => {
  test.each([
    ['a quantity', quantityText('-1040000.5'), '−1,040,000.5'],
    ['a price with the decimals of its tick size', priceText('1.0845', EURUSD), '1.08450'],
    ['an exact price in full', priceText('1.0845001', EURUSD), '1.0845001'],
    ['an average rounded', roundedPrice('1.083979000876739600', EURUSD), '1.08398'],
    ['a quote without an instrument', roundedPrice(149.50499999), '149.505'],
    ['a profit in dollars', moneyText('1215.2749999', 'USD'), '+1,215.27 USD'],
    ['a fee in a coin', moneyText('-0.0075', 'BNB'), '−0.0075 BNB'],
    ['a loss in yen', moneyText('-10350.4', 'JPY'), '−10,350 JPY'],
    ['a loss that rounds to nothing', moneyText('-0.001', 'USD'), '0.00 USD'],
    ['the field of an error', fieldName('maxOrderQuantity'), 'Max order quantity'],
    [
      'a message of the API',
      inWords('maxOpenOrders is 5, “maxim”'),
      'the limit on open orders is 5, “maxim”',
    ],
    ['why nothing is left to cancel', inWords('the order is PARTIALLY_FILLED'), 'the order is partly filled'],
    [
      'what removes a limit',
      inWords('Open orders must be 1 to 9, or null'),
      'Open orders must be 1 to 9, or none',
    ],
    [
      'why an order needs a person',
      attentionText('FILL E-1 arrived when the order was REFUSED'),
      'Fill E-1 arrived when the order was refused',
    ],
    ['a field that a venue has invented', fieldName('toString'), 'To string'],
  ])('%s', (_, text, expected) => {
    expect(text).toBe(expected);
  });

  test('the currency of a profit', () => {
    expect(['EURUSD', 'BTC-EUR', 'ETHUSDT', 'ESZ6'].map((symbol) => currencyOf(symbol))).toEqual([
      ...['USD', 'EUR', 'USDT', ''],
    ]);
  });

  test('what closing a position gives, exactly', () => {
    expect(openProfit({ quantity: '-0.3', averagePrice: '1.1' }, 1.2)).toBe('-0.03');
  });
});

test('an amount can be typed as people write it', () => {
  const typed = ['1,000,000', '10k', '1.5m', ' 7 ', '-.5', 'ten', '1,0845', '1.000,5', ''];
  expect(typed.map(amountOf)).toEqual([
    ...['1000000', '10000', '1500000', '7', '-0.5', 'ten', '1,0845', '1.000,5', ''],
  ]);
});

test('a comma that may be a decimal point is refused or questioned', () => {
  const unread = ['0,125', '-0,125', '00,125', '1 000,125', '1,5k', '+-1'];
  expect(unread.map(amountOf)).toEqual(unread);
  expect(['+5', '−1,000'].map(amountOf)).toEqual(['5', '-1000']);
  expect(commaDoubt('149,500')).toBe('“149,500” is read as 149500, not as 149.5.');
  expect(['10,000', '1,250,500', '1,075.5', '1.075', '', 'none'].filter(commaDoubt)).toEqual([]);
});

test('the reason of a halt stays when somebody changes a limit', () => {
  const limits = {
    ...{ maxOrderQuantity: '5000', maxOrderValue: null, maxPriceDistance: null, maxPriceDifference: null },
    ...{ maxOpenQuantity: null, maxPosition: null, maxOpenOrders: null, valueCurrency: null },
  };
  const rule = {
    ...{ ...limits, accountId: 'acme', symbol: null, state: 'HALTED' as const, exceptions: [] },
    ...{ stateReason: 'suspected fraud', reason: 'house limits', changedBy: '', changedAt: '' },
  };
  expect(ruleText(rule)).toBe('Halted, max order quantity 5,000 (“suspected fraud; house limits”)');
});

test('a limit that is no number is not taken for "none"', () => {
  expect(['10', '1k', 'none', 'ten'].map((text) => limitOf('maxOpenOrders', text))).toEqual([
    ...[10, 1_000, null, 'ten'],
  ]);
});

test('money of different currencies is never added', () => {
  const money = (amount: string, currency: string) => ({ amount, currency });
  const entries = [money('1', 'JPY'), money('0.1', 'USD'), money('0.2', 'USD')];
  expect(sumByCurrency(entries)).toEqual([money('0.3', 'USD'), money('1', 'JPY')]);
});

test.each([
  [
    '-590.51269674476909331 USD is available, and the order needs 3619.971',
    '−590.52 USD is available, and the order needs 3,619.98 USD',
  ],
  [
    '1000.9 JPY is available, and the order needs 2000.1; up to 273000 is possible',
    '1,000 JPY is available, and the order needs 2,001 JPY; up to 273,000 is possible',
  ],
  [
    '5000 USD is required, and 4999.999 is available',
    '5,000.00 USD is required, and 4,999.99 USD is available',
  ],
  ['0.125 of the position is available', '0.125 of the position is available'],
])('a refusal has the decimals of its currency, and promises no more than there is: %s', (detail, shown) => {
  expect(inWords(detail)).toBe(shown);
});

test('an instrument has no quote only if the page of the gate would have listed it', () => {
  const board = { feeds: [], symbols: [], matching: 500, next: 'M' };
  const unquoted = (filter: string) => withUnquoted(board, ['AAPL', 'BMW', 'ZM'], filter).symbols;
  expect(unquoted('')).toMatchObject([{ symbol: 'AAPL', code: 'NO_QUOTE' }, { symbol: 'BMW' }]);
  expect(unquoted('m')).toMatchObject([{ symbol: 'BMW' }]);
});

test('a few accounts are named, and the others counted', () => {
  const names = ['acme', 'cobalt', 'harbour', 'north', 'south'];
  const texts = [1, 2, 5, 12].map((total) => namesText(names.slice(0, total), total));
  expect(texts).toEqual([
    ...['acme', 'acme and cobalt', 'acme, cobalt, harbour and 2 more', 'acme, cobalt, harbour and 9 more'],
  ]);
});

test('decimals are sorted by value and ids as people count', () => {
  expect(['10', '9.5', '-3', '100'].toSorted(compareTexts)).toEqual(['-3', '9.5', '10', '100']);
  expect(['o-10', 'o-9'].toSorted(compareTexts)).toEqual(['o-9', 'o-10']);
});

test('a spreadsheet runs nothing that users have typed', () => {
  const cells = ['=1+1', '-2', '-2+3', 'a,"b"'];
  expect(csvOf(['x'], [cells])).toBe(`x\r\n'=1+1,-2,'-2+3,"a,""b"""`);
});

const order: Story['order'] = {
  ...{
    accountId: 'acme',
    clientOrderId: 'o-1',
    symbol: 'EURUSD',
    side: 'sell',
    type: 'limit',
    limitPrice: '1.1',
  },
  ...{ quantity: '10', cumulativeQuantity: '4', averagePrice: '1.2', overfilled: false, attention: null },
  ...{ status: 'PARTIALLY_FILLED', timeInForce: 'gtc' },
  ...{ acceptedAt: '2026-03-14T09:26:53.560000Z', updatedAt: '2026-03-14T09:26:53.560000Z' },
};

test('an order says why it is not filled, and since when a venue is silent', () => {
  const quote = { bid: 1.083, ask: 1.084, sourceAgeMs: 14_000, decidedAt: order.acceptedAt };
  const market = marketText(order.side, quote, Date.parse(order.acceptedAt), EURUSD);
  expect(waitingText(order, market, EURUSD)).toBe('6 left · limit 1.10000 · market 1.08300 (14 s ago)');
  expect(waitingText({ ...order, stopPrice: '1.08' }, undefined)).toBe(
    '6 left · waits for 1.08000 · limit 1.10000',
  );
  const after = (ms: number): number => Date.parse(order.acceptedAt) + ms;
  expect(statusOf({ ...order, status: 'PENDING_NEW' }, after(38_000))).toEqual({
    ...{ text: 'No answer for 38 s', tone: 'warn' },
  });
  const replacement = { replaceId: 'r-1', quantity: '12', status: 'PENDING' } as const;
  expect(statusOf({ ...order, replacement }, after(0)).text).toBe('Being changed');
  const cancelled = { ...order, cancelRequestedAt: order.acceptedAt };
  expect(statusOf(cancelled, after(40_000)).text).toBe('Cancel sent 40 s ago, no answer');
});

test('closed quotes are one task for each reason, not one for each symbol', () => {
  const closed = (symbol: string, code: 'STALE_QUOTE' | 'NO_QUOTE', sourceAgeMs: number | null) => ({
    ...{ symbol, code, sourceAgeMs, verdict: 'closed' as const, decidedAt: order.acceptedAt },
    ...{ feed: null, session: null, lastSequence: null, silenceMs: null, clockOffsetMs: null, lost: '0' },
    ...{ suspect: false, suspectSince: null, bid: null, ask: null },
  });
  const quotes = [
    ...[closed('EURUSD', 'STALE_QUOTE', 560), closed('GBPUSD', 'STALE_QUOTE', 3_560)],
    closed('USDJPY', 'NO_QUOTE', null),
  ];
  expect(faultTasks([], quotes)).toEqual([
    {
      ...{ path: '/quotes', title: 'No orders are accepted in EURUSD and GBPUSD' },
      ...{ about: 'The quotes had stopped', since: '2026-03-14T09:26:50.000Z' },
    },
    { path: '/quotes', title: 'No orders are accepted in USDJPY', about: 'There was no quote' },
  ]);
});

test('an order says what it will do before it is sent', () => {
  const terms = {
    ...{ accountId: 'acme', symbol: 'EURUSD', side: 'sell', quantity: '400' },
    timeInForce: 'day',
  } as const;
  const quote = { bid: 1.08449, ask: 1.08451, sourceAgeMs: 5, decidedAt: order.acceptedAt };
  const market = { instrument: EURUSD, quote, nowMs: Date.parse(quote.decidedAt), held: '1000' };
  expect(effectText(terms, market)).toBe(
    'Sells 400 EURUSD for acme at the market, now 1.08449. Completely filled, it takes the position from 1,000 to 600.',
  );
  expect(effectText({ ...terms, side: 'buy', limitPrice: '1.08' }, market)).toContain(
    'at 1.08000 or better; the market is at 1.08451. Completely filled, it takes the position from 1,000 to 1,400.',
  );
  const closed = { ...quote, verdict: 'closed', code: 'STALE_QUOTE' } as const;
  expect(effectText(terms, { ...market, quote: closed })).toContain(
    'No order in EURUSD is accepted now: the quotes had stopped.',
  );
  expect(effectText({ ...terms, quantity: 'ten' }, market)).toBe('Type a quantity, such as 10,000 or 10k.');
  const stop = { ...terms, stopPrice: '1.08' };
  expect(effectText(stop, market)).toContain(
    'at the market, once it falls to 1.08000; the market is at 1.08449. Completely',
  );
  expect(effectText({ ...stop, side: 'buy', limitPrice: '1.09' }, market)).toContain(
    'at 1.09000 or better, once the market rises to 1.08000; the market is at 1.08451. Completely',
  );
  expect(effectText(terms, { ...market, filled: '100' })).toContain('from 1,000 to 700');
  expect(priceQuestion(stop, market)).toBeUndefined();
  expect(priceQuestion({ ...terms, limitPrice: '0.108' }, market)).toContain(
    'limit price 0.108 is more than 10 %',
  );
  expect(priceQuestion(stop, { ...market, quote: undefined })).toContain('no market price');
  expect(effectText(stop, market)).not.toContain('beyond');
  expect(effectText({ ...stop, side: 'buy' }, market)).toContain('beyond the stop price already');
  expect(effectText({ ...stop, timeInForce: 'ioc' }, market)).toContain('cannot be filled at once');
  expect(effectText(stop, { ...market, instrument: { ...EURUSD, stopOrders: 'stop_limit' } })).toBe(
    'The venue takes no stop orders without a limit price in EURUSD.',
  );
});

test('the life of an order is told in the order in which things happened', () => {
  const at = (seconds: string): string => `2026-03-14T09:26:${seconds}Z`;
  const event = (sequence: number, type: string, detail = {}) => ({
    ...{ sequence, type, detail, recordedAt: at('53.700000') },
  });
  const fill = { quantity: '4', price: '1.2', executedAt: at('53.6'), position: { quantity: '-4' } };
  const steps = stepsOf({
    order,
    answer: {
      statusCode: 201,
      body: '',
      requestHash: '',
      receivedAt: at('53.551000'),
      answeredAt: at('53.560000'),
    },
    quote: { bid: 1.08449, ask: 1.08451, sourceAgeMs: 58 },
    events: [
      { ...event(1, 'ACCEPTED'), recordedAt: at('53.560000') },
      event(2, 'FILL', fill),
      event(3, 'NEW', { executedAt: at('53.5') }),
      event(4, 'CANCEL_REQUESTED', { askedBy: { role: 'staff', name: 'petra' } }),
    ],
    duplicates: [
      { source: null, type: 'RETRY', executionId: null, count: 2, lastAt: at('54.100000') },
      { source: 'LMAX', type: 'FILL', executionId: 'E-1', count: 1, lastAt: at('54.100000') },
      { source: 'LMAX', type: 'FILL', executionId: 'E-1', count: 1, lastAt: at('59.100000') },
    ],
    messages: {
      duplicates: [{ source: 'LMAX', type: 'FILL', executionId: 'E-1', count: 1, lastAt: at('59.100000') }],
      commands: [
        { sentAt: at('53.566'), content: { command: 'NEW_ORDER', attempt: 1, sendBy: at('58.566') } },
        { sentAt: at('59.000'), content: { command: 'STATUS_REQUEST', attempt: 1 } },
      ],
    },
    instrument: EURUSD,
  });
  expect(steps.map(({ strong = '', title, detail = '' }) => [strong, title, detail].join('|'))).toEqual([
    '|Submitted by acme|the client sent it 3 times and got the same answer each time',
    "|Accepted|the market's bid was 1.08449; quote 58 ms old, within all limits",
    '|Published for the adapter|may be sent until 09:26:58',
    '|At the venue|',
    'Filled 4|at 1.20000|position of acme 0 → −4',
    '|Cancel sent to the venue|by petra',
    '|The same fill again, 3 times|changed nothing',
  ]);
});

test('a cancel that Tekil has sent by itself is not put down to the client', () => {
  const told = (terms: object, requestedAt: string): string[] =>
    stepsOf({
      ...{
        order: { ...order, ...terms },
        answer: null,
        quote: null,
        duplicates: [],
      },
      events: withAskers(
        [
          { sequence: 1, type: 'CANCEL_REQUESTED', detail: { attempt: 1 }, recordedAt: requestedAt },
          {
            sequence: 2,
            type: 'CANCELLED',
            detail: { reason: 'on request' },
            recordedAt: '2026-03-14T10:00:01Z',
          },
        ],
        { order: { ...order, ...terms }, entries: [], staff: [] },
      ),
    }).map(({ title, detail = '' }) => `${title}|${detail}`);
  const expireAt = '2026-03-14T10:00:00Z';
  expect(told({ expireAt }, '2026-03-14T10:00:00.200000Z')).toEqual([
    'Cancel sent to the venue|by Tekil, because the order has expired',
    'Cancelled at its expiry|',
  ]);
  expect(told({ expireAt, groupId: 'g' }, '2026-03-14T09:59:59Z')).toEqual([
    'Cancel sent to the venue|by its group',
    'Cancelled|on request',
  ]);
});

describe('before a difference is decided, the console says', () => {
  const ann = { decision: 'accept', by: 'ann', reason: 'known' } as const;
  test.each([
    ['that it is a proposal', 1, null, 'You propose this. It closes the break without a change as soon as'],
    [
      'that it counts at once',
      720,
      ann,
      'has proposed (“known”): this closes 720 breaks without a change, now',
    ],
    ['that the same person can not decide', 1, { ...ann, by: 'me' }, 'You have proposed this already'],
    [
      'what it replaces',
      2,
      { ...ann, decision: 'adopt' },
      'ann has proposed to adopt them. You replace that',
    ],
  ] as const)('%s', (_, count, proposal, expected) => {
    expect(decisionEffect('accept', { count, proposal }, 'me', (by) => by)).toContain(expected);
  });
});

test('who agrees to adopt a position reads how it is booked', () => {
  const proposal = { decision: 'adopt', by: 'ann', kind: 'TRANSFER', price: '1.2' } as const;
  expect(decisionEffect('adopt', { count: 1, proposal }, 'me', (by) => by)).toBe(
    'You confirm what ann has proposed: this changes the books to what the statement shows (transfer at 1.20000), now.',
  );
});

test('a report that was set aside leads to the order that it has reached, not to one that does not exist', () => {
  const parked = { reason: 'parked', accountId: 'acme', clientOrderId: 'lost' } as Parameters<
    typeof orderOf
  >[0];
  const decision = { accountId: 'acme', clientOrderId: 'o-1' } as NonNullable<typeof parked.decision>;
  expect(orderOf({ ...parked, decision: null })).toBeUndefined();
  expect(orderOf({ ...parked, decision })).toEqual(decision);
  expect(orderOf({ ...parked, reason: 'conflict', decision: null })).toMatchObject({ clientOrderId: 'lost' });
});

test('a statement whose source is probably wrong raises a question', () => {
  const firstTrades = [{}] as unknown as Parameters<typeof sourceDoubt>[2]['firstTrades'];
  const doubt = (source: string, bookedAs: readonly string[]) =>
    sourceDoubt(source, ['SIM', 'LMAX'], { firstTrades, bookedAs: [...bookedAs] });
  expect(doubt('SIM', ['SIM'])).toBeUndefined();
  expect(doubt('LMAX', ['SIM'])).toBe(
    'None of these trades is booked under “LMAX”. They are booked under SIM.',
  );
  expect(doubt('Sim', [])).toContain('Known are SIM, LMAX.');
});

test.each([
  ['OK', 'A task fails.'],
  ['CLOSE_OUT', 'The close-out waits: a task fails.'],
])('the remark on an obstacle at the level %s is "%s"', (level, remark) => {
  const account = { level, closeOut: true, obstacle: 'a task fails' };
  expect(remarkOf(account as Parameters<typeof remarkOf>[0])).toBe(remark);
});
