import { randomUUID } from 'node:crypto';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type * as Client from '../../src/client/tekil';
import { isTerminal, type OrderKey, type OrderStatus } from '../../src/domain/order';
import { pollUntil } from '../../src/platform/repeat';
import { giveUncheckedTerms } from '../../test/support/unchecked';
import { load } from './measurements';
import { allowStops } from './order-groups';
import { functionsOf } from './own-functions';
import { openRetailClients, RETAIL_TERMS } from './retail-clients';
import type { Rig } from './rig';

/** The clients of the benchmark `recovery`. They use the library of the build that is measured, with its retries and time limits. */

const ACCOUNTS = 100;
const PLACING_CALLERS = 8;
const MAX_TRIES = 20;
const RETRY_PAUSE_MS = 500;
const PLACING = { timeoutMs: 120_000, intervalMs: 250 };
const ENDING = { timeoutMs: 30_000, intervalMs: 500 };

export const PLAIN = { symbol: 'EURUSD', side: 'buy', quantity: '10' } as const;
export const MARKET = { type: 'market', timeInForce: 'day' } as const;
/** The market never reaches this price. */
export const RESTING = { type: 'limit', limitPrice: '0.5', timeInForce: 'gtc' } as const;

export interface Account {
  readonly accountId: string;
  readonly apiKey: string;
  readonly tekil: Client.Tekil;
}

/** An order whose fill or cancel is timed. */
export interface Timed extends OrderKey {
  /** When it was due, so that a slow benchmark can't hide a delay. */
  readonly dueMs: number;
  /** `accepted`, `unknown`, or the code of the refusal. */
  answer?: string;
  answeredMs?: number;
  end?: OrderStatus;
  /** When its fill or its cancel was booked. */
  bookedMs?: number | undefined;
}

/** Sends a market order of the next retail account, adds it to the list, and waits for its end. */
export type Trade = (orders: Timed[], dueMs: number) => Promise<void>;

export async function openTraffic(rig: Rig): Promise<Trade> {
  await allowStops(rig);
  await openRetailClients(rig, ACCOUNTS);
  const next = inTurn(await createKeys(rig, idsOf('retail', ACCOUNTS)));
  return async (orders, dueMs) => {
    const account = next();
    const { answer, clientOrderId } = await submitTimed(account, RETAIL_TERMS, orders, dueMs);
    // The database says when it was booked.
    if (answer === 'accepted') await account.tekil.waitForEnd(clientOrderId).catch(() => undefined);
  };
}

/** Opens accounts whose orders move no money, each with its own key. */
export async function openAccounts(rig: Rig, name: string, count: number): Promise<Account[]> {
  const ids = idsOf(name, count);
  await giveUncheckedTerms(rig.pool, ...ids);
  return createKeys(rig, ids);
}

export async function openAccount(rig: Rig, name: string): Promise<Account> {
  return inTurn(await openAccounts(rig, name, 1))();
}

function idsOf(name: string, count: number): string[] {
  return Array.from({ length: count }, (_, index) => `${name}-${index}`);
}

async function createKeys(rig: Rig, accountIds: readonly string[]): Promise<Account[]> {
  const fromBuild = createRequire(join(rig.root, 'dist', 'src', 'client', 'tekil.js'));
  const { Tekil } = fromBuild('./tekil') as typeof Client;
  const { createApiKey } = functionsOf(rig);
  const accounts: Account[] = [];
  for (const accountId of accountIds) {
    const { key: apiKey } = await createApiKey(rig.pool, accountId);
    accounts.push({ accountId, apiKey, tekil: new Tekil({ url: rig.apiUrl, apiKey }) });
  }
  return accounts;
}

/** Returns a function that gives the items one after the other, and then begins again. */
export function inTurn<T>(items: readonly T[]): () => T {
  let turn = 0;
  return () => {
    const item = items[turn % items.length];
    if (item === undefined) throw new Error('there is nothing to choose from');
    turn += 1;
    return item;
  };
}

/** Sends a market order, adds it to the list, and notes its answer. */
export async function submitTimed(
  { accountId, tekil }: Account,
  terms: object,
  orders: Timed[],
  dueMs: number,
  options?: Client.CallOptions,
): Promise<Timed> {
  const clientOrderId = randomUUID();
  const order: Timed = { accountId, clientOrderId, dueMs };
  orders.push(order);
  const answer = await tekil.submit({ clientOrderId, ...PLAIN, ...MARKET, ...terms }, options).then(
    ({ refusal }) => refusal?.code ?? 'accepted',
    () => 'unknown',
  );
  return Object.assign(order, { answer, answeredMs: Date.now() });
}

/** Places market orders, and waits for their fills. */
export function fillOrders(
  rig: Rig,
  accounts: readonly Account[],
  count: number,
  terms: object = {},
): Promise<OrderKey[]> {
  return place(rig, accounts, count, 'FILLED', async (tekil, clientOrderId) => {
    const { refusal } = await tekil.submit({ clientOrderId, ...PLAIN, ...MARKET, ...terms });
    return refusal ?? clientOrderId;
  });
}

