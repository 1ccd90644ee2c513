import { Option, type Command } from 'commander';
import { symbolField } from '../contracts/fields';
import { groupOutline, type GroupBody, type GroupOutline } from '../contracts/order-groups';
import type { Author } from '../db/audit-log';
import { noteUnknownNames, refuseMisspeltNames } from '../db/known-names';
import { cancelGroup } from '../db/order-groups/cancel-group';
import { describeGroup, listGroups, type GroupRow } from '../db/order-groups/groups';
import type { Pool } from '../db/pool';
import {
  GROUP_STATUSES,
  groupSummary,
  LIVE_GROUP_STATUSES,
  type GroupStatus,
} from '../domain/order-groups/group';
import { commandLine } from './cancels';
import { describeFilled, describeTerms } from './order-show';
import { jsonOption, printNewest, printOne, tableOption, type ReadOptions } from './output';
import { accountOption, databaseUrlOption, operatorOption, parseField, printNotes, withPool } from './shared';
import type { Cells } from './table';
import { limitOption } from './typed-values';

interface GroupOptions extends ReadOptions {
  readonly account?: string;
}

interface ListOptions extends GroupOptions {
  readonly symbol?: string;
  readonly status?: GroupStatus | 'open';
  readonly limit: number;
}

/** `tekil group list|show|cancel` */
export function registerGroup(program: Command): void {
  const group = program.command('group');
  group
    .command('list')
    .description('list order groups, newest first')
    .addOption(accountOption('only this account'))
    .option('--symbol <symbol>', 'only this symbol', parseField(symbolField))
    .addOption(new Option('--status <status>', 'only this status').choices(['open', ...GROUP_STATUSES]))
    .addOption(limitOption())
    .addOption(databaseUrlOption())
    .addOption(tableOption())
    .addOption(jsonOption())
    .action((options: ListOptions) => withPool('group', options.databaseUrl, (pool) => list(pool, options)));
  const addNamed = (name: string, description: string): Command =>
    group
      .command(name)
      .description(description)
      .argument('<group-id>')
      .addOption(accountOption('needed if several accounts have used this id'))
      .addOption(databaseUrlOption())
      .addOption(jsonOption());
  addNamed('show', 'print a group with its orders').action((groupId: string, options: GroupOptions) =>
    withPool('group', options.databaseUrl, (pool) => show(pool, groupId, options)),
  );
  addNamed('cancel', 'cancel a group and its open orders; its position stays, without exits')
    .requiredOption('--reason <text>', 'why; the audit log shows it')
    .addOption(operatorOption())
    .action((groupId: string, options: GroupOptions & Author) =>
      withPool('group', options.databaseUrl, (pool) => cancel(pool, groupId, options)),
    );
}

async function list(
  pool: Pool,
  { json, table = process.stdout.isTTY, account: accountId, symbol, status, limit }: ListOptions,
): Promise<void> {
  printNotes(await refuseMisspeltNames(pool, { accountId, symbol }));
  const statuses = status === 'open' ? LIVE_GROUP_STATUSES : status && [status];
  const rows = await listGroups(pool, { accountId, symbol, statuses, limit: limit + 1 });
  await printNewest(
    { json, table, limit },
    rows.map(groupOutline),
    (group) => lineOf(cellsOf(group)),
    cellsOf,
  );
}

async function show(pool: Pool, groupId: string, options: GroupOptions): Promise<void> {
  const group = await requireNamedGroup(pool, groupId, options.account);
  printOne(options, await describeGroup(pool, group), linesOf);
}

async function cancel(pool: Pool, groupId: string, options: GroupOptions & Author): Promise<void> {
  const { account, by, reason } = options;
  const { request, progress } = await requireNamedGroup(pool, groupId, account);
  if (!(await cancelGroup(pool, request, commandLine(), { by, reason })))
    throw new Error(`the group can no longer be cancelled: it is ${progress.status}`);
  await show(pool, groupId, { ...options, account: request.accountId });
}

async function requireNamedGroup(
  pool: Pool,
  groupId: string,
  accountId: string | undefined,
): Promise<GroupRow> {
  printNotes(await noteUnknownNames(pool, { accountId }));
  const [group, another] = await listGroups(pool, { groupId, accountId, limit: 2 });
  if (group === undefined) throw new Error(`there is no order group ${groupId}`);
  if (another !== undefined) throw new Error('several accounts have used this id; add --account');
  return group;
}

function cellsOf(group: GroupOutline): Cells {
  const { status, cancelRequestedAt } = group;
  return {
    received: group.acceptedAt,
    account: group.accountId,
    group: group.groupId,
    terms: groupSummary(group),
    status:
      cancelRequestedAt === undefined || status === 'CANCELLED' ? status : `${status}, cancel requested`,
    filled: group.filledQuantity,
    open: group.openQuantity,
    protected: group.stopLoss === undefined ? undefined : group.protectedQuantity,
    attention: group.attention,
  };
}

const UNLABELLED = new Set(['received', 'account', 'group', 'terms', 'status']);

function lineOf(cells: Cells): string {
  return Object.entries(cells)
    .flatMap(([name, value]) =>
      typeof value === 'string' ? [UNLABELLED.has(name) ? value : `${name} ${value}`] : [],
    )
    .join('  ');
}

function linesOf(group: GroupBody): string[] {
  return [
    lineOf(cellsOf(group)),
    ...(group.nextStep === undefined ? [] : [`next step: ${group.nextStep}`]),
    ...group.orders.map((order) => {
      const outcome = order.refusalCode ?? `filled ${describeFilled(order)}`;
      return `  ${[order.clientOrderId, describeTerms(order), order.status, outcome].join('  ')}`;
    }),
  ];
}
