import { randomUUID } from 'node:crypto';
import type { Command } from 'commander';
import { describeMassCancel, describeProgress, massCancelIdField } from '../contracts/mass-cancels';
import { orderResource } from '../contracts/order-api';
import type { Sender } from '../contracts/order-messages';
import type { OpenOrderScope } from '../contracts/trading';
import type { Author } from '../db/audit-log';
import type { Once } from '../db/once';
import { recordCancels } from '../db/orders/cancels';
import { findMassCancelProgress, listMassCancels, sweepMassCancel } from '../db/orders/mass-cancels';
import { cancelAllOrders, cancelOrderAsOperator, withdrawMassCancel } from '../db/orders/order-actions';
import type { Pool } from '../db/pool';
import { isCancellable } from '../domain/old-reports';
import { pollUntil } from '../platform/repeat';
import { requireNamedOrder } from './named-order';
import {
  cellsIn,
  jsonOption,
  printList,
  printOne,
  printProgress,
  tableOption,
  type OutputOptions,
  type ReadOptions,
} from './output';
import {
  accountOption,
  databaseUrlOption,
  operatorOption,
  parseField,
  printNotes,
  reasonOption,
  withPool,
} from './shared';

/** These commands only need PostgreSQL. order-api and order-worker publish what they record. */

/** Longer than all rounds of a mass cancel. */
const MASS_CANCEL_WAIT = { timeoutMs: 7_200_000, intervalMs: 500 };

const LIST_COLUMNS = [
  ...['massCancelId', 'accountId', 'symbol', 'venue', 'requested', 'confirmed', 'stillOpen', 'requestedAt'],
  ...['keepReducing', 'untilResumed', 'acceptedBefore', 'endedAt', 'withdrawnBy'],
];

interface CancelOptions extends ReadOptions, Author {
  readonly account?: string;
}

/** `tekil order cancel` */
export function addOrderCancel(group: Command): void {
  group
    .command('cancel')
    .description('ask the venue to cancel an order; exits with 1 if it has ended otherwise')
    .argument('<client-order-id>')
    .addOption(accountOption('needed if several accounts have used this id'))
    .requiredOption('--reason <text>', 'why; the audit log shows it')
    .addOption(operatorOption())
    .addOption(databaseUrlOption())
    .addOption(jsonOption())
    .action((clientOrderId: string, options: CancelOptions) =>
      withPool('order', options.databaseUrl, (pool) => cancelOne(pool, clientOrderId, options)),
    );
}

async function cancelOne(pool: Pool, clientOrderId: string, options: CancelOptions): Promise<void> {
  const { account, by, reason } = options;
  const before = await requireNamedOrder(pool, clientOrderId, account);
  await cancelOrderAsOperator(pool, before, { by, reason }, () =>
    recordCancels(pool, [before.id], { sentBy: commandLine() }),
  );
  const order = await requireNamedOrder(pool, clientOrderId, before.accountId);
  const { accountId, status } = order;
  if (!isCancellable(order) && status !== 'CANCELLED')
    throw new Error(`the order can no longer be cancelled: it is ${status}`);
  const request =
    before.cancelRequestedAt === null || order.cancelAttempt > before.cancelAttempt
      ? 'cancel requested'
      : 'a cancel is pending already';
  const state = isCancellable(order) ? `${request}; it is ${status} until the venue confirms` : status;
  printOne(options, orderResource(order), () => `${accountId} ${clientOrderId}: ${state}`);
}

/** Stores the request and shows its progress until it has ended. It goes on if this command is interrupted. */
export async function cancelAll(
  pool: Pool,
  scope: OpenOrderScope,
  { json, ...author }: Author & OutputOptions,
  once: Once,
): Promise<void> {
  const { request, notes } = await cancelAllOrders(pool, scope, author, commandLine(), once);
  printNotes(notes);
  if (once.replayed?.wasLost === true) throw new Error('a restore has lost the progress of this request');
  // By the time of a retry, the request may have ended. If not, a background task sweeps for it.
  if (once.replayed === undefined) await sweepMassCancel(pool, request);
  printProgress({ json }, 'cancelling; this goes on if the command is interrupted');
  let shown = '';
  const progress = await pollUntil(async () => {
    const latest = await findMassCancelProgress(pool, request.id);
    const line = describeProgress(latest);
    if (line !== shown) console.error(line);
    shown = line;
    return latest.endedAt === undefined ? undefined : latest;
  }, MASS_CANCEL_WAIT);
  if (progress === undefined) throw new Error('the request has not ended; is an order-worker running?');
  const { requested, stillOpen, withdrawnBy } = progress;
  if (withdrawnBy !== undefined) printNotes([describeMassCancel(progress)]);
  printOne({ json }, progress, () => `requested cancels: ${requested}, open orders: ${stillOpen}`);
  if (stillOpen > 0) process.exitCode = 1;
}

/** `tekil trading list-cancel-all|withdraw-cancel-all` */
export function addMassCancelCommands(group: Command): void {
  group
    .command('list-cancel-all')
    .description('show the progress of each cancel-all that is running or has ended within a minute')
    .addOption(databaseUrlOption())
    .addOption(tableOption())
    .addOption(jsonOption())
    .action(({ databaseUrl, json, table }: ReadOptions) =>
      withPool('trading', databaseUrl, async (pool) => {
        await printList(
          { json, table },
          await listMassCancels(pool),
          describeMassCancel,
          cellsIn(LIST_COLUMNS),
        );
      }),
    );
  group
    .command('withdraw-cancel-all')
    .description('end a running cancel-all; the cancels that it has requested stay')
    .argument('<number>', 'as list-cancel-all shows it', parseField(massCancelIdField))
    .addOption(reasonOption())
    .addOption(operatorOption())
    .addOption(databaseUrlOption())
    .addOption(jsonOption())
    .action((id: string, { databaseUrl, json, by, reason }: ReadOptions & Author) =>
      withPool('trading', databaseUrl, async (pool) => {
        const request = await withdrawMassCancel(pool, id, { by, reason });
        if (request === undefined) throw new Error(`there is no cancel-all ${id}`);
        printOne({ json }, request, describeMassCancel);
      }),
    );
}

/** The sender of what a command records. */
export function commandLine(): Sender {
  return { keyId: 'cli', requestId: randomUUID() };
}
