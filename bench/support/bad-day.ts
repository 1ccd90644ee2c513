import { setTimeout as pause } from 'node:timers/promises';
import { AT_VENUE, IN_BOOKS, measureCancelAll } from './busy-moments';
import { printRounds, RATE, runRounds, steadyRound, type Case, type Round } from './cases';
import { CLOSE_OUT, measureCloseOut } from './close-outs';
import { CLOSES, measureCloses, measureSingleCloses, measureSlowCloses, SLOW_ANSWER_MS } from './closes';
import {
  measureBurst,
  measureGap,
  measurePlainGap,
  measureTwaps,
  prepareTrailing,
  type Phases,
} from './group-loads';
import { TROUBLE } from './group-watch';
import { percentile, spreadText, table } from './measurements';
import { allowStops } from './order-groups';
import { filledOrders } from './order-lives';
import type { Rig } from './rig';
import { busyCores, calibrate, IDLE_MARGIN_CORES, type CalibratedRig } from './settling';

/** The worst minutes of a trading day, each with the aim that Tekil has to meet. */

export interface BadDayOptions {
  readonly rounds: number;
  readonly seconds: number;
  readonly warmUp: number;
  readonly orders: number;
  readonly groups: number;
  readonly idleMinute: boolean;
}

interface Day extends BadDayOptions {
  readonly rig: CalibratedRig;
  /** Aims compare with the first. */
  readonly others: readonly CalibratedRig[];
  /** The rounds of the part `gap`, if it has run. */
  readonly gaps: Phases[];
}

/** A row of the last table. */
interface Aim {
  readonly what: string;
  readonly values: readonly number[];
  readonly aim: string;
  readonly isMet: boolean;
}

const MINUTE_MS = 60_000;
const LARGE_GAP = 5;
const BURST = 1.5;
/** A rise lasts as long as this many rounds. The lag of the stops needs its first third to reach its level. */
const RISE_ROUNDS = 6;
const ORDERS_PER_WARM_BRACKET = 10;
/** The lag of a stop varies by this much without a trend, because Tekil looks at the quote once a second. */
const LAG_NOISE_SECONDS = 2;
/** A new price counts after at most this time. */
const CONFIRMING_SECONDS = 2;
const SLOW_CLOSES = `closes at a venue of ${SLOW_ANSWER_MS / 1_000} s`;

/** In the order in which they run. Those that leave open orders behind come last. */
const PARTS: Readonly<Record<string, (day: Day) => Promise<Aim[]>>> = {
  'plain-speed': plainSpeed,
  gap,
  'large-gap': largeGap,
  twaps,
  burst,
  'close-out': closeOut,
  closes,
  // It leaves the market far from the entries of the others.
  trailing,
};

export const BAD_DAY = Object.keys(PARTS);

/** The other parts have more generous ones. */
export const DEFAULT_LIMITS = {
  API_MAX_ORDERS_IN_PROGRESS: '16',
  API_ANSWER_DEADLINE_MS: '5000',
  ORDER_ACCEPT_WINDOW_MS: '10000',
  VENUE_ANSWER_TIMEOUT_MS: '30000',
};

export async function measureBadDay(
  parts: readonly string[],
  [tekil, ...builds]: readonly [Rig, ...Rig[]],
  options: BadDayOptions,
): Promise<void> {
  const prepare = async (build: Rig): Promise<CalibratedRig> => {
    const calibrated = await calibrate(build);
    await allowStops(calibrated);
    await measureGap(calibrated, Math.ceil(options.warmUp / ORDERS_PER_WARM_BRACKET));
    return calibrated;
  };
  const rig = await prepare(tekil);
  const others: CalibratedRig[] = [];
  for (const build of builds) others.push(await prepare(build));
  const day: Day = { ...options, rig, others, gaps: [] };
  const aims: Aim[] = [];
  try {
    for (const [name, measure] of Object.entries(PARTS))
      if (parts.includes(name)) aims.push(...(await measure(day)));
  } finally {
    const rows = aims.map(({ what, values, aim, isMet }) => [
      what,
      spreadText(values, values.every(Number.isInteger) ? 0 : 2),
      aim,
      isMet ? 'yes' : '**no**',
    ]);
    console.log(table(['bursts', 'measured', 'aim', 'met'], rows));
  }
}

function atMost(limit: number, what: string, values: readonly number[]): Aim {
  return { what, values, aim: `at most ${limit}`, isMet: percentile(values, 0.5) <= limit };
}

/** Unlike a speed, this must hold in every round. */
function always(wanted: number, what: string, values: readonly number[]): Aim {
  return { what, values, aim: String(wanted), isMet: values.every((value) => value === wanted) };
}

function column(rounds: readonly (Round | undefined)[], key: string): number[] {
  return rounds.map((round) => round?.[key] ?? NaN);
}

function divide(dividends: readonly number[], divisors: readonly number[]): number[] {
  return dividends.map((value, round) => value / (divisors[round] ?? NaN));
}

