import { InvalidArgumentError, Option, type Command } from 'commander';
import { loadConfig } from '../config/config';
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
import { readPayload } from '../kafka/parse-execution';
import { createLogger } from '../platform/logger';
import { recover, type RecoveryOptions } from '../recovery/recovery';
import type { RecoveryParts } from '../recovery/recovery-parts';
import { connectRecovery } from '../services/shared/connect-recovery';
import { printJsonList, type OutputOptions } from './output';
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
  const command = program
    .command('recover')
    .description(
      'make the stores agree again after one of them was restored or has lost its data; docs/backup.md',
    );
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
    .option('--json', 'with --list: print JSON')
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

function run({ dryRun = false, list, apply, dismiss, end, reason, by, json }: Options): Promise<void> {
  const author = (flag: string): Author => {
    if (reason === undefined) throw new Error(`${flag} needs --reason, for the audit log`);
    return { by, reason };
  };
  if (list === true) return printLostActions({ json });
  if (json === true) throw new Error('--json needs --list');
  if (apply !== undefined) return decide('apply', apply, author('--apply'));
  if (dismiss !== undefined) return decide('dismiss', dismiss, author('--dismiss'));
  return runRecovery({ isDryRun: dryRun, endedBy: end === true ? author('--end') : undefined });
}

function say(line: string): void {
  console.log(printable(line));
}

function connect(repairs: boolean, work: (parts: RecoveryParts) => Promise<void>): Promise<void> {
  return connectRecovery(loadConfig(), createLogger('recover', 'warn'), say, repairs, work);
}

function runRecovery(options: RecoveryOptions): Promise<void> {
  const { isDryRun = false } = options;
  return connect(!isDryRun, async (parts) => {
    const others = await recover(parts, options);
    const waiting = await listWaitingActions(parts.pool);
    const left = [...others, ...waiting.map(taskOf)];
    for (const line of left) say(`- ${line}`);
    if (waiting.some(({ canBeApplied }) => canBeApplied))
      say('to confirm them: tekil recover --apply all --reason TEXT');
    if (isDryRun) say('nothing was changed');
    else if ((await listKnownOrdersWithParked(parts.pool)).length > 0)
      say('ended, but executions of known orders are still parked; new orders are taken again');
    else say(`done${left.length === 0 ? '' : ', except for the lines above'}; new orders are taken again`);
  });
}

/** Until then, an empty list of lost actions would say nothing. */
async function requireRecovered(pool: Pool): Promise<void> {
  if ((await findPublicationState(pool)).books === 'incomplete')
    throw new Error(
      'PostgreSQL has lost data, and the recovery has not ended: run "tekil recover" without options first',
    );
}

function printLostActions({ json }: OutputOptions): Promise<void> {
  return withPool('recover', loadConfig().DATABASE_URL, async (pool) => {
    await requireRecovered(pool);
    const lost = await listLostActions(pool);
    if (json === true) return printJsonList(lost);
    for (const { number, state, text, canBeApplied } of lost)
      say(`${number} ${state}${state === 'waiting' && !canBeApplied ? ', by hand' : ''}: ${text}`);
    if (lost.length === 0) say('no recovery has found a lost action');
  });
}

function decide(decision: LostActionDecision['decision'], numbers: Numbers, author: Author): Promise<void> {
  const done = decision === 'apply' ? 'applied' : 'dismissed';
  return connect(false, async ({ pool, delivery }) => {
    await requireRecovered(pool);
    const parts = { executions: delivery, readPayload, tradingDayEnd: loadConfig().TRADING_DAY_END };
    const all = (await listWaitingActions(pool)).filter(
      ({ canBeApplied }) => canBeApplied || decision === 'dismiss',
    );
    for (const number of numbers === 'all' ? all.map((each) => each.number) : numbers) {
      try {
        await decideLostAction(pool, { number, decision, ...author }, parts);
        say(`${number}: ${done}`);
      } catch (error) {
        if (!(error instanceof LostActionRefusedError)) throw error;
        console.error(printable(`${number}: not ${done}: ${error.message}`));
        process.exitCode = 1;
      }
    }
    say(`lost actions still waiting: ${(await listWaitingActions(pool)).length}`);
  });
}
