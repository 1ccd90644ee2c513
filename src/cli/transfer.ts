import { InvalidArgumentError, Option, type Command } from 'commander';
import { fieldFaults } from '../contracts/fields';
import { transferRequestBody, type TransferBody, type TransferRequest } from '../contracts/transfers';
import { transferMoney, type TransferOutcome } from '../db/money/transfers';
import { TRANSFER_KINDS } from '../domain/money';
import { jsonOption, printOne, type OutputOptions } from './output';
import {
  accountOption,
  databaseUrlOption,
  flagOf,
  operatorOption,
  printNotes,
  reasonOption,
  withPool,
  type ActionOptions,
} from './shared';
import { expandAmount } from './typed-values';

/** Every error exits with 1, also one after which the outcome is unknown. */
const EXIT_REFUSED = 2;
const DEFAULT_WAIT_SECONDS = 30;

const NOT_FINAL = {
  pending: 'order-worker has not published it to Kafka yet',
  unknown: 'the database has restarted, and order-worker has not compared it with Kafka yet',
  incomplete: 'the database has lost data, and "tekil recover" has to finish first',
} as const;

interface TransferOptions extends ActionOptions {
  readonly account: string;
  readonly toAccount?: string;
  readonly waitSeconds: number;
}

/** `tekil transfer` */
export function registerTransfer(program: Command): void {
  program
    .command('transfer')
    .description(
      'deposit, withdraw, transfer or correct money; safe to repeat; exits with 2 if it is refused',
    )
    .requiredOption('--transfer-id <id>', 'chosen by you, so that the money moves only once')
    .addOption(new Option('--kind <kind>').choices(TRANSFER_KINDS).makeOptionMandatory())
    .addOption(accountOption('account whose balance changes').makeOptionMandatory())
    .option('--to-account <account-id>', 'account that receives a TRANSFER')
    .requiredOption('--currency <currency>', 'e.g. USD')
    .requiredOption('--amount <amount>', 'above zero; that of a CORRECTION can be negative', expandAmount)
    .option(
      '--wait-seconds <seconds>',
      'how long to wait for the final outcome',
      seconds,
      DEFAULT_WAIT_SECONDS,
    )
    .addOption(reasonOption())
    .addOption(operatorOption())
    .addOption(jsonOption())
    .addOption(databaseUrlOption())
    .action(transfer);
}

async function transfer({
  databaseUrl,
  by,
  json,
  waitSeconds,
  account,
  toAccount,
  ...terms
}: TransferOptions): Promise<void> {
  const { data: request, error } = transferRequestBody.safeParse({
    ...terms,
    accountId: account,
    ...(toAccount === undefined ? {} : { toAccountId: toAccount }),
  });
  if (error !== undefined) {
    const faults = fieldFaults(error).map(({ field, message }) => `${flagOf(field)} ${message}`);
    throw new Error(faults.join('\n'));
  }
  await withPool('transfer', databaseUrl, async (pool) => {
    print(request, await transferMoney(pool, request, by, waitSeconds * 1_000, printNotes), { json });
  });
}

function print(
  { amount, currency }: TransferRequest,
  outcome: TransferOutcome,
  options: OutputOptions,
): void {
  switch (outcome.kind) {
    case 'booked':
      printOne(options, outcome.transfer, describeTransfer);
      if (outcome.replayed) console.error('note: it was booked before, and has not moved money again');
      return;
    case 'refused': {
      const lack = `${amount} ${currency} was required, and ${outcome.available} was available`;
      console.error(`refused: ${outcome.stopped ?? lack}`);
      process.exitCode = EXIT_REFUSED;
      return;
    }
    case 'reused':
      throw new Error(`--transfer-id was already used with another ${outcome.fields.map(flagOf).join(', ')}`);
    case 'unvalued':
      throw new Error(
        `nothing was done: the account's margin can't be calculated without ${outcome.missing}. Run the same command again`,
      );
    case 'pending':
    case 'held': {
      const cause = NOT_FINAL[outcome.kind === 'held' ? outcome.books : outcome.kind];
      throw new Error(
        `the outcome is not known: ${cause}. Run the same command again, with the same --transfer-id`,
      );
    }
  }
}

function describeTransfer({
  transferId,
  kind,
  accountId,
  toAccountId,
  amount,
  currency,
  at,
}: TransferBody): string {
  const accounts = toAccountId === undefined ? accountId : `${accountId} to ${toAccountId}`;
  return `${transferId}  ${kind}  ${accounts}  ${amount} ${currency}  booked ${at}`;
}

function seconds(text: string): number {
  if (/^\d{1,4}$/.test(text)) return Number(text);
  throw new InvalidArgumentError('It must be a whole number from 0 to 9999.');
}
