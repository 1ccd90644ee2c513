import { Client, Connection } from '@temporalio/client';
import { isOpen } from '../../src/db/order-status';
import { pollUntil } from '../../src/platform/repeat';
import { printRounds, type Round } from './cases';
import { load, table } from './measurements';
import { withCleanup, type Defer, type Env } from './processes';
import { FIGURES, figuresOf, fillRate, timelineOf } from './recovery-figures';
import { awaitEnds, openTraffic, type Timed } from './recovery-traffic';
import { runTrigger, STANDSTILLS, type Scene } from './recovery-triggers';
import { WARM_UP_CLIENTS } from './retail-clients';
import { startRig, startServers, type Rig } from './rig';

/** Measures how Tekil recovers from a trigger, and what goes first meanwhile. All settings are the defaults. */

export interface RecoveryOptions {
  readonly triggers: readonly string[];
  readonly warmUp: number;
  readonly seconds: number;
  readonly orders: number;
  readonly rate?: number;
  readonly env: Env;
}

/** The load, as a share of the highest rate. */
const LOAD = { usual: 0.7, withoutTrigger: 0.9 };
const CALLERS = 24;
const HIGHEST = 'the highest rate';
const LEFT_OPEN = 'workflows of ended orders that stay open';
const CLOSING = { timeoutMs: 120_000, intervalMs: 2_000 };

/** The most that each figure may be. Fills have a lower limit instead. */
const AIMS: readonly (readonly [trigger: string, figure: string, limit: number])[] = [
  ['none', FIGURES.overloaded, 0],
  ['cancel-all', FIGURES.stop, 5],
  ['cancel-all', FIGURES.cancels, 10],
  ['cancel-all', LEFT_OPEN, 0],
  ...Object.keys(STANDSTILLS).map((name) => [name, FIGURES.back, 30] as const),
  ['burst', FIGURES.back, 45],
  ['burst', FIGURES.stop, 5],
  ['burst', FIGURES.unknown, 1],
  ['burst', FIGURES.fills, 0.8],
];

type Results = Map<string, Round>;

/** Each build gets servers of its own, and the load of the first. An idle build beside it would take a tenth of the machine. */
export async function measureRecovery(
  roots: Readonly<Record<string, string>>,
  options: RecoveryOptions,
): Promise<void> {
  const builds: { name: string; results: Results }[] = [];
  let { rate } = options;
  for (const [name, root] of Object.entries(roots)) {
    const given = { ...options, ...(rate !== undefined && { rate }) };
    const results = await withCleanup((defer) => measureBuild(defer, name, root, given));
    rate ??= results.get(HIGHEST)?.['per second'];
    builds.push({ name, results });
  }
  for (const title of [HIGHEST, ...options.triggers])
    printRounds(
      title,
      builds.map(({ name, results }) => ({ name, measured: [results.get(title) ?? {}] })),
      true,
    );
  const rows = AIMS.filter(([trigger]) => options.triggers.includes(trigger)).map(
    ([trigger, figure, limit]) => {
      const values = builds.map(({ results }) => results.get(trigger)?.[figure] ?? NaN);
      const [own = NaN] = values;
      const [aim, isMet] = figure === FIGURES.fills ? ['at least', own >= limit] : ['at most', own <= limit];
      return [
        `${trigger}: ${figure}`,
        ...values.map((value) => value.toFixed(2)),
        `${aim} ${limit}`,
        isMet ? 'yes' : '**no**',
      ];
    },
  );
  console.log(table(['recovery', ...builds.map(({ name }) => name), 'aim', 'met'], rows));
}

async function measureBuild(
  defer: Defer,
  id: string,
  root: string,
  options: RecoveryOptions,
): Promise<Results> {
  const rig = await startRig(defer, await startServers(defer), {
    id,
    root,
    env: options.env,
    hasDefaults: true,
  });
  const scene = { defer, rig, traffic: await openTraffic(rig), stopIds: [], resting: options.orders };
  const measured = await measureHighestRate(scene, options);
  const highest = options.rate ?? measured;
  console.error(`${id}: the highest rate is ${measured.toFixed(1)}`);
  const results: Results = new Map([[HIGHEST, { 'per second': measured }]]);
  for (const name of options.triggers) {
    const overloadedBefore = await countOverloaded(rig);
    const observed = await runTrigger(
      scene,
      name,
      highest * (name === 'none' ? LOAD.withoutTrigger : LOAD.usual),
    );
    const { orders, trigger } = observed;
    const round = {
      ...figuresOf(observed, name in STANDSTILLS),
      ...(name === 'burst' && {
        [FIGURES.fills]: fillRate(orders, trigger.fromMs, trigger.untilMs) / highest,
      }),
      [FIGURES.overloaded]: (await countOverloaded(rig)) - overloadedBefore,
      [LEFT_OPEN]: await countLeftOpen(rig),
    };
    console.error(`${id}, ${name}:\n${timelineOf(observed)}\n${JSON.stringify(round)}`);
    results.set(name, round);
  }
  return results;
}

/** Each caller waits for its fill before it sends the next order. */
async function measureHighestRate(
  { rig, traffic }: Scene,
  { warmUp, seconds }: RecoveryOptions,
): Promise<number> {
  const orders: Timed[] = [];
  const trade = (): Promise<void> => traffic.trade(orders, Date.now());
  await load(WARM_UP_CLIENTS, warmUp / 2, trade);
  await load(CALLERS, warmUp / 2, trade);
  const fromMs = Date.now();
  await load(CALLERS, Infinity, trade, seconds * 1_000);
  const untilMs = Date.now();
  await awaitEnds(rig, orders);
  const rate = fillRate(orders, fromMs, untilMs);
  if (rate === 0) throw new Error(`no order was filled; the last answer was ${orders.at(-1)?.answer}`);
  return rate;
}

async function countOverloaded({ services }: Rig): Promise<number> {
  const metrics = await (await fetch(`${services.get('order-api')?.adminUrl}/metrics`)).text();
  return Number(
    /^tekil_order_answer_seconds_count\{.*outcome="overloaded".*\} (\d+)$/m.exec(metrics)?.[1] ?? 0,
  );
}

/** Waits until Temporal has no more running orders than PostgreSQL has open ones. Returns how many more there are in the end. */
async function countLeftOpen({ id, temporalAddress, pool }: Rig): Promise<number> {
  const connection = await Connection.connect({ address: temporalAddress });
  const { workflow } = new Client({ connection, namespace: id });
  let left = NaN;
  const haveEnded = async (): Promise<true | undefined> => {
    const { count } = await workflow.count(`WorkflowType = 'orderWorkflow' and ExecutionStatus = 'Running'`);
    left = Math.max(
      0,
      count - ((await pool.query(`select from orders where ${isOpen('orders')}`)).rowCount ?? 0),
    );
    return left === 0 || undefined;
  };
  try {
    await pollUntil(haveEnded, CLOSING);
  } finally {
    await connection.close();
  }
  return left;
}
