import type { ClosedHolders } from '../../contracts/risks';
import { ACCOUNT_ID } from '../../domain/order';
import { smallestUnits } from '../../domain/payments';
import { namesOf } from '../../domain/names-of';
import { lockSubject, type Author } from '../audit-log';
import { requireCheckedBooks } from '../books';
import { requireAccount, UnknownNameError } from '../known-names';
import { exclusive, LOCKS } from '../locks';
import { lockAccounts } from '../money/balances';
import type { Calendar } from '../nights/nights';
import { runNight } from '../nights/run-night';
import type { Once } from '../once';
import { allRows, type Pool, type Queryable } from '../pool';
import { inTransaction } from '../transaction';
import { changeAccountState, findAccountState, findLastChange, type AccountDecision } from './account-state';

/** Only an empty account can be closed. Whatever arrives for it later is still booked, and shown to operators. */

const MAX_NAMED = 10;
const NAMED_ACCOUNTS = 3;

/** The account still has something. It stays open. */
export class AccountNotEmptyError extends Error {
  override readonly name = 'AccountNotEmptyError';

  constructor(things: readonly string[]) {
    super(`the account can't be closed, because it has ${namesOf(things, MAX_NAMED)}`);
  }
}

const IS_NOT_SPOT = `not exists (select from instrument_terms t where t.symbol = p.symbol and t.settlement = 'spot')`;

/**
 * SQL for what accounts hold, in words. A spot position counts by its balances, and a flat one can be opposed at two venues.
 * Its first parameter has the smallest units: nobody can pay less.
 */
const HOLDINGS = `
  select account_id, concat('a balance of ', trim_scale(balance), ' ', currency) as thing
  from balances where balance <> 0 and abs(balance) >= coalesce(($1::jsonb ->> currency)::numeric, 0)
  union all
  select account_id, concat('a position of ', trim_scale(quantity), ' ', symbol) from positions p where quantity <> 0 and ${IS_NOT_SPOT}
  union all
  select account_id, concat('a position of ', trim_scale(v.quantity), ' ', symbol, ' at ', venue)
  from venue_positions v join positions p using (account_id, symbol) where v.quantity <> 0 and p.quantity = 0 and ${IS_NOT_SPOT}`;

/**
 * Books the account's due nights, and closes it. Closing it again changes nothing.
 * @throws {AccountNotEmptyError | UnknownNameError | IncompleteBooksError}
 */
export function closeAccount(
  pool: Pool,
  accountId: string,
  author: Author,
  calendar: Calendar,
  once: Once,
): Promise<AccountDecision> {
  return once.runSteps(pool, {
    async prepare() {
      if (await isClosed(pool, accountId)) return;
      const { waitingSince } = await runNight(pool, { accountId }, calendar);
      const nights = waitingSince === null ? [] : [`a night that has been waiting since ${waitingSince}`];
      // Most refusals then hold up no order.
      await requireEmpty(pool, accountId, nights);
      // Waiting for the account under the rules' lock would hold up all orders.
      await inTransaction(pool, (connection) => lockAccounts(connection, [accountId]));
    },
    async change(connection) {
      await lockSubject(connection, accountId);
      if (await isClosed(connection, accountId)) return findStanding(connection, accountId);
      // As with a halt, each order and transfer is either stored by now or sees the account closed.
      await connection.query(`select ${exclusive(LOCKS.rules)}`);
      await lockAccounts(connection, [accountId]);
      await requireEmpty(connection, accountId);
      return changeAccountState(connection, 'close account', { accountId }, author);
    },
  });
}

/** Changes nothing if the account isn't closed. @throws {UnknownNameError | IncompleteBooksError} */
export function reopenAccount(
  pool: Pool,
  accountId: string,
  author: Author,
  once: Once,
): Promise<AccountDecision> {
  return once.runSteps(pool, {
    async prepare() {
      if (!(await isClosed(pool, accountId))) await requireAccount(pool, accountId);
    },
    async change(connection) {
      await lockSubject(connection, accountId);
      if (!(await isClosed(connection, accountId))) return findStanding(connection, accountId);
      return changeAccountState(connection, 'reopen account', { accountId }, author);
    },
  });
}

/** A restored database may not know the answer. @throws {UnknownNameError | IncompleteBooksError} */
async function isClosed(queryable: Queryable, accountId: string): Promise<boolean> {
  if (!ACCOUNT_ID.test(accountId)) throw new UnknownNameError('accountId', 'does not exist');
  await requireCheckedBooks(queryable);
  return (await findAccountState(queryable, accountId)).closedAt !== null;
}

async function findStanding(queryable: Queryable, accountId: string): Promise<AccountDecision> {
  const last = await findLastChange(queryable, accountId);
  return { account: await findAccountState(queryable, accountId), auditId: last?.auditId };
}

/** One statement, so that a fill shows either in its order or in its position. @throws {AccountNotEmptyError} */
async function requireEmpty(
  queryable: Queryable,
  accountId: string,
  others: readonly string[] = [],
): Promise<void> {
  const rows = await allRows<{ thing: string }>(queryable, {
    text: `
      select thing as "thing" from (${HOLDINGS}) h where account_id = $2::text
      union
      select case when is_open then 'the open order ' || client_order_id else 'outstanding fills of ' || symbol end from commitments($2::text)
      union
      select 'the live group ' || group_id from order_groups where account_id = $2::text and status in ('WAITING', 'OPEN')
      order by 1`,
    values: [smallestUnits(), accountId],
  });
  const things = [...others, ...rows.map(({ thing }) => thing)];
  if (things.length > 0) throw new AccountNotEmptyError(things);
}

/** Finds the closed accounts that hold something. Undefined if there is none. */
export async function findClosedHolders(queryable: Queryable): Promise<ClosedHolders | undefined> {
  const rows = await allRows<ClosedHolders['first'][number] & { count: number }>(queryable, {
    text: `
      select account_id as "accountId", (array_agg(thing order by thing))[:${MAX_NAMED}] as "holds", (count(*) over ())::integer as "count"
      from trading_rules join (${HOLDINGS}) h using (account_id)
      where closed_at is not null and (select min(account_id) from trading_rules where closed_at is not null) is not null
      group by account_id, closed_at order by closed_at desc limit ${NAMED_ACCOUNTS}`,
    values: [smallestUnits()],
  });
  return rows[0] && { count: rows[0].count, first: rows.map(({ count, ...holder }) => holder) };
}
