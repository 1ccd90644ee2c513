import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { repeat } from '../../src/platform/repeat';
import type { Round } from './cases';
import { startWatch, type Watch } from './group-watch';
import { atRate, load, percentile } from './measurements';
import { fillAtOnce, waitForVenue } from './order-lives';
import { anOrderBody, postOrder, statusOfOrder, submitOrder } from './order-requests';
import { ACCOUNT_ID, type Rig } from './rig';
import { withCost, type CalibratedRig } from './settling';

/** Many groups that have to act at the same moment. */

const CALLERS = 6;
const GROUP = { symbol: 'EURUSD', side: 'buy', quantity: '10' };
const RESTING = { type: 'limit', limitPrice: '0.5', timeInForce: 'gtc' };
const BRACKET = { entry: RESTING, stopLoss: { stopPrice: '0.4' }, takeProfit: { limitPrice: '2' } };
const BUY = { side: 'buy', quantity: '10', price: '0.5' };
const SELL = { side: 'sell', quantity: '10', price: '2' };
const IS_DECIDED = `status not in ('PENDING_NEW', 'UNACKNOWLEDGED')`;
const STOP_RESTS = `group_role = 'stopLoss' and status = 'NEW'`;
const TAKE_PROFIT_RESTS = `group_role = 'takeProfit' and status = 'NEW'`;

/** The market rises by two steps a second, so each stop is due whenever Tekil looks at the quote. */
const TRAIL = { firstPrice: 1.1, distance: 0.5, step: 0.005, stepsPerSecond: 2 };
/** Time to place a TWAP, and the shortest interval, in which the last slice has to be placed. */
const TWAP_MS = { each: 100, slot: 15_000 };

/** The values of a round, by its phase. */
export type Phases = Readonly<Record<string, Round>>;

function placeGroups({ apiUrl, apiKey }: Rig, count: number, terms: () => object): Promise<unknown> {
  return load(CALLERS, count, () =>
    postOrder(`${apiUrl}/v1/order-groups`, apiKey, { groupId: randomUUID(), ...GROUP, ...terms() }),
  );
}

/** Measures from the first request until the venue has answered the last order. */
async function measurePlacing(
  rig: CalibratedRig,
  count: number,
  place: () => Promise<unknown>,
): Promise<Round> {
  await rig.setVenueBehaviour({ order: 'rest' });
  const watch = await startWatch(rig);
  return withCost(rig, count, async () => {
    const startedAtMs = performance.now();
    await place();
    await watch.until('orders are answered', count, () => watch.orders(IS_DECIDED));
    const seconds = (performance.now() - startedAtMs) / 1_000;
    const known = await watch.commands(`command = 'NEW_ORDER'`);
    return { seconds, 'rest at the venue': Math.min(known, await watch.orders(`status = 'NEW'`)) };
  });
}

export function measureBurst(rig: CalibratedRig, count: number): Promise<Round> {
  return measurePlacing(rig, count, () => placeGroups(rig, count, () => BRACKET));
}

/** The yardstick of `measureGap`: plain orders are placed, and then fill at once. */
export async function measurePlainGap(rig: CalibratedRig, count: number): Promise<Phases> {
  const watch = await startWatch(rig);
  const placed = await measurePlacing(rig, count, () =>
    load(CALLERS, count, () => submitOrder(rig, { ...anOrderBody(), ...RESTING })),
  );
  const filled = await afterFills(rig, await watch.ids('true'), BUY, async () => ({
    seconds: await watch.until('fills are booked', count, () => watch.orders(`status = 'FILLED'`)),
  }));
  return { 'plain orders are placed': placed, 'plain orders fill': filled };
}

/** Brackets are placed. Then all entries fill at once, and later all take profits. */
export async function measureGap(rig: CalibratedRig, count: number): Promise<Phases> {
  const watch = await startWatch(rig);
  const placed = await measureBurst(rig, count);
  const entries = await watch.ids(`status = 'NEW'`);
  if (entries.length < count) throw new Error(`only ${entries.length} of ${count} entries rest at the venue`);
  const opened = await afterFills(rig, entries, BUY, async () => {
    const seconds = await watch.until('stops are confirmed', count, () => watch.orders(STOP_RESTS));
    const rest = await watch.until('take profits are confirmed', count, () =>
      watch.orders(TAKE_PROFIT_RESTS),
    );
    return { seconds, 'until the last confirmation, s': seconds + rest };
  });
  const closed = await afterFills(rig, await watch.ids(TAKE_PROFIT_RESTS), SELL, async () => {
    const seconds = await watch.until('cancels are at the venue', count, () =>
      watch.commands(`command = 'CANCEL' and attempt = 1`),
    );
    const rest = await watch.until('stops are cancelled', count, () => watch.orders(`status = 'CANCELLED'`));
    return { seconds, 'until the last confirmation, s': seconds + rest };
  });
  const orders = Math.max(await watch.orders('true'), await watch.commands(`command = 'NEW_ORDER'`));
  return {
    'brackets are placed': placed,
    'entries fill': opened,
    'take profits fill': {
      ...closed,
      'exits beyond two each': orders - 3 * count,
      ...(await watch.trouble()),
    },
  };
}

