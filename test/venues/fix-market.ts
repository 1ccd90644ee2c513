import { decimal, decimalText, ZERO, type Decimal } from '../../src/domain/decimal';
import type { FixMessage } from '../../src/fix/fix-message';
import { CTRADER_TAGS, LMAX_TAGS, standardTags, violationsOf, type Dictionary } from './fix-dictionaries';
import { startStandIn, type StandIn } from './fix-venues';

/** An order at the test venue. */
interface MarketOrder {
  readonly venueId: string;
  readonly instrument: string;
  readonly side: string;
  /** The last id that the venue has accepted for it. */
  id: string;
  quantity: Decimal;
  filled: Decimal;
  status: string;
}

/** How a venue differs from others. */
interface MarketRules {
  readonly numbers: 'keep' | 'restart';
  readonly dictionary: Dictionary;
  readonly refusesRepeatedIds?: boolean;
  /** A logon without it is cut off. */
  readonly password?: string;
  /** Why the venue refuses a message; undefined if it doesn't. */
  readonly refusal: (message: FixMessage) => string | undefined;
  readonly instrumentTag: number;
  /** The fields of a report that state a trade. */
  readonly tradeFields: (quantity: Decimal, number: number) => string;
  /** The message that says that the venue doesn't know an order. */
  readonly unknownOrder: (id: string) => readonly [type: string, fields: string];
}

/** A venue with an order book. It fills market orders at once, and others never. */
export interface Market extends StandIn {
  /** The ids of all orders that the venue has worked. */
  readonly entered: readonly string[];
  /** In how many trades it fills a market order. */
  pieces: number;
  /** While true, the venue works orders and reports nothing. */
  isMute: boolean;
  /** How many of the next orders are lost, together with the line. */
  losses: number;
  /** Fills a part of a live order. */
  fill(clOrdId: string, quantity: string): void;
  stateOf(clOrdId: string): { readonly filled: string; readonly isLive: boolean };
}

export const MARKET_PRICE = '1.0674';
/** The TransactTime of every report. It is recent, so that no report is older than its order. */
export const TIME = `60=${new Date().toISOString().replaceAll('-', '').replace('T', '-').slice(0, -1)}`;

/** A venue like cTrader, as it documents itself: no ids and prices of trades, numbers for symbols, no memory of the session. */
export const CTRADER: MarketRules = {
  numbers: 'restart',
  dictionary: CTRADER_TAGS,
  refusal: (message) => ((message.get(55) ?? '1') === '1' ? undefined : 'INVALID_REQUEST'),
  instrumentTag: 55,
  tradeFields: (quantity) => `|32=${decimalText(quantity)}`,
  unknownOrder: (id) => ['j', `379=${id}|380=0|58=ORDER_NOT_FOUND:no such order`],
};

/** A venue like LMAX, as its users describe it: numbers in 48, contracts of 10,000, short ids, and no tags that it doesn't know. */
export const LMAX: MarketRules = {
  numbers: 'keep',
  dictionary: LMAX_TAGS,
  refusal: (message) => {
    const isKnown = message.get(48) === '4001' && message.get(22) === '8';
    return isKnown && (message.get(11)?.length ?? 0) <= 16 ? undefined : 'INVALID_MESSAGE';
  },
  instrumentTag: 48,
  tradeFields: statedTrade,
  unknownOrder: (id) => ['8', `11=${id}|14=0|17=0|37=0|39=8|103=5|150=I|151=0|${TIME}`],
};

/** A venue that follows the standard in everything. */
export const STANDARD: MarketRules = {
  ...LMAX,
  dictionary: standardTags('FIX.4.4'),
  refusal: () => undefined,
  instrumentTag: 55,
};

function statedTrade(quantity: Decimal, number: number): string {
  return `|17=T${number}|31=${MARKET_PRICE}|32=${decimalText(quantity)}`;
}

export async function startMarket(rules: MarketRules): Promise<Market> {
  const state = { pieces: 1, isMute: false, losses: 0 };
  const book = new OrderBook(rules, (type, fields) => {
    if (!state.isMute) venue.send(type, fields);
  });
  const venue = await startStandIn(
    rules.numbers,
    (message) => {
      if (message.get(35) === 'D' && state.losses > 0) {
        state.losses -= 1;
        venue.cut();
      } else book.receive(message, state.pieces);
    },
    'FIX.4.4',
    rules.password,
  );
  const fill = (clOrdId: string, quantity: string): void => {
    book.fill(clOrdId, decimal(quantity));
  };
  return Object.assign(state, venue, {
    fill,
    stateOf: (id: string) => book.stateOf(id),
    entered: book.entered,
  });
}

