import type { ApplyExecutionsCommand } from '../../contracts/order-messages';
import { assert } from '../../domain/assert';
import { DependentBookingsError, movesPosition, nextSetLength } from '../../domain/booking-sets';
import { hashExecution, type HashedExecution } from '../../domain/content-hash';
import { isOld } from '../../domain/old-reports';
import type { OrderKey } from '../../domain/order';
import { lockOrderKey } from '../orders/accept-order';
import { lockOrder, lockOrders, updateOrder, type LockedOrder } from '../orders/order-updates';
import type { Pool, PoolClient } from '../pool';
import { bookFills } from '../positions/book-fills';
import { lockExistingPosition, type LockedPosition } from '../positions/positions';
import { withSymbolOfOrder } from '../trading/instrument-names';
import {
  inTransactionAfter,
  runDeferred,
  together,
  type TransactionHooks,
  type TransactionOptions,
} from '../transaction';
import { findWrongOrder } from './contradictions';
import { claimExecutions, type ClaimedExecutions } from './dedup';
import {
  applyToOrder,
  concludeOrder,
  type ApplyExecutionsOutcome,
  type CheckedBatch,
  type ClaimedBatch,
  type OrderEffect,
} from './order-effect';
import { findStillParked, parkExecutions, takeParked } from './parked-executions';
import { withReplacedFills } from './provisional-fills';

interface BookingCommand extends ApplyExecutionsCommand {
  /** True if an operator has decided that the executions belong to this order, whatever their date. */
  readonly isDecided?: boolean;
}

/**
 * Applies executions of a position's orders in a single transaction, with the same result as one command after the other.
 * Duplicates have no effect, and executions that can't be applied are set aside in the same transaction. Safe to retry.
 *
 * Plain fills take six round trips, however many orders there are:
 *
 * 1. begin, and lock the orders
 * 2. insert the dedup rows, and lock the position
 * 3. insert the fills
 * 4. update the commissions and the position
 * 5. update the orders and their timelines, and post the money
 * 6. commit
 *
 * @param commands a set, see `nextSetLength`
 * @returns an outcome for each command
 * @throws {DependentBookingsError} but never for a single command
 */
export async function bookSet(
  pool: Pool,
  commands: readonly ApplyExecutionsCommand[],
  options: TransactionOptions = {},
): Promise<ApplyExecutionsOutcome[]> {
  assert(nextSetLength(commands) === commands.length, 'the commands form a set');
  return inTransactionAfter(
    pool,
    (connection) => lockOrders(connection, commands),
    (connection, orders) => bookLocked(connection, commands, orders, { endsTransaction: true }),
    { ...options, readsByKey: true },
  );
}

/** Applies executions of one order, as a set of one. */
export async function bookExecutions(
  pool: Pool,
  command: ApplyExecutionsCommand,
  hooks: TransactionHooks = {},
): Promise<ApplyExecutionsOutcome> {
  return onlyOutcome(await bookSet(pool, [command], hooks));
}

/** Applies executions within the caller's transaction, which must not have locked another order's position. */
export async function bookExecutionsWithin(
  connection: PoolClient,
  command: BookingCommand,
): Promise<ApplyExecutionsOutcome> {
  const orders = await lockOrders(connection, [command]);
  return onlyOutcome(await bookLocked(connection, [command], orders, { endsTransaction: false }));
}

async function bookLocked(
  connection: PoolClient,
  commands: readonly BookingCommand[],
  orders: readonly LockedOrder[],
  { endsTransaction }: { readonly endsTransaction: boolean },
): Promise<ApplyExecutionsOutcome[]> {
  const checked = await checkOrPark(connection, commands, orders);
  const { batches, position } = await claimAndLock(connection, checked);
  const booked = await bookFills(connection, batches, position);
  const effects: OrderEffect[] = [];
  for (const batch of batches) effects.push(await applyToOrder(connection, batch, booked));

  const changed = effects.filter(({ timeline }) => timeline.length > 0);
  await together([
    ...changed.map(({ order, after, timeline }) => updateOrder(connection, order, after, timeline)),
    // This posts the money. Balances are the last locks of a transaction.
    endsTransaction ? runDeferred(connection) : undefined,
  ]);

  const outcomes: ApplyExecutionsOutcome[] = [];
  for (const command of commands) {
    const effect = effects.find(({ order }) => isSameOrder(order, command));
    outcomes.push(effect === undefined ? parkedOutcome(command) : await concludeOrder(connection, effect));
  }
  return outcomes;
}

