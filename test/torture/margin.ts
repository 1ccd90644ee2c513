import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import Big from 'big.js';
import { pollUntil } from '../../src/platform/repeat';
import { SYMBOL, type ApiClient } from '../support/system';
import { OPEN } from './checker/judge';
import { MARGIN } from './checker/money';
import { NIGHT_SYMBOLS } from './checker/night-terms';
import type { Halt, Quote } from './checker/readings';
import {
  anOrder,
  MARKETS,
  openAccounts,
  PATIENCE,
  peek,
  transfer,
  type Clients,
  type Desk,
  type Market,
} from './margin-accounts';
import { openUnchecked } from './night/set-up';
import type { QuoteTape } from './quote-tape';

/** The venue fills every market order at this price, whatever the feed says. */
const CALM = '1.08';
const HALF_SPREAD = '0.0001';
/** What a unit gains at each price. The hard symbol loses most, so it is the first to be closed. */
const GAINS = { calm: '0', call: '-0.04', gap: '-0.28', hardGap: '-0.33', wrong: '-0.45', windfall: '0.32' };
const NO_QUOTE = { bid: '0', ask: '0' };
/** A price needs two samples to count, and a level and a closing order follow within the next two. */
const SAMPLES = { settle: 2, act: 4 };
const PLACE_AGAIN_MS = 1_000;
/** Faults can hold up the fill that confirms a gap. Every fourth look sends another order. */
const CONFIRMATION = { timeoutMs: 60_000, intervalMs: 500, looksPerOrder: 4 };

export const FIRST_PRICES = Object.fromEntries(
  [SYMBOL, ...MARGIN.symbols, ...Object.keys(NIGHT_SYMBOLS)].map((symbol) => [symbol, Number(CALM)]),
);

interface Stage extends Desk {
  readonly tape: QuoteTape;
  /** Receives the halts. */
  readonly halts: Halt[];
  /** Receives the requests for which the market doesn't wait. */
  readonly requests: Promise<unknown>[];
  /** An account without margin, whose fills show that a gap is real. */
  readonly witness: ApiClient;
}

/**
 * Opens margin accounts, shows them wrong prices, and then moves the price against them, until `signal` aborts. The last gap stays,
 * so each close-out that is due has all the time that the system needs to come to rest.
 */
export async function tradeOnMargin(parts: Omit<Stage, 'market' | 'requests' | 'witness'>): Promise<void> {
  const { signal, tape } = parts;
  const isOver = (): boolean => signal.aborted;
  const play = async (market: Market): Promise<void> => {
    const stage: Stage = { ...parts, market, requests: [], witness: await openUnchecked(parts.system) };
    for (let turn = 0; !isOver(); turn += 1) {
      calmMarkets(tape, [market]);
      await awaitSamples(stage, SAMPLES.settle + 1);
      await Promise.all([market.symbol, market.hard].map((symbol) => confirm(stage, symbol, 'calm')));
      if (isOver()) break;
      const clients = await openAccounts(stage, turn);
      // Not each time, because accounts that it closes out by mistake would hide the other faults.
      if (turn % MARKETS.length === MARKETS.indexOf(market)) await pullOneSide(stage);
      for (const scene of SCENES) if (!isOver()) await scene(stage, clients);
    }
    // A withdrawal may get no answer while its account holds a symbol without a price, as in the gap.
    calmMarkets(tape, [market]);
    await Promise.all(stage.requests);
    holdGap(stage);
    const last = { ...stage, signal: new AbortController().signal };
    // Otherwise the gap before the calm could be taken for this one.
    await awaitSamples(last, SAMPLES.settle + 1);
    await confirm(last, market.symbol, 'gap');
    await confirm(last, market.hard, 'hardGap');
  };
  await Promise.all(MARKETS.map(play));
}

export function calmMarkets(tape: QuoteTape, markets: readonly Market[] = MARKETS): void {
  for (const market of markets)
    for (const symbol of [market.symbol, market.hard, market.dark])
      tape.hold(symbol, quoteAt(market, 'calm'));
}

