import { InvalidArgumentError, Option, type Command } from 'commander';
import { loadConfig, loadConfigFor, loadSettings, loadTemporalConfig } from '../config/config';
import type { LostActionDecision } from '../contracts/system-state';
import type { Author } from '../db/audit-log';
import type { Pool } from '../db/pool';
import { findPublicationState } from '../db/books';
import { listKnownOrdersWithParked } from '../db/executions/parked-executions';
import { decideLostAction } from '../db/recovery/decide-lost-action';
import {
  listLostActions,
  listWaitingActions,
  LostActionRefusedError,
  taskOf,
} from '../db/recovery/lost-actions';
import type { ReplayParts } from '../db/recovery/replays';
import { readPayload } from '../kafka/parse-execution';
import { createLogger } from '../platform/logger';
import { recover, type RecoveryOptions } from '../recovery/recovery';
import { connectRecovery, createRecoveryPool } from '../services/shared/connect-recovery';
import { connectExecutionDelivery } from '../services/shared/order-workflows';
import { withTemporal } from '../services/shared/temporal-client';
import { jsonOption, printList, printOne, printProgress, tableOption, type OutputOptions } from './output';
import { operatorOption, printable, reasonOption, withPool } from './shared';

type Numbers = 'all' | readonly number[];

interface Options extends OutputOptions {
  readonly dryRun?: boolean;
  readonly list?: boolean;
  readonly apply?: Numbers;
  readonly dismiss?: Numbers;
  readonly end?: boolean;
  readonly reason?: string;
  readonly by: string;
}

/** `tekil recover` */
export function registerRecover(program: Command): void {
  const command = program.command('recover');
  const modes = [
    new Option('--dry-run', 'only say what would be done'),
    new Option('--list', 'list the lost actions of operators'),
    new Option('--apply <numbers>', 'apply lost actions again: all, or numbers such as 3,4').argParser(
      parseNumbers,
    ),
    new Option(
      '--dismiss <numbers>',
      'go without lost actions, or say that they were done by hand',
    ).argParser(parseNumbers),
    new Option('--end', 'take new orders again even if steps of the recovery fail'),
  ];
  for (const [index, mode] of modes.entries())
    command.addOption(mode.conflicts(modes.slice(0, index).map((other) => other.attributeName())));
  command
    .addOption(tableOption())
    .addOption(jsonOption())
    .addOption(reasonOption().makeOptionMandatory(false))
    .addOption(operatorOption())
    .action(run);
}

function parseNumbers(text: string): Numbers {
  if (text === 'all') return text;
  if (/^\d{1,9}(,\d{1,9})*$/.test(text))
    return text
      .split(',')
      .map(Number)
      .sort((one, other) => one - other);
  throw new InvalidArgumentError('It must be "all", or numbers from "tekil recover --list" such as 3,4.');
}

function run({ dryRun = false, list, apply, dismiss, end, reason, by, json, table }: Options): Promise<void> {
  const author = (flag: string): Author => {
    if (reason === undefined) throw new Error(`${flag} needs --reason, for the audit log`);
    return { by, reason };
  };
  if (list === true) return printLostActions({ json, table });
  if (apply !== undefined) return decide({ json }, 'apply', apply, author('--apply'));
  if (dismiss !== undefined) return decide({ json }, 'dismiss', dismiss, author('--dismiss'));
  return runRecovery({ json }, { isDryRun: dryRun, endedBy: end === true ? author('--end') : undefined });
}