/** Compares the executions with their orders, and parks those that have none. Plain fills need no statement here. */
async function checkOrPark(
  connection: PoolClient,
  commands: readonly BookingCommand[],
  orders: readonly LockedOrder[],
): Promise<CheckedBatch[]> {
  const batches: CheckedBatch[] = [];
  for (const command of commands) {
    assert(
      command.executions.every((execution) => isSameOrder(execution, command)),
      'all executions of a batch belong to one order',
    );
    const order =
      orders.find((each) => isSameOrder(each, command)) ?? (await lockNewOrder(connection, command));
    if (order === undefined) await parkExecutions(connection, command.executions.map(hashExecution));
    else batches.push(await checkBatch(connection, order, command));
  }
  return batches;
}

/** Looks for the order again with its key locked. If it still doesn't exist, it can't be created before the commit. */
async function lockNewOrder(
  connection: PoolClient,
  command: ApplyExecutionsCommand,
): Promise<LockedOrder | undefined> {
  await lockOrderKey(connection, command);
  return lockOrder(connection, command);
}

async function checkBatch(
  connection: PoolClient,
  order: LockedOrder,
  command: BookingCommand,
): Promise<CheckedBatch> {
  const parked = command.includeParked === true ? await takeParked(connection, command) : [];
  const hashed = [...parked, ...command.executions].map(hashExecution);
  const isDecided = command.isDecided ?? false;
  const old = isDecided ? [] : hashed.filter(({ execution }) => isOld(execution.executedAt, order));
  const stillParked = await findStillParked(connection, order, old);
  const due = hashed.filter((each) => !stillParked.includes(each));
  const executions = await withSymbolOfOrder(connection, order.symbol, due);
  const wrongOrder = await findWrongOrder(connection, order, executions);
  const refused = new Set(wrongOrder.map(({ execution }) => execution));
  const own = executions.filter(({ execution }) => !refused.has(execution));
  return { order, own, wrongOrder, stillParked, isDecided };
}

/** Claims the executions of all orders, and then locks their position if it exists and may change. */
async function claimAndLock(
  connection: PoolClient,
  checked: readonly CheckedBatch[],
): Promise<{ readonly batches: readonly ClaimedBatch[]; readonly position: LockedPosition | undefined }> {
  const key = checked[0]?.order;
  if (key === undefined) return { batches: [], position: undefined };
  if (checked.some(({ order }) => order.accountId !== key.accountId || order.symbol !== key.symbol))
    throw new DependentBookingsError('the orders have different positions');
  const executions = checked.flatMap(({ own }) => own);
  const mayMove = executions.some(({ execution }) => movesPosition(execution));
  const [claims, position] = await together([
    claimExecutions(connection, executions),
    mayMove ? lockExistingPosition(connection, key) : undefined,
  ]);
  const batches: ClaimedBatch[] = [];
  for (const batch of checked) {
    const events = await withReplacedFills(connection, batch.order, claimsOf(batch.order, claims));
    batches.push({ ...batch, events, claimed: events.claimed.map(({ execution }) => execution) });
  }
  return { batches, position };
}

function claimsOf(order: OrderKey, { claimed, duplicates, conflicts }: ClaimedExecutions): ClaimedExecutions {
  const isOwn = ({ execution }: HashedExecution): boolean => isSameOrder(execution, order);
  return {
    claimed: claimed.filter(isOwn),
    duplicates: duplicates.filter(isOwn),
    conflicts: conflicts.filter(({ conflicting }) => isOwn(conflicting)),
  };
}

function isSameOrder(one: OrderKey, other: OrderKey): boolean {
  return one.clientOrderId === other.clientOrderId && one.accountId === other.accountId;
}

function parkedOutcome({ executions }: BookingCommand): ApplyExecutionsOutcome {
  const verdicts = executions.map((execution) => ({ execution, verdict: 'parked' as const }));
  return { result: { orderExists: false }, verdicts };
}

function onlyOutcome([outcome]: readonly ApplyExecutionsOutcome[]): ApplyExecutionsOutcome {
  assert(outcome !== undefined, 'each command has an outcome');
  return outcome;
}
