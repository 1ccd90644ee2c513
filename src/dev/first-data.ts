import { loadStandaloneConfig, type Config } from '../config/config';
import { instrumentLine, type Instrument } from '../contracts/instruments';
import { SAMPLES_AUTHOR } from '../db/audit-log';
import { findBooksState } from '../db/books';
import { listKnown } from '../db/known-names';
import { exclusive, LOCKS } from '../db/locks';
import { changeSchedule } from '../db/money/commission-schedules';
import { decideTransfer } from '../db/money/transfers';
import { importSwaps } from '../db/nights/swap-rates';
import { createApiKey } from '../db/operators/api-keys';
import { joinBatch, storeDefaultPlan } from '../db/plans/default-plan';
import { applyPlanEdit } from '../db/plans/plans';
import { listWithoutTerms } from '../db/plans/without-terms';
import { firstRow, type Pool, type PoolClient, type Queryable } from '../db/pool';
import { importSamples, listInstruments } from '../db/trading/instruments';
import { applyWithPlan } from '../db/trading/trading-rules';
import { inTransaction, type Database } from '../db/transaction';
import { UNCHECKED } from '../domain/plans';
import { usualTickSize } from '../venues/simulated/simulated-feed';

/** What a new `npm start` and a new Compose project begin with. */

export const DEMO_ACCOUNT = 'demo';
export const OPERATOR_ACCOUNT = 'operator';
export const MARGIN_ACCOUNT = 'demo-margin';
/** The symbol that it trades. Under a usual name, it would change the sample of a symbol that a user simulates. */
export const MARGIN_SYMBOL = 'GOLD.CFD';
const MARGIN_DEPOSIT = '10000';
const MARGIN_PAIR = 'EURUSD.CFD';
const MARGIN_TERMS: Readonly<Record<string, object>> = {
  [MARGIN_SYMBOL]: { baseCurrency: 'XAU', settlement: 'profit', marginRate: '0.05' },
  [MARGIN_PAIR]: { baseCurrency: 'EUR', settlement: 'profit', marginRate: '0.0333' },
};
/** It has no floors, and nothing that needs a closing price, because a sample refuses nothing. */
const PLAN = { plan: 'retail', margin: 'USD', closeOut: true, negativeBalance: 'write-off' } as const;
const SWAP = {
  symbol: MARGIN_PAIR,
  long: '-7.2',
  short: '2.1',
  pointSize: '0.00001',
  tripleDay: 'Wed',
} as const;
const MARGIN_COMMISSION = { perUnit: '0', percent: '0.01', minimum: '1', currency: null, decimals: null };
const AUTHOR = { by: SAMPLES_AUTHOR, reason: 'for the simulated venue' } as const;
const FIRST_DEPOSIT = '1000000';
const LOT_SIZE = '0.0001';
/** Every other symbol is taken for a share that is priced in USD. */
const PAIR = /^([A-Z0-9]{3,5}?)[/_-]?(USD[TC]?|EUR|GBP|JPY|CHF|CAD|AUD|NZD)$/;

type Market = Pick<
  Config,
  'SIMULATED_FEED_PRICES' | 'SIMULATED_FEED_RECORDING' | 'SIMULATED_FEED_TICK_SIZES'
>;

type DatedMarket = Market & Pick<Config, 'TRADING_DAY_END'>;

export interface SampleKeys {
  readonly apiKey: string;
  readonly operatorKey: string;
  /** Only if there is a sample margin account. */
  readonly marginKey?: string | undefined;
}

/** The default of SIMULATED_FEED_PRICES, and the symbols of the margin account. docker-compose.yml has the same. */
export function samplePrices(): string {
  const prices = {
    ...loadStandaloneConfig({}).SIMULATED_FEED_PRICES,
    [MARGIN_SYMBOL]: 2_400,
    [MARGIN_PAIR]: 1.0845,
  };
  return Object.entries(prices)
    .map((pair) => pair.join('='))
    .join(',');
}

/** Returns true if there is no key, order, position, balance or instrument, and Kafka can't have any that the database lacks. */
export async function isNewDatabase(queryable: Queryable): Promise<boolean> {
  if ((await findBooksState(queryable)) !== 'complete') return false;
  return (await listKnown(queryable, 'accountId')).length + (await listInstruments(queryable)).length === 0;
}

