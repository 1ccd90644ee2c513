import { join } from 'node:path';
import { parseEnv } from 'node:util';
import { AGED_DEFAULTS, measureAged } from './support/aged';
import { measureAppCalls } from './support/app-calls';
import { measureBackendKey } from './support/backend-key';
import { BAD_DAY, DEFAULT_LIMITS, measureBadDay, type BadDayOptions } from './support/bad-day';
import { rootsOf } from './support/builds';
import {
  measureBatch,
  measureCancelAll,
  measureExpiry,
  measureReplacements,
  measureSingleCancels,
} from './support/busy-moments';
import { CLIENTS, RATE, runRounds, steadyRound, type Case, type Round, type Work } from './support/cases';
import { measureClosing } from './support/closing-days';
import { parseCommandLine } from './support/command-line';
import { startEmptyOrders } from './support/empty-lives';
import { startFixRig } from './support/fix-rig';
import { measureHalts } from './support/halts';
import { measureIdle } from './support/idle';
import { measureProcesses, PROCESS_DEFAULTS, type ProcessOptions } from './support/many-processes';
import { heading, load, percentile, runBenchmark, table } from './support/measurements';
import { measureNetwork, NETWORK, type NetworkOptions } from './support/network';
import { measureNight, measureNights, NIGHT_FEED } from './support/nights';
import { CHECK_DEFAULTS, measureChecks } from './support/order-checks';
import { measureOrderCost } from './support/order-cost';
import { measureReactions, restBrackets } from './support/order-groups';
import { filledOrders, keepBalances, measureFills, newOrders } from './support/order-lives';
import { measureLatency, measureMemory, measureQuiet } from './support/order-loads';
import { anOrderBody, submitOrder, type OrderBody } from './support/order-requests';
import { installPeers, PEERS, startPeer } from './support/peers';
import { measurePriceStreams, STREAM_FEED } from './support/price-streams';
import { measurePrices } from './support/prices';
import { withCleanup, type Defer, type Env } from './support/processes';
import { measureRecovery } from './support/recovery';
import { compareRelay } from './support/relay';
import { measureReplay, prepareReplay } from './support/replay';
import { compareRetail } from './support/retail-orders';
import { startRig, startServers, type Rig, type Servers } from './support/rig';
import { printStatements } from './support/statement-counts';
import { startCollector } from './support/tracing';
import { measureValuation } from './support/valuation';

/** Measures Tekil beside another build, other engines and minimal programs. Tables go to standard output, single rounds to standard error. */
interface Options extends BadDayOptions, NetworkOptions, ProcessOptions {
  readonly against?: readonly string[];
  readonly balances?: true;
  readonly set?: readonly string[];
  readonly rate?: number;
  readonly minutes: number;
  readonly streams: number;
  readonly accounts: number;
  readonly triggers: readonly string[];
  readonly triggerSeconds?: number;
}

interface Bench extends Options {
  readonly defer: Defer;
  readonly env: Env;
  readonly servers: Servers;
  readonly tekil: Rig;
  /** This build, and the other one. */
  readonly builds: readonly [Rig, ...Rig[]];
  /** The highest rates of filled orders that were measured so far. */
  readonly rates: Map<Rig, number>;
}

const KNOWN_ORDERS = 200;
const RESTING_BRACKETS = 2_000;
const SETTINGS = {
  // Nothing must happen later with the orders that stay open.
  VENUE_ANSWER_TIMEOUT_MS: '3600000',
  // All clients belong to one account, which can have half of the orders in progress.
  API_MAX_ORDERS_IN_PROGRESS: String(2 * CLIENTS),
};