/** Places limit orders, and waits until the venue has acknowledged them. */
export function restOrders(
  rig: Rig,
  accounts: readonly Account[],
  count: number,
  terms: object = {},
): Promise<OrderKey[]> {
  return whileResting(rig, () =>
    place(rig, accounts, count, 'NEW', async (tekil, clientOrderId) => {
      const { refusal } = await tekil.submit({ clientOrderId, ...PLAIN, ...RESTING, ...terms });
      return refusal ?? clientOrderId;
    }),
  );
}

/** Gives each account a position, and protects it with stop losses of equal size. Returns those, once the venue has acknowledged them. */
export async function restStops(
  rig: Rig,
  accounts: readonly Account[],
  count: number,
  stopLoss: NonNullable<Client.Schemas['OrderGroupRequest']['stopLoss']>,
  quantity: string = PLAIN.quantity,
): Promise<OrderKey[]> {
  if (count === 0) return [];
  const held = String(Math.ceil(count / accounts.length) * Number(quantity));
  await fillOrders(rig, accounts, accounts.length, { quantity: held });
  return whileResting(rig, () =>
    place(rig, accounts, count, 'NEW', async (tekil, groupId) => {
      const { refusal } = await tekil.submitGroup({ groupId, ...PLAIN, quantity, stopLoss });
      return refusal ?? `${groupId}:sl:1`;
    }),
  );
}

/** The simulated venue then doesn't compare these orders with each quote. */
async function whileResting<T>(rig: Rig, work: () => Promise<T>): Promise<T> {
  await rig.setVenueBehaviour({ order: 'rest' });
  const result = await work();
  await rig.setVenueBehaviour({ order: 'fill' });
  return result;
}

/** Places orders for the accounts in turn, and waits until all have the status. A refused one is replaced by another. */
async function place(
  { pool }: Rig,
  accounts: readonly Account[],
  count: number,
  status: OrderStatus,
  submit: (tekil: Client.Tekil, id: string) => Promise<string | Client.Schemas['Problem']>,
): Promise<OrderKey[]> {
  const orders: OrderKey[] = [];
  const next = inTurn(accounts);
  await load(PLACING_CALLERS, count, async () => {
    const { accountId, tekil } = next();
    for (let tries = 1; ; tries += 1) {
      const answer = await submit(tekil, randomUUID()).catch((error: unknown) => ({ detail: String(error) }));
      if (typeof answer === 'string') return orders.push({ accountId, clientOrderId: answer });
      if (tries === MAX_TRIES) throw new Error(`an order was refused ${MAX_TRIES} times: ${answer.detail}`);
      await pause(RETRY_PAUSE_MS);
    }
  });
  const text = `select from orders join unnest($1::text[], $2::text[]) k (account_id, client_order_id) using (account_id, client_order_id)
                where status = $3`;
  const haveStatus = async (): Promise<true | undefined> =>
    (await pool.query(text, [...columnsOf(orders), status])).rowCount === count || undefined;
  if ((await pollUntil(haveStatus, PLACING)) === undefined)
    throw new Error(`some of ${count} orders are not ${status} after ${PLACING.timeoutMs} ms`);
  return orders;
}

export function columnsOf(orders: readonly OrderKey[]): [accountIds: string[], clientOrderIds: string[]] {
  return [orders.map(({ accountId }) => accountId), orders.map(({ clientOrderId }) => clientOrderId)];
}

/** Notes the ends that are booked. Returns the number of the stored orders that are still open. */
export async function readEnds({ pool }: Rig, all: readonly Timed[]): Promise<number> {
  const open = all.filter(({ end, answer }) => end === undefined && answer !== 'OVERLOADED');
  const { rows } = await pool.query<{ number: number; status: OrderStatus; at: Date | null }>(
    `select k.number::integer, o.status, (
       select min(e.inserted_at) from order_events e
       where (e.account_id, e.client_order_id) = (k.account, k.id) and e.type in ('FILL', 'CANCELLED')) as at
     from unnest($1::text[], $2::text[]) with ordinality k (account, id, number),
          lateral (select status from orders where (account_id, client_order_id) = (k.account, k.id) offset 0) o`,
    columnsOf(open),
  );
  const ended = rows.filter(({ status }) => isTerminal(status));
  for (const { number, status, at } of ended)
    Object.assign(open[number - 1] ?? {}, { end: status, bookedMs: at?.getTime() });
  return rows.length - ended.length;
}

/** Waits until all stored ones have ended, for at most half a minute. The others count as never booked. */
export async function awaitEnds(rig: Rig, all: readonly Timed[]): Promise<void> {
  await pollUntil(async () => (await readEnds(rig, all)) === 0 || undefined, ENDING);
}
