import { randomBytes } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { createApiKey } from '../src/db/operators/api-keys';
import { heading, percentile, runBenchmark, spreadText, table } from './support/measurements';
import { anOrderBody, statusOfOrder } from './support/order-requests';
import { startRig, startServers, type Rig } from './support/rig';

/** Measures how long one account's orders take while another account and a stranger flood the API. */
const ROUNDS = 3;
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

async function measure(rig: Rig): Promise<void> {
  const { key } = await createApiKey(rig.pool, 'flood');
  const answers = new Map<number, number>();
  const asAccount = async (): Promise<void> => {
    const status = await submit(rig, key);
    answers.set(status, (answers.get(status) ?? 0) + 1);
  };
  const asStranger = (): Promise<number> =>
    submit(rig, `tk_${randomBytes(8).toString('hex')}_${'A'.repeat(43)}`);
  await measureOrders(rig);
  const rounds: { readonly usual: number[]; readonly flooded: number[] }[] = [];
  for (let round = 0; round < ROUNDS; round += 1) {
    const usual = await measureOrders(rig);
    const stops = [flood(asAccount), flood(asStranger)];
    await pause(SETTLE_MS);
    const flooded = await measureOrders(rig);
    await Promise.all(stops.map((stop) => stop()));
    await pause(SETTLE_MS);
    rounds.push({ usual, flooded });
  }
  const p99 = (times: readonly number[]): number => percentile(times, 0.99);
  const within = rounds.map(({ usual, flooded }) => flooded.filter((ms) => ms <= 2 * p99(usual)).length);
  console.log(heading(`npm run bench:floods`));
  console.log(
    table(
      ['orders of one account', 'p50 ms', 'p99 ms'],
      [
        ['usually', ...spreads(rounds.map(({ usual }) => usual))],
        ['during the floods', ...spreads(rounds.map(({ flooded }) => flooded))],
      ],
    ),
  );
  console.log(`within twice the usual p99: ${spreadText(within, 0)} of ${ORDERS}`);
  console.log('answers to the flooding account:', Object.fromEntries(answers));

  function spreads(all: readonly number[][]): string[] {
    return [all.map((times) => percentile(times, 0.5)), all.map(p99)].map((values) => spreadText(values, 1));
  }
}

runBenchmark(async (defer) => {
  // The defaults. Other benchmarks need higher limits.
  const env = { API_KEY_REQUESTS_PER_SECOND: '100', API_ACCOUNT_REQUESTS_PER_SECOND: '200' };
  await measure(await startRig(defer, await startServers(defer), { env }));
});
