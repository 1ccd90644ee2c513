import type { DifferenceBody, DifferenceDecision, ProposalBody } from '../../contracts/differences';
import { BROKERS_TRADE_ADVICE } from '../../domain/adjustment';
import { assert } from '../../domain/assert';
import type { ExecutionBatch } from '../../domain/execution';
import type { OrderKey } from '../../domain/order';
import { isContentId } from '../../domain/content-matching';
import { canonicalTimestamp } from '../../domain/timestamp';
import { recordAction, type Action, type Author } from '../audit-log';
import { requireCompleteBooks } from '../books';
import { lockMovements } from '../money/movement-locks';
import { isSamePerson } from '../four-eyes';
import { allRows, firstRow, rfc3339, type PoolClient, type Queryable } from '../pool';
import { refuseUnknownAccount } from '../positions/adjustments';
import { atomically, type Database } from '../transaction';
import { AdjustmentRefusedError } from '../positions/book-adjustment';
import { adoptMoney } from './adopt-money';
import { adoptPosition, type AdoptedPosition } from './adopt-position';
import { adoptedTrade, adoptProvisional, findBookingFault, replacesOrder } from './adopt-trade';
import { compareDifference, lockSource } from './compare-statements';
import { DifferenceRefusedError } from './difference-refused';
import { isDifferenceIn, type StatedPeriod } from './stated-period';

/** A broker may name an order by its own id, which is no difference. */
const OURS = `
  case when kind = 'DIFFERENT' and exists (
    select from orders o
    where o.account_id = ours ->> 'accountId' and o.client_order_id = ours ->> 'clientOrderId'
      and o.venue_order_id = theirs ->> 'clientOrderId')
  then ours || jsonb_build_object('venueOrderId', theirs -> 'clientOrderId') else ours end`;

const COLUMNS = `
  id::text as "id", source as "source", kind as "kind", execution_id as "executionId", account_id as "accountId",
  client_order_id as "clientOrderId", symbol as "symbol", theirs as "theirs", ${OURS} as "ours", money as "money",
  ${rfc3339('found_at')} as "foundAt", proposal as "proposal", decision as "decision",
  ${rfc3339('settled_at')} as "settledAt"`;

/** An adopted trade is booked by its order's workflow, and its row is only settled by the next comparison. */
export const isOpenDifference = (difference: string): string => `(
  ${difference}.settled_at is null and case ${difference}.decision ->> 'decision' when 'accept' then false when 'adopt' then (
    select kind is not null from compare_statements(${difference}.source, array[${difference}.execution_id], '{}', '{}')
    where ${difference}.execution_id is not null offset 0) is not false else true end)`;
const NEEDS_FUNDS =
  'approving an adoption needs the right to move money: an API key with --funds, or one of OIDC_FUNDS_GROUPS';
const ID = /^\d{1,18}$/;

export interface DifferenceSubjects {
  readonly source?: string | undefined;
  readonly accountId?: string | undefined;
  readonly kind?: DifferenceBody['kind'] | undefined;
}

export interface DifferenceFilter extends DifferenceSubjects, StatedPeriod {
  /** Includes those that are settled or accepted. */
  readonly closed: boolean;
  readonly beforeId?: string | undefined;
  readonly limit: number;
}

/** Lists differences between statements and fills, newest first. */
export async function listDifferences(
  queryable: Queryable,
  { source, accountId, kind, closed, beforeId, limit, from, to }: DifferenceFilter,
): Promise<DifferenceBody[]> {
  return allRows<DifferenceBody>(queryable, {
    text: `
      select ${COLUMNS} from statement_differences d
      where ($1::text is null or d.source = $1::text)
        and ($2::boolean or ${isOpenDifference('d')})
        and ($3::bigint is null or d.id < $3::bigint)
        and ($5::text is null or d.account_id = $5::text)
        and ($6::text is null or d.kind = $6::text)
        and (coalesce($7::timestamptz, $8::timestamptz) is null or ${isDifferenceIn('d', '$7', '$8')})
      order by d.id desc limit $4::integer`,
    values: [source, closed, beforeId, limit, accountId, kind, from, to],
  });
}

/** Counts the open differences of a source. */
export async function countOpenDifferences(queryable: Queryable, source: string): Promise<number> {
  const row = await firstRow<{ count: number }>(queryable, {
    text: `
      select count(*)::integer as "count" from statement_differences d
      where d.source = $1::text and ${isOpenDifference('d')}`,
    values: [source],
  });
  return row?.count ?? 0;
}

