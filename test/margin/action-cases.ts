import type { ActionCase, Scene } from '../operators/action-cases';

async function twoPairs({ desk }: Scene): Promise<void> {
  const lines = ['EURUSD', '6E'].map((symbol) => `${symbol},EUR,USD,1,0.0001,1,900`);
  await desk.run('instruments import', {
    content: ['symbol,base,quote,lot,tick,minQty,maxQty', ...lines].join('\n'),
  });
  await desk.run('price pair', { symbol: '6E', reason: 'first' });
  await desk.run('price set', { symbol: 'EURUSD', price: '1.1', reason: crypto.randomUUID() });
}

const MISSPELT = [{ symbol: 'eurusd' }, 'has no instrument; did you mean EURUSD?'] as const;

export const PRICE_CASES: readonly ActionCase[] = [
  {
    action: 'set price',
    ways: ['setPrice', 'price set'],
    given: (scene) => twoPairs(scene).then(() => ({ symbol: 'EURUSD', price: '1.2' })),
    refused: MISSPELT,
    values: ['price:1.1', 'price:1.2'],
  },
  {
    action: 'set converting instrument',
    ways: ['setConvertingInstrument', 'price pair'],
    given: (scene) => twoPairs(scene).then(() => ({ symbol: 'EURUSD' })),
    refused: MISSPELT,
    values: ['symbol:6E', 'symbol:EURUSD'],
    countsAgain: true,
  },
];
