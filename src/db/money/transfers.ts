import { randomUUID } from 'node:crypto';
import type { BooksState } from '../../contracts/system-state';
import type { TransferBody, TransferDecision, TransferRequest } from '../../contracts/transfers';
import { decimal, decimalText, type Decimal } from '../../domain/decimal';
import { PAYOUT_KINDS } from '../../domain/money';
import { referenceOf, roundPayable } from '../../domain/payments';
import { lockSubject, recordAction } from '../audit-log';
import { requireAccount, UnknownNameError } from '../known-names';
import { LOCKS, shared } from '../locks';
import { Once } from '../once';
import { watchAccount } from '../valuation/change-checks';
import { firstRow, rfc3339, type Pool, type PoolClient, type Queryable } from '../pool';
import { findPublicationState } from '../books';
import { atomically, type Database } from '../transaction';
import { findDoubtfulSymbols, findFunds, lockAccounts, type PayableFunds } from './balances';
import { postEntries } from './entries';
import { findStop, refuseBookedElsewhere, requirePayment } from './payment-checks';
import {
  awaitDecision,
  noteDryRun,
  type BookingOptions,
  type NoDecision,
  type StoredDecision,
} from './published-decision';

/** Deposits, withdrawals, transfers and corrections. One transaction stores the decision, its entries and its audit entry. */

const CONTENT = ['kind', 'toAccountId', 'currency', 'amount', 'reason'] as const;

export type TransferOutcome =
  | { readonly kind: 'booked'; readonly transfer: TransferBody; readonly replayed: boolean }
  | {
      /** `closed`: the receiving account is. */
      readonly kind: 'refused' | 'closed';
      readonly available: string;
      readonly stopped: string | null;
      /** The symbols whose doubtful prices have limited what was available. */
      readonly doubtful: string | null;
      readonly replayed: boolean;
    }
  | NoDecision
  | Unvalued;

/** Nothing was done, because the margin of the account isn't known without this. */
interface Unvalued {
  readonly kind: 'unvalued';
  readonly missing: string;
}

/**
 * Decides a transfer unless its id is known, and waits up to `waitMs` for the decision to be published.
 * @throws {FieldRefusedError}
 */
export async function transferMoney(
  pool: Pool,
  { allowCloseOut, refuseDuplicate, ...request }: TransferRequest,
  by: string,
  waitMs: number,
  { onNotes, once = new Once() }: BookingOptions = {},
): Promise<TransferOutcome> {
  const { step, notes } = await once.run(pool, async (connection) => {
    if (refuseDuplicate === true)
      await lockSubject(connection, `transfer ${referenceOf(request.transferId)}`);
    const judgeAccount = await watchAccount(
      connection,
      isUncheckedDebit(request) ? request.accountId : undefined,
    );
    const decided = await decideTransfer(connection, request, by);
    if (decided === 'booked' && refuseDuplicate === true) await refuseBookedElsewhere(connection, request);
    if (decided === 'booked') return { step: decided, notes: await judgeAccount({ allowCloseOut }) };
    return { step: decided, notes: noteDryRun(once, typeof decided === 'object' ? decided.kind : decided) };
  });
  if (step === 'unknown' || step === 'incomplete') return { kind: 'held', books: step };
  if (typeof step === 'object') return step;
  onNotes?.(notes);
  const outcome = await awaitDecision(request, CONTENT, () => findTransfer(pool, request), waitMs);
  if (outcome.kind !== 'published') return outcome;
  const { body: transfer, refusedAvailable: available, stopped, doubtful, isClosed } = outcome.stored;
  const replayed = step === 'repeated';
  return available === null
    ? { kind: 'booked', transfer, replayed }
    : { kind: isClosed ? 'closed' : 'refused', available, stopped, doubtful, replayed };
}

/**
 * Books or refuses a new transfer. Returns the state of the books, or the missing price, if that allows neither.
 * @throws {FieldRefusedError}
 */
export function decideTransfer(
  database: Database,
  request: TransferRequest,
  by: string,
): Promise<'booked' | 'refused' | 'closed' | 'repeated' | Exclude<BooksState, 'complete'> | Unvalued> {
  const { transferId, accountId, currency, amount, reason } = request;
  return atomically(database, async (connection) => {
    // As for an order, a change of the rules either waits for this transfer or applies to it. No rule applies to an unchecked debit,
    // and a halt must not wait for its guard.
    if (!isUncheckedDebit(request)) await connection.query(`select ${shared(LOCKS.rules)}`);
    if (!(await claimTransfer(connection, request))) return 'repeated';
    const { books } = await findPublicationState(connection);
    if (books !== 'complete') return books;
    await requireAccounts(connection, request);
    const funds = await findFunds(connection, accountId, currency);
    const { balance, missing } = funds;
    await requirePayment(connection, {
      accountId,
      currency,
      field: 'amount',
      change: changeOf(request),
      balance,
    });
    const decision = await judge(connection, request, funds);
    const isRefused = decision.refusedAvailable !== null;
    if (isRefused && missing !== null && decision.stopped === undefined) return { kind: 'unvalued', missing };
    const id = randomUUID();
    await recordAction(connection, {
      ...{ id, by, reason, input: decision },
      action: isRefused ? 'refuse transfer' : 'transfer money',
      subject: `${transferId} of ${accountId}`,
      before: { balance },
      after: {
        kind: request.kind,
        toAccountId: request.toAccountId,
        currency,
        amount,
        balance: isRefused ? balance : decimalText(changeOf(request).plus(balance)),
        stopped: decision.stopped,
      },
    });
    await storeTransfer(connection, decision, id);
    return stepOf(decision);
  });
}

