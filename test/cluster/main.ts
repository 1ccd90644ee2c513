import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { provideAll } from '../../src/dev/programs/program';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { packageRoot } from '../../src/platform/package-root';
import { temporalServerPrograms } from '../temporal/temporal-on-postgres';
import { waitFor } from '../support/wait-for';
import { RunLog } from '../torture/log';
import { findHaproxy } from './balancer';
import { install, type Installation } from './installation';
import { STEPS } from './steps';
import { createClients, Traffic, type SentOrder, type UrgentCommand } from './traffic';
import { judgeDelays, prepareUrgentCommands, type Delay } from './urgent-commands';
import { judge, type Verdict } from './verdict';
import { buildRelease } from './versions';

/** `npm run cluster -- [--venue fix] [--rate 2] [--earlier] [STEP…]`: exits with 1 if a promise was broken. */

/** Orders must fill again within this time after the failover. */
const MAX_PAUSE_MS = 30_000;
/** If a third of the partitions were stuck, one such series in 17,000 would miss them. */
const PROMPT_ORDERS = 24;
const PROMPT_ORDERS_AFTER_REPAIR = 12;
const PROMPT_ORDERS_BEFORE_FAULT = 3;
const WARM_UP_ROUNDS = 2;
const REQUEST_TIMEOUT_MS = 2_000;
/** Any answer of the console itself counts. */
const BAD_GATEWAY = 502;
const STOP_TIMEOUT_MS = 60_000;
const SHOWN_VIOLATIONS = 20;

interface Measurement {
  readonly name: string;
  readonly failoverMs: number;
  /** From the fault, so it includes the failover. */
  readonly pauseMs: number;
  /** Also those during the member's return. */
  readonly orders: readonly SentOrder[];
  /** Only if a broker was lost. */
  readonly delays: readonly Delay[] | undefined;
}

function readOptions() {
  const options = {
    venue: { type: 'string', default: 'rest' },
    rate: { type: 'string', default: '2' },
    earlier: { type: 'boolean', default: false },
  } as const;
  const { values, positionals: parts } = parseArgs({ options, allowPositionals: true });
  const { venue: protocol } = values;
  if (protocol !== 'rest' && protocol !== 'fix')
    throw new Error(`--venue must be rest or fix, not ${protocol}`);
  const rate = Number(values.rate);
  if (!(rate >= 0.5 && rate <= 100))
    throw new Error(`--rate must be from 0.5 to 100 orders per second, not ${values.rate}`);
  const all = [...STEPS.keys()];
  const unknown = parts.find((part) => !all.some((name) => name.includes(part)));
  if (unknown !== undefined)
    throw new Error(`no step has "${unknown}" in its name. The steps: ${all.join(', ')}`);
  const names = all.filter((name) => parts.length === 0 || parts.some((part) => name.includes(part)));
  return { protocol, rate, names, beginsEarlier: values.earlier || names.includes('upgrade') } as const;
}

/** Processes that have just started are slow, and would fall behind at the full rate. So single rounds come first. */
async function warmUp(installation: Installation, traffic: Traffic): Promise<void> {
  for (let round = 0; round < WARM_UP_ROUNDS; round += 1) {
    traffic.resume();
    await traffic.pause();
    await judge(installation, traffic.requests);
  }
  traffic.resume();
  await traffic.awaitTrading(PROMPT_ORDERS);
  await traffic.pause();
}

async function measure(
  name: string,
  installation: Installation,
  traffic: Traffic,
  log: RunLog,
): Promise<Measurement> {
  const step = STEPS.get(name)!;
  await step.prepare?.(installation);
  const urgent = name.includes('broker') ? await prepareUrgentCommands(installation, traffic) : undefined;
  traffic.resume();
  await traffic.awaitTrading(PROMPT_ORDERS_BEFORE_FAULT);
  const [first, startedAtMs] = [traffic.orders.length, Date.now()];
  log.write('fault', name);
  let lost: { readonly id: number; readonly sending: Promise<UrgentCommand[]> } | undefined;
  const repair = await step(installation, (id) => {
    lost = urgent && { id, sending: urgent.send() };
  });
  const failoverMs = Date.now() - startedAtMs;
  const pauseMs = (await traffic.awaitTrading(PROMPT_ORDERS)) - startedAtMs;
  const { consoleUrl } = installation.balancer;
  await waitFor(
    'the console',
    async () =>
      (await fetch(consoleUrl, { signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) })).status < BAD_GATEWAY,
  );
  log.write('fault', `${name} is over`);
  await repair();
  await traffic.awaitTrading(PROMPT_ORDERS_AFTER_REPAIR);
  await traffic.pause();
  const delays = lost && (await urgent?.measure(await lost.sending, lost.id));
  return { name, failoverMs, pauseMs, delays, orders: traffic.orders.slice(first) };
}

const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;

