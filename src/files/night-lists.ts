import { z } from 'zod';
import { closingPriceBody, swapTermsBody, type ClosingPrices } from '../contracts/nights';
import { TRIPLE_DAYS, type SwapTerms } from '../domain/nights/swap';
import type { ListKind } from './tables/read-list';

/** The columns of the files of swap rates and closing prices. */

const SYMBOL_NAMES = ['instrument', 'ticker', 'pair'];

/** Turns the cells of a row into the members of a request. */
function termsOf(cells: Record<string, string>, context: z.RefinementCtx): unknown {
  const given = Object.fromEntries(Object.entries(cells).filter(([, text]) => text !== ''));
  const { long = '', short = '', daysPerYear, tripleDay } = given;
  if (`${long}${short}`.includes('%') && daysPerYear === undefined)
    context.addIssue({
      code: 'custom',
      path: ['daysPerYear'],
      message: 'is required for a rate in percent, such as 360',
    });
  return {
    ...given,
    long: long.replace('%', ''),
    short: short.replace('%', ''),
    daysPerYear: daysPerYear === undefined ? undefined : Number(daysPerYear),
    tripleDay:
      TRIPLE_DAYS.find((day) => new RegExp(`^${day}[a-z]*\\.?$`, 'i').test(tripleDay ?? '')) ?? tripleDay,
  };
}

export const SWAP_LIST: ListKind<SwapTerms> = {
  line: z.preprocess(termsOf, swapTermsBody),
  fields: ['symbol', 'long', 'short', 'pointSize', 'daysPerYear', 'tripleDay'],
  needed: ['symbol', 'long', 'short'],
  identifying: ['symbol', 'long', 'short'],
  numbers: ['long', 'short', 'pointSize', 'daysPerYear'],
  percentages: ['long', 'short'],
  otherNames: {
    symbol: SYMBOL_NAMES,
    long: ['swaplong', 'longswap', 'longrate'],
    short: ['swapshort', 'shortswap', 'shortrate'],
    pointSize: ['point'],
    daysPerYear: ['daycount'],
    tripleDay: ['tripleswap', 'tripleswapday', '3dayswap', '3daysswap'],
  },
  lookalikes: [
    {
      field: 'tripleDay',
      names: /triple|rollover|weekend|days?swap/,
      otherwise: 'all seven days count once',
    },
  ],
  repeatsOf: ({ symbol = 'a row without a symbol' }) => [`${symbol} occurs twice`],
};

export const CLOSING_PRICE_LIST: ListKind<ClosingPrices['prices'][number]> = {
  line: closingPriceBody,
  fields: ['symbol', 'price'],
  needed: ['symbol', 'price'],
  identifying: ['symbol', 'price'],
  numbers: ['price'],
  otherNames: { symbol: SYMBOL_NAMES, price: ['closingprice', 'closeprice', 'close', 'settlementprice'] },
  lookalikes: [{ field: 'price', names: /clos|settle/, otherwise: 'price is needed' }],
  repeatsOf: ({ symbol }) => [`${symbol} occurs twice`],
};
