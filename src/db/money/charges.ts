import { randomUUID } from 'node:crypto';
import type { ChargeBody, ChargeRequest } from '../../contracts/charges';
import { assert } from '../../domain/assert';
import { decimal, decimalText, type Decimal } from '../../domain/decimal';
import { CHARGE_PREFIX } from '../../domain/money';
import { recordAction } from '../audit-log';
import { findPublicationState } from '../books';
import { requireAccount } from '../known-names';
import { Once } from '../once';
import { watchAccount } from '../valuation/change-checks';
import { firstRow, rfc3339, type Pool, type PoolClient, type Queryable } from '../pool';
import { findFunds, lockAccounts } from './balances';
import { postFirmMovements } from './firm-movements';
import { requirePayment } from './payment-checks';
import {
  awaitDecision,
  noteDryRun,
  type BookingOptions,
  type NoDecision,
  type StoredDecision,
} from './published-decision';

const CONTENT = ['kind', 'currency', 'debit', 'credit', 'reason'] as const;

/**
 * Books a charge unless its id is known, and waits up to `waitMs` for it to be published. Funds aren't checked.
 * @throws {FieldRefusedError}
 */
export async function chargeAccount(
  pool: Pool,
  { allowCloseOut, ...request }: ChargeRequest,
  by: string,
  waitMs: number,
  { onNotes, once = new Once() }: BookingOptions = {},
): Promise<
  NoDecision | { readonly kind: 'booked'; readonly charge: ChargeBody; readonly replayed: boolean }
> {
  const { chargeId, accountId, reason, ...terms } = request;
  const { step, notes } = await once.run(pool, async (connection) => {
    // Before the account's lock, for which its orders wait.
    const judge = await watchAccount(connection, accountId);
    if (!(await claimCharge(connection, request)))
      return { step: 'repeated', notes: noteDryRun(once, 'repeated') };
    const { books } = await findPublicationState(connection);
    if (books !== 'complete') return { step: books, notes: noteDryRun(once, books) };
    await requireAccount(connection, accountId);
    const { balance } = await findFunds(connection, accountId, terms.currency);
    const field = terms.credit === undefined ? 'debit' : 'credit';
    await requirePayment(connection, { ...request, field, change: changeOf(request), balance });
    const id = randomUUID();
    await recordAction(connection, {
      id,
      action: 'charge account',
      subject: `${chargeId} of ${accountId}`,
      by,
      reason,
      before: { balance },
      after: { ...terms, balance: decimalText(changeOf(request).plus(balance)) },
      input: { request },
    });
    await storeCharge(connection, request, id);
    return { step: 'booked', notes: await judge({ allowCloseOut }) };
  });
  if (step === 'unknown' || step === 'incomplete') return { kind: 'held', books: step };
  onNotes?.(notes);
  const outcome = await awaitDecision(request, CONTENT, () => findCharge(pool, request), waitMs);
  if (outcome.kind !== 'published') return outcome;
  return { kind: 'booked', charge: outcome.stored.body, replayed: step === 'repeated' };
}

/** Locks the account of a charge. Returns false if its id is used. */
export async function claimCharge(connection: PoolClient, request: ChargeRequest): Promise<boolean> {
  await lockAccounts(connection, [request.accountId]);
  return (await findCharge(connection, request)) === undefined;
}

/** Stores and posts a charge whose audit entry exists, with the time of that entry. */
export async function storeCharge(
  connection: PoolClient,
  request: ChargeRequest,
  auditId: string,
): Promise<void> {
  const { accountId, chargeId, kind, currency } = request;
  const amount = decimalText(changeOf(request));
  const row = await firstRow<{ at: string }>(connection, {
    text: `
      insert into charges (account_id, charge_id, currency, amount, charged_at, audit_id)
      select $1::text, $2::text, $3::text, $4::numeric, done_at, id from audit_log where id = $5::uuid
      returning ${rfc3339('charged_at')} as "at"`,
    values: [accountId, chargeId, currency, amount, auditId],
  });
  assert(row !== undefined, 'a charge has its audit entry');
  const reference = `${CHARGE_PREFIX}${chargeId}`;
  await postFirmMovements(connection, [{ accountId, kind, currency, amount, reference, occurredAt: row.at }]);
}

function changeOf({ credit = '0', debit = '0' }: ChargeRequest): Decimal {
  return decimal(credit).minus(debit);
}

function findCharge(
  queryable: Queryable,
  { accountId, chargeId }: ChargeRequest,
): Promise<StoredDecision<ChargeBody> | undefined> {
  return firstRow(queryable, {
    text: `
      select input -> 'request' || jsonb_build_object('by', done_by, 'at', ${rfc3339('done_at')}) as "body",
             is_published as "isPublished"
      from charges join audit_log on id = audit_id where account_id = $1::text and charge_id = $2::text`,
    values: [accountId, chargeId],
  });
}