/** In the order in which they run. Those that leave open orders or margin accounts behind come last. */
const PARTS: Readonly<Record<string, (bench: Bench) => Promise<unknown>>> = {
  filled,
  tracing,
  backend: (bench) => measureBackendKey(bench.tekil, bench),
  latency: (bench) =>
    compare(bench, 'at half the highest rate', async (rig) =>
      measureLatency(rig, (await highestRate(bench, rig)) / 2, bench.seconds * 1_000),
    ),
  quiet: (bench) => compare(bench, 'the answer', measureQuiet),
  'cancel-all': (bench) =>
    compare(bench, cancelAllTitle(bench), (rig) => measureCancelAll(rig, bench.orders)),
  'cancel-all-beside': cancelAllBeside,
  expiry: (bench) =>
    compare(bench, `${bench.orders} orders that expire together`, async (rig) =>
      measureExpiry(rig, bench.orders, await highestRate(bench, rig)),
    ),
  cancel: (bench) =>
    compare(bench, 'one cancel', async (rig) =>
      measureSingleCancels(rig, 2 * (await highestRate(bench, rig))),
    ),
  replacements: (bench) => compare(bench, `confirmed replacements of ${CLIENTS} orders`, measureReplacements),
  'fill-all': (bench) =>
    compare(bench, `${bench.orders / 2} resting orders filled at once`, (rig) =>
      measureFills(rig, Math.ceil(bench.orders / 2), 1),
    ),
  statements: async ({ builds }) => {
    for (const rig of builds) await printStatements(rig);
  },
  valuation: ({ servers }) => measureValuation(servers.databaseUrl, servers.processes['PostgreSQL'] ?? NaN),
  nights: ({ servers }) => measureNights(servers.databaseUrl),
  halt: ({ servers, builds, env, rounds }) => measureHalts(servers, builds, env, rounds),
  'price-streams': ({ tekil, streams, seconds }) => measurePriceStreams(tekil, streams, seconds),
  memory: async (bench) =>
    measureMemory(bench.tekil, (await highestRate(bench, bench.tekil)) / 2, bench.minutes),
  groups,
  'app-calls': ({ tekil, rounds }) => measureAppCalls(tekil, rounds),
  new: (bench) => beside(bench, [PEERS.temporal]),
  engines: (bench) => beside({ ...bench, builds: [bench.tekil] }, [PEERS.dbos, PEERS.restate, PEERS.express]),
  retries,
  fills: async (bench) => {
    await compare(bench, 'fills of 150 resting orders, 1 each', (rig) => measureFills(rig, 150, 1));
    await compare(bench, 'fills of 30 resting orders, 50 each', (rig) => measureFills(rig, 30, 50));
  },
  relay: ({ tekil, orders, rounds }) => compareRelay(tekil, orders, rounds),
  replay: async ({ tekil, rounds }) => {
    await prepareReplay(tekil);
    const cases = (['tekil', 'minimal'] as const).map((name) => ({
      name,
      run: () => measureReplay(tekil, name),
    }));
    await runRounds('processed events that are read again', cases, rounds);
  },
  retail: (bench) => compareRetail(bench.builds, bench),
  cost: (bench) => measureOrderCost(bench.tekil, bench),
  night: ({ tekil }) => measureNight(tekil),
  'close-day': ({ tekil }) => measureClosing(tekil),
};

/** Parts that start their own servers. */
const SEPARATE = ['aged', 'idle', 'checks', 'prices', 'processes'];
/** They run after the other parts, with their own servers and the default settings. `overload` has only the burst. */
const RECOVERY = ['recovery', 'overload'];
/** Names that stand for several parts. */
const SETS: Readonly<Record<string, readonly string[]>> = {
  busy: ['filled', 'cancel-all-beside', 'expiry', 'cancel', 'replacements', 'fill-all'],
  network: NETWORK,
  bursts: BAD_DAY,
};
/** The parts of a bad day are long. */
const BAD_DAY_DEFAULTS = { rounds: 3, warmUp: 300 };
const NETWORK_DEFAULTS = { ...BAD_DAY_DEFAULTS, orders: 200 };

function cancelAllTitle({ orders }: Options): string {
  return `cancel-all of ${orders} orders`;
}

/** Measures `cancel-all` beside its floor, and over FIX. */
function cancelAllBeside(bench: Bench): Promise<unknown> {
  const { builds, tekil, servers, env, profile, orders, rounds } = bench;
  return withCleanup(async (defer) => {
    const fix = await startFixRig(defer, servers, { env, profiles: profile && join(profile, 'fix') });
    await measureCancelAll(fix, Math.min(orders, bench.warmUp));
    const cases = [
      ...[...builds, fix].map((rig) => ({ name: rig.id, run: () => measureCancelAll(rig, orders) })),
      { name: 'one batch', run: () => measureBatch(tekil, orders) },
    ];
    return runRounds(cancelAllTitle(bench), cases, rounds);
  });
}

function compare(
  { builds, rounds }: Bench,
  title: string,
  measure: (rig: Rig) => Promise<Round>,
): Promise<unknown> {
  return runRounds(
    title,
    builds.map((rig) => ({ name: rig.id, run: () => measure(rig) })),
    rounds,
  );
}

