import { firstRow, type PoolClient, type Queryable } from '../pool';

/** The money of an account in one currency, as decimal text. */
export interface Funds {
  readonly balance: string;
  /** What open orders may still pay. */
  readonly reserved: string;
  /** The balance less what is reserved. It can be negative. */
  readonly available: string;
}

/** Takes the lock of `account_figures` for each account. Until the transaction ends, their checked orders and withdrawals wait. */
export async function lockAccounts(connection: PoolClient, accountIds: readonly string[]): Promise<void> {
  for (const accountId of accountIds.toSorted()) {
    await connection.query('select pg_advisory_xact_lock(hashtextextended($1::text, 3))', [accountId]);
  }
}

/** Finds what an account can spend. To spend it, call `lockAccounts` first. */
export async function findFunds(queryable: Queryable, accountId: string, currency: string): Promise<Funds> {
  const row = await firstRow<Funds>(queryable, {
    text: `
      select trim_scale(balance)::text as "balance", '0' as "reserved", trim_scale(balance)::text as "available"
      from balances where account_id = $1::text and currency = $2::text`,
    values: [accountId, currency],
  });
  return row ?? { balance: '0', reserved: '0', available: '0' };
}
