import { setTimeout as sleep } from 'node:timers/promises';
import Big from 'big.js';
import { MAX_CLOCK_LAG_MS } from '../../../src/domain/old-reports';
import type { NightBody } from '../../../src/contracts/nights';
import { pollUntil } from '../../../src/platform/repeat';
import { backUp, type Backup } from '../../recovery/restores';
import { idAtVenue } from '../checker/judge';
import type { Price } from '../checker/night-evidence';
import { CHARGE, NIGHT_ACCOUNTS, NIGHT_SYMBOLS } from '../checker/night-terms';
import type { Desk } from '../margin-accounts';
import type { QuoteTape } from '../quote-tape';
import type { Venues } from '../two-venues';
import { ask, insist, raceRuns, runHere, type Office } from './office';

/**
 * What clients, the venue and an operator do around the day's end. Each step is repeated until it has happened, and the venue dates
 * each trade as its step needs it, so a slow machine or a fault only delays them.
 */

const { closed, open, professional, saver, empty, stranger } = NIGHT_ACCOUNTS;
/** A backup would close the day at other prices than the published ones, and so would a late sample. */
const BIDS = { first: '1.08', afterBackup: '1.1013', nextDay: '1.13' };
const BACKUP_LEAD_MS = 10_000;
/** There may be no price or no venue yet. */
const REFUSAL_PAUSE_MS = 2_000;
/** An order without a fill by then may be lost. */
const FILL = { timeoutMs: 10_000, intervalMs: 500 };
/** The venue's market never comes near these limits. */
const FAR_LIMITS: Readonly<Record<string, string>> = { buy: '1.02', sell: '1.14' };

export interface Stage extends Office, Pick<Desk, 'pay' | 'submit'> {
  readonly venue: Venues;
  readonly tape: QuoteTape;
  readonly restores: boolean;
}

export interface Played {
  readonly given: readonly Price[];
  readonly closedText: string;
  readonly backup: Backup | undefined;
}

export function holdQuotes(tape: QuoteTape, time: keyof typeof BIDS): void {
  for (const [index, symbol] of Object.keys(NIGHT_SYMBOLS).entries()) {
    const bid = Big(BIDS[time]).plus(`${index}e-3`);
    tape.hold(symbol, { bid: bid.toFixed(), ask: bid.plus('0.0002').toFixed() });
  }
}

/** @throws {Error} if a step can't be made to happen */
export async function playNight(stage: Stage): Promise<Played> {
  const { today, tape, signal } = stage;
  const sleepUntil = (atMs: number) => sleep(Math.max(0, atMs - Date.now()), undefined, { signal });
  const traders = new Traders(stage);
  await Promise.all([closed, open, professional, saver].map((account) => deposit(stage, account)));
  const [lateSale, latePurchase] = await Promise.all([
    traders.rest(closed, 'sell 19 UK100'),
    traders.rest(open, 'buy 23 UK100'),
    traders.trade(closed, 'buy 90 UK100'),
    traders.trade(closed, 'sell 50 USDCHF'),
    traders.trade(open, 'sell 70 UK100'),
    traders.trade(open, 'buy 60 USDCHF'),
    traders.trade(professional, 'buy 80 UK100'),
    traders.trade(professional, 'buy 40 GBPUSD'),
    traders.tryToOpen(stranger, 'REDUCE_ONLY'),
    traders.tryToOpen(empty, 'INSUFFICIENT_FUNDS'),
  ]);
  await sleepUntil(today.endMs - BACKUP_LEAD_MS);
  const backup = stage.restores ? await takeBackup(stage) : undefined;
  holdQuotes(tape, 'afterBackup');
  await Promise.all([charge(stage), charge(stage), sleepUntil(today.endMs)]);
  holdQuotes(tape, 'nextDay');
  const [given] = await Promise.all([bookNight(stage), traders.trade(open, 'buy 17 UK100', 'next day')]);
  await ask(stage, `days/${closed}/${today.day}/close`, {});
  const { body: closedText } = await ask(stage, `days/${closed}/${today.day}`);
  // No price changes from here on, so only the accounts' own changes can revise the night.
  await Promise.all([traders.bust(), traders.tradeLate(lateSale), traders.tradeLate(latePurchase)]);
  return { given, closedText, backup };
}

export function charge(office: Office): Promise<unknown> {
  return ask(office, 'charges', { ...CHARGE, kind: 'FEE' });
}

async function deposit({ pay }: Stage, accountId: string): Promise<void> {
  const payments = Object.entries({ USD: '1000000', GBP: '1234.56' }).map(([currency, amount]) => ({
    transferId: `${accountId}-${currency}`,
    kind: 'DEPOSIT',
    accountId,
    amount,
    currency,
    reason: 'a test',
  }));
  await Promise.all(payments.map(pay));
}

/** It counts as a fault, because it ends all connections. */
async function takeBackup(stage: Stage): Promise<Backup> {
  stage.log.write('fault', 'back up PostgreSQL');
  const backup = await insist(stage, 'a backup', () => backUp(stage.system.database));
  stage.log.write('fault', 'back up PostgreSQL: over');
  return backup;
}

/** Kills one run and lets two race, and supplies the closing prices that are missing. Returns the prices that it has given. */
async function bookNight(stage: Stage): Promise<Price[]> {
  const path = `nights/${stage.today.day}`;
  const given: Price[] = [];
  const give = (symbol: string): Promise<unknown> => {
    const price = {
      symbol,
      price: Big(given.length % 2 === 0 ? '1.25' : '1.15')
        .plus(`${given.length}e-4`)
        .toFixed(),
    };
    given.push(price);
    return ask(stage, path, { prices: [price] });
  };
  let races = 0;
  for (const end of ['kill', 'commit'] as const) {
    await insist(stage, `a race of two runs that ends with a ${end}`, async () => {
      // A corrected price makes something due again.
      if ((races += 1) > 1) await give('UK100');
      return raceRuns(stage, end);
    });
  }
  await insist(stage, 'a run', () => runHere(stage));
  const { prices } = (await ask(stage, path)).json as NightBody;
  for (const { symbol, price } of prices) if (price === null) await give(symbol);
  await insist(stage, 'the night', async () => (await runHere(stage)).waitingSince === null);
  return given;
}