function printTable(measurements: readonly Measurement[]): void {
  const rows = measurements.map(({ name, failoverMs, pauseMs, orders, delays }) => {
    const times = orders.flatMap(({ sentAtMs, filledAtMs }) =>
      filledAtMs === undefined ? [] : filledAtMs - sentAtMs,
    );
    return [
      name,
      ...[failoverMs, pauseMs, Math.max(...times)].map(seconds),
      `${orders.length - times.length} of ${orders.length}`,
      delays === undefined ? '' : seconds(Math.max(...delays.map(({ delayMs }) => delayMs))),
    ];
  });
  for (const [name = '', ...cells] of [
    ['step', 'failover', 'pause', 'slowest fill', 'not filled', 'cancel, stop'],
    ...rows,
  ])
    console.log(name.padEnd(20) + cells.map((cell) => cell.padStart(14)).join(''));
}

function countStatuses(rows: Verdict['evidence']['orders']): string {
  const statuses = rows.map(({ status = '' }) => status);
  const counts = [...new Set(statuses)].map(
    (status) => `${statuses.filter((each) => each === status).length} ${status}`,
  );
  return counts.join(', ');
}

/** Returns the bounds that a step has missed. */
function faultsOf({ name, failoverMs, pauseMs, delays }: Measurement): string[] {
  return [
    ...(pauseMs - failoverMs > MAX_PAUSE_MS
      ? [`orders fill within ${seconds(MAX_PAUSE_MS)} after the failover: ${name}`]
      : []),
    ...(delays === undefined ? [] : judgeDelays(delays).map((fault) => `${fault} (${name})`)),
  ];
}

/** Prints the result. Returns true if all promises were kept. */
function report(measurements: readonly Measurement[], { evidence, ledger, violations }: Verdict): boolean {
  printTable(measurements);
  const faults = [
    ...measurements.flatMap(faultsOf),
    ...violations.map(({ rule, order = '', detail }) => `${rule}: ${order} ${detail}`),
  ];
  for (const fault of faults.slice(0, SHOWN_VIOLATIONS)) console.log(`✗ ${fault}`);
  const { orders, groups } = evidence;
  console.log(`${groups.length} groups (${countStatuses(groups)})`);
  console.log(
    `${orders.length} orders (${countStatuses(orders)}), ${ledger.orders.length} at the venue, ${faults.length} violations`,
  );
  return faults.length === 0;
}

/** Returns true if all promises were kept. It ends with the first step after which the books are wrong. */
async function drill(lifecycle: Lifecycle): Promise<boolean> {
  const { protocol, rate, names, beginsEarlier } = readOptions();
  findHaproxy();
  await provideAll([temporalServerPrograms], { say: console.log });
  if (names.includes('roll-back')) await buildRelease();
  const root = beginsEarlier ? await buildRelease() : packageRoot();
  const folder = mkdtempSync(join(tmpdir(), 'tekil-cluster-'));
  console.log(`logs: ${folder}`);
  const log = new RunLog(folder);
  lifecycle.started('log', () => log.close());
  const installation = await install({ folder, root, protocol, log }, lifecycle);
  const { postgres, balancer } = installation;
  const clients = await createClients(
    postgres.url,
    balancer.apiUrl,
    installation.processes['order-api'][0]!.root,
  );
  const traffic = new Traffic(clients, rate, () => postgres.url);
  lifecycle.started('traffic', async () => {
    writeFileSync(join(folder, 'orders.json'), JSON.stringify(traffic.requests));
    await traffic.stop();
  });
  await warmUp(installation, traffic);
  const measurements: Measurement[] = [];
  let verdict = await judge(installation, traffic.requests);
  for (const name of names) {
    if (verdict.violations.length > 0) break;
    const measured = await measure(name, installation, traffic, log);
    measurements.push(measured);
    console.log(`${name}: orders fill promptly after ${seconds(measured.pauseMs)}`);
    for (const fault of faultsOf(measured)) console.log(`✗ ${fault}`);
    verdict = await judge(installation, traffic.requests);
  }
  const { evidence, ledger, violations } = verdict;
  writeFileSync(join(folder, 'books.json'), JSON.stringify({ violations, ledger, ...evidence }));
  return report(measurements, verdict);
}

async function main(): Promise<void> {
  const lifecycle = new Lifecycle(silentLogger(), STOP_TIMEOUT_MS);
  // Otherwise the servers would outlive the drill.
  const interrupted = new Promise<never>((_, reject) => {
    for (const event of ['SIGINT', 'SIGTERM', 'uncaughtException']) process.on(event, reject);
  });
  const isKept = await Promise.race([drill(lifecycle), interrupted]).catch((error: unknown) => {
    console.error(error instanceof Error ? error.message : error);
    return false;
  });
  await lifecycle.stop();
  process.exit(isKept ? 0 : 1);
}

void main();
