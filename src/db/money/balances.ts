import type { BalanceBody } from '../../contracts/balances';
import { assert } from '../../domain/assert';
import { FIRM_SOURCE } from '../../domain/money';
import { exclusive, LOCKS } from '../locks';
import { allRows, firstRow, type PoolClient, type Queryable } from '../pool';
import type { BalanceKey } from './entries';
import { currencyOf, multiplierOf } from './terms';

export type Funds = Pick<BalanceBody, 'balance' | 'reserved' | 'available'>;

const FUNDS_COLUMNS = `
  trim_scale(f.balance)::text as "balance", trim_scale(f.reserved)::text as "reserved",
  trim_scale(f.balance - f.reserved)::text as "available"`;

/** Takes the lock of `account_figures` for each account. Until the transaction ends, their checked orders and withdrawals wait. */
export async function lockAccounts(connection: PoolClient, accountIds: readonly string[]): Promise<void> {
  await connection.query(`select ${exclusive(LOCKS.account('id'))} from unnest($1::text[]) id`, [
    accountIds.toSorted(),
  ]);
}

export interface PayableFunds extends Funds {
  /** What is available, as far as the account's margin allows to pay it out. Nothing, beside a fill with an impossible price. */
  readonly payable: string;
  /** What prevents the valuation of a margin account. Then `payable` is only what the account covers without it. */
  readonly missing: string | null;
}

/** SQL for a row of `write_off_checks`. One that only awaits a closing price isn't pending. */
export const IS_PENDING_CHECK = '(not is_checked or waits_for is not null)';

/** A write-off that isn't settled may still add to a balance. One that is booked may be taken back, so nothing is payable meanwhile. */
const PENDING_WRITE_OFF = `
  select 'its pending write-off' || coalesce(', which waits for ' || max(waits_for), '') as missing, exists (
    select from current_movements where account_id = $1::text and source = '${FIRM_SOURCE}' and kind = 'CORRECTION' and amount <> 0
      and occurred_at >= min(coalesce(c.since, '-infinity'))) as may_shrink
  from write_off_checks c where account_id = $1::text and ${IS_PENDING_CHECK} having count(*) > 0`;

/** Finds what an account can spend. To spend it, call `lockAccounts` first. */
export async function findFunds(
  queryable: Queryable,
  accountId: string,
  currency: string,
): Promise<PayableFunds> {
  const row = await firstRow<PayableFunds>(queryable, {
    text: `
      select ${FUNDS_COLUMNS}, coalesce(w.missing, p.missing) as "missing", trim_scale(least(
               f.balance - f.reserved, w.covered, case when p.may_shrink or impossible_fill_of($1::text) is not null then 0 end))::text as "payable"
      from (select coalesce(sum(balance), 0) as balance, coalesce(sum(reserved), 0) as reserved
            from funds($1::text, null) where currency = $2::text) f
      left join withdrawable($1::text, $2::text) w on true left join (${PENDING_WRITE_OFF}) p on true`,
    values: [accountId, currency],
  });
  assert(row !== undefined, 'an aggregate has one row');
  return row;
}

/** Names the symbols whose doubtful prices limit what a margin account can pay out. */
export async function findDoubtfulSymbols(
  queryable: Queryable,
  accountId: string,
  currency: string,
): Promise<string | undefined> {
  const row = await firstRow<{ suspect: string | null }>(queryable, {
    text: 'select suspect as "suspect" from doubtful_symbols($1::text, null, $2::text)',
    values: [accountId, currency],
  });
  return row?.suspect ?? undefined;
}

/** Lists the balances of all accounts, or of one, by account and currency. */
export async function listBalances(
  queryable: Queryable,
  page: {
    readonly accountId?: string | undefined;
    readonly after?: BalanceKey | undefined;
    readonly limit: number;
  },
): Promise<BalanceBody[]> {
  const rows = await allRows<Omit<BalanceBody, 'commissions'> & { commissions: string | null }>(queryable, {
    text: `
      with page as (
        select account_id, currency, fees, commissions, income from balances
        where ($1::text is null or account_id = $1::text) and (account_id, currency) > ($2::text, $3::text)
        order by account_id, currency limit $4::integer
      ), account as (
        select distinct account_id from page
      ), f as materialized (
        select a.account_id, f.* from account a, funds(a.account_id, null) f
      ), profit as materialized (
        select account_id, ${currencyOf('p.symbol')} as currency, sum(p.realised_profit * ${multiplierOf('p.symbol')}) as gross
        from account join positions p using (account_id) group by 1, 2
      )
      select account_id as "accountId", currency as "currency", ${FUNDS_COLUMNS},
             trim_scale(coalesce(gross, 0))::text as "realisedProfit", trim_scale(fees)::text as "fees",
             trim_scale(income)::text as "income", trim_scale(coalesce(gross, 0) + fees + income)::text as "netProfit",
             trim_scale(commissions)::text as "commissions"
      from page join f using (account_id, currency) left join profit using (account_id, currency)
      order by 1, 2`,
    values: [page.accountId, page.after?.accountId ?? '', page.after?.currency ?? '', page.limit],
  });
  return rows.map(({ commissions, ...row }) => (commissions === null ? row : { ...row, commissions }));
}

/** Counts the negative balances of accounts with the cash check. */
export async function countNegativeBalances(queryable: Queryable): Promise<number> {
  const row = await firstRow<{ count: number }>(queryable, {
    text: `
      select count(*)::integer as "count"
      from trading_rules r join balances b using (account_id) where r.funds = 'cash' and b.balance < 0`,
  });
  return row?.count ?? 0;
}