async function plainSpeed(day: Day): Promise<Aim[]> {
  const { others, rounds, seconds, orders } = day;
  if (others.length === 0) {
    console.log('"plain-speed" is left out, because it needs --against.\n');
    return [];
  }
  const compare = (title: string, measure: (each: Rig) => Promise<Round>): Promise<Round[][]> =>
    runRounds(title, eachBuild(day, measure), rounds);
  const [filled = [], otherFilled = []] = await compare('filled orders', async (each) =>
    steadyRound(await filledOrders(each), seconds * 1_000),
  );
  const title = `cancel-all of ${orders} orders`;
  const [cancels = [], otherCancels = []] = await compare(title, (each) => measureCancelAll(each, orders));
  const cancelSpeed = (key: string): number[] => divide(column(otherCancels, key), column(cancels, key));
  return Object.entries({
    'filled plain orders': divide(column(filled, RATE), column(otherFilled, RATE)),
    [`${title}, at the venue`]: cancelSpeed(AT_VENUE),
    [`${title}, in the books`]: cancelSpeed(IN_BOOKS),
  }).map(([what, values]) => ({
    what: `${what}: speed, divided by that of the other build`,
    values,
    aim: 'at least 0.95',
    isMet: percentile(values, 0.5) >= 0.95,
  }));
}

function ofPhase(rounds: readonly Phases[], phase: string, key = 'seconds'): number[] {
  return column(
    rounds.map((round) => round[phase]),
    key,
  );
}

function printPhases(title: string, rounds: readonly Phases[]): void {
  const results = Object.keys(rounds[0] ?? {}).map((name) => ({
    name,
    measured: rounds.map((round) => round[name] ?? {}),
  }));
  printRounds(title, results, false);
}

function eachBuild({ rig, others }: Day, measure: (each: CalibratedRig) => Promise<Round>): Case[] {
  return [rig, ...others].map((each) => ({ name: each.id, run: () => measure(each) }));
}

/** Returns the rounds of this build. Another build takes turns with it, and their times are compared. */
async function inPhases(
  day: Day,
  title: string,
  measure: (each: CalibratedRig) => Promise<Phases>,
): Promise<Phases[]> {
  const measured: Phases[] = [];
  const run = async (each: CalibratedRig): Promise<Round> => {
    const phases = await measure(each);
    if (each === day.rig) measured.push(phases);
    return Object.fromEntries(
      Object.entries(phases).map(([name, { seconds = NaN }]) => [`${name}, s`, seconds]),
    );
  };
  await runRounds(title, eachBuild(day, run), day.rounds);
  printPhases(title, measured);
  return measured;
}

async function gap(day: Day): Promise<Aim[]> {
  const { groups, gaps } = day;
  const measured = await inPhases(day, `a gap of ${groups}`, async (rig) => ({
    ...(await measurePlainGap(rig, groups)),
    ...(await measureGap(rig, groups)),
  }));
  gaps.push(...measured);
  const byPlain = (phase: string): number[] =>
    divide(ofPhase(gaps, phase), ofPhase(gaps, 'plain orders fill'));
  const costOf = (phase: string): number[] => ofPhase(gaps, phase, 'CPU ms each');
  return [
    atMost(4, `${groups} entries fill: until the last stop, divided by plain fills`, byPlain('entries fill')),
    atMost(
      4,
      'their take profits fill: until the last cancel, divided by plain fills',
      byPlain('take profits fill'),
    ),
    always(
      0,
      `${groups} brackets: ${TROUBLE.unprotected}`,
      ofPhase(gaps, 'take profits fill', TROUBLE.unprotected),
    ),
    ...(await aftermath(day, groups, gaps)),
    atMost(
      2,
      'placing a bracket: processor time, divided by a plain order',
      divide(costOf('brackets are placed'), costOf('plain orders are placed')),
    ),
  ];
}

async function largeGap(day: Day): Promise<Aim[]> {
  const { rig, groups, gaps } = day;
  const count = LARGE_GAP * groups;
  const large = [await measureGap(rig, count)];
  printPhases(`a gap of ${count}`, large);
  const scaling = (gaps.length === 0 ? [] : ['entries fill', 'take profits fill']).map((phase) =>
    atMost(
      LARGE_GAP + 1,
      `${count} ${phase}: time, divided by that of ${groups}`,
      divide(ofPhase(large, phase), [percentile(ofPhase(gaps, phase), 0.5)]),
    ),
  );
  return [...scaling, ...(await aftermath(day, count, large))];
}

/** Only the last round is followed by a minute without work. */
async function aftermath({ rig, idleMinute }: Day, count: number, rounds: readonly Phases[]): Promise<Aim[]> {
  const atEnd = (key: string): number[] => ofPhase(rounds, 'take profits fill', key);
  const aims = ['exits beyond two each', TROUBLE.rejected].map((key) =>
    always(0, `${count} brackets: ${key}`, atEnd(key)),
  );
  if (!idleMinute) return aims;
  await pause(Math.max(0, MINUTE_MS - (atEnd('then until idle, s').at(-1) ?? 0) * 1_000));
  const what = `${count} brackets: busy cores a minute later, beyond the idle ${rig.idleCores.toFixed(2)}`;
  return [...aims, atMost(IDLE_MARGIN_CORES, what, [(await busyCores(rig)) - rig.idleCores])];
}

