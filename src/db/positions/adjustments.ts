import type { AdjustmentBody, AdjustmentRequest } from '../../contracts/adjustments';
import { assert } from '../../domain/assert';
import { MAIN_VENUE } from '../../domain/venue';
import { recordAction, type Action } from '../audit-log';
import { requireCompleteBooks } from '../books';
import {
  noteUnknownNames,
  refuseMisspeltNames,
  refuseSimilarAccount,
  UnknownNameError,
  type Noted,
} from '../known-names';
import { lockMovements } from '../money/movement-locks';
import { isSamePerson } from '../four-eyes';
import { allRows, firstRow, rfc3339, type PoolClient, type Queryable } from '../pool';
import { atomically, type Database } from '../transaction';
import { AdjustmentRefusedError, bookAdjustment, type Terms } from './book-adjustment';
import { alignTerms } from './change-terms';
import { listFeesInKind, listLaterFeesInKind, type DuePosition } from './fees-in-kind';
import { listAwaitedSplits, listSymbolsAt } from './renamings';
import { refuseSplitBesideOrders } from './split-orders';
import { listFurtherHolders } from './venue-positions';

interface AdjustmentRow extends Omit<AdjustmentBody, keyof Terms | 'source' | 'at'> {
  readonly terms: Terms;
  readonly source: string | null;
  readonly at: string | null;
}

const COLUMNS = `
  id as "id", account_id as "accountId", symbol as "symbol", kind as "kind", terms as "terms", source as "source",
  ${rfc3339('effective_at')} as "at", reason as "reason", proposed_by as "proposedBy",
  ${rfc3339('proposed_at')} as "proposedAt", decision as "decision"`;

function bodyOf({ terms, source, at, ...row }: AdjustmentRow): AdjustmentBody {
  return { ...row, ...terms, ...(source === null ? {} : { source }), ...(at === null ? {} : { at }) };
}

/**
 * Stores an adjustment for a second operator to decide about. A repeated request changes nothing.
 * @throws {AdjustmentRefusedError} if the id belongs to another adjustment
 * @throws {UnknownNameError}
 */
export function proposeAdjustment(
  database: Database,
  request: AdjustmentRequest,
  by: string,
): Promise<Noted<AdjustmentBody>> {
  return atomically(database, async (connection) => {
    const notes = [
      ...(await checkNames(connection, request)),
      ...(await noteOtherVenues(connection, request)),
      ...(await listAwaitedSplits(connection, request)).map(
        ({ symbol, ratio, at }) =>
          `the split of ${symbol} by ${ratio} at ${at} also applies to ${request.symbol}, because the account held no ${symbol} then`,
      ),
    ];
    const { adjustment, isNew } = await storeProposal(connection, request, by);
    const { id, accountId, symbol, reason, ...after } = request;
    if (isNew)
      await recordAction(connection, {
        action: 'propose adjustment',
        ...about(adjustment),
        by,
        reason,
        after,
      });
    return { ...adjustment, notes };
  });
}

/** Asks for the source of a quantity that may be meant for another venue than `main`. */
async function noteOtherVenues(queryable: Queryable, request: AdjustmentRequest): Promise<string[]> {
  if (request.quantity === undefined || request.source !== undefined) return [];
  const holders = await listFurtherHolders(queryable, request);
  if (holders.length === 0) return [];
  const held = holders.map(
    ({ venue, quantity, sources }) =>
      `${quantity} ${request.symbol} are held at ${venue} (source ${sources})`,
  );
  return [
    `without a source, this counts at the venue ${MAIN_VENUE}, but ${held.join(' and ')}; ` +
      'if it is meant for those, discard it and propose it with their source',
  ];
}

type AdjustedNames = Pick<AdjustmentBody, 'accountId' | 'symbol' | 'kind'>;

/**
 * An unknown account that resembles a known one is taken for a typo. With an opening balance, a new account is expected.
 * @returns warnings
 * @throws {UnknownNameError}
 */
async function checkNames(
  queryable: Queryable,
  { accountId, symbol, kind }: AdjustedNames,
): Promise<string[]> {
  if (kind === 'OPENING_BALANCE') await refuseMisspeltNames(queryable, { accountId });
  else await refuseSimilarAccount(queryable, accountId);
  return noteUnknownNames(queryable, { accountId, symbol });
}

function about({
  proposedBy,
  proposedAt,
  decision,
  ...request
}: AdjustmentBody): Pick<Action, 'subject' | 'input'> {
  return {
    subject: `${request.id} of ${request.accountId} ${request.symbol}`,
    input: { request, proposedBy },
  };
}

