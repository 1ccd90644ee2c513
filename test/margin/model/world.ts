import { openNights } from '../../../src/db/nights/nights';
import { createApiKey } from '../../../src/db/operators/api-keys';
import { setPlan } from '../../../src/db/plans/plans';
import type { Pool } from '../../../src/db/pool';
import { importInstruments } from '../../../src/db/trading/instruments';
import { samplePage } from '../../../src/services/tasks/margin-prices';
import { anInstrument, PROFIT } from '../../money/funded-account';
import { TESTER } from '../../support/author';
import { seeded } from '../../support/seeded';
import { publishAtOnce } from '../../money/transfers';
import { MarginAccount, Market, SAMPLING } from '../market';
import { CLOSED } from '../symbol-states';
import { Clock } from './clock';
import { isCalm, quoteOf, type Listing } from './truth';

const CLIENTS = 5;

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
    earlier: [],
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
  readonly clock: Clock;
  readonly hasEarlierNight: boolean;
  /** True if a wrong price counts at the day's end for certain, so that any ten seeds have that case. */
  readonly endsUnnoticed: boolean;
  #gateMs = Date.now();

  private constructor(market: Market, seed: number) {
    this.pool = market.pool;
    this.market = market;
    this.random = seeded(seed);
    this.hasEarlierNight = seed % 4 !== 0;
    this.endsUnnoticed = seed % 5 === 0;
    this.clock = new Clock(this.pool, this.unreported);
  }

  get terms() {
    return { ...SAMPLING, tradingDayEnd: this.clock.dayEnd };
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
    if (world.hasEarlierNight) {
      await world.clock.beginDay();
      await world.read(3);
      await openNights(pool, world.terms);
    }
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

  /** Records a trouble of a symbol. */
  note(listing: Listing, trouble: string): void {
    listing.troubles.push(trouble);
    this.events.push(trouble);
    listing.grace ??= 'running';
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

  /** Imports the instrument, with hours that make it open or closed. Returns the notes. */
  list({ symbol, currency, marginRate, lotSize, isClosed }: Listing, consent = {}): Promise<string[]> {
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
    return importInstruments(this.pool, [instrument], TESTER, consent);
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
    if (samples < 2) return;
    for (const listing of this.listings) {
      if (listing.feed === 'sound' && !listing.isClosed) listing.shown = listing.price;
      if (isCalm(listing)) listing.earlier.push(listing.price);
    }
  }

  /** Ends the trading day, and takes the first sample of the next. */
  async endDay(): Promise<void> {
    await this.clock.endDay();
    this.hasDayEnded = true;
    for (const listing of this.listings) listing.lastTroubles = listing.troubles.join(', ');
    await this.read(1);
  }
}