export interface DifferenceCommand extends Pick<ProposalBody, 'kind' | 'price'> {
  readonly id: string;
  readonly decision: DifferenceDecision;
  readonly reason: string;
  readonly by: string;
  /** The order of a trade for which the statement names none. */
  readonly order?: OrderKey | undefined;
  /** Confirms that the trade is another one than that of this source, which is booked already. */
  readonly alsoBookedAs?: string | undefined;
  /** The `at` of the proposal that the operator has seen, or null if there was none. Absent: whichever it has. */
  readonly proposedAt?: string | null | undefined;
  /** False: an adoption can be proposed, but not approved. */
  readonly mayMoveMoney?: boolean;
}

/**
 * Records what an operator wants to do about a difference. It is decided when a second operator wants the same. A repeated
 * command changes nothing.
 * @returns the difference and, once it is decided to adopt a trade, the execution to deliver to its order
 * @throws {DifferenceRefusedError}
 */
export async function decideDifference(
  database: Database,
  command: DifferenceCommand,
): Promise<{ readonly difference: DifferenceBody; readonly adopted?: ExecutionBatch }> {
  const { id, decision, by, reason } = command;
  return atomically(database, async (connection) => {
    await requireCompleteBooks(connection);
    await compareAgain(connection, command);
    const locked = await lockDifference(connection, id);
    if (locked === undefined) throw new DifferenceRefusedError('unknown', `there is no difference ${id}`);
    refuseUnseenProposal(locked, command);
    if (isRepeat(locked, command)) return { difference: locked, ...(await undelivered(connection, locked)) };
    const open = await dropFailedAdoption(connection, locked, decision);
    refuseClosed(open, command);
    const found = await nameOrder(connection, open, command);
    if (decision === 'adopt') {
      refuseImpossibleAdoption(found, command);
      const fault = await findBookingFault(connection, found);
      if (fault !== undefined) throw new DifferenceRefusedError('impossible', fault);
    }
    const step = await findStep(connection, found, command);
    const difference = step === undefined ? found : await storeStep(connection, found, command, step);
    const trade = await adoptedTrade(connection, difference);
    // A repeat changes something only if it names the order.
    if (step !== undefined || found !== locked) {
      const entry = entryOf(locked, difference, { ...trade, ...(await adopt(connection, difference)) });
      await recordAction(connection, { ...entry, by, reason });
    }
    return { difference, ...trade };
  });
}

/**
 * Nobody approves or replaces a proposal that they haven't seen. Their own is no surprise, so a request can be repeated.
 * @throws {DifferenceRefusedError}
 */
function refuseUnseenProposal({ proposal }: DifferenceBody, { proposedAt, by }: DifferenceCommand): void {
  if (proposedAt === undefined || proposal === null || proposal.by === by) return;
  if (proposedAt !== null && canonicalTimestamp(proposedAt) === canonicalTimestamp(proposal.at)) return;
  throw new DifferenceRefusedError(
    'impossible',
    `there is another proposal since ${proposal.at}, to ${proposal.decision} it (${proposal.reason}). Read that one, and decide again`,
  );
}

/** Releases up to 0.7.0 stored adoptions that could book nothing. Such a break can still be accepted. */
async function dropFailedAdoption(
  connection: PoolClient,
  found: DifferenceBody,
  wanted: DifferenceDecision,
): Promise<DifferenceBody> {
  const isUnbooked = found.settledAt === null && found.decision?.decision === 'adopt';
  if (wanted !== 'accept' || !isUnbooked || (await findBookingFault(connection, found)) === undefined)
    return found;
  await connection.query({
    text: 'update statement_differences set decision = null where id = $1::bigint',
    values: [found.id],
  });
  return { ...found, decision: null };
}

/** A provisional fill settles its difference at once, so its workflow may not know of it yet. */
async function undelivered(
  connection: PoolClient,
  difference: DifferenceBody,
): ReturnType<typeof adoptedTrade> {
  return isContentId(difference.executionId) ? adoptedTrade(connection, difference) : {};
}