/** Gives a new database its first data and keys. Changes no other one, and returns undefined for it. */
export function enterSamples(pool: Pool, market: DatedMarket): Promise<SampleKeys | undefined> {
  return inTransaction(pool, async (connection) => {
    await connection.query(`select ${exclusive(LOCKS.samples)}`);
    if (!(await isNewDatabase(connection))) return undefined;
    const trader = await createApiKey(connection, DEMO_ACCOUNT, 'trade');
    const operator = await createApiKey(connection, OPERATOR_ACCOUNT, 'operator', { mayMoveMoney: true });
    await enterFirstData(connection, market, DEMO_ACCOUNT);
    const marginKey = await enterMarginAccount(
      connection,
      market,
      async () => (await createApiKey(connection, MARGIN_ACCOUNT, 'trade')).key,
    );
    await chooseFirstDefault(connection);
    return { apiKey: trader.key, operatorKey: operator.key, marginKey };
  });
}

/** Makes `unchecked` the default, and the plan of the accounts without terms. Once somebody has chosen a default, even none, it does nothing. */
export async function chooseFirstDefault(connection: PoolClient): Promise<void> {
  await connection.query(`select ${exclusive(LOCKS.rules)}`);
  const text = `select from audit_log where action = 'set default plan' limit 1`;
  if ((await firstRow(connection, { text })) !== undefined) return;
  await joinBatch(connection, await listWithoutTerms(connection), UNCHECKED, AUTHOR);
  await storeDefaultPlan(connection, UNCHECKED, AUTHOR);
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
  await applyWithPlan(database, { accountId, plan: UNCHECKED, reason: AUTHOR.reason }, AUTHOR.by);
  const deposit = { kind: 'DEPOSIT', accountId, amount: FIRST_DEPOSIT, reason: AUTHOR.reason } as const;
  for (const currency of new Set(instruments.map(({ quoteCurrency }) => quoteCurrency))) {
    await decideTransfer(database, { ...deposit, transferId: `first-${currency}`, currency }, AUTHOR.by);
  }
}

/** Opens a funded margin account after the first data. Returns its key, or undefined if its symbol isn't simulated. */
export async function enterMarginAccount(
  connection: PoolClient,
  market: DatedMarket,
  createKey: () => Promise<string>,
): Promise<string | undefined> {
  if (!(MARGIN_SYMBOL in market.SIMULATED_FEED_PRICES)) return undefined;
  const key = await createKey();
  const { by, reason } = AUTHOR;
  const accountId = MARGIN_ACCOUNT;
  const { plan } = PLAN;
  await applyPlanEdit(connection, PLAN, AUTHOR);
  if (MARGIN_PAIR in market.SIMULATED_FEED_PRICES)
    await importSwaps(connection, { plan, rates: [SWAP], allowHigh: true, reason }, by, {
      tradingDayEnd: market.TRADING_DAY_END,
    });
  await applyWithPlan(connection, { accountId, plan, reason }, by);
  await changeSchedule(connection, { accountId }, MARGIN_COMMISSION, AUTHOR);
  const deposit = {
    kind: 'DEPOSIT',
    transferId: 'first-margin',
    currency: 'USD',
    amount: MARGIN_DEPOSIT,
  } as const;
  await decideTransfer(connection, { ...deposit, accountId, reason }, by);
  return key;
}

function instrumentOf(symbol: string, tickSize: string): Instrument {
  const [, baseCurrency = 'USD', quoteCurrency = 'USD'] = PAIR.exec(symbol) ?? [];
  return instrumentLine.parse({
    ...{ symbol, baseCurrency, quoteCurrency, tickSize },
    ...{ lotSize: LOT_SIZE, minQuantity: LOT_SIZE, maxQuantity: '1000000000' },
    stopOrders: 'stop stop_limit',
    settlement: baseCurrency === quoteCurrency ? 'full' : 'spot',
    moneyDecimals: quoteCurrency === 'JPY' ? '0' : '2',
    ...MARGIN_TERMS[symbol],
  });
}
