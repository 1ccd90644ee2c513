import type { ClientAnswer } from './checker/check';
import { checkCloses } from './checker/closes';
import type { Case } from './checker/judge';
import type { Ledger, LedgerOrder } from './venue/ledger';

const DECIDED = 'a close is accepted or refused for good';
const TWICE = 'no close sells twice';
const REVERSED = 'no close reverses a position';
const STOP = 'what a close leaves has its stop or needs attention';
const LEDGER: Ledger = {
  forgetsEndedOrders: false,
  restartsNumbers: false,
  pendingSteps: 0,
  habits: {},
  orders: [],
};

function anOrder(id: string, quantity: string, change: Partial<LedgerOrder> = {}): Case {
  const entry: LedgerOrder = {
    id,
    terms: { symbol: 'EURUSD', side: 'sell', quantity, timeInForce: 'gtc' },
    status: 'LIVE',
    trades: [],
    traded: '0',
    cancelsReceived: 0,
    isCancelRefused: false,
    ...change,
  };
  return {
    row: { order: `acme/${id}`, attention: '' },
    entries: [entry],
    command: undefined,
    booked: [],
    hasQuarantined: false,
    isCancelWanted: false,
    ledger: LEDGER,
  };
}

/** @param counted what is left after busts */
const filled = (id: string, traded: string, counted = traded, change = {}): Case =>
  anOrder(id, traded, {
    status: 'FILLED',
    traded,
    trades: [{ id, quantity: counted, price: '1', fee: '0' }],
    ...change,
  });
const calling = (order: Case): Case => ({ ...order, row: { ...order.row, attention: 'look' } });
const sale = (traded: string, counted = traded): Case => filled('close:web:1', traded, counted);
const stop = (quantity: string): Case => anOrder('held:sl:2', quantity);
const entry = filled('held:entry:1', '10');
const again = filled('again', '3');
const stopped = filled('held:sl:1', '2');
const enlarged: Case = {
  ...filled('held:sl:1', '10', '8.5', { quantity: '8.5' }),
  ledger: { ...LEDGER, quirk: 'counts from 0 again' },
};
const plain = [filled('entry', '10'), anOrder('stop', '10', { status: 'CANCELLED' })];

const request = { method: 'POST', path: '/v1/positions/EURUSD/close', order: 'acme/', isDifferent: false };
const whole = { ...request, status: 201, body: '{"quantity":"10"}', close: { closeId: 'web' } };
const part = { ...whole, close: { closeId: 'web', quantity: '4' } };
const second = { ...whole, close: { closeId: 'phone' } };
const refused = { ...whole, status: 409 };
const cancel = { ...request, path: '/v1/order-groups/held/cancel', status: 202 };

test.each<[string, Case[], ClientAnswer[], string[]]>([
  ['one of two sells', [entry, sale('10')], [whole, { ...second, status: 409 }], []],
  ['both sell', [calling(entry), sale('10'), filled('close:phone:1', '10')], [whole, second], [REVERSED]],
  ['an outage comes before the answer', [entry, sale('10')], [{ ...whole, status: 503 }, whole], []],
  ['a retry is refused', [entry, sale('10')], [whole, refused], [DECIDED]],
  ['a refused one sells', [entry, sale('10')], [refused], [TWICE]],
  ['nobody has asked for it', [entry, sale('10')], [], [TWICE]],
  ['a part is sold twice', [calling(entry), sale('4'), filled('close:web:2', '4')], [part], [TWICE]],
  [
    'the venue rejects a second sale',
    [entry, sale('10'), anOrder('close:web:2', '10', { status: 'REJECTED' })],
    [whole],
    [TWICE],
  ],
  ['a new position stays', [entry, sale('10'), again], [whole], []],
  [
    'a retry sells the new position',
    [entry, sale('10'), again, filled('close:web:2', '3')],
    [whole],
    [TWICE],
  ],
  ['the stop fills a part', [entry, stopped, sale('8')], [whole], []],
  ['that fill is ignored', [entry, calling(stopped), sale('10')], [whole], [REVERSED]],
  [
    'that fill is in quarantine',
    [entry, { ...calling(stopped), hasQuarantined: true }, sale('10')],
    [whole],
    [],
  ],
  ['the venue enlarges the stop', [entry, enlarged, sale('4')], [part], []],
  ['the entry is busted afterwards', [filled('held:entry:1', '10', '5'), sale('10')], [whole], []],
  ['the stop shrinks', [entry, sale('4'), stop('6')], [part], []],
  ['the stop stays too large', [entry, sale('4'), stop('10')], [part], [STOP]],
  ['the stop lacks a lot', [entry, sale('4'), stop('5')], [part], [STOP]],
  ['the stop lacks a part of a lot', [entry, sale('10', '7.5'), stop('2')], [whole], []],
  ['the stop stays away', [entry], [whole], [STOP]],
  ['the stop stays away after a bust', [entry, sale('10', '5')], [whole], [STOP]],
  ['a person is called instead', [calling(entry)], [whole], []],
  ['the client cancels the bracket', [entry], [whole, cancel], []],
  ['there never was a stop', [filled('entry', '10'), sale('4')], [part], []],
  ['a plain stop goes with its position', [...plain, sale('10')], [whole], []],
  ['a plain stop is lost in silence', plain, [whole], [STOP]],
])('a close is judged by the ledger: %s', (_, orders, answers, broken) => {
  expect(checkCloses(orders, answers).map(({ rule }) => rule)).toEqual(broken);
});