function afterFills(
  rig: CalibratedRig,
  ids: readonly string[],
  fill: typeof BUY,
  measure: () => Promise<Round>,
): Promise<Round> {
  const fills = ids.map((clientOrderId) => ({ clientOrderId, executionId: clientOrderId, ...fill }));
  return withCost(rig, ids.length, () => fillAtOnce(rig, fills, measure));
}

/** Rests trailing stops for a position, and returns a round in which the market rises for a time. */
export async function prepareTrailing(
  rig: CalibratedRig,
  count: number,
  durationMs: number,
): Promise<() => Promise<Round>> {
  let price = TRAIL.firstPrice;
  await rig.setPrice(price);
  await rig.setVenueBehaviour({ order: 'fill' });
  const position = anOrderBody({ quantity: String(count * Number(GROUP.quantity)) });
  await submitOrder(rig, position);
  await waitForVenue(rig, [position.clientOrderId], 'FILLED');
  const stops = await startWatch(rig);
  const stopLoss = {
    stopPrice: (price - TRAIL.distance).toFixed(3),
    trailingDistance: String(TRAIL.distance),
    trailingStep: String(TRAIL.step),
  };
  await measurePlacing(rig, count, () => placeGroups(rig, count, () => ({ stopLoss })));
  // How long ago the market was where the lowest confirmed stop follows it.
  const lagSeconds = async (): Promise<number> =>
    (price - TRAIL.distance - (await stops.aggregate('min(stop_price)', STOP_RESTS))) /
    (TRAIL.step * TRAIL.stepsPerSecond);
  const rise = async (): Promise<number> => {
    const lags = await atRate(TRAIL.stepsPerSecond, durationMs / 3, async () => {
      await rig.setPrice((price += TRAIL.step));
      return lagSeconds();
    });
    await pause(1_000 / TRAIL.stepsPerSecond);
    return percentile(lags, 1);
  };
  return () =>
    besidePlainOrders(rig, count, async (watch) => {
      const [, middle, last] = [await rise(), await rise(), await rise()];
      const moves = await watch.commands(`command = 'REPLACE'`);
      const seconds = await stops.until('stops have followed', count, () =>
        stops.orders(`${STOP_RESTS} and stop_price >= ${price - TRAIL.distance - 2 * TRAIL.step}`),
      );
      return {
        'moves a second': (moves * 1_000) / durationMs,
        'longest lag in the second third, s': middle,
        'longest lag in the last third, s': last,
        'growth of the lag, s': last - middle,
        'until all have caught up, s': seconds,
      };
    });
}

/** A slot counts from the group's acceptance, so each TWAP gets the interval that ends in the chosen second. */
export async function measureTwaps(rig: CalibratedRig, count: number): Promise<Round> {
  await rig.setVenueBehaviour({ order: 'fill' });
  const slices = await startWatch(rig);
  const dueMs = Date.now() + count * TWAP_MS.each + TWAP_MS.slot;
  await placeGroups(rig, count, () => ({
    twap: { slices: 2, intervalSeconds: Math.max(1, Math.ceil((dueMs - Date.now()) / 1_000)) },
  }));
  await pause(Math.max(0, dueMs - Date.now()));
  const groups = await slices.ids(`client_order_id like '%:slice:1'`);
  const ended = async (status: string): Promise<number> => {
    const { rowCount } = await rig.pool.query(
      `select from order_groups where account_id = $1 and group_id = any($2) and status ${status}`,
      [ACCOUNT_ID, groups.map((id) => id.split(':')[0])],
    );
    return rowCount ?? 0;
  };
  return besidePlainOrders(rig, count, async () => ({
    'until all have ended, s': await slices.until('TWAPs have ended', count, () => ended(`<> 'OPEN'`)),
    'filled in their slots': await ended(`= 'DONE'`),
  }));
}

/** Sends a plain order each second during `work`, without retrying it. */
async function besidePlainOrders(
  rig: CalibratedRig,
  count: number,
  work: (watch: Watch) => Promise<Round>,
): Promise<Round> {
  await rig.setVenueBehaviour({ order: 'fill' });
  const watch = await startWatch(rig);
  const probe = async (): Promise<{ status: number; ms: number }> => {
    const sentAtMs = performance.now();
    const status = await statusOfOrder(`${rig.apiUrl}/v1/orders`, rig.apiKey, anOrderBody()).catch(() => 0);
    return { status, ms: performance.now() - sentAtMs };
  };
  const values = await withCost(rig, count, async () => {
    const probes: ReturnType<typeof probe>[] = [];
    const probing = repeat(() => Promise.resolve(void probes.push(probe())), 1_000);
    const measured = await work(watch);
    await probing.stop();
    const answers = await Promise.all(probes);
    return {
      ...measured,
      'plain orders without a 201': answers.filter(({ status }) => status !== 201).length,
      'slowest answer to one, ms': Math.max(...answers.map(({ ms }) => ms)),
    };
  });
  return { ...values, ...(await watch.trouble()) };
}