/** Checks a proposal to adopt, and books it once it is decided. Returns what a recovery needs to book it again. */
async function adopt(connection: PoolClient, difference: DifferenceBody): Promise<object> {
  const { kind, executionId, money, proposal } = difference;
  if (proposal?.decision !== 'adopt') return {};
  if (kind === 'POSITION') return refusingAdjustment(adjustPosition(connection, difference));
  if (money == null && !isContentId(executionId)) return {};
  const booked = await (money == null ? adoptProvisional : adoptMoney)(connection, difference);
  if (difference.decision !== null) await compareDifference(connection, difference);
  return booked;
}

/** Checks the proposal to adopt a position, and books it once it is decided. @throws {AdjustmentRefusedError} */
async function adjustPosition(
  connection: PoolClient,
  difference: DifferenceBody,
): Promise<Partial<AdoptedPosition>> {
  const { accountId, symbol, proposal, decision } = difference;
  if (accountId === null || proposal === null) return {};
  if (decision !== null) return adoptPosition(connection, difference);
  await refuseUnknownAccount(connection, { accountId, symbol, kind: proposal.kind ?? 'OTHER' });
  return {};
}

function entryOf(before: DifferenceBody, after: DifferenceBody, booked: object): Omit<Action, keyof Author> {
  const { id, foundAt, settledAt, proposal, decision, ...content } = after;
  assert(proposal !== null, 'a proposal comes first');
  // A recovery finds the difference by its stored values.
  const ours = after.ours && { ...after.ours, venueOrderId: undefined };
  return {
    action: `${decision === null ? 'propose' : 'agree'} to ${proposal.decision} difference`,
    subject: id,
    before: valuesOf(before),
    after: valuesOf(after),
    input: { ...content, ours, proposedBy: proposal.by, ...booked },
  };
}

function valuesOf({ proposal, decision, clientOrderId, ours, theirs }: DifferenceBody): object {
  const booked = decision?.decision === 'adopt' ? theirs : ours;
  const proposed = { proposal: proposal?.decision, kind: proposal?.kind, price: proposal?.price };
  return { ...proposed, decision: decision?.decision, clientOrderId, booked };
}

/**
 * Gives a trade the order that the statement doesn't name, or names wrongly. A proposal to adopt it into another order ends, so two
 * operators agree on this one.
 * @throws {DifferenceRefusedError} if the account has no such order in this symbol
 */
async function nameOrder(
  connection: PoolClient,
  found: DifferenceBody,
  { order, decision }: DifferenceCommand,
): Promise<DifferenceBody> {
  if (order === undefined || found.executionId === null) return found;
  const replaces = decision === 'adopt' && (await replacesOrder(connection, found, order));
  if (found.clientOrderId !== null && !replaces) return found;
  const { accountId, clientOrderId } = order;
  const named = await firstRow<DifferenceBody>(connection, {
    text: `
      update statement_differences d set account_id = $2::text, client_order_id = $3::text,
        proposal = case when proposal ->> 'decision' <> 'adopt' then proposal end
      where d.id = $1::bigint and coalesce(d.account_id, $2::text) = $2::text
        and exists (select from orders o
                    where o.account_id = $2::text and o.client_order_id = $3::text and o.symbol = d.symbol)
      returning ${COLUMNS}`,
    values: [found.id, accountId, clientOrderId],
  });
  if (named !== undefined) return named;
  const fault = `${accountId} has no order ${clientOrderId} in ${found.symbol}`;
  throw new DifferenceRefusedError('impossible', fault);
}

/** True if the decision was made and has had its effect. */
function isRepeat({ decision, settledAt }: DifferenceBody, command: DifferenceCommand): boolean {
  return settledAt !== null && decision?.decision === command.decision;
}

/** @throws {DifferenceRefusedError} if the difference has gone, or something else was decided */
function refuseClosed(found: DifferenceBody, command: DifferenceCommand): void {
  if (found.settledAt !== null) {
    throw new DifferenceRefusedError('impossible', `the difference was settled at ${found.settledAt}`);
  }
  if (found.decision !== null && found.decision.decision !== command.decision) {
    const { decision: made, by, consentBy = '' } = found.decision;
    throw new DifferenceRefusedError('impossible', `${by} and ${consentBy} have decided to ${made} it`);
  }
  if (found.proposal?.superseded === true && !isProposed(found.proposal, command)) {
    const fault =
      'its statement was withdrawn or replaced, so it can only be accepted; or import that statement again';
    throw new DifferenceRefusedError('impossible', fault);
  }
}

