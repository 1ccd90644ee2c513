import { Option, type Command } from 'commander';
import { loadTemporalConfig } from '../config/config';
import { decimalField, timestampField } from '../contracts/fields';
import {
  DIFFERENCE_DECISIONS,
  POSITION_CAUSES,
  type DifferenceBody,
  type ProposalBody,
} from '../contracts/differences';
import type { Once } from '../db/once';
import { decideOnce } from '../db/reconciliation/decide-once';
import { listDifferences, type DifferenceCommand } from '../db/reconciliation/differences';
import { recheckDifferences } from '../db/reconciliation/compare-statements';
import { shownIdOf } from '../domain/content-matching';
import { FIELD_NOUNS, listDifferingFields } from '../domain/trade-differences';
import { createLogger } from '../platform/logger';
import { guardCommand } from '../services/shared/installation-pin';
import { connectExecutionDelivery } from '../services/shared/order-workflows';
import { withTemporal } from '../services/shared/temporal-client';
import { temporalServer } from '../services/shared/temporal-server';
import { allPages, jsonOption, printList, printOne, tableOption, type ReadOptions } from './output';
import { dryRunOption } from './dry-runs';
import { keyed, keyOption } from './retries';
import { databaseUrlOption, operatorOption, parseField, printNotes, reasonOption, withPool } from './shared';
import { addStatementCommands, addStatementListCommands } from './statement-files';

const PAGE_DIFFERENCES = 1_000;

interface DecisionOptions extends Omit<DifferenceCommand, 'id' | 'decision' | 'order'>, ReadOptions {
  readonly account?: string;
  readonly order?: string;
}

/** `tekil reconcile` */
export function registerReconcile(program: Command): void {
  const group = program.command('reconcile');
  addStatementCommands(group);
  addStatementListCommands(group);
  group
    .command('list')
    .description('list the open breaks (differences)')
    .option('--all', 'include those that are settled or accepted')
    .addOption(databaseUrlOption())
    .addOption(tableOption())
    .addOption(jsonOption())
    .action(({ databaseUrl, all, json, table }: ReadOptions & { readonly all?: true }) =>
      withPool('reconcile', databaseUrl, async (pool) => {
        await recheckDifferences(pool);
        const rows = allPages((last?: DifferenceBody) =>
          listDifferences(pool, { closed: all === true, beforeId: last?.id, limit: PAGE_DIFFERENCES }),
        );
        await printList({ json, table }, rows, describeDifference, cellsOfDifference);
      }),
    );
  for (const decision of DIFFERENCE_DECISIONS) {
    const effect =
      decision === 'adopt'
        ? 'book the trade, position or amount as the statement shows it'
        : 'close the break without a change';
    group
      .command(decision)
      .description(`${effect}; four-eyes approval: a second person has to run the same command`)
      .argument('<id>', 'id from the list')
      .addOption(reasonOption())
      .addOption(operatorOption())
      .addOption(databaseUrlOption())
      .addOption(
        new Option('--kind <kind>', 'why a position differs (default: OTHER)').choices(POSITION_CAUSES),
      )
      .addOption(
        new Option('--price <price>', 'booking price for a position break').argParser(
          parseField(decimalField),
        ),
      )
      .addOption(
        new Option(
          '--proposed-at <time>',
          'the time of the proposal that you approve; refused if it was replaced',
        ).argParser(parseField(timestampField)),
      )
      .option('--also-booked-as <source>', 'adopt the trade although one like it is booked under this source')
      .option('--account <accountId>', 'the account of --order')
      .option(
        '--order <clientOrderId>',
        'the order of a trade for which the statement names none, or a wrong one',
      )
      .addOption(jsonOption())
      .addOption(keyOption())
      .addOption(dryRunOption())
      .action(
        keyed((id: string, { databaseUrl, json, account, order, ...command }: DecisionOptions, once: Once) =>
          decide({ databaseUrl, json }, { id, decision, ...command, order: orderOf(account, order) }, once),
        ),
      );
  }
}

function orderOf(
  accountId: string | undefined,
  clientOrderId: string | undefined,
): DifferenceCommand['order'] {
  if (accountId !== undefined && clientOrderId !== undefined) return { accountId, clientOrderId };
  if (accountId === undefined && clientOrderId === undefined) return undefined;
  throw new Error('--account and --order must be given together');
}

async function decide(
  { databaseUrl, json }: ReadOptions,
  command: DifferenceCommand,
  once: Once,
): Promise<void> {
  await withPool('reconcile', databaseUrl, async (pool) => {
    const { difference, adopted, notes } = await decideOnce(pool, once, command, () =>
      checkTemporalSettings(databaseUrl),
    );
    printOne({ json }, difference, describeDifference);
    printNotes(notes);
    if (adopted === undefined) return;
    const config = loadTemporalConfig();
    await withTemporal({ ...config, databaseUrl }, createLogger('reconcile', 'warn'), async (client) => {
      await connectExecutionDelivery(config, client, pool).deliver(adopted);
    });
  });
}

/** Only the approval of a trade needs Temporal. @throws if a setting, the file with the keys or the pin would prevent the delivery */
async function checkTemporalSettings(databaseUrl: string): Promise<void> {
  const config = loadTemporalConfig();
  temporalServer(config);
  await guardCommand(config, databaseUrl);
}

function describeDifference(difference: DifferenceBody): string {
  const { id, kind, theirs, ours, state, ...subject } = cellsOfDifference(difference);
  const names = Object.values(subject).filter((part) => part !== null);
  return `${id}  ${kind}  ${names.join(' ')}  theirs: ${theirs}, ours: ${ours}  [${state}]`;
}

function cellsOfDifference(difference: DifferenceBody) {
  const { id, kind, source, executionId, accountId, clientOrderId, symbol, theirs, ours } = difference;
  const { proposal, decision, settledAt, money } = difference;
  const fixed = listDifferingFields(difference).filter((field) =>
    ['accountId', 'clientOrderId', 'symbol'].includes(field),
  );
  const sideOf = (trade: DifferenceBody['ours']): string =>
    trade === null
      ? 'nothing'
      : money != null
        ? trade.quantity
        : [trade.side, trade.quantity, trade.busted === true ? 'busted' : trade.price].join(' ') +
          fixed.map((field) => ` ${FIELD_NOUNS[field]} ${trade[field]}`).join('') +
          (trade.source === undefined ? '' : ` (booked under ${trade.source})`);
  const state =
    settledAt !== null
      ? `settled at ${settledAt}`
      : decision !== null
        ? `${decision.decision} by ${decision.by} and ${decision.consentBy}: ${decision.reason}`
        : proposal !== null
          ? describeProposal(proposal)
          : `open since ${difference.foundAt}`;
  const subject = {
    source,
    subject: executionId === null ? describeMoney(money) : shownIdOf(executionId),
    account: accountId ?? (kind === 'POSITION' ? 'all clients' : null),
    order: clientOrderId,
    symbol,
  };
  return { id, kind, ...subject, theirs: sideOf(theirs), ours: sideOf(ours), state };
}

function describeProposal({ by, decision, kind, price, reason, at }: ProposalBody): string {
  const terms = `${kind === undefined ? '' : ` as ${kind}`}${price === undefined ? '' : ` at ${price}`}`;
  return `${by} proposes to ${decision} it${terms}: ${reason}; proposed at ${at}`;
}

function describeMoney(money: DifferenceBody['money']): string | null {
  if (money == null) return null;
  const { kind, executionId, movementId, from } = money;
  return `${kind} ${from === undefined ? (executionId ?? movementId ?? '') : `of the day from ${from}`}`.trim();
}
