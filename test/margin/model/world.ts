import { createApiKey } from '../../../src/db/operators/api-keys';
import { setPlan } from '../../../src/db/plans/plans';
import type { Pool } from '../../../src/db/pool';
import { importInstruments } from '../../../src/db/trading/instruments';
import { samplePage } from '../../../src/services/tasks/margin-prices';
import { anInstrument, PROFIT } from '../../money/funded-account';
import { TESTER } from '../../support/author';
import { seeded } from '../../support/seeded';
import { publishAtOnce } from '../../support/transfers';
import { MarginAccount, Market, SAMPLING } from '../market';
import { CLOSED } from '../symbol-states';
import { quoteOf, type Listing } from './truth';

const CLIENTS = 6;
const MINUTE_MS = 60_000;

function aListing(symbol: string, currency: string, price: number, marginRate: number): Listing {
  const state = { feed: 'sound', isHalted: false, isClosed: false, isGiven: false } as const;
  const lotSize = symbol.includes('USD') ? 1000 : 1;
  return {
    ...state,
    symbol,
    currency,
    marginRate,
    lotSize,
    price,
    certain: price,
    prices: [price],
    troubles: [],
  };
}

export interface Trade {
  readonly client: MarginAccount;
  readonly listing: Listing;
  readonly id: string;
  /** Negative for a sale. */
  readonly quantity: number;
  readonly price: number;
  atMs: number;
}

const moveTimesBack = (ms: number): string => `
  do $$ declare statement text; begin
    set local session_replication_role = replica;
    for statement in
      select format('update %I set %s', relname, string_agg(format('%1$I = %1$I - interval ''${ms} ms''', attname), ', '))
      from pg_class c join pg_attribute on attrelid = c.oid
      where relnamespace = 'public'::regnamespace and relkind = 'r' and atttypid = 'timestamptz'::regtype and attgenerated = ''
        and pg_relation_size(c.oid) > 0
      group by relname
    loop execute statement; end loop;
  end $$`;

/** A broker whose clients are on a converting plan with the close-out, and the market as it really is. */
export class World {
  readonly pool: Pool;
  readonly market: Market;
  readonly random: () => number;
  readonly clients: MarginAccount[] = [];
  readonly share = aListing('ACME', 'USD', 100, 0.2);
  readonly listings: readonly Listing[] = [
    aListing('EURUSD', 'USD', 1.1, 0.04),
    aListing('GBPUSD', 'USD', 1.25, 0.04),
    aListing('UK100', 'GBP', 8000, 0.05),
    this.share,
    { ...aListing('USDNOK', 'NOK', 10, 0.04), feed: 'missing', troubles: ['never quoted'] },
  ];
  /** The fills that the venue has not reported yet. */
  readonly unreported: Trade[] = [];
  afterHours: Trade[] = [];
  /** All that has happened, by kind. */
  readonly events: string[] = [];
  readonly faults: string[] = [];
  step = 0;
  hasDayEnded = false;
  /** The day's end is just before the run. `endDay` moves all that has happened before it. */
  readonly #endMinute = Math.floor((Date.now() - 5_000) / MINUTE_MS);
  readonly terms = { ...SAMPLING, tradingDayEnd: { minuteOfDay: this.#endMinute % 1440, timeZone: 'UTC' } };
  #gateMs = Date.now();

  private constructor(market: Market, seed: number) {
    this.pool = market.pool;
    this.market = market;
    this.random = seeded(seed);
  }

  static async open(pool: Pool, seed: number): Promise<World> {
    const world = new World(await Market.open(pool), seed);
    await publishAtOnce(pool);
    await pool.query('delete from margin_prices; delete from day_prices');
    for (const listing of world.listings) await world.list(listing);
    await world.read(5);
    await setPlan(
      pool,
      { plan: 'fx', margin: 'USD', closeOut: true, convert: '0.5', reason: 'a test' },
      'ann',
    );
    for (let count = 0; count < CLIENTS; count += 1) {
      const client = new MarginAccount(world.market);
      await createApiKey(pool, client.accountId);
      await client.setRule({ plan: 'fx' });
      world.clients.push(client);
    }
    return world;
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[Math.floor(this.random() * items.length)]!;
  }

  some<Item>(items: readonly Item[], share: number): Item[] {
    return items.filter(() => this.random() < share);
  }

  fault(text: string): void {
    this.faults.push(`step ${this.step}: ${text}`);
  }

  /** Runs one of Tekil's tasks, which must never throw. */
  async task<Result>(name: string, run: () => Promise<Result>): Promise<Result | undefined> {
    try {
      return await run();
    } catch (error) {
      this.fault(`${name} threw ${String(error)}`);
      return undefined;
    }
  }

  /** Imports the instrument, with hours that make it open or closed. */
  async list({ symbol, currency, marginRate, lotSize, isClosed }: Listing): Promise<void> {
    const instrument = anInstrument(symbol, {
      ...PROFIT,
      ...(isClosed && CLOSED),
      baseCurrency: symbol.replace(currency, ''),
      quoteCurrency: currency,
      marginRate: String(marginRate),
      lotSize: String(lotSize),
      minQuantity: String(lotSize),
      maxQuantity: '100000000',
      tickSize: '0.00001',
    });
    await importInstruments(this.pool, [instrument], TESTER);
  }

  /** Takes samples, which are a second apart by the gate's clock. */
  async read(samples: number): Promise<void> {
    const symbols = this.listings.map(({ symbol }) => symbol);
    this.market.quote(Object.fromEntries(this.listings.map((each) => [each.symbol, quoteOf(each)])));
    for (let count = 0; count < samples; count += 1) {
      this.#gateMs += 1_000;
      const decidedAt = new Date(this.#gateMs).toISOString();
      const verdicts = new Map(symbols.map((each) => [each, { ...this.market.verdict(each), decidedAt }]));
      await this.task('the sampler', () =>
        samplePage(this.pool, symbols, () => Promise.resolve(verdicts), this.terms),
      );
    }
  }

  /** Makes the next sample the first of a new trading day. */
  async endDay(): Promise<void> {
    const ms = Date.now() + 100 - this.#endMinute * MINUTE_MS;
    await this.pool.query(moveTimesBack(ms));
    const { rows } = await this.pool.query<{ symbol: string; history: string }>(
      'select symbol, history::text from margin_prices where history is not null',
    );
    for (const { symbol, history } of rows) {
      const earlier = history.replaceAll(/(?<![.\d])\d{13}\b/g, (time) => String(Number(time) - ms));
      await this.pool.query('update margin_prices set history = $2 where symbol = $1', [symbol, earlier]);
    }
    for (const trade of this.unreported) trade.atMs -= ms;
    this.hasDayEnded = true;
  }
}