class OrderBook {
  readonly entered: string[] = [];
  readonly #rules: MarketRules;
  readonly #send: StandIn['send'];
  readonly #orders = new Map<string, MarketOrder>();
  #reports = 0;

  constructor(rules: MarketRules, send: StandIn['send']) {
    this.#rules = rules;
    this.#send = send;
  }

  receive(message: FixMessage, pieces: number): void {
    const [type, id = '', original = ''] = [message.get(35), message.get(11), message.get(41)];
    const refusal = violationsOf(message, this.#rules.dictionary)[0] ?? this.#rules.refusal(message);
    if (refusal !== undefined) {
      this.#send('j', `372=${type}|379=${id}|380=0|58=${refusal}`);
      return;
    }
    if (type === 'D') {
      this.#open(message, id, pieces);
      return;
    }
    const order = this.#orders.get(type === 'H' ? id : original);
    if (order === undefined) this.#send(...this.#rules.unknownOrder(id));
    else if (type === 'H') this.#report(order, 'I');
    else this.#change(order, message, id);
  }

  fill(clOrdId: string, quantity: Decimal): void {
    const order = this.#orders.get(clOrdId);
    if (order === undefined) throw new Error(`the venue has no order ${clOrdId}`);
    order.filled = order.filled.plus(quantity);
    order.status = order.filled.eq(order.quantity) ? '2' : '1';
    this.#report(order, 'F', this.#rules.tradeFields(quantity, this.#reports));
  }

  stateOf(clOrdId: string): ReturnType<Market['stateOf']> {
    const { filled = ZERO, status } = this.#orders.get(clOrdId) ?? {};
    return { filled: decimalText(filled), isLive: status === '0' || status === '1' };
  }

  #open(message: FixMessage, id: string, pieces: number): void {
    if (this.#rules.refusesRepeatedIds === true && this.#orders.has(id)) {
      this.#send('8', `11=${id}|37=NONE|39=8|103=6|150=8`);
      return;
    }
    this.entered.push(id);
    const quantity = decimal(message.get(38) ?? '0');
    const instrument = message.get(this.#rules.instrumentTag) ?? '';
    const side = message.get(54) ?? '';
    const venueId = `V${this.#orders.size}`;
    const order = { venueId, instrument, side, id, quantity, filled: ZERO, status: '0' };
    this.#orders.set(id, order);
    this.#report(order, '0');
    if (message.get(40) === '1') {
      for (let piece = 0; piece < pieces; piece += 1) this.fill(id, quantity.div(String(pieces)));
    } else if (message.get(59) === '3') {
      order.status = '4';
      this.#report(order, '4');
    }
  }

  #change(order: MarketOrder, message: FixMessage, id: string): void {
    const isCancel = message.get(35) === 'F';
    const original = order.id;
    if (order.status !== '0' && order.status !== '1') {
      const answer = `11=${id}|41=${original}|37=${order.venueId}|39=${order.status}`;
      this.#send('9', `${answer}|434=${isCancel ? 1 : 2}|58=too late`);
      return;
    }
    if (isCancel) order.status = '4';
    else order.quantity = decimal(message.get(38) ?? '0');
    order.id = id;
    this.#orders.set(id, order);
    this.#report(order, isCancel ? '4' : '5', `|41=${original}`);
  }

  #report(order: MarketOrder, type: string, more = ''): void {
    const { id, venueId, instrument, side, quantity, filled, status } = order;
    this.#reports += 1;
    const left = status === '4' ? ZERO : quantity.minus(filled);
    const average = filled.gt('0') ? `|6=${MARKET_PRICE}` : '';
    const own = more.includes('|17=') || this.#rules.numbers === 'restart' ? '' : `|17=R${this.#reports}`;
    this.#send(
      '8',
      `11=${id}|14=${decimalText(filled)}|37=${venueId}|38=${decimalText(quantity)}|39=${status}|54=${side}` +
        `|${this.#rules.instrumentTag}=${instrument}|${TIME}|150=${type}|151=${decimalText(left)}${average}${own}${more}`,
    );
  }
}
