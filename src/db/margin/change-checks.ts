import { SAMPLES_AUTHOR } from '../audit-log';
import { FieldRefusedError, type Names } from '../known-names';
import { allRows, firstRow, type PoolClient, type Queryable } from '../pool';
import { deferToCommit } from '../transaction';

/** What a change of instruments or of a trading rule does to margin accounts. */

const MAX_NAMED_ACCOUNTS = 100;
const MAX_NOTES = 10;

/** The margin accounts `r` of the scope $1 and $2, with their figures `v`. */
const VALUED_ACCOUNTS = `
  trading_rules r, value_account(r.account_id, false) v
  where r.margin_currency is not null and ($1::text is null or r.account_id = $1::text)
    and ($2::text is null or exists (select from positions p where p.account_id = r.account_id and p.symbol = $2::text))
    and not v.is_flat`;

interface Guarded {
  readonly scope: Names;
  readonly before: ReadonlySet<string>;
}

/**
 * Makes the transaction fail if its change would close out an account of the scope. The check is the last step, after the entries
 * of a restatement.
 * @throws {FieldRefusedError} at the commit
 */
export async function withoutCloseOuts<T>(
  connection: PoolClient,
  { allowCloseOut = false, ...scope }: Names & { readonly allowCloseOut?: boolean | undefined },
  change: () => Promise<T>,
): Promise<T> {
  if (allowCloseOut) return change();
  const before = new Set(await listBelowMaintenance(connection, scope));
  const result = await change();
  deferToCommit(connection, refuseCloseOuts, { scope, before });
  return result;
}

async function refuseCloseOuts(connection: PoolClient, changes: readonly Guarded[]): Promise<void> {
  for (const { scope, before } of changes) {
    const accounts = (await listBelowMaintenance(connection, scope)).filter((id) => !before.has(id));
    if (accounts.length > 0)
      throw new FieldRefusedError(
        'allowCloseOut',
        `is needed, because this would close out ${namesOf(accounts)}`,
      );
  }
}

async function listBelowMaintenance(queryable: Queryable, { accountId, symbol }: Names): Promise<string[]> {
  const rows = await allRows<{ accountId: string }>(queryable, {
    text: `
      select r.account_id as "accountId" from ${VALUED_ACCOUNTS} and r.close_out and v.equity < v.maintenance_margin
      order by r.account_id`,
    values: [accountId, symbol],
  });
  return rows.map((row) => row.accountId);
}

/** Warns of accounts that can't be valued. They get no margin call, and no change can be checked against them. */
export async function noteUnknownLevels(
  queryable: Queryable,
  { accountId, symbol }: Names = {},
): Promise<string[]> {
  const rows = await allRows<{ missing: string; accounts: string[] }>(queryable, {
    text: `
      select v.missing as "missing", array_agg(r.account_id order by r.account_id) as "accounts"
      from ${VALUED_ACCOUNTS} and v.equity is null
      group by v.missing order by v.missing limit ${MAX_NOTES}`,
    values: [accountId, symbol],
  });
  return rows.map(
    ({ missing, accounts }) =>
      `the margin level of ${namesOf(accounts)} is UNKNOWN without ${missing}. A margin call or a close-out may follow once it is known`,
  );
}

/** The sample of a new installation doesn't count until an operator has changed its rule. */
export async function hasMarginAccounts(queryable: Queryable): Promise<boolean> {
  const text =
    'select from trading_rules where margin_currency is not null and changed_by <> $1::text limit 1';
  return (await firstRow(queryable, { text, values: [SAMPLES_AUTHOR] })) !== undefined;
}

function namesOf(accounts: readonly string[]): string {
  const others = accounts.length - MAX_NAMED_ACCOUNTS;
  return accounts.slice(0, MAX_NAMED_ACCOUNTS).join(', ') + (others > 0 ? ` and ${others} more` : '');
}
