import type { Unresolved } from '../../contracts/day-report';
import { MAX_COUNTED } from '../operators/backlog';
import { allRows, type Queryable } from '../pool';
import { isOpenDifference } from './differences';

const KINDS = [
  ['breaks', `statement_differences d where ${isOpenDifference('d')}`],
  ['reports', 'quarantined_events where decision_id is null'],
  ['reports', 'parked_executions where decision_id is null'],
  ['adjustments', 'adjustments where decision is null'],
  ['orders', `orders where reasons <> '{}'`],
] as const;

/** Counts by account what an operator should look at before a day is closed. For some accounts, no limit hides any. */
export function listUnresolved(queryable: Queryable, accountIds?: readonly string[]): Promise<Unresolved[]> {
  const bound = accountIds === undefined ? 'limit $1::integer' : 'and account_id = any ($1::text[])';
  const rows = KINDS.map(([kind, rest]) => `(select '${kind}' as kind, account_id from ${rest} ${bound})`);
  const count = (kind: (typeof KINDS)[number][0]): string =>
    `(count(*) filter (where kind = '${kind}'))::integer as "${kind}"`;
  return allRows(queryable, {
    text: `
      select account_id as "accountId", ${count('breaks')}, ${count('reports')}, ${count('adjustments')}, ${count('orders')}
      from (${rows.join(' union all ')}) unresolved group by account_id order by account_id`,
    values: [accountIds ?? MAX_COUNTED],
  });
}