function runRecovery(output: OutputOptions, options: RecoveryOptions): Promise<void> {
  const { isDryRun = false } = options;
  const steps: string[] = [];
  const say = (line: string): void => {
    steps.push(line);
    printProgress(output, line);
  };
  return connectRecovery(loadConfig(), createLogger('recover', 'warn'), say, !isDryRun, async (parts) => {
    const others = await recover(parts, options);
    const waiting = await listWaitingActions(parts.pool);
    const left = [...others, ...waiting.map(taskOf)];
    const hasParked = !isDryRun && (await listKnownOrdersWithParked(parts.pool)).length > 0;
    const end = hasParked
      ? 'ended, but executions of known orders are still parked'
      : `done${left.length === 0 ? '' : ', except for the lines above'}`;
    printOne(output, { isDryRun, steps, left, hasParked }, () => [
      ...left.map((line) => `- ${line}`),
      ...(waiting.some(({ canBeApplied }) => canBeApplied)
        ? ['to confirm them: tekil recover --apply all --reason TEXT']
        : []),
      isDryRun ? 'nothing was changed' : `${end}; new orders are taken again`,
    ]);
  });
}

/** Until then, an empty list of lost actions would say nothing. */
async function requireRecovered(pool: Pool): Promise<void> {
  if ((await findPublicationState(pool)).books === 'incomplete')
    throw new Error(
      'PostgreSQL has lost data, and the recovery has not ended: run "tekil recover" without options first',
    );
}

function printLostActions({ json, table }: OutputOptions): Promise<void> {
  return withPool('recover', loadSettings('DATABASE_URL').DATABASE_URL, async (pool) => {
    await requireRecovered(pool);
    const lost = await listLostActions(pool);
    const cellsOf = ({ number, state, text, canBeApplied }: (typeof lost)[number]) => ({
      number,
      state: state === 'waiting' && !canBeApplied ? 'waiting, by hand' : state,
      action: text,
    });
    await printList(
      { json, table },
      lost,
      (each) => {
        const { number, state, action } = cellsOf(each);
        return `${number} ${state}: ${action}`;
      },
      cellsOf,
    );
    if (lost.length === 0) printProgress({ json }, 'no recovery has found a lost action');
  });
}

/** An action that is applied may book executions, of which Temporal must hear. A dismissal needs only the database. */
async function connectDecisions(
  decision: LostActionDecision['decision'],
  work: (pool: Pool, parts: ReplayParts) => Promise<void>,
): Promise<void> {
  const config = loadConfigFor(['DATABASE_URL']);
  const logger = createLogger('recover', 'warn');
  const pool = createRecoveryPool(config, logger);
  const workWith = (executions: ReplayParts['executions']): Promise<void> =>
    work(pool, { executions, readPayload, tradingDayEnd: config.TRADING_DAY_END });
  try {
    if (decision === 'dismiss') {
      await workWith({ deliver: () => Promise.reject(new Error('a dismissal must not book executions')) });
      return;
    }
    const settings = { ...loadTemporalConfig(), databaseUrl: config.DATABASE_URL };
    await withTemporal(settings, logger, (client) =>
      workWith(connectExecutionDelivery(settings, client, pool)),
    );
  } finally {
    await pool.end();
  }
}

function decide(
  output: OutputOptions,
  decision: LostActionDecision['decision'],
  numbers: Numbers,
  author: Author,
): Promise<void> {
  const done = decision === 'apply' ? 'applied' : 'dismissed';
  return connectDecisions(decision, async (pool, parts) => {
    await requireRecovered(pool);
    const all = (await listWaitingActions(pool)).filter(
      ({ canBeApplied }) => canBeApplied || decision === 'dismiss',
    );
    const [decided, refused]: [number[], number[]] = [[], []];
    for (const number of numbers === 'all' ? all.map((each) => each.number) : numbers) {
      try {
        await decideLostAction(pool, { number, decision, ...author }, parts);
        decided.push(number);
        printProgress(output, `${number}: ${done}`);
      } catch (error) {
        if (!(error instanceof LostActionRefusedError)) throw error;
        console.error(printable(`${number}: not ${done}: ${error.message}`));
        refused.push(number);
        process.exitCode = 1;
      }
    }
    const waiting = (await listWaitingActions(pool)).length;
    printOne(output, { [done]: decided, refused, waiting }, () => `lost actions still waiting: ${waiting}`);
  });
}
