import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { Tekil } from '../../src/client/tekil';
import { schemaOf } from '../../src/venues/kit/open-journal';
import type { Round } from './cases';
import type { Phases } from './group-loads';
import { startWatch } from './group-watch';
import { load, percentile } from './measurements';
import { functionsOf } from './own-functions';
import { withCost, type CalibratedRig } from './settling';
import { giveUncheckedTerms } from '../../test/support/unchecked';

/** Many clients with a stop close their positions at once, through `tekil/client`. */

const POSITION = { symbol: 'EURUSD', quantity: '10' };
const MARKET = { type: 'market', timeInForce: 'day' } as const;
const TIMEOUT_MS = 180_000;
const CALLERS = 12;
const SINGLES = 9;
/** Background tasks rest again after this time. */
const IDLE_PAUSE_MS = 1_500;
export const SLOW_ANSWER_MS = 2_000;

export const CLOSES = {
  flat: 'flat positions',
  inVain: 'stops cancelled in vain',
  medianGap: 'median time without stop and closing order, s',
  longestGap: 'longest time without stop and closing order, s',
} as const;

interface Client {
  readonly accountId: string;
  readonly tekil: Tekil;
}

async function openAccounts(rig: CalibratedRig, count: number): Promise<Client[]> {
  const { createApiKey } = functionsOf(rig);
  await rig.setVenueBehaviour({ order: 'fill', acknowledgeAfterMs: 0, fillAfterMs: 0 });
  const clients: Client[] = [];
  while (clients.length < count) {
    const accountId = randomUUID();
    const { key: apiKey } = await createApiKey(rig.pool, accountId);
    await giveUncheckedTerms(rig.pool, accountId);
    clients.push({ accountId, tekil: new Tekil({ url: rig.apiUrl, apiKey, timeoutMs: TIMEOUT_MS }) });
  }
  return clients;
}

/** Each client sends one request. It takes until `wanted` new orders meet the SQL condition. */
async function runPhase(
  rig: CalibratedRig,
  clients: readonly Client[],
  { callers = CALLERS, wanted = clients.length, condition = `status = 'FILLED'` },
  send: (tekil: Tekil) => Promise<{ readonly refusal?: object | undefined }>,
): Promise<Round> {
  const watch = await startWatch(rig);
  return withCost(rig, clients.length, async () => {
    const startedAtMs = Date.now();
    await load(callers, clients.length, async (index) => {
      const client = clients[index];
      // A busy machine lets a few orders expire.
      if (client === undefined || (await send(client.tekil)).refusal === undefined) return;
      const { refusal } = await send(client.tekil);
      if (refusal !== undefined) throw new Error(JSON.stringify(refusal));
    });
    await watch.until(`orders have ${condition}`, wanted, () => watch.orders(condition));
    const endedAt = await watch.aggregate('extract(epoch from max(updated_at))', condition);
    return { seconds: endedAt - startedAtMs / 1_000 };
  });
}

async function openBrackets(
  rig: CalibratedRig,
  clients: readonly Client[],
  hasTakeProfit: boolean,
): Promise<void> {
  const exits = { stopLoss: { stopPrice: '0.5' }, ...(hasTakeProfit && { takeProfit: { limitPrice: '2' } }) };
  const wanted = clients.length * Object.keys(exits).length;
  await runPhase(rig, clients, { wanted, condition: `status = 'NEW' and side = 'sell'` }, (tekil) =>
    tekil.submitGroup({ groupId: randomUUID(), ...POSITION, side: 'buy', entry: MARKET, ...exits }),
  );
}

/** Returns the seconds until the last fill was booked. The outcomes are judged by the positions. */
async function closeAll(rig: CalibratedRig, clients: readonly Client[]): Promise<number> {
  const watch = await startWatch(rig);
  const startedAtMs = Date.now();
  await Promise.all(
    clients.map(async ({ tekil }) => {
      const { close, refusal } = await tekil
        .closePosition(POSITION.symbol, { closeId: 'tap' })
        .catch((error: unknown) => ({ close: undefined, refusal: { detail: String(error) } }));
      if (close?.status !== 'DONE')
        console.error(`${rig.id}: ${close?.reason ?? refusal?.detail ?? 'still open'}`);
    }),
  );
  const endedAt = await watch.aggregate('extract(epoch from max(updated_at))', `status = 'FILLED'`);
  return endedAt - startedAtMs / 1_000;
}

