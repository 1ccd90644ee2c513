import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Lifecycle } from '../../src/platform/lifecycle';
import { packageRoot } from '../../src/platform/package-root';
import { startSystem, type TestSystem } from '../support/system';
import { temporalClient } from '../support/temporal-client';
import { waitFor } from '../support/wait-for';
import { check, type Violation } from './checker/check';
import { collectEvidence, type Addresses, type Evidence } from './checker/evidence';
import { idAtVenue, OPEN } from './checker/judge';
import { countLoneTicks } from './checker/readings';
import { readTrace, startTrace } from './checker/trace';
import type { MarginRun } from './checker/valuation';
import { changeAfterRestore } from './exits-after-restore';
import { FaultRunner } from './fault-runner';
import { faultsOf, type Arena } from './faults';
import { FILL_AIM_MS, fillWaits, lengthOf } from './fill-waits';
import { saveHistories } from './histories';
import { explainLateFills, tradedMsOf } from './late-fills';
import { RunLog, type LogLine } from './log';
import { calmMarkets, FIRST_PRICES } from './margin';
import { holdQuotes } from './night/play';
import { setUpNight } from './night/set-up';
import { startNight, type NightVerdict, type RunningNight, type Verdict } from './night/verdict';
import { setUpSymbols } from './payments';
import { hitsCancels, hitsServer, planFaults, type FaultKind } from './plan';
import { recordQuotes, type QuoteTape } from './quote-tape';
import { runUntil } from './run-until';
import { Servers } from './servers';
import { startServices } from './services';
import { shortfalls, trafficOf, type Traffic } from './traffic';
import { startReportPath, type ReportPath } from './transactions';
import { bootstrapVenues, startTwoVenues, type Venues } from './two-venues';
import { startVenue } from './venue-side';
import type { Protocol } from './venue/habits';
import type { Ledger } from './venue/ledger';
import { startWorkload, type Workload } from './workload';

export interface TortureOptions {
  readonly seed: number;
  /** `both`: two venues, one with each protocol. */
  readonly protocol: Protocol | 'both';
  /** The REST venue publishes in transactions, and aborts some. */
  readonly usesTransactions?: boolean;
  /** The faults of the seed for a time, or a list of faults that all happen. */
  readonly faults: { readonly lengthMs: number } | { readonly kinds: readonly FaultKind[] };
  /** The most that the clients send together. */
  readonly ordersPerSecond: number;
  /** The clients send that many, and their groups, without waiting for answers. That overloads a small machine. */
  readonly isImpatient?: boolean;
  /** After the faults, the clients go on for a limited time until the venue has got this much. Default: a closing order. */
  readonly leastTraffic?: Traffic;
  /** Uses the test servers in the environment, and leaves out the faults that would hit them. */
  readonly sharesServers: boolean;
  /** Added to each round trip to PostgreSQL, except those of Temporal. */
  readonly delayMs?: number | undefined;
  /** How long after the last fault everything must be in order. */
  readonly restTimeoutMs: number;
  /**
   * A fill that waits longer without a fault is a violation. Unset, those above the aim are only reported, because a busy machine
   * can delay any fill.
   */
  readonly fillLimitMs?: number | undefined;
  /** Receives the logs of the run, the venue's ledger and Tekil's books. */
  readonly folder: string;
  /** Ends the run early. */
  readonly signal: AbortSignal;
}

export interface TortureResult {
  readonly orders: number;
  readonly executions: number;
  /** The open orders that call for a person at the end. */
  readonly waiting: number;
  readonly ledger: Ledger;
  readonly traffic: Traffic;
  readonly margin: MarginRun;
  readonly night: NightVerdict['coverage'];
  readonly faults: ReadonlyMap<string, number>;
  /** Time from the last fault until nothing contradicted Tekil's promises any more. */
  readonly restMs: number;
  /** What still did at the end. */
  readonly violations: readonly Violation[];
  readonly longestFillWaitMs: number;
  /** Where the latest fills have waited. */
  readonly lateFills: readonly Violation[];
  readonly log: readonly LogLine[];
}

