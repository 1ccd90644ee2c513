import type { Config } from '../config/config';
import { instrumentLine, type Instrument } from '../contracts/instruments';
import { decideTransfer } from '../db/money/transfers';
import { listApiKeys } from '../db/operators/api-keys';
import type { Queryable } from '../db/pool';
import { importSamples, listInstruments } from '../db/trading/instruments';
import type { Database } from '../db/transaction';
import { usualTickSize } from '../venues/simulated/simulated-feed';

/** What a new `npm start` begins with. */

const AUTHOR = { by: 'tekil start', reason: 'for the simulated venue' } as const;
const FIRST_DEPOSIT = '1000000';
const LOT_SIZE = '0.0001';
/** Every other symbol is taken for a share that is priced in USD. */
const PAIR = /^([A-Z0-9]{3,5}?)[/_-]?(USD[TC]?|EUR|GBP|JPY|CHF|CAD|AUD|NZD)$/;

type Market = Pick<
  Config,
  'SIMULATED_FEED_PRICES' | 'SIMULATED_FEED_RECORDING' | 'SIMULATED_FEED_TICK_SIZES'
>;

export async function isNewDatabase(queryable: Queryable): Promise<boolean> {
  return (await listApiKeys(queryable)).length + (await listInstruments(queryable)).length === 0;
}

/** Imports a sample instrument for each simulated symbol, and funds an account in their quote currencies. */
export async function enterFirstData(database: Database, market: Market, accountId: string): Promise<void> {
  const { SIMULATED_FEED_PRICES: walks, SIMULATED_FEED_RECORDING: recording } = market;
  // The prices of a recording aren't known here, so it gets the finest tick.
  const prices = recording === undefined ? walks : { ...walks, [recording.symbol]: 0 };
  const instruments = Object.entries(prices).map(([symbol, price]) =>
    instrumentOf(symbol, market.SIMULATED_FEED_TICK_SIZES?.[symbol] ?? usualTickSize(price)),
  );
  await importSamples(database, instruments, AUTHOR);
  const deposit = { kind: 'DEPOSIT', accountId, amount: FIRST_DEPOSIT, reason: AUTHOR.reason } as const;
  for (const currency of new Set(instruments.map(({ quoteCurrency }) => quoteCurrency))) {
    await decideTransfer(database, { ...deposit, transferId: `first-${currency}`, currency }, AUTHOR.by);
  }
}

function instrumentOf(symbol: string, tickSize: string): Instrument {
  const [, baseCurrency = 'USD', quoteCurrency = 'USD'] = PAIR.exec(symbol) ?? [];
  return instrumentLine.parse({
    ...{ symbol, baseCurrency, quoteCurrency, tickSize },
    ...{ lotSize: LOT_SIZE, minQuantity: LOT_SIZE, maxQuantity: '1000000000' },
    stopOrders: 'stop stop_limit',
    settlement: baseCurrency === quoteCurrency ? 'full' : 'spot',
    moneyDecimals: quoteCurrency === 'JPY' ? '0' : '2',
  });
}
