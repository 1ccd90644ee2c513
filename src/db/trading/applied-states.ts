import type { AppliedState } from '../../contracts/trading';
import type { RuleScope } from '../../domain/rule-precedence';
import { allRows, type Queryable } from '../pool';

/** Lists the state that orders get for each rule and each account, and for a single account also in the symbols of the rules. */
export function listAppliedStates(
  queryable: Queryable,
  rules: readonly RuleScope[],
  accountIds: readonly string[] = [],
  symbol: string | null = null,
): Promise<AppliedState[]> {
  const symbols = [symbol, ...(accountIds.length === 1 ? rules.map((rule) => rule.symbol) : [])];
  const scopes = [
    ...rules,
    ...accountIds.flatMap((accountId) => symbols.map((each) => ({ accountId, symbol: each }))),
  ];
  // The scope of all accounts has no terms either, but is no account.
  return allRows(queryable, {
    text: `
      select nullif(account, '') as "accountId", nullif(symbol, '') as "symbol",
             case when lacks_terms and account = '' then 'ACTIVE' else state end as "state",
             lacks_terms and account <> '' as "lacksTerms"
      from (select distinct account, symbol from unnest($1::text[], $2::text[]) given (account, symbol)) s,
           combined_rule(account, symbol, null, '{}')
      order by s.account, s.symbol`,
    values: [scopes.map((scope) => scope.accountId ?? ''), scopes.map((scope) => scope.symbol ?? '')],
  });
}