async function storeProposal(
  queryable: Queryable,
  { id, accountId, symbol, kind, source, at, reason, ...terms }: AdjustmentRequest,
  by: string,
): Promise<{ readonly adjustment: AdjustmentBody; readonly isNew: boolean }> {
  const values = [id, accountId, symbol, kind, JSON.stringify(terms), source, at];
  const row = await firstRow<AdjustmentRow>(queryable, {
    text: `
      insert into adjustments (id, account_id, symbol, kind, terms, source, effective_at, reason, proposed_by)
      values ($1::text, $2::text, $3::text, $4::text, $5::jsonb, $6::text, $7::timestamptz, $8::text, $9::text)
      on conflict on constraint adjustments_pkey do nothing
      returning ${COLUMNS}`,
    values: [...values, reason, by],
  });
  if (row !== undefined) return { adjustment: bodyOf(row), isNew: true };
  const found = await firstRow<AdjustmentRow & { readonly isSame: boolean }>(queryable, {
    text: `
      select ${COLUMNS},
             (account_id, symbol, kind, terms) = ($2::text, $3::text, $4::text, $5::jsonb)
               and source is not distinct from $6::text
               and (decision is not null and $7::timestamptz is null or effective_at is not distinct from $7::timestamptz) as "isSame"
      from adjustments where id = $1::text`,
    values,
  });
  assert(found !== undefined, 'adjustments are never deleted');
  const { isSame, ...earlier } = found;
  if (isSame) return { adjustment: bodyOf(earlier), isNew: false };
  throw new AdjustmentRefusedError(
    'different',
    `is already that of another adjustment of ${found.accountId}`,
  );
}

export interface AdjustmentDecision {
  readonly id: string;
  /** False: it is discarded. */
  readonly isBooked: boolean;
  readonly reason: string;
  readonly by: string;
}

/** Books or discards an adjustment. A repeated decision changes nothing. @throws {AdjustmentRefusedError} */
export function decideAdjustment(database: Database, decision: AdjustmentDecision): Promise<AdjustmentBody> {
  const { isBooked, by, reason } = decision;
  return atomically(database, async (connection) => {
    if (isBooked) await prepareBooking(connection, decision);
    const { adjustment, change } = await carryOut(connection, decision);
    const action = isBooked ? 'book adjustment' : 'discard adjustment';
    if (change !== undefined)
      await recordAction(connection, { action, ...about(adjustment), by, reason, ...change });
    return adjustment;
  });
}

/** What precedes an operator's booking, but not its repetition after a restore. @throws {AdjustmentRefusedError} */
async function prepareBooking(connection: PoolClient, { id, by }: AdjustmentDecision): Promise<void> {
  const row = await firstRow<AdjustmentRow & { readonly isEarly: boolean | null }>(connection, {
    text: `
      select ${COLUMNS}, effective_at > clock_timestamp() as "isEarly" from adjustments
      where id = $1::text and decision is null for update`,
    values: [id],
  });
  if (row === undefined) return;
  const { accountId, symbol, kind, at, isEarly } = row;
  // Booking changes the position at once.
  if (isEarly === true)
    throw new AdjustmentRefusedError('impossible', `it takes effect at ${at}; book it then or later`);
  if (kind !== 'SPLIT' && kind !== 'RENAMING') return;
  // A fee that is being booked either counts here, or finds the split.
  await lockMovements(connection, [accountId]);
  const awaited = await listAwaitedSplits(connection, bodyOf(row));
  await refuseSplitBesideOrders(connection, bodyOf(row), awaited);
  for (const due of [...awaited.map((split) => split.at), at ?? undefined]) {
    const key = { accountId, symbol };
    for (const each of due === undefined ? [symbol] : await listSymbolsAt(connection, key, due))
      await bookFeesInKind(connection, { accountId, symbol: each, at: due, isExact: true }, by);
  }
}

/** The proposer of an adjustment that follows from what a venue has reported. */
const TEKIL = 'Tekil';

/** Brings a spot position in step with its base currency. Each booking has an audit entry, so that a recovery can repeat it. */
export async function bookFeesInKind(
  connection: PoolClient,
  position: DuePosition,
  by: string,
): Promise<void> {
  if ((await listFeesInKind(connection, position)).length === 0) return;
  await lockMovements(connection, [position.accountId]);
  // A later such adjustment may have taken out the same fees, which then have to come back there.
  for (const at of [position.at, ...(await listLaterFeesInKind(connection, position))])
    for (const request of await listFeesInKind(connection, { ...position, at })) {
      const { id, reason } = request;
      await storeProposal(connection, request, TEKIL);
      const { adjustment, change } = await carryOut(connection, { id, isBooked: true, reason, by });
      await recordAction(connection, {
        action: 'book adjustment',
        ...about(adjustment),
        by,
        reason,
        ...change,
      });
    }
}

/**
 * Books an adjustment as a part of another action, which writes the audit entry.
 * @throws {AdjustmentRefusedError}
 */
export async function bookAgreedAdjustment(
  connection: PoolClient,
  request: AdjustmentRequest,
  [proposedBy, by]: readonly [proposedBy: string, approvedBy: string],
): Promise<void> {
  await storeProposal(connection, request, proposedBy);
  await carryOut(connection, { id: request.id, isBooked: true, reason: request.reason, by });
}