function steady({ seconds }: Options, name: string, work: Work): Case {
  return { name, run: () => steadyRound(work, seconds * 1_000) };
}

/** Lets V8 compile and fills the caches. */
async function warm({ warmUp }: Options, work: Work): Promise<Work> {
  await load(CLIENTS, warmUp, work.call);
  await work.finish?.();
  return work;
}

async function highestRate({ rate, rates, seconds }: Bench, rig: Rig): Promise<number> {
  const highest =
    rate ?? rates.get(rig) ?? (await steadyRound(await filledOrders(rig), seconds * 1_000))[RATE] ?? 0;
  rates.set(rig, highest);
  return highest;
}

function filled(bench: Bench): Promise<void> {
  const { servers, builds, rates } = bench;
  return withCleanup(async (defer) => {
    const cases: Case[] = [];
    for (const rig of builds) cases.push(steady(bench, rig.id, await filledOrders(rig)));
    if (bench.balances === true) {
      const rig = await startRig(defer, servers, { id: 'balances', env: bench.env });
      await keepBalances(rig);
      cases.push(steady(bench, 'with balances', await warm(bench, await filledOrders(rig))));
    }
    cases.push(steady(bench, 'an empty workflow', await warm(bench, await startEmptyOrders(defer, servers))));
    const measured = await runRounds('filled orders', cases, bench.rounds);
    for (const [index, rig] of builds.entries())
      rates.set(rig, percentile(measured[index]?.map((round) => round[RATE] ?? 0) ?? [], 0.5));
  });
}

/** Compares filled orders with tracing off, with every order traced, and in the other build. */
function tracing(bench: Bench): Promise<void> {
  return withCleanup(async (defer) => {
    const collector = await startCollector(defer);
    const traced = await startRig(defer, bench.servers, {
      id: 'traced',
      env: { ...bench.env, ...collector.env },
    });
    await warm(bench, await filledOrders(traced));
    const cases: Case[] = [];
    for (const rig of [...bench.builds, traced]) cases.push(steady(bench, rig.id, await filledOrders(rig)));
    await runRounds('filled orders', cases, bench.rounds);
    const { rowCount } = await traced.pool.query('select from orders');
    console.log(`${Math.round(collector.countBytes() / (rowCount ?? NaN))} bytes of spans for each order`);
  });
}

/** Measures how fast a bracket reacts, and what resting ones cost the other orders of their account. */
function groups(bench: Bench): Promise<void> {
  const { servers, tekil, env, rounds } = bench;
  return withCleanup(async (defer) => {
    const rig = await startRig(defer, servers, { id: 'groups', env });
    const work = await warm(bench, await filledOrders(rig));
    await runRounds('brackets', [{ name: rig.id, run: () => measureReactions(rig) }], rounds);
    await restBrackets(rig, RESTING_BRACKETS);
    await filledOrders(rig);
    const cases = [
      steady(bench, `beside ${RESTING_BRACKETS} brackets`, work),
      steady(bench, tekil.id, await filledOrders(tekil)),
    ];
    await runRounds('filled orders', cases, rounds);
  });
}

/** Compares new orders with those of other programs. */
function beside(bench: Bench, programs: readonly Parameters<typeof startPeer>[2][]): Promise<unknown> {
  return withCleanup(async (defer) => {
    const cases: Case[] = [];
    for (const rig of bench.builds) cases.push(steady(bench, rig.id, await newOrders(rig)));
    for (const program of programs) {
      const { processes, submit } = await startPeer(defer, bench.servers, program);
      cases.push(
        steady(bench, program.name, await warm(bench, { processes, call: () => submit(anOrderBody()) })),
      );
    }
    return runRounds('new orders', cases, bench.rounds);
  });
}

function retries(bench: Bench): Promise<unknown> {
  const { tekil, servers } = bench;
  const known = Array.from({ length: KNOWN_ORDERS }, () => anOrderBody());
  return withCleanup(async (defer) => {
    const cases: Case[] = [];
    for (const { name, processes, submit } of [
      { name: tekil.id, processes: tekil.processes, submit: (order: OrderBody) => submitOrder(tekil, order) },
      { name: 'Express, one indexed read', ...(await startPeer(defer, servers, PEERS.express)) },
    ]) {
      const call = (index: number): Promise<void> => submit(known[index % KNOWN_ORDERS] ?? anOrderBody());
      await load(CLIENTS, KNOWN_ORDERS, call);
      cases.push(steady(bench, name, await warm(bench, { processes, call })));
    }
    return runRounds('retries', cases, bench.rounds);
  });
}

