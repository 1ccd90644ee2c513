import { Option, type Command } from 'commander';
import type { Venue, VenueChange } from '../contracts/venues';
import { UnknownNameError } from '../db/known-names';
import type { Once } from '../db/once';
import { changeVenue, listVenues } from '../db/venues/venues';
import { TRADING_STATES } from '../domain/trading-rules';
import { dryRunOption } from './dry-runs';
import { jsonOption, printList, printOne, tableOption, type ReadOptions } from './output';
import { keyed, keyOption, markLifted } from './retries';
import {
  allowCloseOutOption,
  databaseUrlOption,
  operatorOption,
  printNotes,
  reasonOption,
  withPool,
  type ActionOptions,
} from './shared';
import type { Cells } from './table';

/** `tekil venues show|set` */
export function registerVenues(program: Command): void {
  const group = program.command('venues');
  group
    .command('show')
    .description('show the state, health and open orders of each venue')
    .addOption(databaseUrlOption())
    .addOption(tableOption())
    .addOption(jsonOption())
    .action(({ databaseUrl, json, table }: ReadOptions) =>
      withPool('venues', databaseUrl, async (pool) => {
        await printList({ json, table }, await listVenues(pool), describeVenue, cellsOfVenue);
      }),
    );
  group
    .command('set')
    .description('change which new orders a venue gets; clients see the reason for its state')
    .argument('<venue>', 'main, or a name in VENUES')
    .addOption(new Option('--state <state>', 'which new orders it gets').choices(TRADING_STATES))
    .option('--stop-orders', 'send it the stop orders that instruments allow')
    .option('--no-stop-orders', 'send it no stop orders')
    .addOption(allowCloseOutOption())
    .addOption(dryRunOption())
    .addOption(reasonOption())
    .option('--note <text>', 'an internal note, which no client sees')
    .addOption(operatorOption())
    .addOption(databaseUrlOption())
    .addOption(jsonOption())
    .addOption(keyOption())
    .action(keyed(setVenue));
}

async function setVenue(
  venue: string,
  { databaseUrl, json, by, ...change }: ActionOptions & VenueChange,
  once: Once,
): Promise<void> {
  if ((change.state ?? change.stopOrders) === undefined) {
    throw new Error('nothing was changed: --state, --stop-orders or --no-stop-orders is required');
  }
  await withPool('venues', databaseUrl, async (pool) => {
    try {
      const { notes, ...changed } = await changeVenue(pool, venue, change, by, once);
      printOne({ json }, changed, () => markLifted(describeVenue(changed), notes));
      printNotes(notes);
    } catch (error) {
      if (!(error instanceof UnknownNameError)) throw error;
      throw new Error(`nothing was changed: <venue> ${error.message}`, { cause: error });
    }
  });
}

function describeVenue({
  name,
  state,
  stateReason,
  note,
  health,
  openOrders,
  stopOrders,
  sources,
}: Venue): string {
  const facts = [
    state === 'ACTIVE' ? state : `${state} (${stateReason})`,
    `health ${health}`,
    `open orders ${openOrders}`,
    ...(stopOrders ? [] : ['no stop orders']),
    ...(sources.length === 0 ? [] : [`sources ${sources.join(',')}`]),
    ...(note === null ? [] : [`internal note: ${note}`]),
  ];
  return `${name}:  ${facts.join('  ')}`;
}

function cellsOfVenue({
  name,
  state,
  stateReason,
  health,
  openOrders,
  stopOrders,
  sources,
  note,
}: Venue): Cells {
  const reason = state === 'ACTIVE' ? null : stateReason;
  return { venue: name, state, reason, health, openOrders, stopOrders, sources, internalNote: note };
}