async function inRounds({ rig, rounds }: Day, title: string, run: () => Promise<Round>): Promise<Round[]> {
  return (await runRounds(title, [{ name: rig.id, run }], rounds)).flat();
}

/** A backlog would show as status requests, and as plain orders that are refused or not decided in time. */
function withoutBacklog(title: string, rounds: readonly Round[]): Aim[] {
  return [TROUBLE.asked, TROUBLE.rejected, TROUBLE.unprotected, 'plain orders without a 201'].map((key) =>
    always(0, `${title}: ${key}`, column(rounds, key)),
  );
}

async function twaps(day: Day): Promise<Aim[]> {
  const title = `${day.groups} TWAPs that are due together`;
  const cases = eachBuild(day, (rig) => measureTwaps(rig, day.groups));
  const [rounds = []] = await runRounds(title, cases, day.rounds);
  const key = 'filled in their slots';
  return [always(day.groups, `${title}: ${key}`, column(rounds, key)), ...withoutBacklog(title, rounds)];
}

async function trailing(day: Day): Promise<Aim[]> {
  const title = `${day.groups} trailing stops`;
  const rounds = await inRounds(
    day,
    title,
    await prepareTrailing(day.rig, day.groups, RISE_ROUNDS * day.seconds * 1_000),
  );
  const key = 'growth of the lag, s';
  return [
    atMost(LAG_NOISE_SECONDS, `${title}: ${key}`, column(rounds, key)),
    ...withoutBacklog(title, rounds),
  ];
}

async function closeOut(day: Day): Promise<Aim[]> {
  const { groups } = day;
  const title = `${groups} accounts are closed out`;
  const measured = await inPhases(day, title, async (rig) => ({
    ...(await measurePlainGap(rig, groups)),
    closed: await measureCloseOut(rig, groups),
  }));
  const allowed = ofPhase(measured, 'plain orders fill').map((seconds) => 2 * seconds + CONFIRMING_SECONDS);
  const ratios = divide(ofPhase(measured, 'closed'), allowed);
  return [
    atMost(
      1,
      `${title}: from the price until the last order, divided by (2 × plain fills + ${CONFIRMING_SECONDS} s)`,
      ratios,
    ),
    always(groups, `${title}: ${CLOSE_OUT.once}`, ofPhase(measured, 'closed', CLOSE_OUT.once)),
    always(groups, `${title}: ${CLOSE_OUT.orders}`, ofPhase(measured, 'closed', CLOSE_OUT.orders)),
  ];
}

async function closes(day: Day): Promise<Aim[]> {
  const { rig, orders, rounds } = day;
  const singles = eachBuild(day, measureSingleCloses);
  await runRounds('one close on an idle system, until the position is flat', singles, rounds);
  const title = `${orders} clients with a stop close at once`;
  const ofOther: Phases[] = [];
  const measured = await inPhases(day, title, async (each) => {
    const phases = await measureCloses(each, orders);
    if (each === rig) return { ...phases, [SLOW_CLOSES]: await measureSlowCloses(rig, orders) };
    ofOther.push(phases);
    return phases;
  });
  const untilFlat = (phase: string): number[] =>
    measured.map(
      ({ [phase]: round = {} }) => (round[CLOSES.flat] === orders ? round['seconds'] : undefined) ?? Infinity,
    );
  const ofBoth = (key: string): number[] =>
    ['closes', SLOW_CLOSES].flatMap((phase) => ofPhase(measured, phase, key));
  const gaps = ofOther.length === 0 ? [] : [CLOSES.medianGap, CLOSES.longestGap];
  if (ofOther.length > 0) printPhases(`${title}, with the other build`, ofOther);
  return [
    always(orders, `${title}: ${CLOSES.flat}`, ofBoth(CLOSES.flat)),
    always(0, `${title}: ${CLOSES.inVain}`, ofBoth(CLOSES.inVain)),
    atMost(5, `${title}: ${CLOSES.longestGap}`, [
      Math.max(...ofPhase(measured, 'closes', CLOSES.longestGap)),
    ]),
    atMost(
      3,
      `${title}: until the last is flat, divided by plain sells`,
      divide(untilFlat('closes'), ofPhase(measured, 'plain sells')),
    ),
    atMost(
      1.5,
      `${title}: ${SLOW_CLOSES}, divided by those at a quick one`,
      divide(untilFlat(SLOW_CLOSES), untilFlat('closes')),
    ),
    ...gaps.map((key) =>
      atMost(
        1,
        `${title}: ${key}, divided by the other build's`,
        divide(ofPhase(measured, 'closes', key), ofPhase(ofOther, 'closes', key)),
      ),
    ),
  ];
}

async function burst(day: Day): Promise<Aim[]> {
  const count = Math.ceil(BURST * day.groups);
  const title = `${count} brackets from six callers`;
  const rounds = await inRounds(day, title, () => measureBurst(day.rig, count));
  return [always(count, `${title}: rest at the venue`, column(rounds, 'rest at the venue'))];
}