/** By the journal of the venue's adapter, a gap lasts from the first cancel until the next order, which closes or is a new stop. */
async function judge({ pool, env }: CalibratedRig, clients: readonly Client[]): Promise<Round> {
  const values = [clients.map(({ accountId }) => accountId)];
  const { rows } = await pool.query<{ gap: number; isSold: boolean }>(
    `select extract(epoch from coalesce(min(received_at) filter (where command = 'NEW_ORDER'), now()) - cancelled_at)::float8 as "gap",
            bool_or(content ->> 'clientOrderId' like 'close:%') as "isSold"
     from (select *, min(received_at) filter (where command = 'CANCEL') over (partition by content ->> 'accountId') as cancelled_at
           from ${schemaOf(env['VENUE_GROUP_ID'] ?? '')}.commands where content ->> 'accountId' = any ($1)) c
     where received_at >= cancelled_at group by content ->> 'accountId', cancelled_at`,
    values,
  );
  const flat = await pool.query('select from positions where account_id = any ($1) and quantity = 0', values);
  const gaps = rows.map(({ gap }) => gap);
  return {
    [CLOSES.flat]: flat.rows.length,
    'cancelled stops': rows.length,
    [CLOSES.inVain]: rows.filter(({ isSold }) => !isSold).length,
    [CLOSES.medianGap]: percentile(gaps, 0.5),
    [CLOSES.longestGap]: Math.max(...gaps),
  };
}

export async function measureCloses(rig: CalibratedRig, count: number): Promise<Phases> {
  const clients = await openAccounts(rig, count);
  const trade = (side: 'buy' | 'sell', callers: number): Promise<Round> =>
    runPhase(rig, clients, { callers }, (tekil) => tekil.submit({ ...POSITION, ...MARKET, side }));
  const buys = await trade('buy', CALLERS);
  const sells = await trade('sell', count);
  await openBrackets(rig, clients, false);
  const closes = await withCost(rig, count, async () => ({ seconds: await closeAll(rig, clients) }));
  return {
    closes: { ...closes, ...(await judge(rig, clients)) },
    'plain sells': sells,
    [`plain buys of ${CALLERS} callers`]: buys,
  };
}

/** The venue takes `SLOW_ANSWER_MS` for each cancel and for each order. */
export async function measureSlowCloses(rig: CalibratedRig, count: number): Promise<Round> {
  const clients = await openAccounts(rig, count);
  await openBrackets(rig, clients, false);
  const delays = { changeAfterMs: SLOW_ANSWER_MS, acknowledgeAfterMs: SLOW_ANSWER_MS, fillAfterMs: 0 };
  await rig.setVenueBehaviour({ order: 'fill', ...delays });
  const closes = await withCost(rig, count, async () => ({ seconds: await closeAll(rig, clients) }));
  return { ...closes, ...(await judge(rig, clients)) };
}

/** The median time from the request until the position is flat, on an idle system. */
export async function measureSingleCloses(rig: CalibratedRig): Promise<Round> {
  const measure = async (hasTakeProfit: boolean): Promise<number> => {
    const clients = await openAccounts(rig, SINGLES);
    await openBrackets(rig, clients, hasTakeProfit);
    const times: number[] = [];
    for (const client of clients) {
      await pause(IDLE_PAUSE_MS);
      times.push(1_000 * (await closeAll(rig, [client])));
    }
    return percentile(times, 0.5);
  };
  const watch = await startWatch(rig);
  const times = { 'with a stop, ms': await measure(false), 'with both exits, ms': await measure(true) };
  const answerSeconds = await watch.aggregate(
    `percentile_cont(0.5) within group (order by (
       select extract(epoch from max(recorded_at) - min(recorded_at)) from order_events e
       where (e.account_id, e.client_order_id) = (orders.account_id, orders.client_order_id) and type in ('CANCEL_REQUESTED', 'CANCELLED')))`,
    `status = 'CANCELLED'`,
  );
  return { ...times, 'the answer to one cancel, ms': 1_000 * answerSeconds };
}
