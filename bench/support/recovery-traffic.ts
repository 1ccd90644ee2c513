import { randomUUID } from 'node:crypto';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type * as Client from '../../src/client/tekil';
import { isTerminal, type OrderKey, type OrderStatus } from '../../src/domain/order';
import { pollUntil } from '../../src/platform/repeat';
import { load } from './measurements';
import { allowStops } from './order-groups';
import { functionsOf } from './own-functions';
import { openRetailClients, RETAIL_TERMS } from './retail-clients';
import { ACCOUNT_ID, type Rig } from './rig';
import { giveUncheckedTerms } from '../../test/support/unchecked';

/** The clients of the benchmark `recovery`. They use the library of the build that is measured, with its retries and time limits. */

const ACCOUNTS = 100;
const PROBES = 'probes';
const RESTING_CALLERS = 8;
const MAX_TRIES = 20;
const RETRY_PAUSE_MS = 500;
const SETTLING = { timeoutMs: 300_000, intervalMs: 1_000 };
const RESTING_TERMS = { symbol: 'EURUSD', side: 'buy', quantity: '10' } as const;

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

export interface Traffic {
  /** Sends a market order of the next account, adds it to the list, and waits for its end. */
  readonly trade: (orders: Timed[], dueMs: number) => Promise<void>;
  /** Opens brackets of one account, and returns the ids of their stop losses. */
  readonly restStops: (count: number) => Promise<string[]>;
  /** Lets the venue report the fill of such a stop loss. */
  readonly fillStop: (stops: Timed[], clientOrderId: string, dueMs: number) => Promise<void>;
  /** Places limit orders of one account. Returns a function that cancels them all, and adds them to a list. */
  readonly restOrders: (count: number) => Promise<(cancels: Timed[]) => Promise<unknown>>;
}

export async function openTraffic(rig: Rig): Promise<Traffic> {
  const { Tekil } = createRequire(join(rig.root, 'dist', 'src', 'client', 'tekil.js'))(
    './tekil',
  ) as typeof Client;
  const clientOf = async (accountId: string): Promise<Client.Tekil> =>
    new Tekil({ url: rig.apiUrl, apiKey: (await functionsOf(rig).createApiKey(rig.pool, accountId)).key });
  await allowStops(rig);
  await openRetailClients(rig, ACCOUNTS);
  const retail: Client.Tekil[] = [];
  while (retail.length < ACCOUNTS) retail.push(await clientOf(`retail-${retail.length}`));
  await giveUncheckedTerms(rig.pool, PROBES);
  const [desk, prober] = [await clientOf(ACCOUNT_ID), await clientOf(PROBES)];
  let turn = 0;
  return {
    trade: (orders, dueMs) => {
      turn = (turn + 1) % ACCOUNTS;
      const order = { accountId: `retail-${turn}`, clientOrderId: randomUUID(), dueMs };
      orders.push(order);
      return trade(retail[turn] ?? desk, order);
    },
    restStops: (count) =>
      rest(rig, PROBES, count, async (groupId) => {
        const exits = {
          entry: { type: 'market', timeInForce: 'day' },
          stopLoss: { stopPrice: '0.5' },
        } as const;
        return (await prober.submitGroup({ groupId, ...RESTING_TERMS, ...exits })).group && `${groupId}:sl:1`;
      }),
    fillStop: (stops, clientOrderId, dueMs) => {
      stops.push({ accountId: PROBES, clientOrderId, dueMs });
      return reportFill(rig, clientOrderId);
    },
    restOrders: async (count) => {
      await rig.setVenueBehaviour({ order: 'rest' });
      const ids = await rest(rig, ACCOUNT_ID, count, async (clientOrderId) => {
        const terms = { ...RESTING_TERMS, type: 'limit', limitPrice: '0.5', timeInForce: 'gtc' } as const;
        return (await desk.submit({ clientOrderId, ...terms })).order && clientOrderId;
      });
      await rig.setVenueBehaviour({ order: 'fill', pieces: 1 });
      return (cancels) => {
        cancels.push(
          ...ids.map((clientOrderId) => ({ accountId: ACCOUNT_ID, clientOrderId, dueMs: Date.now() })),
        );
        return desk.cancelAll({}, { timeoutMs: SETTLING.timeoutMs });
      };
    },
  };
}

async function trade(client: Client.Tekil, order: Timed): Promise<void> {
  const { clientOrderId } = order;
  const request = {
    clientOrderId,
    ...RETAIL_TERMS,
    side: 'buy',
    type: 'market',
    timeInForce: 'day',
  } as const;
  const answer = await client.submit(request).then(
    ({ refusal }) => refusal?.code ?? 'accepted',
    () => 'unknown',
  );
  Object.assign(order, { answer, answeredMs: Date.now() });
  // The database says when it was booked.
  if (answer === 'accepted') await client.waitForEnd(clientOrderId).catch(() => undefined);
}

/** Places orders that rest, and waits until the venue has acknowledged them. A refused one is replaced by another. */
async function rest(
  { pool }: Rig,
  accountId: string,
  count: number,
  submit: (id: string) => Promise<string | undefined>,
): Promise<string[]> {
  const ids: string[] = [];
  await load(RESTING_CALLERS, count, async () => {
    for (let tries = 0; tries < MAX_TRIES; tries += 1) {
      const id = await submit(randomUUID()).catch(() => undefined);
      if (id !== undefined) return ids.push(id);
      await pause(RETRY_PAUSE_MS);
    }
    throw new Error(`a resting order was refused ${MAX_TRIES} times`);
  });
  const text = `select from orders where account_id = $1 and client_order_id = any ($2) and status = 'NEW'`;
  const areResting = async (): Promise<true | undefined> =>
    (await pool.query(text, [accountId, ids])).rowCount === count || undefined;
  if ((await pollUntil(areResting, SETTLING)) === undefined)
    throw new Error('the resting orders were not acknowledged');
  return ids;
}

async function reportFill({ env }: Rig, clientOrderId: string): Promise<void> {
  const execution = {
    ...{ source: 'BENCH', type: 'FILL', executionId: clientOrderId, accountId: PROBES, clientOrderId },
    ...{ ...RESTING_TERMS, side: 'sell', price: '0.5', executedAt: new Date() },
  };
  const request = {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ execution }),
  };
  const url = `http://127.0.0.1:${env['VENUE_CONTROL_PORT']}/v1/executions`;
  const publish = async (): Promise<true | undefined> =>
    (await fetch(url, request).catch(() => undefined))?.ok === true || undefined;
  await pollUntil(publish, { timeoutMs: SETTLING.timeoutMs, intervalMs: RETRY_PAUSE_MS });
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
    [open.map(({ accountId }) => accountId), open.map(({ clientOrderId }) => clientOrderId)],
  );
  const ended = rows.filter(({ status }) => isTerminal(status));
  for (const { number, status, at } of ended)
    Object.assign(open[number - 1] ?? {}, { end: status, bookedMs: at?.getTime() });
  return rows.length - ended.length;
}

/** Waits until all stored ones have ended. */
export async function awaitEnds(rig: Rig, all: readonly Timed[]): Promise<void> {
  const haveEnded = async (): Promise<true | undefined> => (await readEnds(rig, all)) === 0 || undefined;
  if ((await pollUntil(haveEnded, SETTLING)) === undefined)
    throw new Error(`orders are still open after ${SETTLING.timeoutMs} ms`);
}
