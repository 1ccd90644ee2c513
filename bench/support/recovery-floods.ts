import { randomUUID } from 'node:crypto';
import { Agent } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import type { OrderKey } from '../../src/domain/order';
import { pollUntil } from '../../src/platform/repeat';
import { NEIGHBOUR_AIMS } from './recovery-aims';
import { sendOnce, type Call } from './recovery-probes';
import { USUAL_LOAD, type Action, type Scene, type Trigger } from './recovery-run';
import {
  fillOrders,
  inTurn,
  MARKET,
  openAccount,
  PLAIN,
  RESTING,
  restOrders,
  restStops,
  type Account,
} from './recovery-traffic';

/** One account sends as much of one kind of work as its key allows. It ignores the answers, and so also `Retry-After`. */

/** Just below API_KEY_REQUESTS_PER_SECOND and API_ACCOUNT_CONCURRENT_REQUESTS. */
const LIMITS = { perSecond: 90, atOnce: 60 };
const LAST_ANSWER = { timeoutMs: 30_000, intervalMs: 100 };
const BATCH_ORDERS = 30;
const ENDED_ORDERS = 20;
const HELD = '100000';
/** Resting orders are placed faster than retail orders are filled. This is a margin on top. */
const EXPIRY_MARGIN_MS = 2_000;

const TIMES = {
  load: USUAL_LOAD,
  beforeMs: 5_000,
  lastsMs: 15_000,
  afterMs: [3_000, 3_000],
  aims: NEIGHBOUR_AIMS,
} as const;

/** Returns the requests of the next turn. They are sent one after the other. */
type Turn = () => readonly Call[];

const order = (terms: object = MARKET) => ({ clientOrderId: randomUUID(), ...PLAIN, ...terms });
const group = (terms: object) => ({ groupId: randomUUID(), ...PLAIN, ...terms });
const cancelOf = ({ clientOrderId }: Pick<OrderKey, 'clientOrderId'>): Call => [
  `/v1/orders/${clientOrderId}/cancel`,
  {},
];
const EXITS = { stopLoss: { stopPrice: '0.4' }, takeProfit: { limitPrice: '2' } };
const SLICES = { slices: 100, intervalSeconds: 1 };

export const FLOODS: Readonly<Record<string, Trigger>> = {
  'flood-orders': flood(() => () => [['/v1/orders', order()]]),
  'flood-batches': flood(
    () => () => [['/v1/orders/batch', { orders: Array.from({ length: BATCH_ORDERS }, () => order()) }]],
    LIMITS.perSecond / BATCH_ORDERS,
  ),
  // Such an order goes before other new ones, and is then refused for lack of a position.
  'flood-refusals': flood(() => () => [['/v1/orders', order({ ...MARKET, reduceOnly: true })]]),
  'flood-retries': flood(() => {
    const same = order();
    return () => [['/v1/orders', same]];
  }),
  'flood-replacements': flood(async ({ rig, size }, account) =>
    replacements(await restOrders(rig, [account], Math.ceil(size / 10)), (count) => ({
      quantity: String(10 + count),
    })),
  ),
  // These reduce risk, so they go first.
  'flood-shrinking': flood(async ({ rig, size }, account) =>
    replacements(await restOrders(rig, [account], Math.ceil(size / 10), { quantity: HELD }), (count) => ({
      quantity: String(Number(HELD) - count),
    })),
  ),
  'flood-stop-moves': flood(async ({ rig, size }, account) =>
    replacements(await restStops(rig, [account], Math.ceil(size / 10), EXITS.stopLoss), (count) => ({
      stopPrice: (0.4 + count / 100_000).toFixed(5),
    })),
  ),
  'flood-cancels': flood(async ({ rig, size }, account) => {
    const next = inTurn(await restOrders(rig, [account], Math.ceil(size / 4)));
    return () => [cancelOf(next())];
  }),
  'flood-ended-cancels': flood(async ({ rig }, account) => {
    const next = inTurn(await fillOrders(rig, [account], ENDED_ORDERS));
    return () => [cancelOf(next())];
  }),
  // The cancel arrives before the venue's acknowledgement.
  'flood-early-cancels': flood(() => () => {
    const body = order(RESTING);
    return [['/v1/orders', body], cancelOf(body)];
  }),
  'flood-cancel-all': flood(async ({ rig, size }, account) => {
    await restOrders(rig, [account], Math.ceil(size / 10));
    return () => [['/v1/cancel-all', { cancelId: randomUUID() }]];
  }),
  'flood-groups': flood(() => () => [['/v1/order-groups', group({ entry: MARKET, ...EXITS })]]),
  'flood-exits': floodWithPosition(() => [['/v1/order-groups', group(EXITS)]]),
  'flood-exit-cancels': floodWithPosition(() => {
    const body = group(EXITS);
    return [
      ['/v1/order-groups', body],
      [`/v1/order-groups/${body.groupId}/cancel`, {}],
    ];
  }),
  'flood-twaps': flood(() => () => [['/v1/order-groups', group({ quantity: '100', twap: SLICES })]]),
  'flood-closing-twaps': floodWithPosition(() => [
    ['/v1/order-groups', group({ side: 'sell', quantity: '100', twap: { ...SLICES, reduceOnly: true } })],
  ]),
  // Each close shrinks the position's stop first.
  'flood-closes': flood(async ({ rig }, account) => {
    await restStops(rig, [account], 1, EXITS.stopLoss, HELD);
    return () => [[`/v1/positions/${PLAIN.symbol}/close`, { closeId: randomUUID(), quantity: '1' }]];
  }),
  // The read of an order that doesn't exist waits, because it could still be on its way.
  'flood-reads': flood(() => () => [[`/v1/orders/${randomUUID()}`]]),
  'flood-expiries': { ...TIMES, prepare: prepareExpiries },
};

