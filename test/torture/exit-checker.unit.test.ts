import type { ClientAnswer } from './checker/check';
import { checkExits, type Exits } from './checker/exits';
import type { Case } from './checker/judge';
import { Exchange } from './venue/exchange';
import { Habits } from './venue/habits';
import type { Ledger, LedgerOrder } from './venue/ledger';

const BARE = 'a position whose exits are changed is never without its stop';
const EXCESS = 'a position never has stops for more than it holds';
const DECIDED = 'a change of exits is accepted or refused for good';
const ONCE = 'each change of exits counts once';
const REST = 'the exits rest as they were last changed, or need attention';
const TRAITS = { forgetsEndedOrders: false, restartsNumbers: false };
const LEDGER: Ledger = { ...TRAITS, pendingSteps: 0, habits: {}, orders: [] };

type State = readonly [atMs: number, resting: string, price?: string, traded?: string];

function anOrder(id: string, ...history: State[]): Case {
  const states = history.map(([atMs, resting, price, traded = '0']) => ({
    ...{ atMs, resting, traded },
    [id.includes(':sl:') ? 'stopPrice' : 'limitPrice']: price,
  }));
  const { resting, traded } = states.at(-1)!;
  const quantity = String(Number(resting) + Number(traded));
  const entry: LedgerOrder = {
    ...{ id, states, traded, cancelsReceived: 0, isCancelRefused: false },
    terms: { symbol: 'EURUSD', side: 'sell', quantity, timeInForce: 'gtc' },
    status: resting === '0' ? 'CANCELLED' : 'LIVE',
    trades: [{ id, quantity: traded, price: '1', fee: '0' }],
  };
  const row = { order: `acme/${id}`, attention: '' };
  const rest = { command: undefined, booked: [], hasQuarantined: false, isCancelWanted: false };
  return { row, entries: [entry], ledger: LEDGER, ...rest };
}

/** The stop at 0.9, which rests from the time 2 on. */
const stop = (...later: State[]): Case => anOrder('moved:sl:1', [2, '10', '0.9'], ...later);
const nextStop = (...states: State[]): Case => anOrder('moved:sl:2', ...states);
const target = (...states: State[]): Case => anOrder('moved:tp:1', ...states);
const sale = (atMs: number): Case => anOrder('close:web:1', [atMs, '0', '1', '4']);
const calling = (order: Case): Case => ({ ...order, row: { ...order.row, attention: 'look' } });

const request = { method: 'POST', path: '/exits', order: 'acme/', isDifferent: false, status: 200 };
const change = (sentMs: number, exits: Exits): ClientAnswer => ({
  ...request,
  sentMs,
  exits: { changeId: `at-${sentMs}`, ...exits },
});
const submitted = { ...request, status: 201, exits: { stopLoss: { stopPrice: '0.9' } } };
const move = change(3, { stopLoss: { stopPrice: '0.91' } });
const moveAgain = change(5, { stopLoss: { stopPrice: '0.92' } });
const add = change(3, { takeProfit: { limitPrice: '1.3' } });
const remove = change(2, { stopLoss: null });
const close = { ...request, status: 201, sentMs: 5, close: { closeId: 'web', quantity: '4' } };
const moved: State = [4, '10', '0.91'];
const cancelled: State = [4, '0', '0.9'];

test.each<[string, Case[], ClientAnswer[], string[]]>([
  ['the stop moves', [stop(moved)], [move, move], []],
  ['it is cancelled and placed again', [stop(cancelled), nextStop([5, '10', '0.91'])], [move], [BARE]],
  ['the new one comes first', [stop(cancelled), nextStop([3, '10', '0.91'])], [move], [EXCESS]],
  ['it shrinks for a moment', [stop([4, '6', '0.91'], [5, '10', '0.91'])], [move], [BARE]],
  ['it grows for a moment', [stop([4, '12', '0.91'], [5, '10', '0.91'])], [move], [EXCESS]],
  ['a call for a person excuses no gap', [calling(stop(cancelled))], [move], [BARE]],
  ['it stays where it was', [stop()], [move], [REST]],
  ['a person is called instead', [calling(stop())], [move], []],
  ['a refused move changes nothing', [stop()], [{ ...move, status: 409 }], []],
  ['a refused move is made', [stop(moved)], [{ ...move, status: 409 }], [ONCE, REST]],
  ['a retry is refused', [stop(moved)], [move, { ...move, status: 409 }], [DECIDED]],
  ['an outage comes before the answer', [stop(moved)], [{ ...move, status: 503 }, move], []],
  ['a later move overtakes it', [stop([6, '10', '0.92'])], [move, moveAgain, move], []],
  [
    'a retry moves the stop back for a moment',
    [stop(moved, [6, '10', '0.92'], [7, '10', '0.91'], [8, '10', '0.92'])],
    [move, moveAgain, move],
    [ONCE],
  ],
  ['the moved stop is hit', [stop(moved, [5, '6', '0.91', '4'], [6, '0', '0.91', '10'])], [move], []],
  ['a take profit is added', [stop(), target([4, '10', '1.3'])], [add], []],
  ['it is never placed', [stop()], [add], [REST]],
  ['it is placed twice', [stop(), target([4, '20', '1.3'])], [add], [REST]],
  ['the stop follows its fill', [stop([6, '7', '0.9']), target([5, '7', '1.3', '3'])], [add], []],
  ['the stop ignores its fill', [stop(), target([5, '7', '1.3', '3'])], [add], [REST]],
  ['the stop is removed', [stop(cancelled)], [remove], []],
  ['a removed stop stays', [stop()], [remove], [REST]],
  ['a refused removal is made', [calling(stop(cancelled))], [{ ...remove, status: 409 }], [BARE]],
  ['a removed stop is added again', [stop(cancelled), nextStop([5, '10', '0.91'])], [remove, move], []],
  [
    'a retry removes that one, too',
    [stop(cancelled), calling(nextStop([5, '10', '0.91'], [6, '0', '0.91']))],
    [remove, move, remove],
    [BARE],
  ],
  ['the stop makes room for a close', [stop(moved, [6, '6', '0.91']), sale(7)], [move, close], []],
  ['it shrinks after the sale', [stop(moved, [8, '6', '0.91']), sale(7)], [move, close], [EXCESS]],
  ['it shrinks before the close is sent', [stop([4, '6', '0.91']), sale(7)], [move, close], [BARE]],
])('a change of exits is judged by the ledger: %s', (_, orders, answers, broken) => {
  const entry = anOrder('moved:entry:1', [1, '0', '1', '10']);
  expect(checkExits([entry, ...orders], [submitted, ...answers]).map(({ rule }) => rule)).toEqual(broken);
});

test('the ledger has each state of an order', async () => {
  const habits = Object.assign(new Habits(() => 0), { isPolite: true });
  const exchange = new Exchange(habits, TRAITS);
  const terms = { symbol: 'EURUSD', side: 'sell', quantity: '10', timeInForce: 'gtc', stopPrice: '0.9' };
  await exchange.enter('a', terms);
  exchange.replace('a', 'b', { quantity: '5', stopPrice: '0.91' });
  exchange.act('a', 'partial-fill');
  exchange.cancel('b', 'c');
  expect(exchange.ledger.orders[0]?.states).toMatchObject([
    { resting: '10', traded: '0', stopPrice: '0.9' },
    { resting: '5', traded: '0', stopPrice: '0.91' },
    { resting: '3', traded: '2', stopPrice: '0.91' },
    { resting: '0', traded: '2', stopPrice: '0.91' },
  ]);
});
