import type { Command } from 'commander';
import { accountOpeningBody, type AccountState } from '../contracts/accounts';
import type { Once } from '../db/once';
import { awaitPublication } from '../db/operators/account-state';
import { closeAccount, reopenAccount } from '../db/operators/close-account';
import { openAccount } from '../db/operators/open-account';
import { noteWithoutTerms } from '../db/plans/default-plan';
import { readDayEnd } from './day-end';
import { jsonOption, printOne, type OutputOptions } from './output';
import { keyed, keyOption } from './retries';
import {
  accountOption,
  databaseUrlOption,
  flagOf,
  operatorOption,
  parseFlags,
  printNotes,
  reasonOption,
  withPool,
  type ActionOptions,
} from './shared';

const WAIT_MS = 30_000;

interface Options extends ActionOptions {
  readonly account: string;
}

/** `tekil accounts open|close|reopen` */
export function registerAccountState(group: Command): void {
  const command = (name: string, description: string): Command =>
    group
      .command(name)
      .description(description)
      .addOption(accountOption('the account').makeOptionMandatory())
      .addOption(reasonOption())
      .addOption(operatorOption())
      .addOption(databaseUrlOption())
      .addOption(jsonOption());
  command('open', 'open an account without a key, for which a backend may act; safe to repeat')
    .option('--plan <plan>', 'the plan that the account joins, instead of the default')
    .option('--display-name <name>', 'such as "Acme Trading Ltd"')
    .option('--existing', 'adopt an account that began with a key; it keeps its terms')
    .action(open);
  command('close', 'close an empty account; it takes no new position, deposit or key')
    .addOption(keyOption())
    .action(keyed(close));
  command('reopen', 'let a closed account trade again').addOption(keyOption()).action(keyed(reopen));
}

async function open({ databaseUrl, json, account, by, ...given }: Options): Promise<void> {
  const { reason, ...opening } = parseFlags(accountOpeningBody, { ...given, accountId: account });
  await withPool('accounts', databaseUrl, async (pool) => {
    const outcome = await openAccount(pool, opening, { by, reason }, WAIT_MS);
    if (outcome.kind === 'reused')
      throw new Error(`${account} was already opened, with another ${outcome.fields.map(flagOf).join(', ')}`);
    if (outcome.kind === 'pending') throw notPublished();
    printState({ json }, outcome.account);
    if (outcome.replayed) printNotes(['it was opened before, and nothing has changed now']);
    printNotes(await noteWithoutTerms(pool, account));
  });
}

async function close({ databaseUrl, json, account, ...author }: Options, once: Once): Promise<void> {
  await withPool('accounts', databaseUrl, async (pool) => {
    const calendar = { tradingDayEnd: await readDayEnd(pool) };
    const decision = await closeAccount(pool, account, author, calendar, once);
    printState({ json }, await awaitPublication(pool, decision, WAIT_MS));
  });
}

async function reopen({ databaseUrl, json, account, ...author }: Options, once: Once): Promise<void> {
  await withPool('accounts', databaseUrl, async (pool) => {
    const decision = await reopenAccount(pool, account, author, once);
    printState({ json }, await awaitPublication(pool, decision, WAIT_MS));
  });
}

function printState(options: OutputOptions, published: AccountState | undefined): void {
  if (published === undefined) throw notPublished();
  printOne(options, published, ({ accountId, plan, closedAt }) =>
    [accountId, `plan ${plan ?? 'none'}`, closedAt === null ? 'open' : `closed ${closedAt}`].join('  '),
  );
}

function notPublished(): Error {
  return new Error(
    'the outcome is not final: order-worker has not published it to Kafka yet. Run the same command again',
  );
}
