import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import type { OrderKey } from '../../src/domain/order';
import { CLIENTS, runRounds, type Round } from './cases';
import { startDistantRig, type Delays, type DistantRig } from './distant-rig';
import { load, percentile } from './measurements';
import { fillAtOnce, filledOrders, newOrders, waitForVenue } from './order-lives';
import { FAILED_LOCALLY, readHistories } from './order-loads';
import { anOrderBody, submitOrder } from './order-requests';
import type { Defer, Env } from './processes';
import { RETAIL_TERMS, WARM_UP_CLIENTS } from './retail-clients';
import { retailOrders } from './retail-orders';
import { startServers } from './rig';

/** Measures Tekil while PostgreSQL or Temporal is a network away. */

export interface NetworkOptions {
  readonly defaults?: true;
  readonly rounds: number;
  readonly warmUp: number;
  readonly orders: number;
  readonly fills: number;
  readonly groups: number;
  readonly profile?: string;
}

type Measure = (rig: DistantRig, options: NetworkOptions) => Promise<Round>;

const NEAR_MS = 5;
const FAR_MS = 10;
const SINGLE_ORDERS = 15;
const SINGLE_POLL_INTERVAL_MS = 5;
const BYSTANDER_INTERVAL_MS = 1_000;

const DELAYS: Readonly<Record<string, Delays>> = {
  'no delay': {},
  'PostgreSQL 2 ms away': { postgresMs: 2 },
  'PostgreSQL 5 ms away': { postgresMs: 5 },
  'PostgreSQL 10 ms away': { postgresMs: 10 },
  'Temporal 30 ms away': { temporalMs: 30 },
};

/** In the order in which they run: single orders need the longest warm-up. */
const CEILINGS: Readonly<Record<string, Measure>> = {
  'busy-account': busyAccount,
  'busy-position': busyPosition,
  'round-trips': roundTrips,
};

export const NETWORK = [...Object.keys(CEILINGS), 'delays'];

/** @param roots the built checkouts, by the ids of their rigs */
export async function measureNetwork(
  defer: Defer,
  parts: readonly string[],
  roots: Readonly<Record<string, string>>,
  options: NetworkOptions & { readonly env: Env },
): Promise<void> {
  const { env, groups: accounts, profile, rounds } = options;
  const delaysTemporal = parts.includes('delays');
  const servers = await startServers(defer);
  const rigs: DistantRig[] = [];
  for (const [id, root] of Object.entries(roots)) {
    const profiles = profile && join(profile, id);
    const own = { id, root, profiles, hasDefaults: options.defaults === true };
    const rig = await startDistantRig(defer, servers, { ...own, env, accounts, delaysTemporal });
    await filledPerSecond(rig, options.warmUp, accounts, WARM_UP_CLIENTS);
    rigs.push(rig);
  }
  const compare = (title: string, measure: Measure): Promise<unknown> => {
    const cases = rigs.map((rig) => ({ name: rig.id, run: () => measure(rig, options) }));
    return runRounds(title, cases, rounds);
  };
  for (const [name, measure] of Object.entries(CEILINGS))
    if (parts.includes(name)) await compare(name, measure);
  if (!delaysTemporal) return;
  for (const [title, delays] of Object.entries(DELAYS))
    await compare(title, (rig) => rig.withDelays(delays, () => timesAndRates(rig, options)));
}

async function filledPerSecond(
  rig: DistantRig,
  count: number,
  accounts: number,
  clients = CLIENTS,
): Promise<number> {
  const { call, finish } = await retailOrders(rig, rig.clients);
  const startedAtMs = performance.now();
  await load(clients, count, (index) => call(index % accounts));
  await finish();
  return count / secondsSince(startedAtMs);
}

async function rates(rig: DistantRig, { orders, groups }: NetworkOptions): Promise<Round> {
  const many = await filledPerSecond(rig, orders, groups);
  const one = await filledPerSecond(rig, orders, 1);
  return {
    [`filled a second, ${Math.min(groups, orders)} accounts`]: many,
    'filled a second, one account': one,
    'one account, divided by many': one / many,
  };
}

function busyAccount(rig: DistantRig, options: NetworkOptions): Promise<Round> {
  return rig.withDelays({ postgresMs: FAR_MS }, () => rates(rig, options));
}

