import { Option, type Command } from 'commander';
import { adjustmentRequestBody, type AdjustmentBody } from '../contracts/adjustments';
import { fieldFaults } from '../contracts/fields';
import { listAdjustments, proposeAdjustment } from '../db/positions/adjustments';
import type { Once } from '../db/once';
import { decideJudgedAdjustment } from '../db/positions/judge-adjustment';
import { ADJUSTMENT_KINDS } from '../domain/adjustment';
import { dryRunOption, withDryRun } from './dry-runs';
import { allPages, jsonOption, printList, printOne, tableOption, type ReadOptions } from './output';
import {
  accountOption,
  allowCloseOutOption,
  databaseUrlOption,
  operatorOption,
  printNotes,
  reasonOption,
  withPool,
  type ActionOptions,
} from './shared';
import { expandAmount, timeOption } from './typed-values';

const PAGE_ROWS = 1_000;

interface AdjustOptions extends ReadOptions {
  readonly by: string;
  readonly account: string;
}

/** `tekil positions adjust|adjustments|book|discard` */
export function addAdjustmentCommands(positions: Command): void {
  positions
    .command('adjust')
    .description('propose a position adjustment; it needs four-eyes approval with "book"')
    .requiredOption('--id <id>', 'chosen by you, so that it is entered only once')
    .addOption(accountOption('account of the position').makeOptionMandatory())
    .requiredOption('--symbol <symbol>', 'symbol of the position')
    .addOption(new Option('--kind <kind>').choices(ADJUSTMENT_KINDS).makeOptionMandatory())
    .option('--quantity <quantity>', 'quantity to add, e.g. 10k; negative to remove', expandAmount)
    .option('--price <price>', 'booking price; default: the average price, without P&L')
    .option('--ratio <new:old>', 'of a split, e.g. 2:1')
    .option('--lot-size <quantity>', 'after a split, only whole lots stay')
    .option('--new-symbol <symbol>', 'after a symbol change')
    .option(
      '--source <source>',
      'whose statements contain it; without one, those of all sources of the venue main',
    )
    .addOption(timeOption('--at <time>', 'when it takes effect'))
    .addOption(reasonOption())
    .addOption(operatorOption())
    .addOption(databaseUrlOption())
    .addOption(jsonOption())
    .action(({ databaseUrl, json, by, account, ...options }: AdjustOptions) => {
      const request = adjustmentRequestBody.safeParse({ ...options, accountId: account });
      if (!request.success) {
        const faults = fieldFaults(request.error).map(({ field, message }) => `${field} ${message}`);
        throw new Error(faults.join('\n'));
      }
      return withPool('positions', databaseUrl, async (pool) => {
        const { notes, ...proposed } = await proposeAdjustment(pool, request.data, by);
        printOne({ json }, proposed, describeAdjustment);
        printNotes(notes);
      });
    });
  positions
    .command('adjustments')
    .description('list the proposed adjustments')
    .option('--all', 'include those that are booked or discarded')
    .addOption(databaseUrlOption())
    .addOption(tableOption())
    .addOption(jsonOption())
    .action(({ databaseUrl, all, json, table }: ReadOptions & { readonly all?: true }) =>
      withPool('positions', databaseUrl, (pool) => {
        const rows = allPages((before?: AdjustmentBody) =>
          listAdjustments(pool, { isOpen: all !== true, before, limit: PAGE_ROWS }),
        );
        return printList({ json, table }, rows, describeAdjustment, cellsOfAdjustment);
      }),
    );
  addDecision(positions, 'book', true, 'approve and book an adjustment that somebody else has proposed')
    .addOption(allowCloseOutOption())
    .addOption(dryRunOption());
  addDecision(positions, 'discard', false, 'discard a proposed adjustment');
}

function addDecision(positions: Command, name: string, isBooked: boolean, description: string): Command {
  return positions
    .command(name)
    .description(description)
    .argument('<id>', 'id of the adjustment')
    .addOption(reasonOption())
    .addOption(operatorOption())
    .addOption(databaseUrlOption())
    .addOption(jsonOption())
    .action(
      withDryRun((id: string, { databaseUrl, json, ...decision }: ActionOptions, once: Once) =>
        withPool('positions', databaseUrl, async (pool) => {
          const { notes, ...decided } = await once.run(pool, (connection) =>
            decideJudgedAdjustment(connection, { ...decision, id, isBooked }),
          );
          printOne({ json }, decided, describeAdjustment);
          printNotes(notes);
        }),
      ),
    );
}

function describeAdjustment(adjustment: AdjustmentBody): string {
  const { id, account, symbol, kind, terms, state } = cellsOfAdjustment(adjustment);
  return `${id}  ${account} ${symbol}  ${kind}  ${terms}  [${state}]`;
}

function cellsOfAdjustment(adjustment: AdjustmentBody) {
  const { id, accountId, symbol, kind, proposedBy, reason, decision } = adjustment;
  const { quantity, price, ratio, lotSize, newSymbol, source, at } = adjustment;
  const terms = Object.entries({ quantity, price, ratio, lotSize, newSymbol, source, at })
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name} ${value}`);
  const state =
    decision === null
      ? `${proposedBy} proposes it: ${reason}`
      : `${decision.isBooked ? 'booked' : 'discarded'} by ${decision.by}, proposed by ${proposedBy}: ${reason}`;
  return { id, account: accountId, symbol, kind, terms: terms.join(', '), state };
}
