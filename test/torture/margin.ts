import { setTimeout as sleep } from 'node:timers/promises';
import { pollUntil } from '../../src/platform/repeat';
import { SYMBOL, type ApiClient, type TestSystem } from '../support/system';
import type { MarginAccount } from './checker/margin';
import type { Payment } from './checker/money';
import type { Enter } from './operators';

/** The venue trades every symbol at this price, whatever the feed says. */
const CALM = 1.08;
/** In turns: the side of the new accounts, and how the price moves against them. The first price is sent crossed. */
const MARKETS = [
  { symbol: 'OIL', side: 'buy', exit: 'sell', farPrice: '0.5', prices: [0.6, 1.04, 0.8] },
  { symbol: 'GAS', side: 'sell', exit: 'buy', farPrice: '1.7', prices: [1.6, 1.12, 1.36] },
] as const;
/** How long the price is crossed, causes a margin call, and at least causes a close-out. */
const STAGES_MS = [5_000, 2_000, 6_000];
/** Faults can hold up an account's first order and its close-out. The market waits for each at most this long. */
const PATIENCE = { timeoutMs: 20_000, intervalMs: 1_000 };
/** Tekil's own figures only set the pace. The checker doesn't use them. */
const UNCOVERED = `select from value_account($1, false) where not is_flat and (equity >= maintenance_margin) is not true`;
/** A close-out needs about this long to begin. */
const RACE_AFTER_MS = 2_000;
const ACCOUNTS_PER_JUMP = 3;
/** It covers 92 units, so two of three racing orders fit beside the first order. */
const DEPOSIT = '1000';
const QUANTITIES = { plain: '90', first: '10', racing: '35', tooMuch: '25' };

export const FIRST_PRICES = { [SYMBOL]: CALM, OIL: CALM, GAS: CALM };

type Market = (typeof MARKETS)[number];
type Body = Readonly<Record<string, unknown>> & { readonly clientOrderId: string };

interface Parts {
  readonly operator: ApiClient;
  readonly enter: Enter;
  /** Sends a payment until it has its answer. */
  readonly pay: (payment: Payment) => Promise<void>;
  /** Sends an order until it has its answer, and returns the text of that. */
  readonly submit: (client: ApiClient, body: Body) => Promise<string | undefined>;
  readonly signal: AbortSignal;
}

/** Opens margin accounts that use all their equity, adds them to `accounts`, and moves the price against them, until `signal` aborts. */
export async function tradeOnMargin(
  system: TestSystem,
  accounts: MarginAccount[],
  parts: Parts,
): Promise<void> {
  const { signal, submit } = parts;
  const pause = (ms: number | undefined) => sleep(ms, undefined, { signal }).catch(() => undefined);
  const race = async (client: ApiClient | undefined, body: Body): Promise<void> => {
    await pause(RACE_AFTER_MS);
    if (client !== undefined && !signal.aborted) await submit(client, body);
  };
  const clients: (ApiClient | undefined)[] = [];
  const played: Promise<void>[] = [];
  for (let count = 0; !signal.aborted; count += 1) {
    const market = MARKETS[count % MARKETS.length]!;
    const opening = Array.from({ length: ACCOUNTS_PER_JUMP }, (_, index) =>
      openAccount(system, accounts, market, clients.length + index, parts),
    );
    clients.push(...(await Promise.all(opening)));
    for (const [stage, price] of market.prices.entries()) {
      system.feed.setPrice(market.symbol, price);
      if (stage === market.prices.length - 1) {
        // An account that nothing closes out still holds its position from an earlier jump.
        const holder = accounts.find(({ symbol, closesOut }) => symbol === market.symbol && !closesOut);
        const losing = clients.find((client) => client?.accountId === holder?.accountId) ?? clients.at(-2);
        played.push(
          race(losing, anOrder(market, `more-${count}`, '1')),
          race(clients.at(-1), { ...anOrder(market, 'exit', '10'), side: market.exit, reduceOnly: true }),
        );
      }
      await pause(STAGES_MS[stage]);
    }
    const plainId = clients.at(-ACCOUNTS_PER_JUMP)?.accountId;
    await pollUntil(async () => {
      const found = await system.database.pool.query(UNCOVERED, [plainId]).catch(() => undefined);
      return signal.aborted || found?.rowCount === 0 || undefined;
    }, PATIENCE);
    system.feed.setPrice(market.symbol, CALM);
  }
  await Promise.all(played);
}

function parse(answer = '{}'): { readonly code?: string; readonly allowedQuantity?: string | null } {
  return JSON.parse(answer) as object;
}

function anOrder({ symbol, side }: Market, clientOrderId: string, quantity: string): Body {
  return { clientOrderId, symbol, side, quantity, type: 'market', timeInForce: 'gtc' };
}

/**
 * Some accounts are valued in EUR, some have not opted in, and some have an order that their close-out must cancel. The first of each
 * jump has only one order, because each order that the venue garbles or loses holds up the account's close-out.
 */
async function openAccount(
  system: TestSystem,
  accounts: MarginAccount[],
  market: Market,
  number: number,
  { operator, enter, pay, submit, signal }: Parts,
): Promise<ApiClient | undefined> {
  // The database may be down.
  const client = await system.client().catch(() => undefined);
  if (client === undefined) return undefined;
  const { accountId } = client;
  const [margin, closeOut] = [number % 2 === 1 ? 'EUR' : 'USD', number % 9 !== 4];
  accounts.push({ accountId, symbol: market.symbol, currency: margin, closesOut: closeOut });
  const reason = 'a test';
  await enter(operator, '/v1/operator/trading-rules', { accountId, margin, closeOut, reason }, 200, 'PATCH');
  const deposit = { transferId: `margin-${number}`, kind: 'DEPOSIT', currency: 'USD', reason };
  await pay({ ...deposit, accountId, amount: DEPOSIT });
  const isPlain = number % ACCOUNTS_PER_JUMP === 0;
  const first = isPlain ? QUANTITIES.plain : QUANTITIES.first;
  let attempts = 0;
  // There may be no price or no venue yet.
  await pollUntil(async () => {
    const { code } = parse(await submit(client, anOrder(market, `first-${(attempts += 1)}`, first)));
    return signal.aborted || code === undefined || undefined;
  }, PATIENCE);
  if (isPlain) return client;
  const racing = ['a', 'b', 'c'].map((id) => submit(client, anOrder(market, id, QUANTITIES.racing)));
  await Promise.all(racing);
  const { allowedQuantity } = parse(await submit(client, anOrder(market, 'too-much', QUANTITIES.tooMuch)));
  if (allowedQuantity == null || allowedQuantity === '0') return client;
  const resting = number % 4 === 2 ? { type: 'limit', limitPrice: market.farPrice } : {};
  await submit(client, { ...anOrder(market, 'the-rest', allowedQuantity), ...resting });
  return client;
}
