import { pollUntil } from '../../src/platform/repeat';
import type { ApiClient, TestSystem } from '../support/system';
import { OPEN } from './checker/judge';
import type { Payment } from './checker/money';
import type { MarginAccount } from './checker/valuation';
import type { Enter } from './operators';

/**
 * The accounts of a market are all on one side of `symbol`. Some also hold `hard`, whose closing orders the venue rejects or leaves
 * unanswered, or `dark`, which loses its quotes. The venue reaches neither `farLoss` nor `farGain`.
 */
export const MARKETS = [
  { symbol: 'OIL', hard: 'ZINC', dark: 'TIN', side: 'buy', exit: 'sell', farLoss: '0.5', farGain: '1.7' },
  { symbol: 'GAS', hard: 'LEAD', dark: 'CORN', side: 'sell', exit: 'buy', farLoss: '1.7', farGain: '0.5' },
] as const;
/** Faults can hold up a price's samples and a close-out. The market waits for each at most this long. */
export const PATIENCE = { timeoutMs: 20_000, intervalMs: 500 };
/** Without its position an account proves nothing, so the market outwaits several faults for it. */
const ENTRY = { timeoutMs: 90_000, intervalMs: 1_000 };
/** It covers 92 units. */
const DEPOSIT = '1000';
/** An account whose closing orders are rejected stays busy for the rest of the run. */
const TURNS_WITH_HARD_SYMBOL = 3;

export type Market = (typeof MARKETS)[number];
type Body = Readonly<Record<string, unknown>> & { readonly clientOrderId: string };

export interface Desk {
  readonly system: TestSystem;
  readonly market: Market;
  /** Receives the new accounts. */
  readonly accounts: MarginAccount[];
  readonly operator: ApiClient;
  readonly enter: Enter;
  /** Sends a payment until it has its answer. */
  readonly pay: (payment: Payment) => Promise<void>;
  /** Sends an order until it has its answer, and returns the text of that. */
  readonly submit: (client: ApiClient, body: Body) => Promise<string | undefined>;
  readonly signal: AbortSignal;
}

/** An account is missing if the database was down. */
export type Clients = Readonly<Record<'plain' | 'racing' | 'stubborn', ApiClient | undefined>>;

export function anOrder(
  { symbol, side }: Market,
  clientOrderId: string,
  quantity: string,
  change: object = {},
): Body {
  return { clientOrderId, symbol, side, quantity, type: 'market', timeInForce: 'gtc', ...change };
}

/** Tekil's own rows only set the pace. The result is undefined while the database is down. */
export async function peek<Row extends object>(
  { system }: Pick<Desk, 'system'>,
  text: string,
  ...values: unknown[]
): Promise<Row[] | undefined> {
  return (await system.database.pool.query<Row>(text, values).catch(() => undefined))?.rows;
}

export function transfer(
  { pay }: Desk,
  { accountId }: ApiClient,
  name: string,
  kind: string,
  amount: string,
): Promise<void> {
  const payment = {
    transferId: `${accountId}-${name}`,
    accountId,
    kind,
    amount,
    currency: 'USD',
    reason: 'a test',
  };
  return pay(payment);
}

/** Opens accounts that use most of their equity. Some are valued in EUR, and some have not opted in. */
export async function openAccounts(desk: Desk, turn: number): Promise<Clients> {
  const { symbol, hard, dark } = desk.market;
  const number = turn + MARKETS.indexOf(desk.market);
  const [plain, racing, stubborn] = await Promise.all([
    openAccount(desk, (client) => enterPosition(desk, client, symbol, '90')),
    openAccount(desk, (client) => raceForMargin(desk, client, number), {
      currency: number % 2 === 0 ? 'EUR' : 'USD',
      closesOut: number % 3 !== 1,
    }),
    openAccount(desk, (client) =>
      Promise.all([enterPosition(desk, client, symbol, '80'), enterPosition(desk, client, dark, '1')]),
    ),
    turn < TURNS_WITH_HARD_SYMBOL
      ? openAccount(desk, (client) =>
          Promise.all([symbol, hard].map((each) => enterWithStop(desk, client, each, '44'))),
        )
      : undefined,
  ]);
  return { plain, racing, stubborn };
}

async function openAccount(
  desk: Desk,
  trade: (client: ApiClient) => Promise<unknown>,
  { currency = 'USD', closesOut = true } = {},
): Promise<ApiClient | undefined> {
  const client = await desk.system.client().catch(() => undefined);
  if (client === undefined) return undefined;
  const { accountId } = client;
  desk.accounts.push({ accountId, currency, closesOut });
  const rule = { accountId, margin: currency, closeOut: closesOut, reason: 'a test' };
  await desk.enter(desk.operator, '/v1/operator/trading-rules', rule, 200, 'PATCH');
  await transfer(desk, client, 'deposit', 'DEPOSIT', DEPOSIT);
  await trade(client);
  return client;
}

function parse(answer = '{}'): { readonly allowedQuantity?: string | null } {
  return JSON.parse(answer) as object;
}

/** Orders until the account holds the symbol. There may be no price or no venue yet, and in an outage an accepted order expires. */
async function enterPosition(desk: Desk, client: ApiClient, symbol: string, quantity: string): Promise<void> {
  const { market, submit, signal } = desk;
  const progress = `
    select
      exists (select from positions where account_id = $1 and symbol = $2 and quantity <> 0) as "isHeld",
      exists (select from orders where account_id = $1 and symbol = $2 and status = any ($3)) as "isOrdered"`;
  let attempts = 0;
  await pollUntil(async () => {
    const [now] =
      (await peek<{ isHeld: boolean; isOrdered: boolean }>(desk, progress, client.accountId, symbol, [
        ...OPEN,
      ])) ?? [];
    if (signal.aborted || now?.isHeld === true) return true;
    if (now?.isOrdered === false)
      await submit(client, anOrder(market, `${symbol}-${(attempts += 1)}`, quantity, { symbol }));
    return undefined;
  }, ENTRY);
}

async function enterWithStop(desk: Desk, client: ApiClient, symbol: string, quantity: string): Promise<void> {
  const { market, submit } = desk;
  await enterPosition(desk, client, symbol, quantity);
  const stop = { symbol, side: market.exit, stopPrice: market.farLoss };
  await submit(client, anOrder(market, `${symbol}-stop`, quantity, stop));
}

/** Two of three racing orders fit beside the first one. The rest of the margin may go to an order that a close-out must cancel. */
async function raceForMargin(desk: Desk, client: ApiClient, number: number): Promise<void> {
  const { market, submit } = desk;
  await enterPosition(desk, client, market.symbol, '10');
  await Promise.all(['a', 'b', 'c'].map((id) => submit(client, anOrder(market, id, '35'))));
  const { allowedQuantity } = parse(await submit(client, anOrder(market, 'too-much', '25')));
  if (allowedQuantity == null || allowedQuantity === '0') return;
  const resting = number % 3 === 2 ? {} : { type: 'limit', limitPrice: market.farLoss };
  await submit(client, anOrder(market, 'the-rest', allowedQuantity, resting));
}
