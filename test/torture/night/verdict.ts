import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { inspect, isDeepStrictEqual } from 'node:util';
import type { Backup } from '../../recovery/restores';
import { casesOf, type Violation } from '../checker/check';
import type { Evidence } from '../checker/evidence';
import { checkNight, EXERCISED, nightCoverage } from '../checker/night';
import {
  readEntries,
  readPublished,
  readTrades,
  type Entry,
  type Night,
  type Report,
} from '../checker/night-evidence';
import { NIGHT_ACCOUNTS } from '../checker/night-terms';
import { sumOf } from '../checker/valuation';
import type { Arena } from '../faults';
import type { Ledger } from '../venue/ledger';
import { ask, insist, runHere, tekil, type Office } from './office';
import { charge, playNight, type Stage } from './play';

const { closed, open, professional, saver } = NIGHT_ACCOUNTS;

/** The system at rest, and what the other rules say about it. */
export interface Verdict {
  readonly evidence: Evidence;
  readonly ledger: Ledger;
  readonly violations: readonly Violation[];
}

export interface NightVerdict extends Pick<Verdict, 'violations'> {
  readonly coverage: Readonly<Record<string, number>>;
}

export interface RunningNight {
  readonly endMs: number;
  /** Resolves after its last order. */
  readonly played: Promise<unknown>;
  /** The other rules must have their evidence by then, because a restore loses some of it. */
  readonly judge: (atRest: Verdict) => Promise<NightVerdict>;
}

export function startNight(stage: Stage, services: Arena['services'], folder: string): RunningNight {
  const playing = playNight(stage);
  const judge = async ({ evidence, ledger, violations: others }: Verdict): Promise<NightVerdict> => {
    const { given, closedText, backup } = await playing;
    const { today, tape, system } = stage;
    const trades = readTrades(evidence, casesOf(evidence, { ledger, answers: [] }));
    const collect = async (file: string, closedTexts: readonly string[]): Promise<Night> => {
      const books = await readBooks(stage, closedTexts);
      const published = await readPublished(system.topics.brokers, system.topics.names.operatorActions);
      const night = {
        day: today.day,
        endMs: today.endMs,
        quotes: tape.quotes,
        given,
        ...trades,
        ...published,
        ...books,
      };
      writeFileSync(join(folder, file), JSON.stringify(night));
      return night;
    };
    const night = await collect('night.json', [closedText]);
    const [violations, coverage] = [checkNight(night), nightCoverage(night)];
    if (backup === undefined || others.length + violations.length > 0) return { violations, coverage };
    await restore(stage, services, backup);
    // A recovery makes the closed report again. The prices that were published before must still count.
    const restored = { ...(await collect('night-restored.json', [])), prices: night.prices };
    return {
      violations: checkNight(restored).map(({ rule, detail }) => ({
        rule,
        detail: `after the restore: ${detail}`,
      })),
      coverage: { ...coverage, restores: 1 },
    };
  };
  return {
    endMs: stage.today.endMs,
    played: playing.catch(() => undefined),
    judge: (atRest) =>
      judge(atRest).catch((error: unknown) => ({
        violations: [{ rule: EXERCISED, detail: inspect(error) }],
        coverage: {},
      })),
  };
}

/** The adapters stay down until the night is judged again, so the ledger stays as it was. */
async function restore(
  office: Office,
  { adapter, mainAdapter }: Arena['services'],
  backup: Backup,
): Promise<void> {
  await Promise.all([adapter.kill(), mainAdapter?.kill()]);
  await backup.restore();
  // It must post nothing.
  await insist(office, 'a run before the recovery', () => runHere(office));
  await insist(office, 'the recovery', () => tekil(office, 'recover'));
  // This closes the lost day again, which the checker verifies. The other lost actions are not checked.
  await tekil(office, 'recover --apply all --reason restored --by ann');
}

/** Repeats the charge, makes a last run and a further one, and reads what Tekil then says. */
async function readBooks(office: Office, closedTexts: readonly string[]) {
  const { day, nextDay } = office.today;
  const { pool } = office.system.database;
  const run = () => insist(office, 'a last run', async () => (await runHere(office)).waitingSince === null);
  await charge(office);
  await run();
  const lastRunMs = Date.now();
  await run();
  const reportsOf = (each: string): Promise<Report[]> =>
    Promise.all(
      [closed, open, professional, saver].map(
        async (account) => JSON.parse((await ask(office, `days/${account}/${each}`)).body) as Report,
      ),
    );
  const money = await insist(office, 'the income and the entries of one moment', async () => {
    const before = await readEntries(pool);
    const income = (await ask(office, `income?from=${day}&to=${nextDay}`)).json['days'] as Night['income'];
    return isDeepStrictEqual(before, await readEntries(pool)) && { ...before, income };
  });
  return {
    ...money,
    lastRunMs,
    reports: await reportsOf(day),
    nextReports: await reportsOf(nextDay),
    closedTexts: [...closedTexts, (await ask(office, `days/${closed}/${day}`)).body],
    statements: [
      ...(await importBalance(office, open, money.entries)),
      ...(await importBalance(office, saver, money.entries)),
    ],
  };
}

/** Imports the balance that the venue knows, and then a wrong one, which shows that it is compared at all. */
async function importBalance(
  office: Office,
  account: string,
  entries: readonly Entry[],
): Promise<Night['statements']> {
  const known = entries.filter((each) => each.account === account && !each.source.startsWith('tekil-'));
  const [source = 'BANK', ...others] = new Set(
    known.map((each) => each.source).filter((each) => each !== ''),
  );
  // Tekil compares no balance of an account with two venues.
  if (others.length > 0) return [];
  const balance = sumOf(known.filter(({ currency }) => currency === 'USD').map(({ amount }) => amount));
  const at = new Date().toISOString();
  const imports = [];
  for (const isRight of [true, false]) {
    const content = [
      'Deal,Account,Time (UTC),Symbol,Side,Qty,Price,Amount,Balance',
      `1,${account},${at},,Deposit,,,1,${balance.plus(isRight ? '0' : '10').toFixed()}`,
    ].join('\n');
    await ask(office, 'statements', {
      source,
      name: `${account}.csv`,
      content,
      answers: { compareMoney: true, currency: 'USD' },
    });
    const { rows } = await office.system.database.pool.query(
      `select from statement_differences where account_id = $1 and money ->> 'kind' = 'BALANCE' and settled_at is null`,
      [account],
    );
    imports.push({ account, isRight, breaks: rows.length });
  }
  return imports;
}