interface Decided {
  readonly adjustment: AdjustmentBody;
  /** Undefined for a repeated decision. */
  readonly change?: Pick<Action, 'before' | 'after'>;
}

async function carryOut(connection: PoolClient, decision: AdjustmentDecision): Promise<Decided> {
  const { id, isBooked } = decision;
  const row = await firstRow<AdjustmentRow>(connection, {
    text: `select ${COLUMNS} from adjustments where id = $1::text for update`,
    values: [id],
  });
  if (row === undefined) throw new AdjustmentRefusedError('unknown', `there is no adjustment ${id}`);
  const adjustment = bodyOf(row);
  const made = adjustment.decision;
  if (made?.isBooked === isBooked) return { adjustment };
  if (made !== null) {
    const what = made.isBooked ? 'booked' : 'discarded';
    throw new AdjustmentRefusedError('impossible', `${made.by} has ${what} it; enter another adjustment`);
  }
  if (isBooked) return book(connection, adjustment, decision);
  const change = { before: { state: 'proposed' }, after: { state: 'discarded' } };
  return { adjustment: await recordDecision(connection, decision, adjustment.at ?? null), change };
}

async function book(
  connection: PoolClient,
  adjustment: AdjustmentBody,
  decision: AdjustmentDecision,
): Promise<Decided> {
  const { proposedBy } = adjustment;
  if (proposedBy !== TEKIL && (await isSamePerson(connection, proposedBy, decision.by)))
    throw new AdjustmentRefusedError('impossible', 'somebody else has to book what you have proposed');
  await requireCompleteBooks(connection);
  await refuseUnknownAccount(connection, adjustment);
  await refuseOtherTerms(connection, adjustment, decision);
  const splits = await listAwaitedSplits(connection, adjustment);
  const { effectiveAt, before, after } = await bookAdjustment(connection, adjustment);
  const booked = await recordDecision(connection, decision, effectiveAt);
  // They find the old symbol now, as if they were booked after its change.
  for (const split of splits) Object.assign(after, (await bookAdjustment(connection, split)).after);
  return { adjustment: booked, change: { before, after } };
}

/** A renaming moves no money, so the position must be worth the same afterwards. @throws {AdjustmentRefusedError} */
async function refuseOtherTerms(
  connection: PoolClient,
  { symbol, newSymbol }: AdjustmentBody,
  { by, reason }: AdjustmentDecision,
): Promise<void> {
  if (newSymbol === undefined || (await alignTerms(connection, [symbol, newSymbol], { by, reason }))) return;
  throw new AdjustmentRefusedError(
    'impossible',
    `import ${newSymbol} with the multiplier, settlement, moneyDecimals and currency of ${symbol} first`,
  );
}

/** Checks an account that is stored, and not a member of the request. @throws {AdjustmentRefusedError} */
export async function refuseUnknownAccount(queryable: Queryable, adjustment: AdjustedNames): Promise<void> {
  await checkNames(queryable, adjustment).catch((error: unknown) => {
    if (!(error instanceof UnknownNameError)) throw error;
    throw new AdjustmentRefusedError('impossible', `the account ${adjustment.accountId} ${error.message}`);
  });
}

async function recordDecision(
  connection: PoolClient,
  { id, isBooked, reason, by }: AdjustmentDecision,
  effectiveAt: string | null,
): Promise<AdjustmentBody> {
  const row = await firstRow<AdjustmentRow>(connection, {
    text: `
      update adjustments
      set decision = jsonb_build_object('isBooked', $2::boolean, 'by', $3::text, 'reason', $4::text, 'at', ${rfc3339('now()')}),
          effective_at = $5::timestamptz
      where id = $1::text returning ${COLUMNS}`,
    values: [id, isBooked, by, reason, effectiveAt],
  });
  assert(row !== undefined, 'a locked adjustment has a row');
  return bodyOf(row);
}

/** Lists adjustments, the latest proposal first. */
export async function listAdjustments(
  queryable: Queryable,
  filter: {
    readonly accountId?: string | undefined;
    readonly symbol?: string | undefined;
    readonly isOpen?: boolean;
    readonly before?: Pick<AdjustmentBody, 'proposedAt' | 'id'> | undefined;
    readonly limit: number;
  },
): Promise<AdjustmentBody[]> {
  const rows = await allRows<AdjustmentRow>(queryable, {
    text: `
      select ${COLUMNS} from adjustments a
      where ($1::text is null or a.account_id = $1::text)
        and ($2::text is null or a.symbol = $2::text or a.terms ->> 'newSymbol' = $2::text)
        and (not $3::boolean or a.decision is null)
        and ($4::timestamptz is null or (a.proposed_at, a.id) < ($4::timestamptz, $5::text))
      order by a.proposed_at desc, a.id desc limit $6::integer`,
    values: [
      filter.accountId,
      filter.symbol,
      filter.isOpen === true,
      filter.before?.proposedAt,
      filter.before?.id,
      filter.limit,
    ],
  });
  return rows.map(bodyOf);
}