/** Replaces the orders in turn. Each request has other terms than those before it. */
function replacements(orders: readonly OrderKey[], termsOf: (count: number) => object): Turn {
  const next = inTurn(orders);
  let count = 0;
  return () => {
    count += 1;
    return [[`/v1/orders/${next().clientOrderId}/replace`, { replaceId: `r${count}`, ...termsOf(count) }]];
  };
}

function floodWithPosition(turn: Turn): Trigger {
  return flood(async ({ rig }, account) => {
    await fillOrders(rig, [account], 1, { quantity: HELD });
    return turn;
  });
}

function flood(
  prepare: (scene: Scene, account: Account) => Turn | Promise<Turn>,
  perSecond = LIMITS.perSecond,
): Trigger {
  return {
    ...TIMES,
    prepare: async (scene) => {
      const account = await openAccount(scene.rig, `flood-${randomUUID().slice(0, 8)}`);
      const next = await prepare(scene, account);
      const agent = new Agent({ keepAlive: true });
      const answers: Record<string, number> = {};
      let running = 0;
      const takeTurn = async (): Promise<void> => {
        if (running === LIMITS.atOnce) return;
        running += 1;
        for (const call of next()) {
          const status = await sendOnce(scene.rig, account.apiKey, agent, call);
          const name =
            status === 0 ? 'requests of the flood without an answer' : `answers ${status} to the flood`;
          answers[name] = (answers[name] ?? 0) + 1;
          if (status >= 300) break;
        }
        running -= 1;
      };
      return {
        act: ({ repeat }) => repeat(perSecond, takeTurn),
        end: async () => {
          // A group that is accepted after `cancel-all` would go on.
          await pollUntil(() => running === 0 || undefined, LAST_ANSWER);
          const { refusal } = await account.tekil.cancelAll();
          if (refusal !== undefined) throw new Error(refusal.detail);
        },
        figures: () => {
          agent.destroy();
          return answers;
        },
      };
    },
  };
}

/** The account's orders all expire in the first second of the trigger. */
async function prepareExpiries({ rig, size, highest }: Scene): Promise<Action> {
  const count = Math.ceil(size / 4);
  const account = await openAccount(rig, 'expiring');
  const startMs = Math.ceil(Date.now() + (1_000 * count) / highest + EXPIRY_MARGIN_MS);
  const dueMs = startMs + TIMES.beforeMs;
  const orders = await restOrders(rig, [account], count, {
    timeInForce: 'gtd',
    expireAt: new Date(dueMs).toISOString(),
  });
  await pause(Math.max(0, startMs - Date.now()));
  return {
    act: ({ observed, untilMs }) => {
      observed.cancelled.push(...orders.map((each) => ({ ...each, dueMs })));
      return pause(untilMs - Date.now());
    },
  };
}