/** Shorter than the defaults, so that the venue is asked soon enough to answer within a minute. */
const SETTINGS = {
  API_ANSWER_DEADLINE_MS: '5000',
  ORDER_ACCEPT_WINDOW_MS: '10000',
  ORDER_SEND_WINDOW_MS: '10000',
  VENUE_ANSWER_TIMEOUT_MS: '5000',
};
/** The patient limits of other tests would let a call outlast the fault of its server. */
const DEFAULT_LIMITS = { KAFKA_PUBLISH_TIMEOUT_MS: '1000', TEMPORAL_RPC_TIMEOUT_MS: '3000' };
const NOTHING_TRADED = { rule: 'orders reach the venue', detail: 'none has, so the run proves nothing' };
const NOTHING_CLOSED = { ...NOTHING_TRADED, rule: 'closing orders reach the venue' };
const NO_WRONG_PRICES = { ...NOTHING_TRADED, rule: 'margin accounts meet a lone tick and a halt' };
const CHECK_INTERVAL_MS = 3_000;
/** The venue receives this many orders before and after each listed fault. */
const ORDERS_BETWEEN_FAULTS = 8;
const TRADING_TIMEOUT_MS = 180_000;
/** A close-out ends a turn of the margin accounts, which takes up to five minutes on a slow machine. */
const TRAFFIC_TIMEOUT_MS = 360_000;
/** A mass cancel begins up to this long before a fault. The fault's duration decides, so the seed does. */
const MAX_CANCEL_LEAD_MS = 70;
/** The gate closes after a second without a quote. */
const GATE_CLOSED_AFTER_MS = 1_500;

/** Runs the whole system under load and faults, waits until it is at rest, and compares its books with the venue's. */
export function torture(options: TortureOptions): Promise<TortureResult> {
  return runUntil(options.signal, (lifecycle) => run(options, lifecycle));
}

async function run(options: TortureOptions, lifecycle: Lifecycle): Promise<TortureResult> {
  const { faults: wanted, sharesServers, signal } = options;
  const log = new RunLog(options.folder);
  lifecycle.started('log', () => log.close());
  const servers = await startServers(options, lifecycle);
  // Otherwise a busy machine would close the gate for no purpose.
  const testsGate = 'lengthMs' in wanted || wanted.kinds.includes('silence the quote feed');
  const venue = await startVenues(options, lifecycle);
  const env = {
    ...SETTINGS,
    ...venue.settings,
    ...(sharesServers ? {} : DEFAULT_LIMITS),
    ...(testsGate ? { QUOTE_MAX_SILENCE_MS: '1000' } : {}),
  };
  const system = await startSystem({ services: [], env, symbols: FIRST_PRICES });
  lifecycle.started('system', () => system.stop());
  await bootstrapVenues(system);
  await startTrace(system.database.pool);
  await setUpSymbols(system.database.pool);
  const today = await setUpNight(system.database.pool, 'lengthMs' in wanted ? wanted.lengthMs : 0);
  const tape = await recordQuotes(system);
  calmMarkets(tape);
  holdQuotes(tape, 'first');
  lifecycle.started('quote tape', tape.close);
  const reports = await startReportPath(system, options, lifecycle);
  const services = await startServices(
    { system, venue, reports, log },
    { ...today.env, QUOTE_FEED_PORT: String(tape.gatePort) },
    lifecycle,
  );
  const operator = await temporalClient();
  lifecycle.started('operator', operator.close);
  const workload = await startWorkload(system, options, log, tape);
  const stopping = new AbortController();
  lifecycle.started('workload', () => {
    workload.abort();
    stopping.abort();
    return Promise.resolve();
  });
  const treasurer = await system.client('treasury', 'operator', { mayMoveMoney: true });
  const isOverloaded = options.isImpatient === true;
  const office = { system, today, log, operator: treasurer, isOverloaded, signal: stopping.signal };
  // A recovery creates schedules, and takes too long for the orders of an overload.
  const restores = !sharesServers && !isOverloaded;
  const night = startNight({ ...office, ...workload.desk, venue, tape, restores }, services, options.folder);

  const faults = faultsOf({ system, servers, services, operator, recentOrders: () => workload.workflowIds });
  const massCancels: Promise<void>[] = [];
  const cause = async (kind: FaultKind, ms: number): Promise<void> => {
    if (hitsCancels(kind)) {
      massCancels.push(workload.cancelAccount());
      await sleep(ms % MAX_CANCEL_LEAD_MS);
    }
    await faults[kind](ms);
  };
  const runner = new FaultRunner(cause, log, signal);
  if ('kinds' in wanted) await runner.runAll(wanted.kinds, () => awaitTrading(venue));
  else {
    const tracks = planFaults(options.seed, wanted.lengthMs, options.protocol === 'both');
    const allowed = tracks.map((track) => track.filter(({ kind }) => !(sharesServers && hitsServer(kind))));
    await runner.runFor(allowed, wanted.lengthMs);
  }

  return judge(
    { ...options, system, venue, reports, workload, services, tape, log, night },
    operator,
    runner,
    massCancels,
  );
}

