import { randomBytes } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { Command } from 'commander';
import { againstOption, rootsOf } from './support/builds';
import { runRounds, type Case, type Round } from './support/cases';
import { heading, load, percentile, runBenchmark } from './support/measurements';
import { filledOrders } from './support/order-lives';
import { anOrderBody, statusOfOrder } from './support/order-requests';
import { createKey, startRig, startServers, type Rig } from './support/rig';
import { giveUncheckedTerms } from '../test/support/unchecked';

/** Measures how long one account's orders take while another account and a stranger flood the API. */
const ROUNDS = 3;
const WARM_UP_ORDERS = 1_000;
const WARM_UP_CLIENTS = 4;
/** Keeps the warm-up below the key's rate limit. */
const WARM_UP_PAUSE_MS = 50;
const ORDERS = 100;
const PAUSE_MS = 200;
const FLOOD_CONNECTIONS = 100;
const SETTLE_MS = 3_000;

function submit(rig: Rig, key: string): Promise<number> {
  return statusOfOrder(`${rig.apiUrl}/v1/orders`, key, anOrderBody());
}

/** Returns how long each order took. */
async function measureOrders(rig: Rig): Promise<number[]> {
  const times: number[] = [];
  for (let order = 0; order < ORDERS; order += 1) {
    const startedAt = performance.now();
    const status = await submit(rig, rig.apiKey);
    times.push(status === 201 ? performance.now() - startedAt : Infinity);
    await pause(PAUSE_MS);
  }
  return times;
}

/** Keeps many connections busy until the returned function is called. */
function flood(send: () => Promise<unknown>): () => Promise<void> {
  let isOver = false;
  const connections = Array.from({ length: FLOOD_CONNECTIONS }, async () => {
    while (!isOver) await send().catch(() => undefined);
  });
  return async () => {
    isOver = true;
    await Promise.all(connections);
  };
}

async function measureRound(rig: Rig, floodKey: string): Promise<Round> {
  const answers: Record<string, number> = {};
  const send = async (who: string, key: string): Promise<void> => {
    const name = `answers to ${who} with ${await submit(rig, key)}`;
    answers[name] = (answers[name] ?? 0) + 1;
  };
  const usual = await measureOrders(rig);
  const stops = [
    flood(() => send('the account', floodKey)),
    flood(() => send('the stranger', `tk_${randomBytes(8).toString('hex')}_${'A'.repeat(43)}`)),
  ];
  await pause(SETTLE_MS);
  const flooded = await measureOrders(rig);
  await Promise.all(stops.map((stop) => stop()));
  await pause(SETTLE_MS);
  return {
    'p50 usually, ms': percentile(usual, 0.5),
    'p50 in the floods, ms': percentile(flooded, 0.5),
    'p99 usually, ms': percentile(usual, 0.99),
    'p99 in the floods, ms': percentile(flooded, 0.99),
    ...answers,
  };
}

async function warmUp(rig: Rig): Promise<void> {
  const { call, finish } = await filledOrders(rig);
  await load(WARM_UP_CLIENTS, WARM_UP_ORDERS, (index) => Promise.all([call(index), pause(WARM_UP_PAUSE_MS)]));
  await finish();
}

const command = new Command('npm run bench -- floods').addOption(againstOption()).parse();

runBenchmark(async (defer) => {
  // The defaults. Other benchmarks need higher limits.
  const env = { API_KEY_REQUESTS_PER_SECOND: '100', API_ACCOUNT_REQUESTS_PER_SECOND: '200' };
  const servers = await startServers(defer);
  const cases: Case[] = [];
  for (const [id, root] of Object.entries(rootsOf(command.opts()))) {
    const rig = await startRig(defer, servers, { id, root, env });
    const key = await createKey(rig.tekil, 'flood');
    await giveUncheckedTerms(rig.pool, 'flood');
    await warmUp(rig);
    cases.push({ name: id, run: () => measureRound(rig, key) });
  }
  console.log(`${heading('npm run bench -- floods')}\n`);
  await runRounds('orders of another account', cases, ROUNDS);
});
