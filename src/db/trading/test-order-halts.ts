import { firstRow, type Queryable } from '../pool';

export interface TestOrders {
  /** Unset: an account without rules. */
  readonly accountId?: string | undefined;
  readonly symbol: string;
  readonly venue: string;
}

/** Returns the state and the reason with which an operator has stopped such orders. An account's lack of terms doesn't count. */
export function findHaltOf(
  queryable: Queryable,
  { accountId = '', symbol, venue }: TestOrders,
): Promise<{ readonly state: string; readonly reason: string | null } | undefined> {
  return firstRow(queryable, {
    text: `
      select state, state_reason as "reason" from combined_rule($1::text, $2::text, null, '{}') where state <> 'ACTIVE' and not lacks_terms
      union all
      select state, state_reason from venues where name = $3::text and state <> 'ACTIVE'`,
    values: [accountId, symbol, venue],
  });
}
