import type { Habit, Traits } from './habits';

export interface Terms {
  readonly symbol: string;
  readonly side: string;
  readonly quantity: string;
  readonly timeInForce: string;
  readonly limitPrice?: string | undefined;
  readonly stopPrice?: string | undefined;
}

export interface LedgerTrade {
  readonly id: string;
  readonly atMs?: number;
  /** The quantity that counts after a correction; 0 after a bust. */
  quantity: string;
  price: string;
  /** In USD. A correction raises it, and a bust leaves it. */
  fee: string;
}

export type Prices = Pick<Terms, 'limitPrice' | 'stopPrice'>;

/** An order in the book, from a time on. */
export interface OrderState extends Prices {
  readonly atMs: number;
  /** What it can still trade. */
  readonly resting: string;
  /** Before busts and corrections. */
  readonly traded: string;
}

export interface LedgerOrder {
  /** The id that the adapter gave it. */
  readonly id: string;
  /** The terms with which it arrived. */
  readonly terms: Terms;
  /** The most that it can trade after its replacements. */
  quantity?: string;
  status: 'ENTERING' | 'LIVE' | 'FILLED' | 'CANCELLED' | 'REJECTED';
  readonly trades: LedgerTrade[];
  /** The sum of its trades before busts and corrections. */
  traded: string;
  /** Oldest first. An order that never was in the book has none. */
  readonly states?: OrderState[];
  /** When it was cancelled or rejected. */
  endedAtMs?: number;
  cancelsReceived: number;
  isCancelRefused: boolean;
  /** A SequenceReset has taken the place of one of its fills. */
  isFillSkipped?: boolean;
  /** The stream leaves out its reports, or the venue answers no question about it. */
  silence?: Silence;
  /** The number of its reports that the stream has left out. */
  withheld?: number;
}

export type Silence = 'stream' | 'answers';

/** What a run can make the venue do with a resting order. */
export type Act = 'fill' | 'partial-fill' | 'end' | 'bust';

/** The record of what really happened at the venue, whatever it has told the adapter. */
export interface Ledger extends Traits {
  readonly orders: readonly LedgerOrder[];
  /** The number of steps that the venue has scheduled and not yet taken. */
  readonly pendingSteps: number;
  /** The ledger of each venue, if this one combines several. */
  readonly venues?: Readonly<Record<string, Ledger>>;
  readonly habits: Partial<Record<Habit, number>>;
}

/** The symbols that are traded on margin. */
export const MARGIN_SYMBOLS = ['OIL', 'ZINC', 'TIN', 'GAS', 'LEAD', 'CORN'];