/** Lets the system come to rest after the last fault, and collects the result. */
async function judge(
  scene: Scene,
  operator: Arena['operator'],
  runner: FaultRunner,
  massCancels: readonly Promise<void>[],
): Promise<TortureResult> {
  const { workload, log, folder, fillLimitMs, signal } = scene;
  // The waiting fills have to compete with new orders.
  await sleep(fillLimitMs ?? 0, undefined, { signal });
  const traffic = await awaitTraffic(scene);
  await sleep(Math.max(0, scene.night.endMs - Date.now()), undefined, { signal });
  const restsSince = performance.now();
  await Promise.all([workload.finish(), scene.night.played, ...massCancels]);
  const atRest = await awaitRest(scene, () => []);
  const restMs = Math.round(performance.now() - restsSince);
  const { evidence, ledger, violations } =
    atRest.violations.length > 0 ? atRest : await cancelAll(scene, atRest);
  writeFileSync(join(folder, 'books.json'), JSON.stringify({ violations, ledger, ...evidence }));
  const margin = await marginOf(scene);
  writeFileSync(join(folder, 'margin.json'), JSON.stringify(margin));
  const waits = fillWaits(evidence, (...fill) => tradedMsOf(ledger, ...fill), log.lines);
  const lateFills = await explainLateFills(operator.client, waits, fillLimitMs ?? FILL_AIM_MS);
  await saveHistories(operator.client, [...violations, ...lateFills], folder);
  const night = await scene.night.judge({ evidence, ledger, violations });
  const restored =
    night.coverage['restores'] === 1
      ? await changeAfterRestore(scene, addressesOf(scene.system, scene.reports.topic))
      : [];
  return {
    night: night.coverage,
    longestFillWaitMs: waits[0] === undefined ? 0 : lengthOf(waits[0]),
    lateFills,
    margin,
    ...{ orders: evidence.orders.length, executions: evidence.executions.length },
    ...{ ledger, traffic, faults: runner.counts, restMs, log: log.lines },
    waiting: evidence.orders.filter(({ status = '', attention }) => OPEN.has(status) && attention !== '')
      .length,
    violations: [
      ...runner.failures,
      ...violations,
      ...night.violations,
      ...restored,
      ...scene.reports.violations(),
      ...(fillLimitMs === undefined ? [] : lateFills),
      ...(ledger.orders.length === 0 ? [NOTHING_TRADED] : []),
      ...(traffic.closeOuts === 0 ? [NOTHING_CLOSED] : []),
      ...(lacksWrongPrices(scene, margin) ? [NO_WRONG_PRICES] : []),
    ],
  };
}

async function startVenues({ protocol, ...options }: TortureOptions, lifecycle: Lifecycle): Promise<Venues> {
  if (protocol === 'both') return startTwoVenues(options, lifecycle);
  const venue = await startVenue({ ...options, protocol });
  lifecycle.started('venue', venue.stop);
  return venue;
}

async function awaitTrading(venue: Venues): Promise<void> {
  const count = async (): Promise<number> => trafficOf([], await venue.ledger()).orders;
  const wanted = (await count()) + ORDERS_BETWEEN_FAULTS;
  const hasTraded = async (): Promise<boolean> => (await count()) >= wanted;
  await waitFor('more orders at the venue', hasTraded, TRADING_TIMEOUT_MS);
}

/** An overloaded machine may let each tick stand until it counts. */
function lacksWrongPrices({ isImpatient = false }: Scene, margin: MarginRun): boolean {
  return !isImpatient && (countLoneTicks(margin) === 0 || margin.halts.length === 0);
}

async function awaitTraffic(scene: Scene): Promise<Traffic> {
  const { system, venue, leastTraffic, signal } = scene;
  const endsAt = performance.now() + TRAFFIC_TIMEOUT_MS;
  for (;;) {
    const { rows } = await waitFor('the database', () =>
      system.database.pool.query<{ name: string }>(
        `select account_id || '/' || client_order_id as name from orders`,
      ),
    );
    const names = rows.map(({ name }) => name);
    const traffic = trafficOf(names, await venue.ledger());
    const isEnough = shortfalls(traffic, leastTraffic ?? { ...traffic, closeOuts: 1 }).length === 0;
    if ((isEnough && !lacksWrongPrices(scene, await marginOf(scene))) || performance.now() > endsAt)
      return traffic;
    await sleep(CHECK_INTERVAL_MS, undefined, { signal });
  }
}

interface Scene extends TortureOptions, Pick<Arena, 'system' | 'services'> {
  readonly venue: Venues;
  readonly reports: ReportPath;
  readonly workload: Workload;
  readonly night: RunningNight;
  readonly tape: QuoteTape;
  readonly log: RunLog;
}