function stepOf({ refusedAvailable, isClosed = false }: TransferDecision): 'booked' | 'refused' | 'closed' {
  if (isClosed) return 'closed';
  return refusedAvailable === null ? 'booked' : 'refused';
}

/** Says why the receiving account takes no money. A closed one takes only what it owes in that currency. */
async function findClosure(queryable: Queryable, request: TransferRequest): Promise<string | undefined> {
  const receiver = request.kind === 'DEPOSIT' ? request.accountId : request.toAccountId;
  if (receiver === undefined) return undefined;
  const closed = await firstRow<{ debt: string }>(queryable, {
    text: `
      select trim_scale(greatest(0, (select -balance from balances where account_id = $1::text and currency = $2::text)))::text as "debt"
      from trading_rules where account_id = $1::text and closed_at is not null`,
    values: [receiver, request.currency],
  });
  if (closed === undefined || !decimal(request.amount).gt(closed.debt)) return undefined;
  const taken = closed.debt === '0' ? 'no money' : `only its debt of ${closed.debt} ${request.currency}`;
  return `the account ${receiver} is closed, and takes ${taken}`;
}

async function judge(
  queryable: Queryable,
  request: TransferRequest,
  { available, payable }: PayableFunds,
): Promise<TransferDecision> {
  const closure = await findClosure(queryable, request);
  if (closure !== undefined) return { request, refusedAvailable: '0', stopped: closure, isClosed: true };
  if (!paysOut(request)) return { request, refusedAvailable: null };
  const stopped = await findStop(queryable, request.accountId);
  if (stopped !== undefined) return { request, refusedAvailable: '0', stopped };
  if (decimal(request.amount).lte(payable)) return { request, refusedAvailable: null };
  const doubtful = decimal(payable).lt(available)
    ? await findDoubtfulSymbols(queryable, request.accountId, request.currency)
    : undefined;
  const refusedAvailable = roundPayable({ available, payable }, request.currency);
  return { request, refusedAvailable, ...(doubtful === undefined ? {} : { doubtful }) };
}

/** Locks the accounts of a transfer. Returns false if its id is used. */
export async function claimTransfer(connection: PoolClient, request: TransferRequest): Promise<boolean> {
  const { accountId, toAccountId } = request;
  await lockAccounts(connection, toAccountId === undefined ? [accountId] : [accountId, toAccountId]);
  return (await findTransfer(connection, request)) === undefined;
}

/** Stores a decision whose audit entry exists, and posts a booked transfer with the time of that entry. */
export async function storeTransfer(
  connection: PoolClient,
  { request, refusedAvailable }: TransferDecision,
  auditId: string,
): Promise<void> {
  const { accountId, transferId, kind, toAccountId, currency, amount } = request;
  const row = await firstRow<{ at: string }>(connection, {
    text: `
      insert into transfers (account_id, transfer_id, kind, to_account_id, currency, amount, refused_available, audit_id)
      values ($1::text, $2::text, $3::text, $4::text, $5::text, $6::numeric, $7::numeric, $8::uuid)
      returning (select ${rfc3339('done_at')} from audit_log where id = audit_id) as "at"`,
    values: [accountId, transferId, kind, toAccountId, currency, amount, refusedAvailable, auditId],
  });
  if (refusedAvailable !== null) return;
  const cause = { kind, currency, reference: transferId, occurredAt: row?.at };
  await postEntries(connection, [
    { ...cause, accountId, amount: decimalText(changeOf(request)) },
    ...(toAccountId === undefined ? [] : [{ ...cause, accountId: toAccountId, amount }]),
  ]);
}

/** What a transfer adds to the balance of its own account. */
function changeOf(request: TransferRequest): Decimal {
  return decimal(request.amount).times(paysOut(request) ? '-1' : '1');
}

function isUncheckedDebit({ kind, amount }: TransferRequest): boolean {
  return kind === 'CORRECTION' && decimal(amount).lt('0');
}

function paysOut({ kind }: TransferRequest): boolean {
  return PAYOUT_KINDS.includes(kind);
}

async function requireAccounts(
  queryable: Queryable,
  { accountId, toAccountId }: TransferRequest,
): Promise<void> {
  await requireAccount(queryable, accountId);
  if (toAccountId === undefined) return;
  await requireAccount(queryable, toAccountId).catch((error: unknown) => {
    throw error instanceof UnknownNameError ? new UnknownNameError('toAccountId', error.message) : error;
  });
}

interface StoredTransfer extends StoredDecision<TransferBody>, Pick<TransferDecision, 'refusedAvailable'> {
  readonly stopped: string | null;
  readonly doubtful: string | null;
  readonly isClosed: boolean;
}

function findTransfer(
  queryable: Queryable,
  { accountId, transferId }: TransferRequest,
): Promise<StoredTransfer | undefined> {
  return firstRow(queryable, {
    text: `
      select json_strip_nulls(json_build_object(
               'transferId', transfer_id, 'kind', kind, 'accountId', account_id, 'toAccountId', to_account_id, 'currency', currency,
               'amount', amount::text, 'reason', reason, 'by', done_by, 'at', ${rfc3339('done_at')})) as "body",
             refused_available::text as "refusedAvailable", input ->> 'stopped' as "stopped", is_published as "isPublished",
             input ->> 'doubtful' as "doubtful", input ? 'isClosed' as "isClosed"
      from transfers join audit_log on id = audit_id
      where account_id = $1::text and transfer_id = $2::text`,
    values: [accountId, transferId],
  });
}