/** Sends one order at a time. A fill counts as booked when another connection sees it. */
async function singleOrders(
  rig: DistantRig,
): Promise<Record<'answerMs' | 'bookedMs' | 'roundTripMs', number>> {
  await filledOrders(rig);
  const answersMs: number[] = [];
  const { p50Ms: bookedMs } = await load(1, SINGLE_ORDERS, async () => {
    const startedAtMs = performance.now();
    const order = await rig.clients.submit(0);
    answersMs.push(performance.now() - startedAtMs);
    await rig.clients.waitForFills([order], SINGLE_POLL_INTERVAL_MS);
  });
  return { answerMs: percentile(answersMs, 0.5), bookedMs, roundTripMs: await rig.roundTripMs() };
}

/** Only round trips in series make an order slower, so the time that a delay adds tells their number. */
async function roundTrips(rig: DistantRig): Promise<Round> {
  const near = await singleOrders(rig);
  const far = await rig.withDelays({ postgresMs: FAR_MS }, () => singleOrders(rig));
  const addedMs = far.roundTripMs - near.roundTripMs;
  return {
    'fill booked without delay, ms': near.bookedMs,
    [`fill booked at ${FAR_MS} ms, ms`]: far.bookedMs,
    'round trips until the answer': (far.answerMs - near.answerMs) / addedMs,
    'round trips until the booked fill': (far.bookedMs - near.bookedMs) / addedMs,
  };
}

async function timesAndRates(rig: DistantRig, options: NetworkOptions): Promise<Round> {
  const { answerMs, bookedMs, roundTripMs } = await singleOrders(rig);
  return {
    'ms of a round trip to PostgreSQL': roundTripMs,
    'answer, ms': answerMs,
    'fill booked, ms': bookedMs,
    ...(await rates(rig, options)),
  };
}

async function busyPosition(rig: DistantRig, { fills }: NetworkOptions): Promise<Round> {
  const near = await fillBesideOthers(rig, await restOrders(rig, fills));
  const ids = await restOrders(rig, fills);
  const far = await rig.withDelays({ postgresMs: NEAR_MS }, () => fillBesideOthers(rig, ids));
  return {
    [`${fills} fills without delay, s`]: near.seconds,
    [`${fills} fills at ${NEAR_MS} ms, s`]: far.seconds,
    [`at ${NEAR_MS} ms, divided by no delay`]: far.seconds / near.seconds,
    [`${FAILED_LOCALLY} at ${NEAR_MS} ms`]: (await readHistories(rig, ids))[FAILED_LOCALLY] ?? NaN,
    'slowest answer to others without delay, s': near.slowestSeconds,
    [`slowest answer to others at ${NEAR_MS} ms, s`]: far.slowestSeconds,
  };
}

async function restOrders(rig: DistantRig, count: number): Promise<string[]> {
  await newOrders(rig);
  const ids: string[] = [];
  await load(CLIENTS, count, () => {
    const body = anOrderBody(RETAIL_TERMS);
    ids.push(body.clientOrderId);
    return submitOrder(rig, body);
  });
  await waitForVenue(rig, ids, 'NEW');
  return ids;
}

/** Fills resting orders of one position at once, while other accounts send one order a second. */
async function fillBesideOthers(
  rig: DistantRig,
  ids: readonly string[],
): Promise<Record<'seconds' | 'slowestSeconds', number>> {
  await filledOrders(rig);
  const terms = { ...RETAIL_TERMS, side: 'buy', price: '1.27' };
  const fills = ids.map((clientOrderId) => ({ ...terms, clientOrderId, executionId: randomUUID() }));
  const others: Promise<OrderKey>[] = [];
  let slowestSeconds = 0;
  const sendOther = (): void => {
    const sentAtMs = performance.now();
    const answer = rig.clients.submit(others.length).finally(() => {
      slowestSeconds = Math.max(slowestSeconds, secondsSince(sentAtMs));
    });
    // A failure is thrown after the fills.
    answer.catch(() => undefined);
    others.push(answer);
  };
  sendOther();
  const timer = setInterval(sendOther, BYSTANDER_INTERVAL_MS);
  const { seconds = NaN } = await fillAtOnce(rig, fills, async () => {
    const startedAtMs = performance.now();
    await waitForVenue(rig, ids, 'FILLED');
    return { seconds: secondsSince(startedAtMs) };
  }).finally(() => {
    clearInterval(timer);
  });
  await rig.clients.waitForFills(await Promise.all(others));
  return { seconds, slowestSeconds };
}

function secondsSince(startedAtMs: number): number {
  return (performance.now() - startedAtMs) / 1_000;
}
