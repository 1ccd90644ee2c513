import { Option, type Command } from 'commander';
import { adjustmentRequestBody, type AdjustmentBody } from '../contracts/adjustments';
import { fieldFaults } from '../contracts/fields';
import { decideAdjustment, listAdjustments, proposeAdjustment } from '../db/positions/adjustments';
import type { Pool } from '../db/pool';
import { ADJUSTMENT_KINDS } from '../domain/adjustment';
import {
  accountOption,
  databaseUrlOption,
  operatorOption,
  printable,
  printNotes,
  reasonOption,
  withPool,
  type ActionOptions,
} from './shared';

const PAGE_ROWS = 1_000;

interface AdjustOptions extends Readonly<Record<string, string>> {
  readonly databaseUrl: string;
  readonly by: string;
}

/** `tekil positions adjust|adjustments|book|discard` */
export function addAdjustmentCommands(positions: Command): void {
  positions
    .command('adjust')
    .description('propose to change a position without a trade; a second person has to book it')
    .requiredOption('--id <id>', 'chosen by you, so that it is entered only once')
    .addOption(accountOption('account of the position').makeOptionMandatory())
    .requiredOption('--symbol <symbol>', 'symbol of the position')
    .addOption(new Option('--kind <kind>').choices(ADJUSTMENT_KINDS).makeOptionMandatory())
    .option('--quantity <quantity>', 'what is added; negative if something is taken away')
    .option('--price <price>', 'at which it counts; without one, at the average price and without profit')
    .option('--ratio <new:old>', 'of a split, e.g. 2:1')
    .option('--lot-size <quantity>', 'after a split, only whole lots stay')
    .option('--new-symbol <symbol>', 'after a renaming')
    .option(
      '--source <source>',
      'whose statements contain it; without one, those of all sources of the venue main',
    )
    .option('--at <time>', 'when it takes effect, e.g. 2026-03-14T00:00:00Z')
    .addOption(reasonOption())
    .addOption(operatorOption())
    .addOption(databaseUrlOption())
    .action(({ databaseUrl, by, account, ...options }: AdjustOptions) => {
      const request = adjustmentRequestBody.safeParse({ ...options, accountId: account });
      if (!request.success) {
        const faults = fieldFaults(request.error).map(({ field, message }) => `${field} ${message}`);
        throw new Error(faults.join('\n'));
      }
      return withPool('positions', databaseUrl, async (pool) => {
        const proposed = await proposeAdjustment(pool, request.data, by);
        print(proposed);
        printNotes(proposed.notes);
      });
    });
  positions
    .command('adjustments')
    .description('list the proposed adjustments')
    .option('--all', 'include those that are booked or discarded')
    .addOption(databaseUrlOption())
    .action(({ databaseUrl, all }: { readonly databaseUrl: string; readonly all?: true }) =>
      withPool('positions', databaseUrl, (pool) => printAll(pool, all !== true)),
    );
  addDecision(positions, 'book', true, 'change the position as somebody else has proposed');
  addDecision(positions, 'discard', false, 'discard a proposed adjustment');
}

function addDecision(positions: Command, name: string, isBooked: boolean, description: string): void {
  positions
    .command(name)
    .description(description)
    .argument('<id>', 'id of the adjustment')
    .addOption(reasonOption())
    .addOption(operatorOption())
    .addOption(databaseUrlOption())
    .action((id: string, { databaseUrl, by, reason }: ActionOptions) =>
      withPool('positions', databaseUrl, async (pool) => {
        print(await decideAdjustment(pool, { id, isBooked, reason, by }));
      }),
    );
}

async function printAll(pool: Pool, isOpen: boolean): Promise<void> {
  let page: AdjustmentBody[] = [];
  do {
    page = await listAdjustments(pool, { isOpen, before: page.at(-1), limit: PAGE_ROWS });
    page.forEach(print);
  } while (page.length === PAGE_ROWS);
}

function print(adjustment: AdjustmentBody): void {
  const { id, accountId, symbol, kind, proposedBy, reason, decision } = adjustment;
  const { quantity, price, ratio, lotSize, newSymbol, source, at } = adjustment;
  const terms = Object.entries({ quantity, price, ratio, lotSize, newSymbol, source, at })
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name} ${value}`);
  const state =
    decision === null
      ? `${proposedBy} proposes it: ${reason}`
      : `${decision.isBooked ? 'booked' : 'discarded'} by ${decision.by}, proposed by ${proposedBy}: ${reason}`;
  console.log(printable(`${id}  ${accountId} ${symbol}  ${kind}  ${terms.join(', ')}  [${state}]`));
}