const command = parseCommandLine([
  ...Object.keys(PARTS),
  ...BAD_DAY,
  ...NETWORK,
  ...Object.keys(SETS),
  ...SEPARATE,
  ...RECOVERY,
]);

const parts = (command.processedArgs as [string[]])[0].flatMap((part) => SETS[part] ?? [part]);
const { profile, defaults, set = [] } = command.opts<Options>();
if (process.platform !== 'linux') command.error('this benchmark reads /proc, so it needs Linux');
for (const part of [...SEPARATE, 'price-streams', 'close-day'])
  if (parts.includes(part) && parts.length > 1) command.error(`run "${part}" without other parts`);
if (parts.includes('aged')) useDefaults(AGED_DEFAULTS);
if (parts.includes('checks')) useDefaults(CHECK_DEFAULTS);
if (parts.includes('processes')) useDefaults(PROCESS_DEFAULTS);
const feed = {
  ...(parts.some((part) => ['night', 'close-day'].includes(part)) && NIGHT_FEED),
  ...(parts.includes('price-streams') && STREAM_FEED),
};
const isBadDay = parts.some((part) => BAD_DAY.includes(part));
if (isBadDay) {
  if (parts.some((part) => part in PARTS))
    command.error(`these parts have other time limits, so run them without others: ${BAD_DAY.join(', ')}`);
  useDefaults(BAD_DAY_DEFAULTS);
}
const isNetwork = parts.some((part) => NETWORK.includes(part));
if (isNetwork) {
  if (!parts.every((part) => NETWORK.includes(part)))
    command.error(`these parts need relays, so run them without others: ${NETWORK.join(', ')}`);
  useDefaults(NETWORK_DEFAULTS);
}
const settings = defaults === true ? {} : SETTINGS;
const limits = isBadDay ? DEFAULT_LIMITS : {};
const roots = rootsOf(command.opts());
const headline = `${heading([command.name(), ...process.argv.slice(2)].join(' '))}\n`;

function useDefaults(defaults: Partial<Options>): void {
  for (const [name, value] of Object.entries(defaults))
    if (command.getOptionValueSource(name) === 'default') command.setOptionValue(name, value);
}

runBenchmark(async (defer) => {
  const options = command.opts<Options>();
  if (parts.includes('idle')) return measureIdle(defer, roots, options);
  const given = parseEnv(set.join('\n')) as Env;
  const env = { ...settings, ...feed, ...limits, ...given };
  console.log(headline);
  if (parts.includes('aged')) return measureAged(defer, roots, { ...options, env });
  if (isNetwork) return measureNetwork(defer, parts, roots, { ...options, env });
  if (parts.includes('checks')) return measureChecks(defer, { ...options, env });
  if (parts.includes('prices')) return measurePrices(roots);
  if (parts.includes('processes')) return measureProcesses(roots, env, options);
  if (!parts.every((part) => RECOVERY.includes(part)))
    await withCleanup((own) => measureParts(own, options, env));
  const triggers = parts.includes('recovery') ? options.triggers : ['burst'];
  if (parts.some((part) => RECOVERY.includes(part)))
    await measureRecovery(roots, { ...options, triggers, env: given });
});

async function measureParts(defer: Defer, options: Options, env: Env): Promise<void> {
  if (parts.includes('engines')) await installPeers();
  const servers = await startServers(defer, parts.includes('statements'));
  const hasDefaults = options.defaults === true;
  const tekil = await startRig(defer, servers, { env, hasDefaults, profiles: profile });
  const builds: [Rig, ...Rig[]] = [tekil];
  for (const [id, root] of Object.entries(roots).slice(1))
    builds.push(await startRig(defer, servers, { id, root, env, hasDefaults }));
  for (const rig of builds) await warm(options, await filledOrders(rig));
  const bench = { ...options, defer, env, servers, tekil, builds, rates: new Map<Rig, number>() };
  for (const [name, measure] of Object.entries(PARTS)) if (parts.includes(name)) await measure(bench);
  if (isBadDay) await measureBadDay(parts, builds, options);
  const memory = builds.map(({ id, services }) => [
    id,
    ...[...services.values()].map(({ peakMemoryMb }) => String(peakMemoryMb())),
  ]);
  console.log(`\n${table(['MiB at most', ...tekil.services.keys()], memory)}`);
}
