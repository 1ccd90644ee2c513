import { randomUUID } from 'node:crypto';
import { adjustmentRequestBody } from '../../src/contracts/adjustments';
import type { SwapImport } from '../../src/contracts/nights';
import { findPublicationState, recordChecked } from '../../src/db/books';
import { decideTransfer } from '../../src/db/money/transfers';
import { openNights, setClosingPrices } from '../../src/db/nights/nights';
import { runNight } from '../../src/db/nights/run-night';
import { importSwaps } from '../../src/db/nights/swap-rates';
import { createApiKey } from '../../src/db/operators/api-keys';
import type { Pool } from '../../src/db/pool';
import { decideAdjustment, proposeAdjustment } from '../../src/db/positions/adjustments';
import { closeDay } from '../../src/db/reconciliation/day-reports';
import { importInstruments } from '../../src/db/trading/instruments';
import { unixMsOf } from '../../src/domain/time-zone';
import { nextDay, startOfTradingDay } from '../../src/domain/trading-day';
import { anInstrument, PROFIT } from '../money/funded-account';
import { TESTER } from '../support/author';
import { anAcceptedOrder, anExecutionOf, applyTo, DEADLINE_RULES } from '../support/orders';
import { publishAtOnce } from '../money/transfers';

export const { tradingDayEnd } = DEADLINE_RULES;
export const [MON, TUE, WED, THU, FRI] = [
  '2026-03-02',
  '2026-03-03',
  '2026-03-04',
  '2026-03-05',
  '2026-03-06',
];

/** A time in New York. */
export const at = (day: string, time = '12:00') =>
  new Date(unixMsOf(Date.parse(`${day}T${time}:00Z`), 'America/New_York')!).toISOString();

const PAIR = { ...PROFIT, maxQuantity: '100000000', tickSize: '0.00001', marginRate: '0.0333' };
const CFD = { ...PROFIT, marginRate: '0.05' };

export const INSTRUMENTS = [
  anInstrument('EURUSD', { ...PAIR, baseCurrency: 'EUR' }),
  anInstrument('GBPUSD', { ...PAIR, baseCurrency: 'GBP' }),
  anInstrument('USDJPY', {
    ...PAIR,
    baseCurrency: 'USD',
    quoteCurrency: 'JPY',
    moneyDecimals: '0',
    tickSize: '0.001',
  }),
  anInstrument('US500', CFD),
  anInstrument('ACME', CFD),
  anInstrument('UK100', { ...CFD, quoteCurrency: 'GBP' }),
  anInstrument('BTCUSD', { baseCurrency: 'BTC', settlement: 'spot', moneyDecimals: '2' }),
];

export const RATES: SwapImport['rates'] = [
  { symbol: 'EURUSD', long: '-7.2', short: '2.1', pointSize: '0.00001', tripleDay: 'Wed' },
  { symbol: 'USDJPY', long: '9.5', short: '-21', pointSize: '0.001', tripleDay: 'Wed' },
  { symbol: 'US500', long: '-7.5', short: '1.5', daysPerYear: 360, tripleDay: 'Fri' },
  { symbol: 'ACME', long: '-9', short: '0', daysPerYear: 360, tripleDay: 'Fri' },
  { symbol: 'UK100', long: '-7', short: '0', daysPerYear: 365, tripleDay: 'Fri' },
];

/** A firm in the past, on the real database. Its plan `retail` converts into USD for 0.5 %, and its days end when the test says so. */
export class Broker {
  readonly pool: Pool;
  readonly firstDay: string;
  calendar: { tradingDayEnd: typeof tradingDayEnd; nowMs: number };

  constructor(pool: Pool, firstDay = MON) {
    this.pool = pool;
    this.firstDay = firstDay;
    this.calendar = { tradingDayEnd, nowMs: Date.parse(at(firstDay)) };
  }

  static async open(pool: Pool, firstDay = MON): Promise<Broker> {
    await recordChecked(pool, (await findPublicationState(pool)).database);
    await publishAtOnce(pool);
    const broker = new Broker(pool, firstDay);
    await broker.setTerms();
    return broker;
  }

  async setTerms(): Promise<void> {
    await importInstruments(this.pool, INSTRUMENTS, TESTER);
    const since = [at(this.firstDay, '08:00')];
    await this.pool.query('insert into plans select * from json_populate_record(null::plans, $1)', [
      {
        name: 'retail',
        created_at: since[0],
        changed_at: since[0],
        terms: { margin: 'USD' },
        reason: 'a test',
        changed_by: 'ann',
      },
    ]);
    await this.pool.query(`insert into plan_conversions values ('retail', $1, 'USD', 0.5, 2)`, since);
    await this.rates(RATES);
  }

