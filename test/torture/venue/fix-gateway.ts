import type { Server } from 'node:net';
import Big from 'big.js';
import type { Exchange, Outcome, Report } from './exchange';
import { FixSession, fixTime, type Fields } from './fix-session';

const EXEC_TYPES: Readonly<Record<Report['type'], string>> = {
  NEW: '0',
  CANCELLED: '4',
  REPLACED: '5',
  REJECTED: '8',
  FILL: 'F',
  CORRECT: 'G',
  BUST: 'H',
  STATUS: 'I',
};
const ENDS: Readonly<Record<string, string>> = { FILLED: '2', CANCELLED: '4', REJECTED: '8' };
const TIMES_IN_FORCE: Readonly<Record<string, string>> = { 0: 'day', 1: 'gtc', 3: 'ioc', 4: 'fok', 6: 'gtd' };
/** After the first cut, a line lasts at least this long, so that the adapter can catch up and trade. */
const MIN_UP_MS = 15_000;
/** Each skipped fill costs a status request for every open order. */
const MIN_SKIP_PAUSE_MS = 10_000;

/** The venue's FIX line. Where the REST gateway answers 504, this one breaks the connection. */
export class FixGateway {
  readonly server: Server;
  readonly #exchange: Exchange;
  readonly #session: FixSession;
  /** The orders whose OrderID the adapter has been sent. */
  readonly #named = new Set<string>();
  #hasCut = false;
  #skippedAt = -Infinity;

  constructor(exchange: Exchange) {
    this.#exchange = exchange;
    this.#session = new FixSession((message) => {
      this.#receive(message);
    });
    this.server = this.#session.server;
    exchange.onReport = (report) => {
      if (exchange.withholds(report)) return;
      if (report.type === 'FILL' && this.#skips(report)) return;
      this.#session.send('8', { ...fieldsOf(report), ...this.#flawsOf(report) });
      if (report.type === 'NEW') this.#named.add(report.order.venueOrderId);
    };
  }

  #skips({ order, isRepeat = false }: Report): boolean {
    const maySkip = this.#session.isCaughtUp && performance.now() - this.#skippedAt > MIN_SKIP_PAUSE_MS;
    if (isRepeat || !maySkip || !this.#exchange.showsQuirk('skips a fill')) return false;
    this.#skippedAt = performance.now();
    this.#exchange.noteSkippedFill(order.id);
    this.#session.skip();
    return true;
  }

  #receive(message: Fields): void {
    const { 35: type, 11: id = '', 41: original = '', 38: quantity = '' } = message;
    const terms = { quantity, limitPrice: message[44], stopPrice: message[99] };
    if (type === 'D') this.#enter(id, quantity, message);
    if (type === 'F') this.#answer(message, this.#exchange.cancel(original, id));
    if (type === 'G') this.#answer(message, this.#exchange.replace(original, id, terms));
    if (type !== 'H' || !this.#exchange.answersAbout(id)) return;
    const status = this.#exchange.answer(id);
    const unknown = { 6: '0', 11: id, 14: '0', 17: '0', 37: 'NONE', 39: '8', 103: '5', 150: 'I', 151: '0' };
    const asked = { 54: message[54], 55: message[55], 790: message[790] };
    this.#session.send('8', { ...asked, ...(status === undefined ? unknown : fieldsOf(status)) });
  }

  #enter(id: string, quantity: string, message: Fields): void {
    const { habits } = this.#exchange;
    if (habits.shows('loses an order')) return;
    const { 55: symbol = '', 44: limitPrice, 99: stopPrice, 59: time = '0' } = message;
    const side = message[54] === '1' ? 'buy' : 'sell';
    const timeInForce = TIMES_IN_FORCE[time] ?? time;
    void this.#exchange.enter(id, { symbol, side, quantity, limitPrice, stopPrice, timeInForce });
    const mayCut = !this.#hasCut || performance.now() - this.#session.loggedOnAt > MIN_UP_MS;
    if (mayCut && habits.shows('fails after accepting')) {
      this.#hasCut = true;
      this.#session.cut();
    }
  }

  /** Sends an OrderCancelReject if the request has failed. */
  #answer({ 35: type, 11: id, 41: original = '' }: Fields, outcome: Outcome): void {
    if (outcome === 'done' || outcome === 'missed') return;
    if (type === 'F') this.#exchange.noteRefusedCancel(original);
    const status = this.#exchange.status(original);
    const cause =
      status === undefined
        ? { 37: 'NONE', 39: '8', 102: '1' }
        : { 37: status.order.venueOrderId, 39: ordStatusOf(status), 102: '2' };
    this.#session.send('9', { 11: id, 41: original, 434: type === 'F' ? '1' : '2', ...cause });
  }

  #flawsOf({ type, order, isPriceGarbled }: Report): Fields {
    const { habits, traits } = this.#exchange;
    if (type !== 'FILL') return {};
    if (isPriceGarbled === true) return { 31: 'n/a' };
    if (habits.shows('garbles a time')) return { 60: '00000000-00:00:00.000' };
    const isKnown = this.#named.has(order.venueOrderId) && !traits.restartsNumbers;
    return isKnown && habits.shows('omits the client order id') ? { 11: undefined } : {};
  }
}

function ordStatusOf({ order }: Report): string {
  return ENDS[order.status] ?? (order.traded === order.uncounted ? '0' : '1');
}

function fieldsOf(report: Report): Fields {
  const { order } = report;
  return {
    6: report.filled === '0' ? '0' : order.price,
    11: order.currentId,
    ...(report.fee === undefined ? {} : { 12: report.fee, 13: '3', 479: 'USD' }),
    14: report.filled,
    17: report.executionId,
    19: report.refExecutionId,
    31: report.price,
    32: report.quantity,
    37: order.venueOrderId,
    38: Big(order.quantity).minus(order.uncounted).toFixed(),
    39: ordStatusOf(report),
    54: order.terms.side === 'buy' ? '1' : '2',
    55: order.terms.symbol,
    58: report.text,
    60: fixTime(report.at),
    97: report.isRepeat === true ? 'Y' : undefined,
    150: EXEC_TYPES[report.type],
    151: order.status === 'LIVE' ? Big(order.quantity).minus(order.traded).toFixed() : '0',
  };
}
