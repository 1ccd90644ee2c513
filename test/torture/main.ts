import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { Violation } from './checker/check';
import { tortureChecks, type CheckMode } from './checks/run';
import { FILL_AIM_MS, secondsOf } from './fill-waits';
import type { LogLine } from './log';
import { marginCoverage } from './margin-coverage';
import { FAULT_KINDS, type FaultKind } from './plan';
import { torture, type TortureOptions } from './torture';

/**
 * `npm run torture -- --venue fix --seed 7 --minutes 3`: exits with 1 if a promise was broken.
 *
 * For parallel runs, build once and start each with `npx tsx test/torture/main.ts`.
 */

/** A broken rule usually has one cause. */
const SHOWN_PER_RULE = 2;
const MAX_LINES = 25;

/** Describes a violation together with the faults, requests and answers that concern it. */
function describe({ rule, detail, order }: Violation, log: readonly LogLine[]): string {
  const related = order === undefined ? [] : log.filter((line) => line.order === order);
  const lines = related.slice(0, MAX_LINES).map(({ at, text }) => `    ${at} ${text}`);
  return [`✗ ${rule}${order === undefined ? '' : ` (${order})`}`, `    ${detail}`, ...lines].join('\n');
}

function faultKindOf(name: string): FaultKind {
  const kind = FAULT_KINDS.find((each) => each === name.trim());
  if (kind === undefined)
    throw new Error(`--faults must be some of ${FAULT_KINDS.join(', ')}; not "${name}"`);
  return kind;
}

function positive(option: string, text: string, most: number): number {
  if (Number(text) > 0 && Number(text) <= most) return Number(text);
  throw new Error(`--${option} must be a number above 0 and up to ${most}, not ${text}`);
}

function checkModeOf(mode: string | undefined, given: readonly string[]): CheckMode | undefined {
  if (mode === undefined) return undefined;
  if (mode !== 'losses' && mode !== 'frequent' && mode !== 'calm')
    throw new Error(`--checks must be losses, frequent or calm, not ${mode}`);
  const other = given.find((name) => !['checks', 'seed', 'venue', 'shared-servers'].includes(name));
  if (other !== undefined)
    throw new Error(`--checks takes only --seed, --venue and --shared-servers, not --${other}`);
  return mode;
}

function readOptions(): Omit<TortureOptions, 'folder' | 'signal'> & { readonly mode: CheckMode | undefined } {
  const { values, tokens } = parseArgs({
    tokens: true,
    options: {
      seed: { type: 'string', default: '1' },
      minutes: { type: 'string', default: '3' },
      'rest-seconds': { type: 'string', default: '150' },
      'fill-seconds': { type: 'string' },
      'delay-ms': { type: 'string' },
      venue: { type: 'string', default: 'rest' },
      rate: { type: 'string', default: '9' },
      impatient: { type: 'boolean', default: false },
      transactions: { type: 'boolean', default: false },
      faults: { type: 'string' },
      checks: { type: 'string' },
      'shared-servers': { type: 'boolean', default: false },
    },
  });
  const seed = Number(values.seed);
  if (!Number.isSafeInteger(seed)) throw new Error(`--seed must be an integer, not ${values.seed}`);
  const { venue: protocol, faults, 'fill-seconds': fillSeconds, 'delay-ms': delayMs } = values;
  if (protocol !== 'rest' && protocol !== 'fix' && protocol !== 'both')
    throw new Error(`--venue must be rest, fix or both, not ${protocol}`);
  if (values.transactions && protocol === 'fix') throw new Error('--transactions needs --venue rest or both');
  const lengthMs = positive('minutes', values.minutes, 120) * 60_000;
  const given = tokens.flatMap((token) => (token.kind === 'option' ? [token.name] : []));
  return {
    mode: checkModeOf(values.checks, given),
    seed,
    protocol,
    faults: faults === undefined ? { lengthMs } : { kinds: faults.split(',').map(faultKindOf) },
    ordersPerSecond: positive('rate', values.rate, 1_000),
    isImpatient: values.impatient,
    usesTransactions: values.transactions,
    sharesServers: values['shared-servers'],
    delayMs: delayMs === undefined ? undefined : positive('delay-ms', delayMs, 100),
    restTimeoutMs: positive('rest-seconds', values['rest-seconds'], 86_400) * 1_000,
    fillLimitMs: fillSeconds === undefined ? undefined : positive('fill-seconds', fillSeconds, 600) * 1_000,
  };
}

const listOf = (counts: readonly (readonly [string, number])[]): string =>
  counts.map(([name, count]) => `${name} ${count}`).join(', ');

async function runChecks({ protocol, ...options }: TortureOptions, mode: CheckMode): Promise<never> {
  if (protocol === 'both') throw new Error('--checks needs --venue rest or fix');
  const { violations, summary, log } = await tortureChecks({ ...options, protocol, mode });
  for (const violation of violations) console.log(describe(violation, log));
  console.log(`${summary.join('\n')}\nseed ${options.seed}: ${violations.length} violations`);
  process.exit(violations.length === 0 ? 0 : 1);
}

async function main(): Promise<void> {
  const { mode, ...options } = readOptions();
  const { seed, protocol } = options;
  const folder = mkdtempSync(join(tmpdir(), `tekil-torture-${protocol}-${seed}-`));
  console.log(`log: ${join(folder, 'run.jsonl')}`);
  const interrupted = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => {
      interrupted.abort(new Error('interrupted'));
    });
  }
  // Otherwise the run's servers and processes would outlive it.
  process.on('uncaughtException', (error) => {
    console.error(error);
    interrupted.abort(error);
  });
  const run = { ...options, folder, signal: interrupted.signal };
  if (mode !== undefined) return runChecks(run, mode);
  const result = await torture(run);
  for (const rule of new Set(result.violations.map((violation) => violation.rule))) {
    const broken = result.violations.filter((violation) => violation.rule === rule);
    for (const violation of broken.slice(0, SHOWN_PER_RULE)) console.log(describe(violation, result.log));
    if (broken.length > SHOWN_PER_RULE) console.log(`    and ${broken.length - SHOWN_PER_RULE} more`);
  }
  const { orders, executions, ledger, waiting, restMs, violations } = result;
  console.log(`faults: ${listOf([...result.faults])}`);
  for (const [name, { habits, orders: entered }] of Object.entries(ledger.venues ?? { [protocol]: ledger })) {
    console.log(`habits: ${listOf(Object.entries(habits))}`);
    console.log(
      `${name} venue: ${entered.length} orders, ${entered.flatMap(({ trades }) => trades).length} trades`,
    );
  }
  console.log(`traffic: ${listOf(Object.entries(result.traffic))}`);
  console.log(`margin: ${listOf(Object.entries(marginCoverage(result.margin)))}`);
  console.log(`night: ${listOf(Object.entries(result.night))}`);
  console.log(`${waiting} open orders wait for a person`);
  for (const { order, detail } of result.lateFills) console.log(`late fill of ${order}: ${detail}`);
  console.log(
    `longest wait of a fill without a fault: ${secondsOf(result.longestFillWaitMs)} (aim: ${secondsOf(FILL_AIM_MS)})`,
  );
  const rest = (restMs / 1_000).toFixed(1);
  console.log(
    `seed ${seed}: ${orders} orders, ${executions} executions, at rest after ${rest} s, ${violations.length} violations`,
  );
  process.exit(violations.length === 0 ? 0 : 1);
}

void main().catch((error: unknown) => {
  console.error(error instanceof Error ? error.message : error);
  process.exit(2);
});