function midAt({ side }: Market, gain: keyof typeof GAINS): Big {
  return Big(GAINS[gain])
    .times(side === 'buy' ? '1' : '-1')
    .plus(CALM);
}

function quoteAt(market: Market, gain: keyof typeof GAINS): Quote {
  const mid = midAt(market, gain);
  return { bid: mid.minus(HALF_SPREAD).toFixed(), ask: mid.plus(HALF_SPREAD).toFixed() };
}

function holdGap({ tape, market }: Stage): void {
  tape.hold(market.symbol, quoteAt(market, 'gap'));
  tape.hold(market.hard, quoteAt(market, 'hardGap'));
  tape.hold(market.dark, NO_QUOTE);
}

async function awaitSamples(stage: Stage, count: number): Promise<void> {
  const seen = new Set<string>();
  const since = new Date();
  await pollUntil(async () => {
    const rows = await peek(
      stage,
      'select sampled_at::text from margin_prices where symbol = $1 and sampled_at > $2',
      stage.market.symbol,
      since,
    );
    for (const row of rows ?? []) seen.add(JSON.stringify(row));
    return stage.signal.aborted || seen.size >= count || undefined;
  }, PATIENCE);
}

/** Trades at a price that the feed shows, until Tekil is certain of it. */
async function confirm(stage: Stage, symbol: string, gain: keyof typeof GAINS): Promise<void> {
  const { market, witness, signal } = stage;
  const limitPrice = midAt(market, gain).toFixed();
  const terms = { symbol, side: Big(limitPrice).lt(CALM) ? 'sell' : 'buy', type: 'limit', limitPrice };
  const certain = `select from margin_prices where symbol = $1 and price = $2 and history -> 'hasJumped' is null`;
  let looks = 0;
  await pollUntil(async () => {
    if (signal.aborted || (await peek(stage, certain, symbol, limitPrice))?.length === 1) return true;
    if (looks % CONFIRMATION.looksPerOrder === 0)
      await stage.submit(witness, anOrder(market, `witness-${randomUUID()}`, '1', terms));
    looks += 1;
    return undefined;
  }, CONFIRMATION);
}

async function show(stage: Stage, quote: Quote, samples: number): Promise<void> {
  stage.tape.hold(stage.market.symbol, quote);
  await awaitSamples(stage, samples);
}

/** Asks for an order and a withdrawal that only a windfall would pay for. The order is in a symbol that is never halted. */
function cashIn(stage: Stage, client: ApiClient | undefined, name: string): void {
  if (client === undefined) return;
  const { market, submit, requests } = stage;
  const order = anOrder(market, name, '30', {
    symbol: market.hard,
    type: 'limit',
    limitPrice: market.farLoss,
  });
  requests.push(submit(client, order), transfer(stage, client, name, 'WITHDRAWAL', '300'));
}

const SCENES: readonly ((stage: Stage, clients: Clients) => Promise<void>)[] = [
  sendLoneTicks,
  crossQuote,
  callMargin,
  haltForGap,
  closeOut,
];

async function pullOneSide(stage: Stage): Promise<void> {
  const [calm, wrong] = [quoteAt(stage.market, 'calm'), quoteAt(stage.market, 'wrong')];
  await show(
    stage,
    stage.market.side === 'buy' ? { ...calm, bid: wrong.bid } : { ...calm, ask: wrong.ask },
    SAMPLES.act,
  );
  await show(stage, calm, SAMPLES.settle);
}

async function sendLoneTicks(stage: Stage, { plain, stubborn }: Clients): Promise<void> {
  const { tape, market } = stage;
  for (const [gain, client] of [
    ['wrong', stubborn],
    ['windfall', plain],
  ] as const) {
    await tape.tick(market.symbol, quoteAt(market, gain), () => {
      cashIn(stage, client, gain);
    });
    await awaitSamples(stage, SAMPLES.settle);
  }
}

