import { findPublicationState, recordChecked } from '../../src/db/books';
import type { ActionCase, Scene } from '../operators/action-cases';
import { publishAtOnce } from '../money/transfers';

/** Terms without an instrument, which would refuse the orders of other symbols. The night is older than any trade. */
async function aSymbol({ pool, accountId }: Scene): Promise<string> {
  const symbol = `N${accountId.slice(-8).toUpperCase()}`;
  await publishAtOnce(pool);
  await recordChecked(pool, (await findPublicationState(pool)).database);
  await pool.query(`insert into instrument_terms values ($1, 'XAU', 'USD', 1, 'profit', 2)`, [symbol]);
  await pool.query(`insert into nights values ('2020-03-02', '2020-03-02T22:00Z') on conflict do nothing`);
  return symbol;
}

const RATES = {
  action: 'import swap rates',
  refused: [{ plan: 'none-such' }, 'does not exist'],
  values: ['{}', '-7/1 % of 360 days'],
} as const;

const PRICES = {
  action: 'set closing prices',
  refused: [{ day: '2020-03-01' }, 'has no night'],
  values: [':null', ':5000'],
} as const;

export const NIGHT_CASES: readonly ActionCase[] = [
  {
    action: 'set auto-close',
    ways: ['statement auto-close'],
    given: async ({ pool }) => {
      await recordChecked(pool, (await findPublicationState(pool)).database);
      return { after: '2h' };
    },
    refused: [{ after: '2' }, 'must be like 2h'],
    values: ['null', 'afterMinutes:120'],
  },
  {
    ...RATES,
    ways: ['importSwapRates'],
    given: async (scene) => ({
      rates: [{ symbol: await aSymbol(scene), long: '-7', short: '1', daysPerYear: 360 }],
    }),
  },
  {
    ...RATES,
    ways: ['swaps import'],
    given: async (scene) => ({ content: `symbol,long,short,daysPerYear\n${await aSymbol(scene)},-7,1,360` }),
  },
  {
    ...PRICES,
    ways: ['setClosingPrices'],
    given: async (scene) => ({
      day: '2020-03-02',
      prices: [{ symbol: await aSymbol(scene), price: '5000' }],
    }),
  },
  {
    ...PRICES,
    ways: ['night prices'],
    given: async (scene) => ({ day: '2020-03-02', content: `symbol,price\n${await aSymbol(scene)},5000` }),
  },
];
