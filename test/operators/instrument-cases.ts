import type { ActionCase } from './action-cases';

const INSTRUMENTS = 'symbol,base,quote,lot,tick,minQty,maxQty\nEURUSD,EUR,USD,1,0.0001,1,';

export const INSTRUMENT_CASES: readonly ActionCase[] = [
  {
    action: 'import instruments',
    ways: ['instruments import'],
    given: async ({ desk }) => {
      await desk.run('instruments import', { content: `${INSTRUMENTS}500` });
      return { content: `${INSTRUMENTS}900` };
    },
    refused: [{ content: `${INSTRUMENTS}many` }, 'nothing was imported'],
    values: ['maxQuantity:500', 'maxQuantity:900'],
    countsAgain: true,
  },
  {
    action: 'import instruments',
    ways: ['defineInstrument'],
    given: () => ({
      ...{ symbol: 'EURUSD', baseCurrency: 'EUR', quoteCurrency: 'USD', lotSize: '1' },
      ...{ tickSize: '0.00001', minQuantity: '1', maxQuantity: '700' },
    }),
    refused: [{ tickSize: '0,1' }, 'tickSize'],
    values: ['{', 'maxQuantity:700'],
    countsAgain: true,
  },
  {
    action: 'remove instruments',
    ways: ['instruments remove'],
    given: async ({ desk }) => {
      await desk.run('instruments import', { content: `${INSTRUMENTS}500` });
      return { symbol: 'EURUSD' };
    },
    refused: [{ symbol: 'eurusd' }, 'did you mean EURUSD?'],
    values: ['maxQuantity:500', '{}'],
  },
];