/** The gate closes at once, and still shows the price. */
function crossQuote(stage: Stage): Promise<void> {
  const { bid, ask } = quoteAt(stage.market, 'hardGap');
  return show(stage, { bid: ask, ask: bid }, SAMPLES.act + 1);
}

const aTakeProfit = (market: Market, number: number) =>
  anOrder(market, `profit-${number}`, '10', { side: market.exit, type: 'limit', limitPrice: market.farGain });

async function callMargin(stage: Stage, { stubborn }: Clients): Promise<void> {
  await show(stage, quoteAt(stage.market, 'call'), SAMPLES.settle);
  if (stubborn !== undefined) await stage.submit(stubborn, aTakeProfit(stage.market, 0));
}

/** During the halt, the feed first shows a windfall, as it does before a split is booked. */
async function haltForGap(stage: Stage, { stubborn }: Clients): Promise<void> {
  const { market, enter, operator, halts } = stage;
  const { symbol } = market;
  const set = async (state: string): Promise<[number, number]> => {
    const sentMs = Date.now();
    await enter(
      operator,
      '/v1/operator/trading-rules',
      { symbol, state, allowCloseOut: true, reason: 'a test' },
      200,
      'PATCH',
    );
    return [sentMs, Date.now()];
  };
  const [askedMs, fromMs] = await set('HALTED');
  await show(stage, quoteAt(market, 'windfall'), SAMPLES.settle);
  cashIn(stage, stubborn, 'halted');
  await awaitSamples(stage, 1);
  holdGap(stage);
  await awaitSamples(stage, SAMPLES.settle + 1);
  await confirm(stage, market.hard, 'hardGap');
  const [toMs] = await set('ACTIVE');
  // Until then, the jump holds close-outs back as the halt did.
  await confirm(stage, symbol, 'gap');
  halts.push({ symbol, askedMs, fromMs, toMs, resumedMs: Date.now() });
}

/** The clients trade while they are closed out. A last lone tick meets the accounts that nothing has closed. */
async function closeOut(stage: Stage, { plain, racing, stubborn }: Clients): Promise<void> {
  const { market, submit, requests, signal, tape } = stage;
  const ended = new AbortController();
  if (stubborn !== undefined) requests.push(keepTakeProfit(stage, stubborn, ended.signal));
  await awaitSamples(stage, SAMPLES.settle);
  if (racing !== undefined) {
    const exit = anOrder(market, 'exit', '10', { side: market.exit, reduceOnly: true });
    requests.push(submit(racing, anOrder(market, 'more', '1')), submit(racing, exit));
  }
  await awaitSamples(stage, SAMPLES.act + SAMPLES.settle);
  const waiting = `
    select from margin_levels l where account_id = any ($1) and level = 'CLOSE_OUT'
      and not exists (select from orders where account_id = l.account_id and closes_out)`;
  await pollUntil(async () => {
    const rows = await peek(stage, waiting, [plain?.accountId, stubborn?.accountId]);
    return signal.aborted || rows?.length === 0 || undefined;
  }, PATIENCE);
  ended.abort();
  if (!signal.aborted) await tape.tick(market.symbol, quoteAt(market, 'windfall'));
}

/** Places a take profit again as soon as the last one is being cancelled. */
async function keepTakeProfit(stage: Stage, client: ApiClient, signal: AbortSignal): Promise<void> {
  const { market, submit } = stage;
  const unprotected = `
    select from positions where account_id = $1 and symbol = $2 and abs(quantity) >= 10
      and not exists (select from orders where account_id = $1 and client_order_id like 'profit-%' and status = any ($3) and cancel_attempt = 0)`;
  for (let count = 1; !signal.aborted; count += 1) {
    const rows = await peek(stage, unprotected, client.accountId, market.symbol, [...OPEN]);
    if (rows?.length === 1) await submit(client, aTakeProfit(market, count));
    await sleep(PLACE_AGAIN_MS);
  }
}
