import { z } from 'zod';
import { closingPriceBody, swapTermsBody, type ClosingPrices } from '../contracts/nights';
import type { SwapTerms } from '../domain/nights/swap';
import { SWAP_UNITS, type QuotedInstrument } from '../domain/nights/swap-units';
import { nextDay } from '../domain/trading-day';
import { swapTermsOf, type Cells, type Refuse, type RowOptions } from './swap-row';
import type { ListKind } from './tables/read-list';
import { readTime } from './tables/written-times';

/** The files of swap rates and closing prices. A row is refused if its plan, day or unit contradicts what would be stored. */

const SYMBOL_NAMES = [
  'instrument',
  'ticker',
  'pair',
  'currencypair',
  'currencypairs',
  'tradingpair',
  'tradingpairs',
];
/** What a table has in the place of a plan. */
const NO_PLAN = /^(?:|-|all(?: plans)?)$/i;
const FRIDAY = 5;

export const SWAP_COLUMNS = ['symbol', 'long', 'short', 'pointSize', 'daysPerYear', 'tripleDay'];
export const CLOSING_PRICE_COLUMNS = ['symbol', 'price'];

export interface SwapFileOptions extends RowOptions {
  readonly plan?: string | undefined;
  readonly from: string;
  /** True to leave out the rows whose symbol has no instrument. */
  readonly skipUnknown?: boolean | undefined;
}

function lineOf<T>(schema: z.ZodType<T>, read: (cells: Cells, refuse: Refuse) => unknown): z.ZodType<T> {
  return z.preprocess(
    (cells: Cells, context) =>
      read(cells, (field, message) => {
        context.addIssue({ code: 'custom', path: [field], message });
      }),
    schema,
  );
}

/** Returns true if a cell has a date, and no reading of it is one of the days. */
function namesOtherDay(text: string, days: readonly string[]): boolean {
  const { dates = [] } = readTime(text) ?? {};
  return dates.length > 0 && !dates.some(({ date }) => days.includes(date));
}

function checkScope({ plan = '', from = '' }: Cells, options: SwapFileOptions, refuse: Refuse): void {
  if (plan.toLowerCase() !== options.plan?.toLowerCase() && !NO_PLAN.test(plan))
    refuse(
      'plan',
      `is ${plan}, but the import is for ${options.plan ?? 'all plans'}. Import it with --plan ${plan}`,
    );
  if (namesOtherDay(from, [options.from]))
    refuse(
      'from',
      `is ${from}, but the import applies from ${options.from}. Give that day with --from, or remove the column`,
    );
}

function sideNames(side: string): string[] {
  const names = [
    `swap${side}`,
    `${side}swap`,
    `${side}rate`,
    `${side}position`,
    `${side}positions`,
    `swaprate${side}`,
    `swaprate${side}position`,
    side,
  ];
  return [
    ...names,
    ...names.flatMap((name) => SWAP_UNITS.flatMap((unit) => [name + unit, `${name}in${unit}`])),
  ];
}

export function swapList(
  options: SwapFileOptions,
  instruments: readonly QuotedInstrument[],
): ListKind<SwapTerms> {
  const known = new Map(instruments.map((each) => [each.symbol, each]));
  const find = (symbol = '') => known.get(symbol) ?? known.get(symbol.replaceAll(/[ /]/g, ''));
  return {
    ...SWAP_SHAPE,
    line: lineOf(swapTermsBody, (cells, refuse) => {
      checkScope(cells, options, refuse);
      return swapTermsOf(cells, find(cells['symbol']), options, refuse);
    }),
    skips: ({ symbol }) => options.skipUnknown === true && symbol !== '' && find(symbol) === undefined,
  };
}

const SWAP_SHAPE: Omit<ListKind<SwapTerms>, 'line'> = {
  fields: [...SWAP_COLUMNS, 'unit', 'plan', 'from'],
  headings: ['long', 'short', 'pointSize'],
  needed: ['symbol', 'long', 'short'],
  identifying: ['symbol', 'long', 'short'],
  numbers: ['long', 'short', 'pointSize', 'daysPerYear'],
  percentages: ['long', 'short'],
  otherNames: {
    symbol: SYMBOL_NAMES,
    long: sideNames('long'),
    short: sideNames('short'),
    unit: ['swapmode', 'swaptype', 'swapunit', 'swapcalculation'],
    from: ['validfrom', 'effectivefrom', 'effectivedate', 'fromday', 'fromdate'],
    pointSize: ['point'],
    daysPerYear: ['daycount'],
    tripleDay: ['tripleswap', 'tripleswapday', '3dayswap', '3daysswap'],
  },
  lookalikes: [
    {
      field: 'tripleDay',
      names: /triple|rollover|weekend|days?swap/,
      otherwise: 'all seven days count once, unless --triple-day is given',
    },
  ],
  repeatsOf: ({ symbol = 'a row without a symbol' }) => [`${symbol} occurs twice`],
};

type ClosingPrice = ClosingPrices['prices'][number];

export function closingPriceList(night: string): ListKind<ClosingPrice> {
  // The nights of a weekend have Friday's close.
  const fridays = [nextDay(night, -1), nextDay(night, -2)].filter(
    (day) => new Date(day).getUTCDay() === FRIDAY,
  );
  return {
    ...CLOSING_PRICE_SHAPE,
    line: lineOf(closingPriceBody, ({ day = '', ...price }, refuse) => {
      if (namesOtherDay(day, [night, ...fridays]))
        refuse(
          'day',
          `is ${day}, but --day is ${night}. If the price is right for that night, remove the column`,
        );
      return price;
    }),
  };
}

const CLOSING_PRICE_SHAPE: Omit<ListKind<ClosingPrice>, 'line'> = {
  fields: [...CLOSING_PRICE_COLUMNS, 'day'],
  needed: ['symbol', 'price'],
  identifying: ['symbol', 'price'],
  numbers: ['price'],
  otherNames: {
    symbol: SYMBOL_NAMES,
    price: ['closingprice', 'closeprice', 'close', 'settlementprice'],
    day: ['tradingday', 'tradedate', 'date'],
  },
  lookalikes: [{ field: 'price', names: /clos|settle/, otherwise: 'price is needed' }],
  repeatsOf: ({ symbol }) => [`${symbol} occurs twice`],
};
