import { setTimeout as pause } from 'node:timers/promises';
import { freePort } from '../src/dev/ports';
import { createGateClient } from '../src/quotes/client/gate-client';
import { heading, load, runBenchmark, spreadText, table, type Measured } from './support/measurements';
import { startHelper, startService, type Service } from './support/processes';

/** Measures how long the quote gate takes to answer, with and without incoming quotes, and how much memory it uses. */
const ROUNDS = Number(process.env['BENCH_ROUNDS'] ?? 3);
const REQUESTS = Number(process.env['BENCH_REQUESTS'] ?? 5_000);
const PACKETS_PER_SECOND = 20_000;
const SYMBOLS = 100;
const MANY_SYMBOLS = 10_000;
const CLIENTS = [1, 16] as const;
const SETTLE_MS = 3_000;

interface QuoteHealth extends Service {
  readonly gateUrl: string;
  readonly feedPort: number;
}

async function startQuoteHealth(): Promise<QuoteHealth> {
  const [gatePort, feedPort] = await Promise.all([freePort(), freePort('udp')]);
  const service = await startService('quote-health', {
    // quote-health uses none of these servers, but the configuration requires them.
    DATABASE_URL: 'postgres://nobody@127.0.0.1/nothing',
    TEMPORAL_ADDRESS: '127.0.0.1:1',
    KAFKA_BROKERS: '127.0.0.1:1',
    GATE_PORT: String(gatePort),
    QUOTE_FEED_PORT: String(feedPort),
  });
  return { ...service, gateUrl: `http://127.0.0.1:${gatePort}`, feedPort };
}

function startSender({ feedPort }: QuoteHealth, symbols: number): ReturnType<typeof startHelper> {
  return startHelper('support/paced-sender.ts', [feedPort, symbols, PACKETS_PER_SECOND].map(String));
}

async function countPackets({ adminUrl }: QuoteHealth): Promise<number> {
  const text = await (await fetch(`${adminUrl}/metrics`)).text();
  const values = [...text.matchAll(/^tekil_quote_packets_total\{.*outcome="messages".*\} (\d+)$/gm)];
  return values.reduce((sum, [, value]) => sum + Number(value), 0);
}

async function askGate(gateUrl: string, clients: number): Promise<Measured> {
  const gate = createGateClient({ url: gateUrl, timeoutMs: 5_000 });
  return load(clients, REQUESTS, async (index) => {
    await gate.askGate(`SYM${index % SYMBOLS}`);
  });
}

async function measureRequests(name: string, health: QuoteHealth): Promise<string[][]> {
  const rows: string[][] = [];
  for (const clients of CLIENTS) {
    await askGate(health.gateUrl, clients);
    const rounds: Measured[] = [];
    const [before, startedAt] = [await countPackets(health), performance.now()];
    for (let round = 0; round < ROUNDS; round += 1) rounds.push(await askGate(health.gateUrl, clients));
    const seconds = (performance.now() - startedAt) / 1_000;
    const received = ((await countPackets(health)) - before) / seconds;
    rows.push([
      name,
      String(clients),
      spreadText(
        rounds.map(({ p50Ms }) => p50Ms),
        2,
      ),
      spreadText(
        rounds.map(({ p99Ms }) => p99Ms),
        2,
      ),
      received.toFixed(0),
    ]);
  }
  return rows;
}

async function measureLatency(): Promise<void> {
  const health = await startQuoteHealth();
  const quiet = await measureRequests('no', health);
  const sender = await startSender(health, SYMBOLS);
  await pause(SETTLE_MS);
  const busy = await measureRequests('yes', health);
  await sender.stop();
  await health.stop();
  const packets = `${PACKETS_PER_SECOND} packets per second`;
  const head = [packets, 'clients', 'p50, ms', 'p99, ms', 'packets received per second'];
  console.log(table(head, [...quiet, ...busy]));
}

async function measureMemory(): Promise<void> {
  const health = await startQuoteHealth();
  const idle = health.memoryMb();
  const sender = await startSender(health, MANY_SYMBOLS);
  await pause(SETTLE_MS);
  const busy = health.memoryMb();
  const answer = await fetch(`${health.gateUrl}/v1/symbols?limit=1`);
  const { matching } = (await answer.json()) as { readonly matching: number };
  await sender.stop();
  await health.stop();
  const head = ['resident memory, MiB', 'after the start', `with ${matching} symbols, under that load`];
  console.log(`\n${table(head, [['quote-health', String(idle), String(busy)]])}`);
}

runBenchmark(async () => {
  const rounds = `${ROUNDS} rounds of ${REQUESTS} requests`;
  console.log(`${heading('npm run bench -- gate')} ${rounds} over kept-alive connections.\n`);
  await measureLatency();
  await measureMemory();
});
