import { isDeepStrictEqual } from 'node:util';
import {
  followPlan,
  membershipOf,
  TERM_NAMES,
  termsIn,
  type AccountTerms,
  type Membership,
} from '../../domain/plans';
import { namesOf } from '../../domain/names-of';
import { lockSubject, type Author } from '../audit-log';
import { isolateBatch, isolateInTurn } from '../isolation';
import { exclusive, LOCKS, shared } from '../locks';
import { allRows, firstRow, type Pool, type PoolClient, type Queryable } from '../pool';
import { accountsToRetry, failedAccounts } from '../task-failures';
import { columnOf, RULE_COLUMNS, storedValue, upsertRules } from '../trading/rule-members';
import { atomically, inTransaction } from '../transaction';

/** Changes the rules of many accounts. Orders don't wait for a batch, and a halt waits for at most one. */

export const BATCH_ACCOUNTS = 100;
const MAX_NAMED = 10;
const MAX_RETRIED = 10;

/** A plan can gain its accounts faster than the statistics follow. Each batch, or each trigger in it, would then read them all. */
export const PLAN_FOR_BATCHES =
  'set local enable_seqscan = off; set local enable_bitmapscan = off; set local jit = off';

export interface Member extends Membership {
  readonly accountId: string;
}

/** Keeps others from changing a plan or a rule. An account that joined meanwhile would keep the old terms as its own. */
export async function lockPlans(connection: PoolClient): Promise<void> {
  await lockSubject(connection, 'all plans');
  await connection.query(`select ${shared(LOCKS.rules)}`);
}

/** Runs one batch, during which no other transaction changes a plan or a rule. */
export function inBatch<T>(pool: Pool, work: (connection: PoolClient) => Promise<T>): Promise<T> {
  const locked = async (connection: PoolClient): Promise<T> => {
    await lockPlans(connection);
    await connection.query(PLAN_FOR_BATCHES);
    return work(connection);
  };
  return inTransaction(pool, locked);
}

/** Lists the next batch of a plan's accounts. */
export async function listMembers(queryable: Queryable, plan: string, after: string): Promise<Member[]> {
  const rows = await allRows<{ accountId: string; sources: object | null }>(queryable, {
    text: `
      select ${RULE_COLUMNS} from trading_rules r
      where plan = $1::text and account_id > $2::text order by account_id limit ${BATCH_ACCOUNTS}`,
    values: [plan, after],
  });
  return rows.map((row) => ({ accountId: row.accountId, ...membershipOf(row) }));
}

const STORE_MEMBERS = upsertRules(
  {
    account_id: '"accountId"',
    plan: '$1::text',
    plan_terms: 'sources',
    ...Object.fromEntries(
      TERM_NAMES.map((name) => [columnOf(name), storedValue(name, `terms ->> '${name}'`)]),
    ),
    reason: '$3::text',
    changed_by: '$4::text',
  },
  'from jsonb_to_recordset($2::jsonb) m ("accountId" text, terms jsonb, sources jsonb)',
);

export async function storeMembers(
  connection: PoolClient,
  plan: string,
  members: readonly Member[],
  { by, reason }: Author,
): Promise<void> {
  await connection.query({ text: STORE_MEMBERS, values: [plan, JSON.stringify(members), reason, by] });
}

type Copied = Author & { readonly plan: string; readonly terms: object };

async function copyInto(connection: PoolClient, members: readonly Member[], copied: Copied): Promise<void> {
  const terms: AccountTerms = termsIn(copied.terms);
  const changed = members
    .map((member) => ({ ...member, ...followPlan(member, terms) }))
    .filter((member, index) => !isDeepStrictEqual(member, members[index]));
  await storeMembers(connection, copied.plan, changed, copied);
}

/** Copies a changed plan into its next accounts. The plan's row has the place, so any process can go on. False: nothing was left. */
export async function copyNextBatch(pool: Pool): Promise<boolean> {
  const next = {
    text: `
      select name as "plan", terms as "terms", copied_to as "after", reason as "reason", changed_by as "by"
      from plans where copied_to is not null order by name limit 1`,
  };
  if ((await firstRow(pool, next)) === undefined) return false;
  return inBatch(pool, async (connection) => {
    const due = await firstRow<Copied & { after: string }>(connection, next);
    if (due === undefined) return false;
    const members = await listMembers(connection, due.plan, due.after);
    const items = members.map((member) => ({ ...member, item: '' }));
    await isolateBatch(connection, 'plan_changes', items, (some) =>
      atomically(connection, () => copyInto(connection, some, due)),
    );
    await connection.query({
      text: 'update plans set copied_to = $2::text where name = $1::text',
      values: [due.plan, members[BATCH_ACCOUNTS - 1]?.accountId],
    });
    return true;
  });
}

/** Copies their plans into the accounts that a batch had to leave out. */
export async function retryFailedMembers(pool: Pool): Promise<void> {
  const due = await allRows<{ id: string }>(pool, {
    text: `select account_id as "id" from (${accountsToRetry('plan_changes', MAX_RETRIED)}) due`,
  });
  const accountIds = due.map(({ id }) => id);
  await isolateInTurn(pool, 'plan_changes', accountIds, (accountId) =>
    inBatch(pool, async (connection) => {
      const row = await firstRow<{ sources: object | null; copied: Copied }>(connection, {
        text: `
          select ${RULE_COLUMNS}, (
            select json_build_object('plan', p.name, 'terms', p.terms, 'reason', p.reason, 'by', p.changed_by)
            from plans p where p.name = r.plan) as "copied"
          from trading_rules r where account_id = $1::text and plan is not null`,
        values: [accountId],
      });
      if (row !== undefined) await copyInto(connection, [{ accountId, ...membershipOf(row) }], row.copied);
    }),
  );
}

/** Returns a note if a plan could not be copied into all of its accounts. */
export async function noteFailedMembers(queryable: Queryable, plan: string): Promise<string[]> {
  const rows = await allRows<{ first: string; others: number }>(queryable, {
    text: `
      select min(account_id) as "first", count(*)::integer - 1 as "others" from (${failedAccounts('plan_changes')}) f
      where exists (select from trading_rules r where r.account_id = f.account_id and r.plan = $1::text offset 0) having count(*) > 0`,
    values: [plan],
  });
  return rows.map(({ first, others }) => {
    const names = others === 0 ? first : `${first} and ${others} more`;
    return `the change has not reached ${names}. order-worker tries again, and "tekil status" says why it fails`;
  });
}

/** Finishes all changes of plans. It then waits until whatever was decided by the old terms is stored. */
export async function copyPlans(pool: Pool): Promise<void> {
  for (let hasMore = true; hasMore;) hasMore = await copyNextBatch(pool);
  await pool.query(`select ${exclusive(LOCKS.rules)}`);
}

/** Names the accounts that can withdraw although their plan's stop would refuse it. Call it once the plan is copied. */
export async function noteWeakerStops(queryable: Queryable, plan: string): Promise<string[]> {
  const rows = await allRows<{ id: string }>(queryable, {
    text: `
      select r.account_id as "id" from plans p join trading_rules r on r.plan = p.name
      where p.name = $1::text and r.stop_withdrawals is null
      order by r.account_id`,
    values: [plan],
  });
  const ids = rows.map(({ id }) => id);
  if (ids.length === 0) return [];
  return [
    `this stop of withdrawals does not reach ${namesOf(ids, MAX_NAMED)}, for which it was lifted. Change that with "tekil trading set"`,
  ];
}