type Day = 'this day' | 'next day';

interface Order {
  readonly account: string;
  readonly id: string;
}

class Traders {
  readonly #stage: Stage;
  /** The venue's ids of the orders that have traded before the day's end. */
  readonly #traded: string[] = [];
  #count = 0;

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  /** Orders until Tekil has booked a fill of that day. */
  async trade(account: string, terms: string, day: Day = 'this day'): Promise<void> {
    const find = (ids: readonly string[]) => this.#findFill(account, ids, day);
    const { id } = await this.#orderUntil(find, account, terms, day);
    if (day === 'this day') this.#traded.push(idAtVenue(`${account}/${id}`));
  }

  /** Orders until the venue has one in its book. No trade of the day can belong to an order that is placed long after its end. */
  rest(account: string, terms: string): Promise<Order> {
    const find = async (ids: readonly string[]) => {
      const { rows } = await this.#stage.system.database.pool.query<Order>(
        `select account_id as account, client_order_id as id from orders
         where account_id = $1 and client_order_id = any ($2) and status = 'NEW'`,
        [account, ids],
      );
      return rows[0];
    };
    return this.#orderUntil(find, account, `${terms} limit`, 'this day');
  }

  /** Has the venue fill parts of a resting order, until Tekil has booked a fill of the ended day, and then the rest. */
  async tradeLate({ account, id }: Order): Promise<void> {
    const { venue } = this.#stage;
    const name = `${account}/${id}`;
    await insist(this.#stage, `a late trade of ${name}`, async () => {
      await venue.instruct('act', idAtVenue(name), 'partial-fill');
      return (await pollUntil(() => this.#findFill(account, [id], 'this day'), FILL)) ?? false;
    });
    await venue.instruct('reach', idAtVenue(name));
    this.#traded.push(idAtVenue(name));
  }

  /** Orders until it gets this refusal, or is accepted, which the checker then finds in the ledger. */
  async tryToOpen(account: string, refusal: string): Promise<void> {
    let attempts = 0;
    await insist(this.#stage, `${refusal} for ${account}`, async () => {
      await sleep(REFUSAL_PAUSE_MS);
      const { code = refusal } = await this.#order(account, 'buy 10 GBPUSD', Infinity, (attempts += 1));
      return code === refusal;
    });
  }

  /** Has the venue bust one trade of the ended day. A venue that loses reports busts none. */
  async bust(): Promise<void> {
    const { venue } = this.#stage;
    const ledger = await venue.ledger();
    const isOptional = Object.values(ledger.venues ?? { ledger }).some(
      ({ restartsNumbers }) => restartsNumbers,
    );
    await insist(this.#stage, 'a bust', async () => {
      for (const id of this.#traded) if (await venue.instruct('bust', id)) return true;
      if (!isOptional) await this.trade(open, 'buy 10 USDCHF');
      return isOptional;
    });
  }

  /** Repeats an order until `find` returns one of those that were sent. */
  async #orderUntil(
    find: (ids: readonly string[]) => Promise<Order | undefined>,
    account: string,
    terms: string,
    day: Day,
  ): Promise<Order> {
    const { endMs } = this.#stage.today;
    const isEarlier = day === 'this day';
    if (isEarlier && Date.now() > endMs + MAX_CLOCK_LAG_MS)
      throw new Error(
        `the run is too slow for ${terms}: its fill would count from its booking, on the next day`,
      );
    const sent: string[] = [];
    return insist(this.#stage, `${terms} for ${account}`, async () => {
      const { clientOrderId, code } = await this.#order(
        account,
        terms,
        endMs - (isEarlier ? 1 : 0),
        sent.length,
      );
      sent.push(clientOrderId);
      if (code !== undefined) await sleep(REFUSAL_PAUSE_MS);
      return (await (code === undefined ? pollUntil(() => find(sent), FILL) : find(sent))) ?? false;
    });
  }

  async #findFill(account: string, ids: readonly string[], day: Day): Promise<Order | undefined> {
    const { system, today } = this.#stage;
    const { rows } = await system.database.pool.query<Order>(
      `select account_id as account, client_order_id as id from fills
       where account_id = $1 and client_order_id = any ($2) and (executed_at < $3) = $4`,
      [account, ids, new Date(today.endMs), day === 'this day'],
    );
    return rows[0];
  }

  async #order(account: string, terms: string, latestMs: number, attempt: number) {
    const { system, venue, submit } = this.#stage;
    const [side = '', quantity, symbol, type = 'market'] = terms.split(' ');
    const limit = type === 'limit' ? { limitPrice: FAR_LIMITS[side] } : {};
    const clientOrderId = `order-${(this.#count += 1)}`;
    // One of two venues may stay halted.
    const route = 'VENUES' in system.env ? { venue: attempt % 2 === 0 ? 'main' : 'b' } : {};
    await venue.instruct('backdate', idAtVenue(`${account}/${clientOrderId}`), latestMs);
    const body = { clientOrderId, symbol, side, quantity, type, timeInForce: 'gtc', ...limit, ...route };
    const answer = await submit(await system.client(account), body);
    return { clientOrderId, code: (JSON.parse(answer ?? '') as { code?: string }).code };
  }
}
