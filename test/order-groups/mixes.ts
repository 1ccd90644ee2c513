/** What can happen on each kind of random day. */

export type Action =
  | (typeof TRADING | typeof FAULTS | typeof CANCELS)[number]
  | 'close'
  | 'closePosition'
  | 'offer'
  | 'buyLate'
  | 'sellLate'
  | 'buyHalf'
  | 'fee'
  | 'amend'
  | 'rebook'
  | 'outage'
  | 'quote'
  | 'spike'
  | 'fallBehind'
  | 'changeExits'
  | 'cancelSells';

export interface Mix {
  readonly symbol?: string;
  readonly cash?: number;
  readonly trails?: boolean;
  readonly refusesGrowth?: boolean;
  /** An action that is listed twice is twice as likely. */
  readonly actions: readonly Action[];
  /** True if nothing goes wrong, so that nobody may be called. */
  readonly isSmooth?: boolean;
}

const TRADING = ['enter', 'enter', 'exit', 'buy', 'sell', 'sell', 'bracket', 'protect'] as const;
const FAULTS = [
  'reject',
  'rejectReplace',
  'lose',
  'expire',
  'failCancel',
  'joinCancel',
  'see',
  'wait',
] as const;
const CANCELS = ['cancelStop', 'cancelGroup', 'cancelAll'] as const;
const CASH = 1_000_000;

export const MIXES: Readonly<Record<string, Mix>> = {
  'no faults': { actions: [...TRADING, 'cancelStop', 'cancelGroup'], isSmooth: true },
  'busts and late fills': { actions: ['enter', 'sell', 'sell', 'amend', 'amend', 'buyLate', 'bracket'] },
  'totals before their fills': {
    actions: ['enter', 'enter', 'bracket', 'exit', 'offer', 'sellLate', 'sellLate', 'closePosition'],
  },
  'purchases that are booked again': {
    actions: ['buyHalf', 'buyHalf', 'protect', 'rebook', 'rebook', 'sell', 'enter'],
    isSmooth: true,
  },
  'cancels of all sells': {
    actions: ['enter', 'buy', 'bracket', 'cancelSells', 'cancelSells'],
    isSmooth: true,
  },
  'odd lots': { symbol: 'LOTS', actions: ['enter', 'enter', 'exit', 'sell'], isSmooth: true },
  fees: { symbol: 'COIN', cash: CASH, actions: [...TRADING, 'fee', 'fee'], isSmooth: true },
  'a cash account': {
    cash: CASH,
    actions: ['enter', 'enter', 'offer', 'offer', 'buy', 'bracket'],
    isSmooth: true,
  },
  rejections: { actions: ['enter', 'enter', 'reject', 'rejectReplace', 'lose', 'wait'] },
  outages: { actions: ['bracket', 'outage', 'wait'] },
  'trailing stops': { trails: true, actions: ['enter', 'quote', 'quote', 'spike', 'wait'] },
  'trailing stops that fall behind': {
    trails: true,
    actions: ['enter', 'quote', 'fallBehind', 'fallBehind', 'rejectReplace', 'wait'],
  },
  'trailing stops that cannot grow': {
    trails: true,
    refusesGrowth: true,
    actions: ['enter', 'quote', 'wait', 'wait'],
  },
  'new stops': { actions: ['enter', 'bracket', 'reject', 'expire', 'protect', 'protect'] },
  'reasons that are seen': { actions: ['enter', 'bracket', 'expire', 'see'] },
  'failed cancels': { actions: ['enter', 'bracket', 'exit', 'failCancel', 'joinCancel', 'rejectReplace'] },
  'cancel-all': {
    actions: ['enter', 'bracket', 'close', 'close', 'amend', 'amend', 'cancelAll', 'cancelGroup'],
  },
  closes: {
    actions: ['enter', 'enter', 'buy', 'bracket', 'protect', 'closePosition', 'closePosition'],
    isSmooth: true,
  },
  'closes in cash, with rejections': {
    symbol: 'COIN',
    cash: CASH,
    actions: [
      'enter',
      'buy',
      'bracket',
      'fee',
      'offer',
      'reject',
      'rejectReplace',
      'closePosition',
      'closePosition',
    ],
  },
  'changes of exits': {
    actions: [...TRADING, 'changeExits', 'changeExits', 'changeExits', 'changeExits', 'closePosition'],
    isSmooth: true,
  },
  'changes of exits in trouble': {
    symbol: 'COIN',
    cash: CASH,
    actions: [
      ...['enter', 'enter', 'exit', 'bracket', 'offer', 'closePosition', 'outage'],
      ...['reject', 'rejectReplace', 'lose', 'wait'],
      ...['changeExits', 'changeExits', 'changeExits', 'changeExits'],
    ] as const,
  },
  everything: { symbol: 'LOTS', actions: [...TRADING, ...FAULTS, ...CANCELS, 'amend', 'buyLate', 'offer'] },
  'everything in cash': {
    symbol: 'COIN',
    cash: CASH,
    actions: [...TRADING, ...FAULTS, ...CANCELS, 'amend', 'fee', 'offer'],
  },
};
