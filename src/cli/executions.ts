import { Option, type Command } from 'commander';
import { loadTemporalConfig } from '../config/config';
import {
  SET_ASIDE_REASONS,
  type DecisionBody,
  type OperatorDecision,
  type SetAsideBody,
  type SetAsideReason,
} from '../contracts/operator-api';
import { decideWithNotes } from '../db/executions/judge-decision';
import type { Decided, DecisionCommand } from '../db/executions/operator-decisions';
import { findSetAside, listSetAside } from '../db/executions/set-aside-events';
import { noteUnknownNames } from '../db/known-names';
import type { Once } from '../db/once';
import { readPayload } from '../kafka/parse-execution';
import { createLogger } from '../platform/logger';
import { connectExecutionDelivery } from '../services/shared/order-workflows';
import { withTemporal } from '../services/shared/temporal-client';
import { dryRunOption, withDryRun } from './dry-runs';
import {
  jsonOption,
  printNewest,
  printOne,
  tableOption,
  type OutputOptions,
  type ReadOptions,
} from './output';
import { databaseUrlOption, operatorOption, printNotes, reasonOption, withPool } from './shared';
import type { Cells } from './table';
import { registerTryDecoder } from './try-decoder';
import { limitOption } from './typed-values';

interface ListOptions extends ReadOptions {
  readonly kind?: SetAsideReason;
  readonly account?: string;
  readonly order?: string;
  readonly source?: string;
  readonly all?: boolean;
  readonly limit: number;
}

interface DecisionOptions extends ReadOptions {
  readonly reason: string;
  readonly by: string;
  readonly account?: string;
  readonly order?: string;
}

/** `tekil executions list|show|replay|adopt|discard|try-decoder` */
export function registerExecutions(program: Command): void {
  const group = program.command('executions');
  group
    .command('list')
    .description('list executions that need a decision, newest first')
    .addOption(new Option('--kind <kind>', 'only this kind').choices(SET_ASIDE_REASONS))
    .option('--account <account-id>', 'only executions for this account')
    .option('--order <client-order-id>', 'only executions for this order')
    .option('--source <source>', 'only executions from this source')
    .option('--all', 'include executions that already have a decision')
    .addOption(limitOption())
    .addOption(databaseUrlOption())
    .addOption(tableOption())
    .addOption(jsonOption())
    .action(list);
  group
    .command('show')
    .description('print one execution with all details, as JSON')
    .argument('<id>', 'id from the list, such as q12 or p7')
    .addOption(databaseUrlOption())
    .addOption(jsonOption())
    .action((id: string, { databaseUrl }: { readonly databaseUrl: string }) =>
      withPool('executions', databaseUrl, async (pool) => {
        const event = await findSetAside(pool, id);
        if (event === undefined) throw new Error(`there is no execution ${id}`);
        printOne({ json: true }, event, () => []);
      }),
    );
  addDecision(group, 'replay', 'apply a quarantined execution after its cause was fixed');
  addDecision(group, 'adopt', 'apply a parked execution to its order or to another one')
    .option('--account <account-id>', 'account of the other order')
    .option('--order <client-order-id>', 'client order id of the other order');
  addDecision(group, 'discard', 'never apply an execution; duplicates of it are ignored as well');
  registerTryDecoder(group);
}

async function list(options: ListOptions): Promise<void> {
  const { databaseUrl, kind: reason, account: accountId, order: clientOrderId, source, all, limit } = options;
  await withPool('executions', databaseUrl, async (pool) => {
    printNotes(await noteUnknownNames(pool, { accountId }));
    const rows = await listSetAside(pool, {
      ...{ reason, accountId, clientOrderId, source },
      decided: all === true,
      limit: limit + 1,
    });
    await printNewest(options, rows, describeExecution, cellsOfExecution);
  });
}

function describeExecution(event: SetAsideBody): string {
  const columns = [
    event.id,
    event.reason,
    event.setAsideAt,
    `${event.source ?? '-'} ${event.type ?? '-'} ${event.executionId ?? '-'}`,
    `${event.accountId ?? '-'}/${event.clientOrderId ?? '-'}`,
    event.detail,
    event.timesSeen > 1 ? `seen ${event.timesSeen} times` : '',
    event.decision === null ? '' : describeDecision(event.decision),
  ];
  return columns.filter((column) => column !== '').join('  ');
}

function cellsOfExecution(event: SetAsideBody): Cells {
  return {
    id: event.id,
    kind: event.reason,
    since: event.setAsideAt,
    source: event.source,
    type: event.type,
    execution: event.executionId,
    account: event.accountId,
    order: event.clientOrderId,
    seen: event.timesSeen,
    detail: event.detail,
    decision: event.decision && describeDecision(event.decision),
  };
}

function describeDecision({ decision, outcome, decidedBy, decidedAt, reason }: DecisionBody): string {
  return `[${decision} by ${decidedBy} at ${decidedAt}: ${outcome}; ${reason}]`;
}

function addDecision(group: Command, decision: OperatorDecision, description: string): Command {
  return group
    .command(decision)
    .description(description)
    .argument('<id>', 'id from the list, such as q12 or p7')
    .addOption(reasonOption())
    .addOption(operatorOption())
    .addOption(databaseUrlOption())
    .addOption(jsonOption())
    .addOption(dryRunOption())
    .action(
      withDryRun((eventId: string, options: DecisionOptions, once: Once) =>
        carryOut(commandFrom(eventId, decision, options), options, once),
      ),
    );
}

function commandFrom(
  eventId: string,
  decision: OperatorDecision,
  { reason, by, account, order }: DecisionOptions,
): DecisionCommand {
  const command = { eventId, decision, reason, decidedBy: by };
  if (account === undefined && order === undefined) return command;
  if (account === undefined || order === undefined) {
    throw new Error('--account and --order must be used together');
  }
  return { ...command, order: { accountId: account, clientOrderId: order } };
}

async function carryOut(
  command: DecisionCommand,
  { databaseUrl, json }: ReadOptions,
  once: Once,
): Promise<void> {
  await withPool('executions', databaseUrl, async (pool) => {
    const decide = () => once.run(pool, (connection) => decideWithNotes(connection, command, readPayload));
    if (command.decision === 'discard' || once.isDryRun) {
      report({ json }, command, await decide());
      return;
    }
    // Connect first: without Temporal the order's workflow could not be informed of the decision.
    const config = loadTemporalConfig();
    await withTemporal({ ...config, databaseUrl }, createLogger('executions', 'warn'), async (client) => {
      const decided = await decide();
      report({ json }, command, decided);
      printNotes(decided.notes);
      if (decided.forRun === undefined) return;
      await connectExecutionDelivery(config, client, pool).deliver(decided.forRun);
    });
  });
}

function report(
  options: OutputOptions,
  { eventId }: DecisionCommand,
  { decision: made, repeated }: Decided,
): void {
  const before = repeated ? 'already decided: ' : '';
  printOne(
    options,
    { id: eventId, ...made, repeated },
    () =>
      `${before}${made.decision} ${eventId}: ${made.outcome}, decided by ${made.decidedBy} at ${made.decidedAt}`,
  );
}
