import { appendFileSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { which } from '../../src/dev/programs/commands';
import type { Lifecycle } from '../../src/platform/lifecycle';
import { packageRoot } from '../../src/platform/package-root';
import { buildRelease } from '../cluster/versions';
import { ALERTMANAGER } from '../support/outside';
import { RunLog } from '../torture/log';
import { runUntil } from '../torture/run-until';
import { Clients } from './clients';
import { Drill, type Result } from './drill';
import { install } from './installation';
import { MISTAKES } from './mistakes';
import { Monitoring } from './monitoring';
import { PROCESS_INCIDENTS } from './process-incidents';
import { QUIET_CASES } from './quiet-cases';
import { SERVER_INCIDENTS } from './server-incidents';
import { namesOf } from './verdict';

/** `npm run incidents -- [--minutes 10] [--earlier] [NAME…]`: exits with 1 if a promise was broken. */

/** In the order of a whole run. */
const INCIDENTS = { ...QUIET_CASES, ...SERVER_INCIDENTS, ...PROCESS_INCIDENTS, ...MISTAKES };
const PROGRAMS = ['prometheus', 'promtool', ALERTMANAGER, 'faketime', 'pgbouncer', 'openssl', 'prlimit'];
const MAX_MINUTES = 30;
const SHOWN_FAULTS = 8;

function readOptions() {
  const options = {
    minutes: { type: 'string', default: '0' },
    earlier: { type: 'boolean', default: false },
  } as const;
  const { values, positionals: parts } = parseArgs({ options, allowPositionals: true });
  const minutes = Number(values.minutes);
  if (!(minutes >= 0 && minutes <= MAX_MINUTES))
    throw new Error(`--minutes must be from 0 to ${MAX_MINUTES}, not ${values.minutes}`);
  const all = Object.keys(INCIDENTS).filter((name) => !values.earlier || name !== 'upgrade');
  const unknown = parts.find((part) => !all.some((name) => name.includes(part)));
  if (unknown !== undefined)
    throw new Error(`no incident has "${unknown}" in its name. The incidents: ${all.join(', ')}`);
  const names = all.filter((name) => parts.length === 0 || parts.some((part) => name.includes(part)));
  return { names, holdMs: minutes * 60_000, beginsEarlier: values.earlier || names.includes('upgrade') };
}

function printRow(name: string, figures: readonly (string | number)[], verdict: string, pages: string): void {
  const cells = figures.map((figure) => String(figure).padStart(15)).join('');
  console.log(`${name.padEnd(26)}${cells}  ${verdict.padEnd(9)}${pages}`.trimEnd());
}

function printResult(
  name: string,
  { delayMs, counted, aboutMoney, faults, notifications, later }: Result,
): void {
  const delay = Number.isFinite(delayMs) ? `${Math.round(delayMs / 1_000)} s` : '-';
  const pages = namesOf(notifications) + (later.length === 0 ? '' : ` (later: ${namesOf(later)})`);
  printRow(name, [delay, counted, aboutMoney], faults.length === 0 ? 'ok' : 'FAILED', pages);
  for (const fault of faults.slice(0, SHOWN_FAULTS)) console.log(`  ✗ ${fault}`);
}

/** Returns true if all promises were kept. */
async function runIncidents(lifecycle: Lifecycle): Promise<boolean> {
  const { names, holdMs, beginsEarlier } = readOptions();
  const missing = PROGRAMS.filter((program) => which(program) === undefined);
  if (missing.length > 0) throw new Error(`install ${missing.join(', ')}; see docs/testing.md#incidents`);
  const root = beginsEarlier ? await buildRelease() : packageRoot();
  const folder = mkdtempSync(join(tmpdir(), 'tekil-incidents-'));
  console.log(`logs: ${folder}`);
  const log = new RunLog(folder);
  lifecycle.started('log', () => log.close());
  const installation = await install({ folder, root, log }, lifecycle);
  const monitoring = await Monitoring.create(installation, lifecycle);
  const drill = new Drill(installation, new Clients(installation), monitoring, holdMs);
  printRow('incident', ['paged after', 'notifications', 'about money'], 'verdict', 'pages');
  let passes = 0;
  for (const name of names) {
    log.write('fault', name);
    const result = await drill.run(INCIDENTS[name]!);
    appendFileSync(join(folder, 'results.jsonl'), `${JSON.stringify({ name, ...result })}\n`);
    printResult(name, result);
    if (result.faults.length === 0) passes += 1;
  }
  console.log(`${passes} of ${names.length} passed in ${Math.round(process.uptime() / 60)} minutes`);
  return passes === names.length;
}

async function main(): Promise<void> {
  // Otherwise the servers would outlive the drill.
  const interruption = new AbortController();
  for (const event of ['SIGINT', 'SIGTERM', 'uncaughtException'])
    process.on(event, interruption.abort.bind(interruption));
  const isKept = await runUntil(interruption.signal, runIncidents).catch((error: unknown) => {
    console.error(error instanceof Error ? error.message : error);
    return false;
  });
  process.exit(isKept ? 0 : 1);
}

void main();