async function marginOf({ system, workload, tape }: Scene): Promise<MarginRun> {
  const trace = await waitFor('the database', () => readTrace(system.database.pool));
  return { accounts: workload.marginAccounts, halts: workload.halts, quotes: tape.quotes, trace };
}

/** Checks until the venue is idle and no rule is broken, or the time is over. */
async function awaitRest(
  scene: Scene,
  checkMore: (evidence: Evidence, ledger: Ledger) => Violation[],
): Promise<Verdict> {
  const { system, venue, workload, services, log, restTimeoutMs, signal } = scene;
  const endsAt = performance.now() + restTimeoutMs;
  const seen = {
    answers: workload.answers,
    payments: workload.payments,
    massCancelled: workload.massCancelled,
    closedGate: closedGateOf(log),
    documentedErrors: readDocumentedErrors(),
  };
  for (;;) {
    await waitFor(
      'the venue to be idle',
      async () => (await venue.ledger()).pendingSteps === 0,
      TRADING_TIMEOUT_MS,
    );
    const evidence = await collectEvidence(addressesOf(system, scene.reports.topic));
    const [ledger, margin] = await Promise.all([venue.ledger(), marginOf(scene)]);
    const deaths = Object.values(services).flatMap((service) => service.deaths);
    const violations = [
      ...check(evidence, { ...seen, ledger, margin, deaths }),
      ...checkMore(evidence, ledger),
    ];
    const isAtRest = violations.length === 0 && ledger.pendingSteps === 0;
    if (isAtRest || performance.now() > endsAt) return { evidence, ledger, violations };
    await sleep(CHECK_INTERVAL_MS, undefined, { signal });
  }
}

function liveOrders({ orders }: Evidence, ledger: Ledger): string[] {
  const live = new Set(ledger.orders.filter(({ status }) => status === 'LIVE').map(({ id }) => id));
  // The groups whose exits are changed stay for the restore.
  const names = orders.map(({ order = '' }) => order).filter((order) => !order.includes('/moved:'));
  return names.filter((order) => live.has(idAtVenue(order)));
}

/** The clients cancel every order that is still live, and the venue no longer misses or refuses that. Prices recover. */
async function cancelAll(scene: Scene, before: Verdict): Promise<Verdict> {
  calmMarkets(scene.tape);
  await scene.venue.endHabits();
  await scene.workload.cancel(liveOrders(before.evidence, before.ledger));
  const rule = 'every live order can be cancelled';
  return awaitRest(scene, (evidence, ledger) =>
    liveOrders(evidence, ledger).map((order) => ({
      rule,
      detail: `${idAtVenue(order)} is still live`,
      order,
    })),
  );
}

async function startServers(
  { sharesServers, faults, delayMs = 0 }: TortureOptions,
  lifecycle: Lifecycle,
): Promise<Arena['servers']> {
  const refuse = (): never => {
    throw new Error('delays and faults of PostgreSQL, Temporal and Kafka need servers of their own');
  };
  if (sharesServers && delayMs > 0) refuse();
  if (sharesServers) return 'kinds' in faults && faults.kinds.some(hitsServer) ? refuse() : refuse;
  const starting = Servers.start();
  lifecycle.started('servers', async () => (await starting).stop());
  const servers = await starting;
  await servers.postgresRelay.delay(delayMs);
  return () => servers;
}

export function addressesOf({ env, topics, database, taskQueue }: TestSystem, executions: string): Addresses {
  return {
    database: { connectionString: database.url },
    temporal: env['TEMPORAL_ADDRESS']!,
    taskQueue,
    brokers: topics.brokers,
    executions,
    venueCommands: topics.names.venueCommands,
    ...('VENUES' in env ? { prefixOfB: `${topics.prefix}b.` } : {}),
  };
}

/** The periods in which the gate had to be closed, according to the log. */
function closedGateOf({ lines }: RunLog): { fromMs: number; toMs: number }[] {
  const silences = lines.filter(({ text }) => text.startsWith('silence the quote feed'));
  return silences.flatMap(({ at, text }, index) => {
    const end = silences[index + 1];
    if (text.endsWith('over') || end === undefined) return [];
    return [{ fromMs: Date.parse(at) + GATE_CLOSED_AFTER_MS, toMs: Date.parse(end.at) }];
  });
}

/** The errors in docs/errors.md, e.g. `409 EXPIRED`. */
export function readDocumentedErrors(): Set<string> {
  const text = readFileSync(join(packageRoot(), 'docs', 'errors.md'), 'utf8');
  return new Set(
    [...text.matchAll(/^### ([A-Z_]+)\n\n\*\*(\d{3})\*\*/gm)].map(([, code, status]) => `${status} ${code}`),
  );
}