  rates(rates: SwapImport['rates'], change: Partial<SwapImport> = {}) {
    return importSwaps(this.pool, { rates, reason: 'a test', ...change }, 'ann', this.calendar);
  }

  /** Stores what the sampler would. */
  async sample(day: string, prices: Record<string, string>, pricedAt = at(day, '15:59')): Promise<void> {
    await this.pool.query(
      `insert into day_prices select $1, key, value::numeric, 'feed', $3 from json_each_text($2)`,
      [day, prices, pricedAt],
    );
  }

  /** Samples the prices, and opens the nights up to that day. */
  async endDay(day: string, prices: Record<string, string> = {}, pricedAt?: string): Promise<void> {
    await this.sample(day, prices, pricedAt);
    this.calendar = { tradingDayEnd, nowMs: startOfTradingDay(nextDay(day), tradingDayEnd) };
    await openNights(this.pool, this.calendar);
  }

  async night(day: string, prices: Record<string, string> = {}) {
    await this.endDay(day, prices);
    return this.run();
  }

  run(accountId?: string) {
    return runNight(this.pool, { accountId }, this.calendar);
  }

  givePrices(day: string, given: Record<string, string>, change = {}) {
    const prices = Object.entries(given).map(([symbol, price]) => ({ symbol, price }));
    return setClosingPrices(this.pool, { day, prices, reason: 'a test', ...change }, 'ann', this.calendar);
  }

  /** It has 10,000 USD. It has no rule, so its trades need no quotes. */
  async client(plan = 'retail'): Promise<Client> {
    const client = new Client(this.pool);
    await createApiKey(this.pool, client.accountId);
    await client.join(plan, at(this.firstDay, '08:00'));
    await client.deposit('10000', 'USD', at(this.firstDay, '08:00'));
    return client;
  }
}

export class Client {
  readonly pool: Pool;
  readonly accountId: string;

  constructor(pool: Pool, accountId: string = randomUUID()) {
    this.pool = pool;
    this.accountId = accountId;
  }

  async join(plan: string, time: string): Promise<void> {
    await this.pool.query('insert into plan_members (account_id, joined_at, plan) values ($1, $2, $3)', [
      this.accountId,
      time,
      plan,
    ]);
  }

  async deposit(amount: string, currency: string, time: string): Promise<void> {
    const [transferId, { accountId, pool }] = [randomUUID(), this];
    await decideTransfer(
      pool,
      { transferId, accountId, kind: 'DEPOSIT', currency, amount, reason: 'a test' },
      'bank',
    );
    await pool.query('update money_entries set occurred_at = $2 where reference = $1', [transferId, time]);
  }

  /** Books a purchase or, if the quantity is negative, a sale. */
  async trade(symbol: string, signed: string, price: string, executedAt: string) {
    const quantity = signed.replace('-', '');
    const side = quantity === signed ? 'buy' : 'sell';
    const order = await anAcceptedOrder(this.pool, {
      accountId: this.accountId,
      clientOrderId: randomUUID(),
      symbol,
      side,
      quantity,
    });
    const fill = anExecutionOf(order, 'FILL', { quantity, price, executedAt });
    await applyTo(this.pool, order, fill);
    return {
      bust: (time: string) =>
        applyTo(
          this.pool,
          order,
          anExecutionOf(order, 'BUST', { refExecutionId: fill.executionId, executedAt: time }),
        ),
    };
  }

  async adjust(terms: object): Promise<void> {
    const request = adjustmentRequestBody.parse({
      id: randomUUID(),
      accountId: this.accountId,
      reason: 'a test',
      ...terms,
    });
    await proposeAdjustment(this.pool, request, 'ann');
    await decideAdjustment(this.pool, { id: request.id, isBooked: true, reason: 'a test', by: 'bob' });
  }

  close(day: string) {
    return closeDay(this.pool, { accountId: this.accountId, day }, tradingDayEnd, TESTER);
  }

  /** The sums of the firm's entries that aren't zero, by their references. */
  booked(): Promise<Record<string, string>> {
    return this.#pairs(`
      select reference, trim_scale(sum(amount))::text from money_entries where account_id = $1 and source = 'tekil-firm'
      group by 1 having sum(amount) <> 0 order by reference collate "C"`);
  }

  async amounts(): Promise<string[]> {
    return Object.values(await this.booked());
  }

  balances(): Promise<Record<string, string>> {
    return this.#pairs(
      'select currency, trim_scale(balance)::text from balances where account_id = $1 and balance <> 0',
    );
  }

  async #pairs(text: string): Promise<Record<string, string>> {
    const { rows } = await this.pool.query<[string, string]>({
      text,
      values: [this.accountId],
      rowMode: 'array',
    });
    return Object.fromEntries(rows);
  }
}
