import { setTimeout as pause } from 'node:timers/promises';
import { Client, Connection } from '@temporalio/client';
import { isOpen } from '../../src/db/order-status';
import { freePort } from '../../src/dev/ports';
import { SECOND_VENUE, secondVenueEnvironment } from '../../src/dev/second-venue';
import { MAIN_VENUE } from '../../src/domain/venue';
import { pollUntil } from '../../src/platform/repeat';
import { anInstrument } from '../../test/money/funded-account';
import { TESTER } from '../../test/support/author';
import { functionsOf } from './own-functions';
import { startService, type Env } from './processes';
import { NEIGHBOUR_AIMS, PROBE_AIMS } from './recovery-aims';
import { FIGURES } from './recovery-figures';
import { USUAL_LOAD, WAKING_MS, type Action, type Scene, type Trigger } from './recovery-run';
import {
  columnsOf,
  fillOrders,
  inTurn,
  openAccount,
  openAccounts,
  readEnds,
  restOrders,
  restStops,
  submitTimed,
  type Timed,
} from './recovery-traffic';
import type { Rig } from './rig';

/** Work of other accounts, of the market or of another venue, beside which sound clients must go on. */

const BEFORE_MS = 10_000;
const LASTS_MS = 30_000;
/** Temporal's requests a second in `rate-limit`. They are too few for a steady load. */
const TEMPORAL_LIMIT = 14;
/** Workflows end at the pace that is left for them, so the wait only ends early if that has stopped. */
const CLOSING = { timeoutMs: 600_000, intervalMs: 2_000, withoutProgressMs: 60_000 };
const SILENT = { share: 1 / 3, accounts: 50, terms: { symbol: 'USDJPY', venue: SECOND_VENUE } };
/** The market rises by one step a second. */
const TRAIL = { firstPrice: 1.1, distance: 0.5, step: 0.002 };
/** A stop stays until the market is a whole step ahead, and the bid is a little below the price. */
const FOLLOWING_STEPS = 2;
/** A fall by this many steps a second is no jump. */
const FALL_STEPS = 4;

const LEFT_OPEN = 'workflows of ended orders that stay open';
const CAUGHT_UP = 'until all stops have caught up, s';
const UNFAIRNESS = 'moves of one stop beyond those of another';

const TRAILING: Omit<Trigger, 'prepare'> = {
  load: USUAL_LOAD,
  beforeMs: BEFORE_MS,
  lastsMs: LASTS_MS,
  afterMs: [10_000, 90_000],
  aims: [...NEIGHBOUR_AIMS, [CAUGHT_UP, 'at most', 90], [UNFAIRNESS, 'at most', 2]],
};

export const NEIGHBOURS: Readonly<Record<string, Trigger>> = {
  'cancel-all': {
    load: USUAL_LOAD,
    beforeMs: BEFORE_MS,
    afterMs: [0, 70_000],
    measuresReturn: true,
    aims: [...NEIGHBOUR_AIMS, [FIGURES.cancelled, 'at most', 10], [LEFT_OPEN, 'at most', 0]],
    prepare: async ({ rig, size }) => ({
      ...(await prepareCancelAll(rig, 'desk', size, 0)),
      figures: async () => ({ [LEFT_OPEN]: await countLeftOpen(rig) }),
    }),
  },
  trailing: {
    ...TRAILING,
    prepare: (scene) => prepareTrailing(scene, 'trailing', Math.ceil(scene.size / 10)),
  },
  'trailing-one': { ...TRAILING, prepare: (scene) => prepareTrailing(scene, 'trailing-one', 1) },
  'silent-venue': {
    load: USUAL_LOAD * (1 - SILENT.share),
    beforeMs: BEFORE_MS,
    lastsMs: LASTS_MS,
    afterMs: [15_000, 40_000],
    env: { VENUES: SECOND_VENUE },
    aims: NEIGHBOUR_AIMS,
    prepare: prepareSilentVenue,
  },
  'rate-limit': {
    load: 0,
    beforeMs: BEFORE_MS,
    lastsMs: LASTS_MS,
    afterMs: [0, 0],
    spoilsServers: true,
    aims: [...PROBE_AIMS, [FIGURES.cancelled, 'at most', 10]],
    prepare: async ({ rig, size }) => {
      const action = await prepareCancelAll(rig, 'limited', Math.ceil(size / 10), Math.ceil(size / 40));
      // No workflow may be left to wake under the limit.
      await pause(BEFORE_MS);
      await rig.limitTemporal(TEMPORAL_LIMIT);
      return { act: (run) => Promise.all([action.act(run), pause(run.untilMs - Date.now())]) };
    },
  },
};

/** One account cancels its limit orders, and its stop losses with their groups. */
async function prepareCancelAll(rig: Rig, name: string, count: number, stops: number): Promise<Action> {
  const account = await openAccount(rig, name);
  const orders = [
    ...(await restOrders(rig, [account], count)),
    ...(await restStops(rig, [account], stops, { stopPrice: '0.4' })),
  ];
  await pause(WAKING_MS - BEFORE_MS);
  return {
    act: ({ observed }) => {
      observed.cancelled.push(...orders.map((order) => ({ ...order, dueMs: Date.now() })));
      return account.tekil.cancelAll().catch(console.error);
    },
  };
}

