import type { ExecutionEvent } from '../../src/contracts/execution-event';
import type { VenueInstrument } from '../../src/contracts/instrument-names';
import type { OrderHistory } from '../../src/venues/kit';
import { orderStateOf } from '../../src/venues/kit';
import { FixMessage, fixDecimal, formatFields } from '../../src/fix/fix-message';
import { translate, type OrderContext } from '../../src/venues/fix/incoming';
import { messageOf } from '../../src/venues/fix/outgoing';
import { readFixSettings, type FixSettings } from '../../src/venues/fix/fix-settings';
import { anIdentifiedCommand } from './venue-commands';

const SESSION = { host: 'venue.test', port: 1, senderCompId: 'US', targetCompId: 'VENUE' };
const NOW = '2026-03-14T09:26:53.589Z';
const EURUSD = { name: 'EUR/USD', unit: '1' };
const ORDER = anIdentifiedCommand();
const NOTHING: OrderHistory = { commands: [], executions: [] };

const settingsOf = (change: object = {}): FixSettings => readFixSettings({ ...SESSION, ...change });

const sent = (
  command = ORDER,
  history = NOTHING,
  change: object = {},
  instrument: VenueInstrument = EURUSD,
): string =>
  formatFields(messageOf(command, history, instrument, settingsOf(change), NOW)).replaceAll('\u0001', '|');

describe('a command becomes', () => {
  test('a new order with its terms', () => {
    expect(sent()).toBe(
      `35=D|11=${ORDER.id}|55=EUR/USD|54=1|60=20260314-09:26:53.589|38=10|40=2|44=1.0845|59=0`,
    );
    expect(sent(ORDER, NOTHING, { version: 'FIX.4.2' })).toContain('|38=10|21=1|40=2|');
  });

  test('a cancel or a question that names the last terms which the venue has accepted', () => {
    const replace = anIdentifiedCommand({ command: 'REPLACE', quantity: '12' });
    const history: OrderHistory = {
      commands: [ORDER, replace],
      executions: [
        { ...anEvent('NEW'), venueOrderId: 'V1' },
        { ...anEvent('REPLACED'), attempt: 1 },
      ],
    };
    const cancel = anIdentifiedCommand({ command: 'CANCEL' });
    expect(sent(cancel, history)).toBe(
      `35=F|11=${cancel.id}|41=${replace.id}|37=V1|55=EUR/USD|54=1|60=20260314-09:26:53.589|38=12`,
    );
    expect(sent(anIdentifiedCommand({ command: 'STATUS_REQUEST' }), history)).toBe(
      `35=H|11=${replace.id}|37=V1|55=EUR/USD|54=1`,
    );
  });

  test('what the venue wants: lots, other tags, additional fields and groups, and nothing that it refuses', () => {
    const fields = { D: { '22': '8', '60': null, '453': [{ '448': 'me', '452': '3' }] } };
    const message = sent(ORDER, NOTHING, { instrumentTag: '48', fields }, { name: '4001', unit: '5' });
    expect(message).toBe(
      `35=D|11=${ORDER.id}|48=4001|54=1|38=2|40=2|44=1.0845|59=0|22=8|453{|448=me|452=3|}`,
    );
    expect(() => sent(ORDER, NOTHING, {}, { name: 'X', unit: '3' })).toThrow(
      'the venue trades X in units of 3',
    );
    const lots = { name: 'X', unit: '100', quantityStep: '5' };
    expect(sent(ORDER, NOTHING, {}, lots)).toContain('|38=0.1|');
    expect(() => sent(ORDER, NOTHING, {}, { ...lots, priceStep: '0.001' })).toThrow(
      "the venue's prices of X are multiples of 0.001",
    );
    expect(() => sent(ORDER, NOTHING, { timesInForce: { gtc: '1' } })).toThrow(
      'the venue takes no day orders',
    );
  });

  test.each([
    ['0.5', '1', '0.5'],
    ['1000', '10000', '0.1'],
  ])('%s in units of %s is %s, unless a step forbids it', (quantity, unit, units) => {
    for (const command of ['NEW_ORDER', 'REPLACE', 'CANCEL'] as const) {
      const order = anIdentifiedCommand({ command, quantity });
      expect(sent(order, NOTHING, {}, { name: 'X', unit }).split('|')).toContain(`38=${units}`);
    }
    const whole = { name: 'X', unit, quantityStep: unit };
    expect(() => sent({ ...ORDER, quantity }, NOTHING, {}, whole)).toThrow(`in units of ${unit}`);
  });

  test.each([
    ['NEW_ORDER', 'D'],
    ['CANCEL', 'F'],
    ['REPLACE', 'G'],
    ['STATUS_REQUEST', 'H'],
  ] as const)('%s with the fields of each group in their order', (command, type) => {
    const own = [
      ['9002', 'a'],
      ['9001', 'b'],
    ];
    const fields = { [type]: { '453': [{ '448': 'me', '447': 'D', '452': '3' }], '9000': [own] } };
    expect(sent(anIdentifiedCommand({ command }), NOTHING, { fields })).toContain(
      '|453{|448=me|447=D|452=3|}|9000{|9002=a|9001=b|}',
    );
  });

  test('a stop order, if the venue takes them', () => {
    const stop = anIdentifiedCommand({ type: 'stop_limit', stopPrice: '1.08' });
    expect(sent(stop)).toContain('|40=4|44=1.0845|99=1.08|59=0');
    expect(() => sent(stop, NOTHING, { profile: 'ctrader' })).toThrow('the venue takes no stop_limit orders');
  });

  test('one message, whatever its texts contain', () => {
    expect(sent(ORDER, NOTHING, {}, { name: 'A\u000135=F', unit: '1' })).toContain('|55=A 35=F|');
    // The lower byte of U+0101 is the separator.
    expect(Buffer.from(sent(ORDER, NOTHING, {}, { name: 'ā' }), 'latin1').toString()).toContain('|55=ā|');
  });
});

