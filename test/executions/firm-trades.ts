/** An id of 19 digits. As doubles, hundreds of them are equal. */
export const tradeId = (number: number) => String(9_007_199_254_740_993_001n + BigInt(number));

/** A trade of 1E-8 as docs/examples/json-fills.mjs reads it. */
export function aTrade(number: number, change: Readonly<Record<string, unknown>> = {}): string {
  const fields = {
    event: 'trade',
    account: 'acme',
    order: 'o-1',
    ticker: 'EURUSD',
    side: 'B',
    px: 1.0845,
    ms: 1_773_480_413_589,
    ...change,
  };
  return `{"id":${tradeId(number)},"qty":1E-8,${JSON.stringify(fields).slice(1)}`;
}
