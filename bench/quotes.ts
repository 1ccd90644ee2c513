import { fork, type ChildProcess } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { Command } from 'commander';
import type * as Metrics from '../src/platform/metrics';
import { silentLogger } from '../src/platform/logger';
import { packageRoot } from '../src/platform/package-root';
import { encodeMoldPacket } from '../src/quotes/feed/moldudp64';
import type * as Books from '../src/quotes/feed/quote-book';
import { encodeQuoteMessage } from '../src/quotes/feed/quote-decoder';
import type * as Udp from '../src/quotes/feed/udp-feed';
import { againstOption, rootsOf } from './support/builds';
import { heading, runBenchmark, spreadText, table } from './support/measurements';

/**
 * Compares a quote book with a loop that only receives packets, and measures the memory of 10,000 symbols. Another
 * process sends as fast as it can. Rates are per second of CPU, because a fast receiver spends time waiting for packets.
 */
const ROUNDS = Number(process.env['BENCH_ROUNDS'] ?? 7);
const ROUND_MS = 3_000;
const WARM_UP_MS = 1_000;
const SETTLE_MS = 200;
const HOST = '127.0.0.1';
const MEMORY_SYMBOLS = 10_000;
const THRESHOLDS = { maxSilenceMs: 1_000, maxSourceAgeMs: 2_000, maxClockOffsetMs: 500 };

const roots = rootsOf(new Command('npm run bench -- quotes').addOption(againstOption()).parse().opts());

type Build = typeof Books & typeof Metrics & typeof Udp;

/** Loads the compiled code, which is what a process runs. */
function buildAt(root: string): Build {
  const fromBuild = createRequire(join(root, 'package.json'));
  return {
    ...(fromBuild('./dist/src/platform/metrics') as typeof Metrics),
    ...(fromBuild('./dist/src/quotes/feed/quote-book') as typeof Books),
    ...(fromBuild('./dist/src/quotes/feed/udp-feed') as typeof Udp),
  };
}

interface Receiver {
  readonly port: number;
  readonly received: () => number;
  readonly close: () => Promise<unknown>;
}

async function startEmptyLoop(): Promise<Receiver> {
  const socket = createSocket('udp4');
  let received = 0;
  socket.on('message', () => (received += 1));
  socket.bind(0, HOST);
  await once(socket, 'listening');
  socket.setRecvBufferSize(4 * 1024 * 1024);
  const close = async (): Promise<void> => {
    socket.close();
    await once(socket, 'close');
  };
  return { port: socket.address().port, received: () => received, close };
}

function bookOf(build: Build, lines: readonly string[]): () => Promise<Receiver> {
  return async () => {
    const book = newBook(build, lines);
    let received = 0;
    const receive = (datagram: Buffer): void => {
      received += 1;
      book.receive(datagram);
      if (lines.length > 1) book.receive(datagram, 1);
    };
    const { port, close } = await build.listenUdp({ host: HOST, port: 0 }, receive, silentLogger());
    return { port, received: () => received, close };
  };
}

function newBook({ QuoteBook, createMetrics }: Build, lines: readonly string[]): Books.QuoteBook {
  const rules = { kind: 'full', heartbeatSequence: 'next' } as const;
  return new QuoteBook({ feed: 'bench', rules, thresholds: THRESHOLDS, lines }, createMetrics());
}

interface Rate {
  readonly perCpuSecond: number;
  readonly perSecond: number;
}

let sessions = 0;

async function measure(start: () => Promise<Receiver>, sender: ChildProcess): Promise<Rate> {
  const receiver = await start();
  sessions += 1;
  sender.send({ port: receiver.port, session: `B${sessions}` });
  await pause(WARM_UP_MS);
  const [before, cpu, startedAt] = [receiver.received(), process.cpuUsage(), performance.now()];
  await pause(ROUND_MS);
  const { user, system } = process.cpuUsage(cpu);
  const seconds = (performance.now() - startedAt) / 1_000;
  const packets = receiver.received() - before;
  sender.send({ port: 0, session: '' });
  await pause(SETTLE_MS);
  await receiver.close();
  return { perCpuSecond: packets / ((user + system) / 1e6), perSecond: packets / seconds };
}

/** Measures all receivers in turn, so that a slow minute of the machine affects all of them. */
async function compare(symbols: number, perPacket: number): Promise<string[][]> {
  const sender = fork(require.resolve('./support/quote-sender'), [String(symbols), String(perPacket)]);
  const receivers = [
    { name: 'empty receive loop', start: startEmptyLoop },
    ...Object.entries(roots).flatMap(([id, root]) => [
      { name: `${id}: parse and evaluate`, start: bookOf(buildAt(root), ['A']) },
      { name: `${id}: two lines, each packet twice`, start: bookOf(buildAt(root), ['A', 'B']) },
    ]),
  ].map(({ name, start }) => ({ name, start, rates: [] as Rate[] }));
  for (const { start } of receivers) await measure(start, sender);
  for (let round = 0; round < ROUNDS; round += 1) {
    for (const { start, rates } of receivers) rates.push(await measure(start, sender));
  }
  sender.kill();
  await once(sender, 'exit');
  const baseline = receivers[0]?.rates ?? [];
  return receivers.map(({ name, rates }) => [
    `${name}, ${symbols} symbols, ${perPacket} per packet`,
    spreadText(rates.map(({ perCpuSecond }) => perCpuSecond)),
    spreadText(rates.map(({ perSecond }) => perSecond)),
    spreadText(
      rates.map(({ perCpuSecond }, round) => perCpuSecond / (baseline[round]?.perCpuSecond ?? NaN)),
      2,
    ),
  ]);
}

function memoryOfSymbols(): string {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const book = newBook(buildAt(packageRoot()), ['A']);
  const feed = (): void => {
    for (let index = 0; index < MEMORY_SYMBOLS; index += 1) {
      const quote = {
        kind: 'tick',
        symbol: `SYMBOL-${index}`,
        bid: 1,
        ask: 1,
        sourceTimeMs: Date.now(),
      } as const;
      book.receive(encodeMoldPacket('BENCH', BigInt(index + 1), [encodeQuoteMessage(quote)]));
    }
  };
  collect();
  const before = process.memoryUsage().heapUsed;
  feed();
  collect();
  const bytes = process.memoryUsage().heapUsed - before;
  if (book.symbols().length !== MEMORY_SYMBOLS) throw new Error('symbols are missing from the book');
  return `${MEMORY_SYMBOLS} symbols: ${(bytes / 2 ** 20).toFixed(1)} MiB of heap, ${Math.round(bytes / MEMORY_SYMBOLS)} bytes per symbol.`;
}

runBenchmark(async () => {
  console.log(`${heading('npm run bench -- quotes')} ${ROUNDS} rounds, alternating.\n`);
  const rows = [...(await compare(100, 1)), ...(await compare(10_000, 10))];
  console.log(
    table(
      ['receiver', 'packets per second of CPU', 'packets per second', 'ratio to the empty loop, per CPU'],
      rows,
    ),
  );
  console.log(`\n${memoryOfSymbols()}`);
});