function anEvent(type: ExecutionEvent['type'], change: Partial<ExecutionEvent> = {}): ExecutionEvent {
  const { accountId, clientOrderId, symbol, side } = ORDER;
  const own = { source: 'FIX', type, executionId: type, accountId, clientOrderId, symbol, side };
  return { ...own, executedAt: NOW, ...change };
}

/** Translates a message of the venue. `known` are the executions before it. */
function received(
  text: string,
  change: object = {},
  known: readonly ExecutionEvent[] = [],
  context: Partial<OrderContext> = {},
) {
  const history = { commands: [ORDER], executions: known };
  const { filled: quantity, value } = orderStateOf(history);
  const order = {
    id: ORDER.id,
    orderId: ORDER.orderId,
    name: ORDER.symbol,
    history,
    command: 'NEW_ORDER',
    isAsked: false,
    unit: '1',
    known: { quantity, value },
  } as const;
  const message = new FixMessage(`${text}|60=20260314-09:26:53.589`.replaceAll('|', '\u0001'));
  const translation = translate(message, { ...order, ...context }, settingsOf(change));
  // Only what differs from the rest of the message.
  const reports = translation.reports.map(({ executedAt, venueOrderId, ...report }) =>
    Object.fromEntries(Object.entries(report).filter(([, value_]) => value_ !== undefined)),
  );
  return { ...translation, reports };
}