/** @throws {DifferenceRefusedError} if the position can't be adjusted */
async function refusingAdjustment<T>(work: Promise<T>): Promise<T> {
  return work.catch((error: unknown) => {
    if (!(error instanceof AdjustmentRefusedError)) throw error;
    throw new DifferenceRefusedError('impossible', error.message);
  });
}

async function lockDifference(connection: PoolClient, id: string): Promise<DifferenceBody | undefined> {
  if (!ID.test(id)) return undefined;
  return firstRow<DifferenceBody>(connection, {
    text: `select ${COLUMNS} from statement_differences where id = $1::bigint for update`,
    values: [id],
  });
}

/**
 * Compares again what is to be adopted: the position may have changed, and the trade may have been booked since, also under another
 * source.
 */
async function compareAgain(connection: PoolClient, { id, decision }: DifferenceCommand): Promise<void> {
  if (decision !== 'adopt' || !ID.test(id)) return;
  const found = await firstRow<DifferenceBody>(connection, {
    text: `
      select ${COLUMNS} from statement_differences where id = $1::bigint and decision is null and settled_at is null`,
    values: [id],
  });
  if (found === undefined) return;
  await lockSource(connection, found.source);
  if ((found.money != null || found.kind === 'POSITION') && found.accountId !== null)
    await lockMovements(connection, [found.accountId]);
  await compareDifference(connection, found);
}

/** Returns true if somebody wants what was proposed. Who leaves out the kind or price agrees with that of the proposal. */
function isProposed(proposal: ProposalBody, { decision, kind, price }: DifferenceCommand): boolean {
  return (
    proposal.decision === decision &&
    (kind ?? proposal.kind) === proposal.kind &&
    (price ?? proposal.price) === proposal.price
  );
}

/** The column that a step fills. */
type Step = 'proposal' | 'decision';

/** The first operator proposes, another one consents. Whoever wants something else makes a new proposal. A repeat is no step. */
async function findStep(
  queryable: Queryable,
  { proposal, decision }: DifferenceBody,
  command: DifferenceCommand,
): Promise<Step | undefined> {
  if (decision !== null) return undefined;
  if (proposal === null || !isProposed(proposal, command)) return 'proposal';
  if (await isSamePerson(queryable, proposal.by, command.by)) return undefined;
  if (command.decision === 'adopt' && command.mayMoveMoney === false)
    throw new DifferenceRefusedError('forbidden', NEEDS_FUNDS);
  return 'decision';
}

async function storeStep(
  connection: PoolClient,
  { id, proposal }: DifferenceBody,
  { decision, reason, by, kind, price }: DifferenceCommand,
  column: Step,
): Promise<DifferenceBody> {
  // JSON leaves out what is undefined.
  const [value, time] =
    column === 'proposal'
      ? [{ decision, reason, by, kind, price }, 'at']
      : [{ ...proposal, consentBy: by, consentReason: reason }, 'consentAt'];
  const row = await firstRow<DifferenceBody>(connection, {
    text: `
      update statement_differences set ${column} = $2::jsonb || jsonb_build_object($3::text, ${rfc3339('now()')}),
             settled_at = case when proposal ? 'superseded' then clock_timestamp() else settled_at end
      where id = $1::bigint returning ${COLUMNS}`,
    values: [id, JSON.stringify(value), time],
  });
  assert(row !== undefined, 'a locked difference has a row');
  return row;
}

/**
 * @throws {DifferenceRefusedError} if the statement lacks the trade, doesn't say which order it belongs to, or the trade is booked
 * under another source
 */
function refuseImpossibleAdoption(
  { kind, accountId, clientOrderId, ours, money }: DifferenceBody,
  { alsoBookedAs }: DifferenceCommand,
): void {
  if (kind === 'POSITION') return;
  if (kind === 'MISSING_THERE') {
    throw new DifferenceRefusedError(
      'impossible',
      `the statement has no ${money == null ? 'trade' : 'amount'} that could be adopted`,
    );
  }
  if (money != null) return;
  if (accountId === null || clientOrderId === null) {
    throw new DifferenceRefusedError(
      'impossible',
      `the statement must name the accountId and clientOrderId. ${BROKERS_TRADE_ADVICE}`,
    );
  }
  const bookedAs = ours?.source;
  if (![undefined, alsoBookedAs].includes(bookedAs)) {
    throw new DifferenceRefusedError(
      'impossible',
      `this trade is booked under the source ${bookedAs}. If it is another one all the same, confirm it with alsoBookedAs`,
    );
  }
}
