import type { AccountBody, AccountName } from '../../contracts/accounts';
import type { Values } from '../../domain/expected-values';
import { lowerCase } from '../../domain/letter-case';
import { ACCOUNT_ID } from '../../domain/order';
import { lockSubject, recordAction, type Author } from '../audit-log';
import { requireExpected } from '../expected-values';
import { requireAccount, UnknownNameError } from '../known-names';
import { isOpen } from '../order-status';
import { allRows, firstRow, rfc3339, type PoolClient, type Queryable } from '../pool';
import { contains, lowerId, searchFor } from '../text-search';
import { atomically, type Database } from '../transaction';

interface AccountFilter {
  readonly accountIds?: readonly string[] | undefined;
  /** A part of the display name, or of the id with any punctuation. */
  readonly text?: string | undefined;
  readonly after?: string | undefined;
  readonly limit?: number | undefined;
}

/** The first accounts of a table that match. Each table is cut by itself, so a page reads no more than it needs. */
const pageFrom = (table: string, condition: string): string => `(
  select distinct account_id from ${table}
  where ${condition} and ($1::text[] is null or account_id = any ($1::text[])) and account_id > $4::text
  order by account_id limit $5::integer)`;

const ofRule = (column: string): string =>
  `(select ${column} from trading_rules r where r.account_id = a.account_id and ${column} is not null)`;

const ID_MATCHES = `($2::text[] is null or strpos(replace(replace(${lowerId('account_id')}, '-', ''), '_', ''), $3::text) > 0)`;

const NAMED_WITH_RECORDS = `(
  select account_id from unnest($1::text[]) given (account_id)
  where exists (select from balances b where b.account_id = given.account_id offset 0)
     or (select o.account_id from orders o where o.account_id >= given.account_id order by 1 limit 1) = given.account_id) named`;

/**
 * Lists the accounts that were opened, or have a key to trade with, a position or a display name. One that is asked for by its id
 * may also have only a balance or an order.
 */
export async function listAccounts(
  queryable: Queryable,
  { accountIds, text = '', after = '', limit }: AccountFilter = {},
): Promise<AccountBody[]> {
  const isClient = `scope not in ('observer', 'operator') and not (may_move_money and scope = 'read') and backend is null`;
  const nameMatches = `display_name is not null and (${ID_MATCHES} or ${contains('display_name', '$2::text[]')})`;
  const plain = lowerCase(text).replaceAll(/[^\p{L}\d]/gu, '');
  const rows = await allRows<Record<keyof AccountBody, unknown>>(queryable, {
    text: `
      select a.account_id as "accountId",
             (select count(*) from orders o where o.account_id = a.account_id and ${isOpen('o')})::integer as "openOrders",
             (select display_name from display_names n where n.account_id = a.account_id) as "displayName",
             ${rfc3339(ofRule('opened_at'))} as "openedAt",
             ${rfc3339(ofRule('closed_at'))} as "closedAt"
      from (${pageFrom('api_keys', `${isClient} and ${ID_MATCHES}`)} union ${pageFrom('positions', ID_MATCHES)}
            union ${pageFrom('trading_rules', `opened_at is not null and ${ID_MATCHES}`)}
            union ${pageFrom('display_names', nameMatches)} union ${pageFrom(NAMED_WITH_RECORDS, ID_MATCHES)}) a
      order by a.account_id limit $5::integer`,
    values: [accountIds, searchFor(text), plain || null, after, limit],
  });
  return rows.map(
    (row) => Object.fromEntries(Object.entries(row).filter(([, value]) => value !== null)) as AccountBody,
  );
}

/** Sets or removes the display name of an account. @throws {UnknownNameError | ChangedMeanwhileError} */
export function nameAccount(
  database: Database,
  name: AccountName,
  author: Author,
  expected?: Values,
): Promise<AccountName> {
  return atomically(database, async (connection) => {
    if (!ACCOUNT_ID.test(name.accountId)) throw new UnknownNameError('accountId', 'does not exist');
    await requireAccount(connection, name.accountId);
    await requireExpected(expected, async () => ({
      displayName: await lockDisplayName(connection, name.accountId),
    }));
    await changeDisplayName(connection, name, author);
    return name;
  });
}

export async function lockDisplayName(connection: PoolClient, accountId: string): Promise<string | null> {
  await lockSubject(connection, accountId);
  return findDisplayName(connection, accountId);
}

export async function findDisplayName(queryable: Queryable, accountId: string): Promise<string | null> {
  const row = await firstRow<Pick<AccountName, 'displayName'>>(queryable, {
    text: 'select display_name as "displayName" from display_names where account_id = $1::text',
    values: [accountId],
  });
  return row?.displayName ?? null;
}

/** Also takes an account that a restore has lost. The same name again changes nothing. */
export async function changeDisplayName(
  connection: PoolClient,
  input: AccountName,
  author: Author,
): Promise<void> {
  const { accountId, displayName } = input;
  const before = await lockDisplayName(connection, accountId);
  if (before === displayName) return;
  await connection.query({
    text: `
      insert into display_names (account_id, display_name) values ($1::text, $2::text)
      on conflict (account_id) do update set display_name = excluded.display_name`,
    values: [accountId, displayName],
  });
  const values = { before: { displayName: before }, after: { displayName }, input };
  await recordAction(connection, { ...author, action: 'name account', subject: accountId, ...values });
}
