import type { Queryable } from '../../src/db/pool';

/** Puts accounts on the plan `unchecked`, unless they have a rule. It needs no process, and fits the schema of the previous release, too. */
export async function giveUncheckedTerms(
  queryable: Queryable,
  ...accountIds: readonly string[]
): Promise<void> {
  await queryable.query({
    text: `
      insert into trading_rules (account_id, plan, reason, changed_by)
      select id, 'unchecked', 'credit is not the subject', 'tester' from unnest($1::text[]) id
      on conflict on constraint trading_rules_pkey do nothing`,
    values: [accountIds],
  });
}
