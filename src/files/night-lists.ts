import { z } from 'zod';
import { closingPriceBody, swapTermsBody } from '../contracts/nights';
import type { SwapTerms } from '../domain/nights/swap';
import { SWAP_UNITS, type QuotedInstrument } from '../domain/nights/swap-units';
import { nextDay } from '../domain/trading-day';
import { hasUnusedUnit, swapTermsOf, type Cells, type Refuse, type RowOptions } from './swap-row';
import type { ListKind } from './tables/read-list';
import { columnKey } from './tables/table-columns';
import { readTime } from './tables/written-times';

/**
 * The files of swap rates and closing prices. A row is refused if its plan, day or unit contradicts what would be stored. An earlier day
 * contradicts nothing, because a rate and a last close stay in force.
 */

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
/** A spreadsheet saves a date without a format as the days since its epoch. These are the years 2009 to 2064. */
const SERIAL_DAY = /^[45]\d{4}$/;
const SPREADSHEET_EPOCH = '1899-12-30';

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

/** The day in a cell, or else the expected one. Of several readings, the nearest counts. */
function dayIn(text: string, expected: string): string {
  if (SERIAL_DAY.test(text)) return nextDay(SPREADSHEET_EPOCH, Number(text));
  const distance = (day: string): number => Math.abs(Date.parse(day) - Date.parse(expected));
  const days = readTime(text)?.dates.map(({ date }) => date) ?? [];
  return days.toSorted((one, other) => distance(one) - distance(other))[0] ?? expected;
}

function checkScope({ plan = '', from = '' }: Cells, options: SwapFileOptions, refuse: Refuse): void {
  if (plan.toLowerCase() !== options.plan?.toLowerCase() && !NO_PLAN.test(plan))
    refuse(
      'plan',
      `is ${plan}, but the import is for ${options.plan ?? 'all plans'}. Import it with --plan ${plan}`,
    );
  if (dayIn(from, options.from) > options.from)
    refuse(
      'from',
      `is ${from}, but the import applies from ${options.from}. Give that day with --from, or remove the column`,
    );
}

function doubtOfSwapRow(cells: Cells, options: SwapFileOptions): string | undefined {
  const { from = '', unit } = cells;
  const doubts: string[] = [];
  if (dayIn(from, options.from) < options.from)
    doubts.push(`from is ${from}, but the rate is imported from ${options.from} on`);
  if (hasUnusedUnit(cells)) doubts.push(`the unit "${unit}" is not used, because it is no unit of swaps`);
  return doubts.length === 0 ? undefined : doubts.join('; ');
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
    doubtOf: (_, cells) => doubtOfSwapRow(cells, options),
    skips: ({ symbol }) => options.skipUnknown === true && symbol !== '' && find(symbol) === undefined,
  };
}

const SWAP_SHAPE: Omit<ListKind<SwapTerms>, 'line'> = {
  fields: [...SWAP_COLUMNS, 'unit', 'plan', 'from'],
  headings: ['long', 'short', 'pointSize', 'unit'],
  needed: ['symbol', 'long', 'short'],
  identifying: ['symbol', 'long', 'short'],
  numbers: ['long', 'short', 'pointSize', 'daysPerYear'],
  percentages: ['long', 'short'],
  checkedDates: ['from'],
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

const datedPrice = closingPriceBody.extend({ earlierDay: z.string().optional() });

type ClosingPrice = z.output<typeof datedPrice>;

export function closingPriceList(night: string): ListKind<ClosingPrice> {
  // The nights of a weekend have Friday's close.
  const fridays = [nextDay(night, -1), nextDay(night, -2)].filter(
    (day) => new Date(day).getUTCDay() === FRIDAY,
  );
  return {
    ...CLOSING_PRICE_SHAPE,
    line: lineOf(datedPrice, ({ day = '', dayHeading = '', ...price }, refuse) => {
      const stated = dayIn(day, night);
      // A bare "Date" may be that of the export.
      if (stated > night && columnKey(dayHeading) !== 'date')
        refuse(
          'day',
          `is ${day}, but --day is ${night}. If the price is right for that night, remove the column`,
        );
      return stated < night ? { ...price, earlierDay: stated } : price;
    }),
    doubtOf: (_, { day = '' }) =>
      [night, ...fridays].includes(dayIn(day, night)) ? undefined : `day is ${day}, but --day is ${night}`,
  };
}

const CLOSING_PRICE_SHAPE: Omit<ListKind<ClosingPrice>, 'line'> = {
  fields: [...CLOSING_PRICE_COLUMNS, 'day'],
  headings: ['day'],
  needed: ['symbol', 'price'],
  identifying: ['symbol', 'price'],
  numbers: ['price'],
  checkedDates: ['day'],
  otherNames: {
    symbol: SYMBOL_NAMES,
    price: ['closingprice', 'closeprice', 'close', 'settlementprice'],
    day: ['tradingday', 'tradedate', 'date'],
  },
  lookalikes: [{ field: 'price', names: /clos|settle/, otherwise: 'price is needed' }],
  repeatsOf: ({ symbol }) => [`${symbol} occurs twice`],
};
