import { InvalidArgumentError, Option, type Command } from 'commander';
import { chargeRequestBody, type ChargeBody } from '../contracts/charges';
import { transferRequestBody, type TransferBody, type TransferRequest } from '../contracts/transfers';
import { chargeAccount } from '../db/money/charges';
import type { NoDecision } from '../db/money/published-decision';
import { transferMoney, type TransferOutcome } from '../db/money/transfers';
import type { Once } from '../db/once';
import { CHARGE_KINDS, TRANSFER_KINDS } from '../domain/money';
import { describeDoubt } from '../domain/trading-rules';
import { dryRunOption, withDryRun } from './dry-runs';
import { jsonOption, printOne, type OutputOptions } from './output';
import {
  accountOption,
  allowCloseOutOption,
  databaseUrlOption,
  flagOf,
  operatorOption,
  parseFlags,
  printNotes,
  reasonOption,
  withPool,
  type ActionOptions,
} from './shared';
import { expandAmount } from './typed-values';

/** Every error exits with 1, also one after which the outcome is unknown. */
const EXIT_REFUSED = 2;
const DEFAULT_WAIT_SECONDS = 30;
const BOOKED_BEFORE = 'it was booked before, and has not moved money again';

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
  const command = program
    .command('transfer')
    .requiredOption('--transfer-id <id>', 'chosen by you, so that the money moves only once')
    .addOption(new Option('--kind <kind>').choices(TRANSFER_KINDS).makeOptionMandatory())
    .addOption(accountOption('account whose balance changes').makeOptionMandatory())
    .option('--to-account <account-id>', 'account that receives a TRANSFER')
    .requiredOption('--currency <currency>', 'e.g. USD')
    .requiredOption('--amount <amount>', 'above zero; that of a CORRECTION can be negative', expandAmount);
  withSharedOptions(command).action(withDryRun(transfer));
}

/** `tekil charge` */
export function registerCharge(program: Command): void {
  const command = program
    .command('charge')
    .requiredOption('--charge-id <id>', 'chosen by you, so that it is booked only once; the client sees it')
    .addOption(new Option('--kind <kind>').choices(CHARGE_KINDS).makeOptionMandatory())
    .addOption(accountOption('account whose balance changes').makeOptionMandatory())
    .requiredOption('--currency <currency>', 'e.g. USD')
    .option('--debit <amount>', 'what the account pays, even if it lacks the money', expandAmount)
    .option('--credit <amount>', 'what the account receives', expandAmount);
  withSharedOptions(command).action(withDryRun(charge));
}

function withSharedOptions(command: Command): Command {
  return command
    .option(
      '--wait-seconds <seconds>',
      'how long to wait for the final outcome',
      seconds,
      DEFAULT_WAIT_SECONDS,
    )
    .addOption(allowCloseOutOption())
    .addOption(dryRunOption())
    .addOption(reasonOption())
    .addOption(operatorOption())
    .addOption(jsonOption())
    .addOption(databaseUrlOption());
}

async function charge(
  { databaseUrl, by, json, waitSeconds, account, ...terms }: TransferOptions,
  once: Once,
): Promise<void> {
  const request = parseFlags(chargeRequestBody, { ...terms, accountId: account });
  await withPool('charge', databaseUrl, async (pool) => {
    const outcome = await chargeAccount(pool, request, by, waitSeconds * 1_000, {
      onNotes: printNotes,
      once,
    });
    if (outcome.kind !== 'booked') throw errorOf(outcome, '--charge-id');
    printOne({ json }, outcome.charge, describeCharge);
    if (outcome.replayed) printNotes([BOOKED_BEFORE]);
  });
}

async function transfer(
  { databaseUrl, by, json, waitSeconds, account, toAccount, ...terms }: TransferOptions,
  once: Once,
): Promise<void> {
  const request = parseFlags(transferRequestBody, {
    ...terms,
    accountId: account,
    ...(toAccount === undefined ? {} : { toAccountId: toAccount }),
  });
  await withPool('transfer', databaseUrl, async (pool) => {
    print(
      request,
      await transferMoney(pool, request, by, waitSeconds * 1_000, { onNotes: printNotes, once }),
      { json },
    );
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
      if (outcome.replayed) printNotes([BOOKED_BEFORE]);
      return;
    case 'closed':
    case 'refused': {
      const lack = `${amount} ${currency} was required, and ${outcome.available} was available${describeDoubt(outcome.doubtful)}`;
      console.error(`refused: ${outcome.stopped ?? lack}`);
      process.exitCode = EXIT_REFUSED;
      return;
    }
    case 'unvalued':
      throw new Error(
        `nothing was done: the account's margin can't be calculated without ${outcome.missing}. Run the same command again`,
      );
    case 'reused':
    case 'pending':
    case 'held':
      throw errorOf(outcome, '--transfer-id');
  }
}

function errorOf(outcome: NoDecision, idFlag: string): Error {
  if (outcome.kind === 'reused')
    return new Error(`${idFlag} was already used with another ${outcome.fields.map(flagOf).join(', ')}`);
  const cause = NOT_FINAL[outcome.kind === 'held' ? outcome.books : outcome.kind];
  return new Error(`the outcome is not known: ${cause}. Run the same command again, with the same ${idFlag}`);
}

function describeCharge({ chargeId, kind, accountId, debit, credit, currency, at }: ChargeBody): string {
  const amount = debit === undefined ? `credit ${credit}` : `debit ${debit}`;
  return `${chargeId}  ${kind}  ${accountId}  ${amount} ${currency}  booked ${at}`;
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
