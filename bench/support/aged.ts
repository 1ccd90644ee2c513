import { setTimeout as pause } from 'node:timers/promises';
import { ageBooks, BUSY_ACCOUNT, HELD, settleBrackets, type History } from '../../test/database/aged-books';
import {
  costsDuring,
  daysAgo,
  openReader,
  shortText,
  type StatementCost,
} from '../../test/database/aged-reads';
import { PATIENT_LIMITS } from '../../test/support/system';
import type { Round } from './cases';
import { table } from './measurements';
import { functionsOf } from './own-functions';
import { withCleanup, type Defer, type Env } from './processes';
import { startRig, startServers, type Rig, type Servers } from './rig';

/** Compares the database's work with no history, a month and a year, at the same orders a day and with the same open work. */

export const AGED_DEFAULTS = { orders: 300_000, seconds: 30 };

interface AgedOptions {
  readonly orders: number;
  readonly groups: number;
  readonly seconds: number;
  readonly env: Env;
}

const DAYS = { new: 0, month: 30, year: 365 };
const IDLE = 'an idle second';
/** Each connection plans its statements meanwhile. */
const WARM_UP_MS = 15_000;
const SHOWN_STATEMENTS = 6;
/** The cheapest counts, because a request can meet a new connection or a rare background task. */
const ATTEMPTS = 5;

const timeAgo = (days: number): string => `${daysAgo(days)}T00:00:00Z`;

function requestsFor({ days }: History): Record<string, string> {
  const early = Math.round(0.8 * days);
  return {
    "the busy account's statement for yesterday": `days/${daysAgo(1)}`,
    'its positions of yesterday': `positions?day=${daysAgo(1)}`,
    'its P&L since yesterday': `profits?from=${daysAgo(1)}`,
    'its fills of yesterday': `fills?day=${daysAgo(1)}`,
    'its orders of an early day': `operator/orders?accountId=${BUSY_ACCOUNT}&from=${timeAgo(early + 1)}&to=${timeAgo(early)}`,
    'all orders of an early day': `operator/orders?from=${timeAgo(early + 1)}&to=${timeAgo(early)}`,
    'the number of orders since yesterday': `operator/order-count?from=${timeAgo(1)}`,
    'orders of a rare symbol': `operator/orders?symbol=${HELD}`,
    'orders with a rare refusal': 'operator/orders?refusalCode=NO_QUOTE',
    'fills of a rare symbol': `operator/fills?symbol=${HELD}`,
    'close-outs in the audit log': 'operator/log?action=close+out',
  };
}

const sum = (costs: readonly StatementCost[], member: 'calls' | 'buffers'): number =>
  costs.reduce((total, cost) => total + cost[member], 0);

async function measureRig(rig: Rig, history: History, seconds: number): Promise<Round> {
  await rig.pool.query('vacuum');
  await pause(WARM_UP_MS);
  const idle = await costsDuring(rig.pool, () => pause(seconds * 1_000));
  for (const cost of idle.slice(0, SHOWN_STATEMENTS))
    console.error(
      `${rig.id}, ${rig.root}: ${cost.calls} × ${Math.round(cost.buffers / cost.calls)} buffers: ${shortText(cost)}`,
    );
  const round: Record<string, number> = {
    [IDLE]: sum(idle, 'buffers') / seconds,
    [`${IDLE}, statements`]: sum(idle, 'calls') / seconds,
  };
  const background = new Set(idle.map(({ text }) => text));
  const read = await openReader({ ...rig, ...functionsOf(rig) });
  for (const [name, path] of Object.entries(requestsFor(history))) {
    const request = async (): Promise<void> => {
      const status = await read(`/v1/${path}`);
      if (status !== 200) throw new Error(`${path} was answered with ${status}`);
    };
    for (let attempt = 0; attempt < ATTEMPTS; attempt += 1) {
      const costs = (await costsDuring(rig.pool, request)).filter(({ text }) => !background.has(text));
      round[name] = Math.min(round[name] ?? Infinity, sum(costs, 'buffers'));
    }
  }
  console.error(`${rig.id}, ${rig.root}: ${JSON.stringify(round)}`);
  return round;
}

/** The other build ages the database, and this one upgrades it. Returns a round for each. */
async function measureAge(
  servers: Servers,
  roots: readonly string[],
  days: number,
  options: AgedOptions,
): Promise<Round[]> {
  const history = { days, orders: (options.orders * days) / DAYS.year, accounts: options.groups };
  const env = { ...PATIENT_LIMITS, DATABASE_STATEMENT_TIMEOUT_MS: '30000', ...options.env };
  const rounds: Round[] = [];
  for (const [index, root] of roots.entries()) {
    const round = await withCleanup(async (defer) => {
      const rig = await startRig(defer, servers, { id: `days${days}`, root, env, isUpgrade: index > 0 });
      if (index === 0) await ageBooks({ ...rig, ...functionsOf(rig) }, history);
      const settles = await rig.pool.query(`select where to_regclass('corrected_accounts') is not null`);
      if (settles.rowCount === 1) await settleBrackets(rig);
      return measureRig(rig, history, options.seconds);
    });
    rounds.push(round);
  }
  return rounds;
}

export async function measureAged(
  defer: Defer,
  roots: Readonly<Record<string, string>>,
  options: AgedOptions,
): Promise<void> {
  const servers = await startServers(defer, true);
  const folders = Object.values(roots).toReversed();
  const measure = (days: number): Promise<Round[]> => measureAge(servers, folders, days, options);
  const measureYoung = async (): Promise<Round[][]> => [await measure(DAYS.new), await measure(DAYS.month)];
  const [young, year] = await Promise.all([measureYoung(), measure(DAYS.year)]);
  for (const [index, build] of Object.keys(roots).toReversed().entries()) {
    const rows = Object.keys(year[index] ?? {}).map((name) => {
      const values = [...young, year].map((rounds) => rounds[index]?.[name] ?? NaN);
      const ratio = (values[2] ?? NaN) / (values[name.startsWith(IDLE) ? 0 : 1] ?? NaN);
      return [name, ...values.map((value) => value.toFixed(0)), ratio.toFixed(2)];
    });
    console.log(`${table([`${build}: buffers`, ...Object.keys(DAYS), 'year ÷ month; idle: ÷ new'], rows)}\n`);
  }
}