/** Waits until Temporal has no more running orders than PostgreSQL has open ones. Returns how many more there are in the end. */
async function countLeftOpen({ id, temporalAddress, pool }: Rig): Promise<number> {
  const connection = await Connection.connect({ address: temporalAddress });
  const { workflow } = new Client({ connection, namespace: id });
  let [left, fewest, progressMs] = [NaN, Infinity, Date.now()];
  const haveEnded = async (): Promise<true | undefined> => {
    const { count } = await workflow.count(`WorkflowType = 'orderWorkflow' and ExecutionStatus = 'Running'`);
    left = Math.max(
      0,
      count - ((await pool.query(`select from orders where ${isOpen('orders')}`)).rowCount ?? 0),
    );
    if (left < fewest) [fewest, progressMs] = [left, Date.now()];
    return left === 0 || Date.now() > progressMs + CLOSING.withoutProgressMs || undefined;
  };
  try {
    await pollUntil(haveEnded, CLOSING);
  } finally {
    await connection.close();
  }
  return left;
}

/** The accounts share the trailing stops. After the rise, the price stays until the last stop has followed. */
async function prepareTrailing({ rig, size }: Scene, name: string, accountCount: number): Promise<Action> {
  const { distance, step } = TRAIL;
  const count = Math.ceil(size / 2);
  let price = TRAIL.firstPrice;
  await rig.setPrice(price);
  const accounts = await openAccounts(rig, name, accountCount);
  const stopLoss = {
    stopPrice: (price - distance).toFixed(3),
    trailingDistance: String(distance),
    trailingStep: String(step),
  };
  const stops = columnsOf(await restStops(rig, accounts, count, stopLoss));
  await pause(WAKING_MS - BEFORE_MS);
  const own = 'unnest($1::text[], $2::text[]) k (account_id, client_order_id)';
  const read = async (text: string): Promise<number[]> =>
    (await rig.pool.query<{ value: number }>(text, stops)).rows.map(({ value }) => value);
  const countMoves = (): Promise<number[]> =>
    read(`select count(r)::integer as value from ${own} left join order_replacements r using (account_id, client_order_id)
          group by k.account_id, k.client_order_id`);
  const lags: number[] = [];
  /** Notes by how many steps, and so seconds, the last confirmed stop is behind. */
  const noteLag = async (): Promise<number> => {
    const [lowest = NaN] = await read(
      `select min(stop_price)::float8 as value from ${own} join orders using (account_id, client_order_id)`,
    );
    lags.push((price - distance - lowest) / step);
    return lags.at(-1) ?? NaN;
  };
  let [moves, caughtUpMs] = [[] as number[], Infinity];
  return {
    act: async ({ repeat }) => {
      await repeat(1, () => noteLag().then(() => rig.setPrice((price += step))));
      moves = await countMoves();
    },
    isOver: async () => {
      await rig.setPrice(price);
      if (caughtUpMs === Infinity && (await noteLag()) <= FOLLOWING_STEPS) caughtUpMs = Date.now();
      return caughtUpMs !== Infinity;
    },
    end: () => lowerPrice(rig, price),
    figures: ({ trigger }) => ({
      'moves a second':
        (1_000 * moves.reduce((sum, each) => sum + each, 0)) / (trigger.untilMs - trigger.fromMs),
      'the longest lag, in steps': Math.max(...lags),
      [UNFAIRNESS]: Math.max(...moves) - Math.min(...moves),
      [CAUGHT_UP]: (caughtUpMs - trigger.untilMs) / 1_000,
    }),
  };
}

/** Back at the first price, the stops rest during all later triggers. */
async function lowerPrice(rig: Rig, from: number): Promise<void> {
  for (let price = from; price > TRAIL.firstPrice;) {
    price = Math.max(TRAIL.firstPrice, price - FALL_STEPS * TRAIL.step);
    await Promise.all([rig.setPrice(price), pause(1_000)]);
  }
}

/** A part of the load goes to a second venue. Its adapter stands still, and then works off what has gathered. */
async function prepareSilentVenue({ rig, defer, highest }: Scene): Promise<Action> {
  const ports = {
    'simulated-venue': 0,
    'simulated-venue-b': 0,
    secondControl: await freePort(),
    secondFeed: await freePort('udp'),
  };
  const venue = await startService(
    'simulated-venue',
    secondVenueEnvironment(rig.env, ports) as Env,
    rig.root,
  );
  defer(venue.stop);
  const thaw = (): boolean => process.kill(venue.pid, 'SIGCONT');
  defer(thaw);
  await functionsOf(rig).importSamples(rig.pool, [anInstrument(SILENT.terms.symbol)], TESTER);
  const venues = `${MAIN_VENUE},${SECOND_VENUE}`;
  await rig.tekil(
    'trading',
    'set',
    '--symbol',
    SILENT.terms.symbol,
    '--venues',
    venues,
    '--reason',
    'a benchmark',
  );
  const accounts = await openAccounts(rig, 'silent', SILENT.accounts);
  await fillOrders(rig, accounts, accounts.length, SILENT.terms);
  const [next, orders] = [inTurn(accounts), [] as Timed[]];
  let waiting = NaN;
  return {
    steady: {
      perSecond: highest * USUAL_LOAD * SILENT.share,
      call: (dueMs) => submitTimed(next(), SILENT.terms, orders, dueMs),
    },
    act: async ({ untilMs }) => {
      process.kill(venue.pid, 'SIGSTOP');
      await pause(untilMs - Date.now());
      waiting = await readEnds(rig, orders);
      thaw();
    },
    isOver: async () => (await readEnds(rig, orders)) <= highest,
    figures: () => ({ 'orders that waited for the venue': waiting }),
  };
}