describe('a report of the venue becomes', () => {
  const fill = { type: 'FILL', executionId: '20260314:E1', quantity: '4', price: '1.08' };

  test.each([
    ['an acknowledgement', '35=8|150=0|39=0', [{ type: 'NEW' }]],
    ['one that looks like a trade', '35=8|17=1|150=2|39=0|14=0', [{ type: 'NEW' }]],
    ['a trade', '35=8|17=E1|150=F|39=1|32=4|31=1.08|14=4', [fill]],
    ['a trade of FIX 4.2, with zeros', '35=8|17=E1|20=0|150=1|39=1|32=04.00|31=01.080|14=4', [fill]],
    ['a cancel', '35=8|150=4|39=4', [{ type: 'CANCELLED' }]],
    ['the end of a day order', '35=8|150=3|39=3', [{ type: 'EXPIRED' }]],
    ['the end of its time', '35=8|150=C|39=C', [{ type: 'EXPIRED' }]],
    ['a replacement', '35=8|150=5|39=5', [{ type: 'REPLACED' }]],
    ['a rejection', '35=8|150=8|39=8|58=no', [{ type: 'REJECTED', reason: 'no' }]],
    ['something pending', '35=8|150=A|39=A', []],
    ['a status', '35=8|150=I|39=1|14=0|151=10', [{ type: 'STATUS', orderStatus: 'LIVE' }]],
    [
      'a status of an ended order whose fills are missing',
      '35=8|150=I|39=4|14=3',
      [{ type: 'STATUS', orderStatus: 'CANCELLED', cumulativeQuantity: '3' }],
    ],
    ['a status of FIX 4.2', '35=8|20=3|150=0|39=2|14=0', [{ type: 'STATUS', orderStatus: 'FILLED' }]],
    ['a status of an unknown order', '35=8|150=I|39=8|103=5', [{ type: 'STATUS', orderStatus: 'UNKNOWN' }]],
    ['a refused cancel', '35=9|434=1|58=too late', [{ type: 'CANCEL_REJECTED', reason: 'too late' }]],
    ['a refused replacement', '35=9|434=2', [{ type: 'REPLACE_REJECTED' }]],
    ['a refused message', '35=j|380=0|58=halted', [{ type: 'REJECTED', reason: 'halted' }]],
    ['a message that could not be read', '35=3|58=bad tag', [{ type: 'REJECTED', reason: 'bad tag' }]],
  ])('%s', (_, text, expected) => {
    expect(received(text).reports).toEqual(expected);
  });

  test('a question if it rejects a duplicate, because the order may be live', () => {
    expect(received('35=8|150=8|39=8|103=6')).toMatchObject({ reports: [], ask: ORDER.orderId });
  });

  test('a bust or correction of the right trade, also if that was on another day', () => {
    const known = [anEvent('FILL', { executionId: '20260313:E1', quantity: '4', price: '1.08' })];
    expect(received('35=8|17=E2|19=E1|150=H|39=0', {}, known).reports).toEqual([
      { type: 'BUST', executionId: '20260314:E2', refExecutionId: '20260313:E1' },
    ]);
    expect(received('35=8|20=2|17=E2|19=E1|150=1|39=1|32=3|31=1.07', {}, known).reports).toEqual([
      {
        type: 'CORRECT',
        executionId: '20260314:E2',
        refExecutionId: '20260313:E1',
        quantity: '3',
        price: '1.07',
      },
    ]);
  });

  test('nothing if the venue refuses a question, unless it says that it does not know the order', () => {
    const texts = { unknownOrderTexts: ['NOT_FOUND'] };
    const refuse = (text: string) => received(text, texts, [], { isAsked: true }).reports;
    expect(refuse('35=j|380=0|58=too fast')).toEqual([]);
    expect(refuse('35=j|372=H|380=3')).toEqual([]);
    expect(refuse('35=j|380=0|58=ORDER_NOT_FOUND')).toMatchObject([
      { type: 'STATUS', orderStatus: 'UNKNOWN' },
    ]);
  });

  test.each(['35=j|380=0', '35=3', '35=8|150=8|39=8'])(
    'no rejection if %s says "unknown order" unasked',
    (text) => {
      expect(received(`${text}|58=ORDER_NOT_FOUND`, { profile: 'ctrader' }).reports).toMatchObject([
        { type: 'STATUS', orderStatus: 'UNKNOWN' },
      ]);
    },
  );

  test('a difference if the total is not the sum of the trades', () => {
    expect(received('35=8|150=I|39=1|14=7|151=3').differingTotal).toBe('7');
    const known = [anEvent('FILL', { executionId: 'E1', quantity: '7', price: '1' })];
    expect(received('35=8|150=I|39=1|14=7|151=3', {}, known).differingTotal).toBeUndefined();
  });
});

describe('on a line that repeats nothing', () => {
  const RESTART = { numbers: 'restart' };
  const first = anEvent('FILL', { executionId: '20260314:E1', quantity: '4', price: '1.08' });

  test('a status yields the trades whose reports were lost', () => {
    const { reports, differingTotal } = received('35=8|150=I|39=1|14=10|6=1.0820|151=0', RESTART, [first]);
    expect(reports).toMatchObject([
      // 10 * 1.082 - 4 * 1.08, divided by 6
      { type: 'FILL', executionId: `${ORDER.orderId}:10`, quantity: '6', price: '1.0833' },
      { type: 'STATUS', orderStatus: 'FILLED' },
    ]);
    expect(differingTotal).toBeUndefined();
  });

  test('a trade comes after the one that was lost before it', () => {
    const text = '35=8|17=E3|150=F|39=2|32=3|31=1.09|14=10|6=1.0830';
    expect(received(text, RESTART, [first]).reports).toMatchObject([
      { executionId: `${ORDER.orderId}:7`, quantity: '3', price: '1.08' },
      { executionId: '20260314:E3', quantity: '3', price: '1.09' },
    ]);
  });

  test('a second report of the same trade changes nothing', () => {
    expect(received('35=8|17=E9|150=F|39=2|32=4|31=1.08|14=4|6=1.08', RESTART, [first]).reports).toEqual([]);
  });

  test('a trade without id and price gets them from the totals', () => {
    const dialect = { ...RESTART, tradeIds: 'derived', tradePrices: 'derived' };
    expect(received('35=8|150=F|39=2|32=10000|14=10000|6=1.0674|151=0', dialect).reports).toMatchObject([
      { type: 'FILL', executionId: `${ORDER.orderId}:10000`, quantity: '10000', price: '1.0674' },
    ]);
  });
});

test.each([
  ['010.50', '10.5'],
  ['10.', '10'],
  ['.5', '0.5'],
  ['-0.10', '-0.1'],
  ['0', '0'],
  ['', undefined],
  ['1e5', '100000'],
  ['1.0E-4', '0.0001'],
  ['1e999', undefined],
  ['.', undefined],
])('the FIX number %j is %s', (text, expected) => {
  expect(fixDecimal(text)).toBe(expected);
});
