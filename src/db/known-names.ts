import { otherSpellings, similarNames } from '../domain/similar-names';
import { isOpen } from './order-status';
import { allRows, firstRow, type Queryable } from './pool';

/** The rule for accounts and symbols that an operator names and Tekil doesn't know. */

/** A member of a request doesn't fit what is stored. Nothing was changed. The message follows the member's name. */
export class FieldRefusedError extends Error {
  override readonly name: string = 'FieldRefusedError';
  readonly field: string;

  constructor(field: string, message: string) {
    super(message);
    this.field = field;
  }
}

/** An operator has named something that doesn't exist. */
export class UnknownNameError extends FieldRefusedError {
  override readonly name = 'UnknownNameError';
}

export interface Names {
  readonly accountId?: string | undefined;
  readonly symbol?: string | undefined;
}

/** A result with the warnings that the operator should see. */
export type Noted<T> = T & { readonly notes: string[] };

/** Finds the symbols with quotes that contain a text, in either case. Rejects if the quote gate doesn't answer. */
export type FindQuotedSymbols = (filter: string) => Promise<readonly string[]>;

/** Returns a warning for each unknown name. */
export async function noteUnknownNames(
  queryable: Queryable,
  names: Names,
  findQuoted?: FindQuotedSymbols,
): Promise<string[]> {
  return (await findUnknown(queryable, names, findQuoted)).map(warningOf);
}

/**
 * Checks names where success for the wrong one would mislead: in a halt, cancel-all, a verification or a statement.
 * @returns a warning for each unknown name
 * @throws {UnknownNameError} if it differs from a known one only in case or punctuation
 */
export async function refuseMisspeltNames(
  queryable: Queryable,
  names: Names,
  findQuoted?: FindQuotedSymbols,
): Promise<string[]> {
  return [
    ...(await refuseUnknownSpellings(queryable, names, findQuoted)),
    ...(await noteOtherSpellings(queryable, names)),
  ];
}

/** The part of `refuseMisspeltNames` that is quick for known symbols, too. @throws {UnknownNameError} */
export async function refuseUnknownSpellings(
  queryable: Queryable,
  names: Names,
  findQuoted?: FindQuotedSymbols,
): Promise<string[]> {
  const unknown = await findUnknown(queryable, names, findQuoted);
  const misspelt = unknown.find(({ name, known }) => otherSpellings(name, known).length > 0);
  if (misspelt !== undefined) throw refusalOf(misspelt);
  return unknown.map(warningOf);
}

/**
 * Checks the symbol that a client names. What only other accounts hold or trade is not its business, so it doesn't count.
 * @throws {UnknownNameError} if it differs from a known one only in case or punctuation
 */
export async function refuseMisspeltOwnSymbol(
  queryable: Queryable,
  accountId: string,
  name: string | undefined,
): Promise<void> {
  if (name === undefined) return;
  const rows = await allRows<{ symbol: string }>(queryable, {
    text: `
      select symbol as "symbol" from instruments union ${valuesOf('symbol', 'quote_minutes')}
      union select symbol from positions where account_id = $1::text
      union select symbol from orders
      where account_id = $1::text and ${isOpen('orders')}
      order by 1`,
    values: [accountId],
  });
  const known = rows.map(({ symbol }) => symbol);
  if (!known.includes(name) && otherSpellings(name, known).length > 0)
    throw refusalOf({ field: 'symbol', name, known });
}

/** One booking with a typo makes that spelling known, too. */
export async function noteOtherSpellings(queryable: Queryable, names: Names): Promise<string[]> {
  const notes: string[] = [];
  for (const field of ['accountId', 'symbol'] as const) {
    const name = names[field];
    if (name === undefined) continue;
    const known = await (field === 'symbol' ? listKnown(queryable, field) : listSpellings(queryable, name));
    const others = otherSpellings(name, known);
    notes.push(...others.map((other) => `this applies to ${name}, not to ${other}`));
  }
  return notes;
}

/** SQL for an account without its case and punctuation, as it is indexed. */
const plain = (account: string): string => `translate(lower(${account} collate "C"), '_-', '')`;

/** Lists the spellings of an account that were opened, or have a key, a position, a balance or an open order. */
export async function listSpellings(queryable: Queryable, accountId: string): Promise<string[]> {
  const matches = `${plain('account_id')} = ${plain('$1::text')}`;
  const rows = await allRows<{ name: string }>(queryable, {
    text: `
      select account_id as "name" from api_keys where ${matches} and person is null
      union select account_id from trading_rules where ${matches} and opened_at is not null
      union select account_id from positions where ${matches}
      union select account_id from balances where ${matches}
      union select account_id from orders where ${matches} and ${isOpen('orders')}
      order by 1`,
    values: [accountId],
  });
  return rows.map(({ name }) => name);
}

export function isClient(queryable: Queryable, accountId: string): Promise<boolean> {
  return isKnown(queryable, 'accountId', accountId);
}

/** Checks the account of a booking or an order. @throws {UnknownNameError} */
export async function requireAccount(queryable: Queryable, accountId: string): Promise<void> {
  const [unknown] = await findUnknownAccount(queryable, accountId);
  if (unknown !== undefined) throw refusalOf(unknown);
}

/**
 * Finds the accounts for which a venue can't report money. One that a restore has lost counts as known, because a recovery books its
 * movements before an operator creates its key or books its opening balance again.
 */
export async function findUnknownAccounts(
  queryable: Queryable,
  accountIds: readonly string[],
): Promise<Set<string>> {
  const rows = await allRows<{ id: string }>(queryable, {
    name: 'find-unknown-accounts',
    text: `
      select id as "id" from unnest($1::text[]) as given (id)
      where case when ${isAccount('given.id')} then false
            else not exists (
              select from lost_actions l
              where l.action in ('create API key', 'book adjustment', 'agree to adopt difference')
                and strpos(l.entry::text, '"accountId":"' || given.id || '"') > 0) end`,
    values: [[...new Set(accountIds)]],
  });
  return new Set(rows.map(({ id }) => id));
}

/** Checks the account of a position that may be its first. @throws {UnknownNameError} if it is unknown and a similar one exists */
export async function refuseSimilarAccount(queryable: Queryable, accountId: string): Promise<void> {
  const [unknown] = await findSimilarAccount(queryable, accountId);
  if (unknown !== undefined) throw refusalOf(unknown);
}

/** Checks an account that is expected to be new, and returns a warning only if a similar one exists. */
export async function noteSimilarAccounts(queryable: Queryable, accountId: string): Promise<string[]> {
  return (await findSimilarAccount(queryable, accountId)).map(warningOf);
}

async function findSimilarAccount(queryable: Queryable, accountId: string): Promise<UnknownName[]> {
  const unknown = await findUnknownAccount(queryable, accountId);
  return unknown.filter(({ name, known }) => similarNames(name, known).length > 0);
}

const MAX_NOTED_SYMBOLS = 10;

/** Returns warnings for the first unknown symbols of a long list. */
export async function noteUnknownSymbols(
  queryable: Queryable,
  symbols: readonly string[],
): Promise<string[]> {
  const known = await listKnown(queryable, 'symbol');
  const unknown = new Set(symbols);
  for (const name of known) unknown.delete(name);
  return [...unknown].slice(0, MAX_NOTED_SYMBOLS).map((name) => warningOf({ field: 'symbol', name, known }));
}

/** The end of a message about an unknown name; empty if no known one is similar. */
export function didYouMean(name: string, known: readonly string[]): string {
  const similar = similarNames(name, known);
  return similar.length === 0 ? '' : `; did you mean ${similar.join(' or ')}?`;
}

interface UnknownName {
  readonly field: keyof Names;
  readonly name: string;
  readonly known: readonly string[];
  readonly isGateSilent?: boolean;
}

const NO_SYMBOL = 'has no quotes, no instrument and no position';

function refusalOf({ field, name, known }: UnknownName): UnknownNameError {
  const fault = field === 'symbol' ? NO_SYMBOL : 'does not exist';
  return new UnknownNameError(field, `${fault}${didYouMean(name, known)}`);
}

function warningOf({ field, name, known, isGateSilent = false }: UnknownName): string {
  const hint = didYouMean(name, known);
  if (field === 'accountId') return `the account ${name} has no key and no orders yet${hint}`;
  if (isGateSilent)
    return `the quote gate does not answer, so it is unknown if there is a symbol ${name}${hint}`;
  return `the symbol ${name} ${NO_SYMBOL}${hint}`;
}

async function findUnknown(
  queryable: Queryable,
  { accountId, symbol }: Names,
  findQuoted: FindQuotedSymbols = () => Promise.resolve([]),
): Promise<UnknownName[]> {
  return [
    ...(accountId === undefined ? [] : await findUnknownAccount(queryable, accountId)),
    ...(symbol === undefined ? [] : await findUnknownSymbol(queryable, symbol, findQuoted)),
  ];
}

async function findUnknownAccount(queryable: Queryable, name: string): Promise<UnknownName[]> {
  if (await isKnown(queryable, 'accountId', name)) return [];
  return [{ field: 'accountId', name, known: await listKnown(queryable, 'accountId') }];
}

async function findUnknownSymbol(
  queryable: Queryable,
  name: string,
  findQuoted: FindQuotedSymbols,
): Promise<UnknownName[]> {
  if (await isKnown(queryable, 'symbol', name)) return [];
  // The first letters also find the symbol with other punctuation. A halt must be possible while the gate is down.
  const filters = [name, ...(/[a-z0-9]{1,3}/i.exec(name) ?? [])];
  const answers = await Promise.all(filters.map((filter) => findQuoted(filter))).catch(() => undefined);
  const quoted = answers?.flat() ?? [];
  if (quoted.includes(name)) return [];
  const known = [...(await listKnown(queryable, 'symbol')), ...quoted];
  return [{ field: 'symbol', name, known, isGateSilent: answers === undefined }];
}

/** Each different value of an indexed column. It is read by jumping, so its cost doesn't grow with the table. */
export const valuesOf = (column: string, table: string): string => `(
  with recursive found (value) as (
    (select ${column} from ${table} order by ${column} limit 1)
    union all
    select (select t.${column} from ${table} t where t.${column} > f.value order by t.${column} limit 1)
    from found f where f.value is not null)
  select value from found where value is not null)`;

/** SQL that is always true for a row of the table. It lets an index that begins with the account find an id in all accounts. */
export const inAnyAccount = (row: string, table: string): string =>
  `${row}.account_id = any (array${valuesOf('account_id', table)})`;

/** SQL for the accounts that were opened. They need no key, money or order to exist. */
export const OPENED = 'select account_id from trading_rules where opened_at is not null';

/** Where names occur. The cheapest table comes first. */
const KNOWN = {
  accountId: `
    select account_id from api_keys where person is null union all ${OPENED}
    union all select account_id from positions union all select account_id from balances
    union all ${valuesOf('account_id', 'orders')}`,
  symbol: `
    select symbol from instruments union all ${valuesOf('symbol', 'positions')}
    union all ${valuesOf('symbol', 'quote_minutes')}
    union all select symbol from orders where ${isOpen('orders')}`,
  source: valuesOf('source', 'fills'),
} as const;

/** SQL that is true for one of `KNOWN.accountId`. With `=`, the planner would expect a match at once, and scan the table. */
function isAccount(name: string): string {
  return [
    '(select account_id from api_keys where person is null) keys',
    `(${OPENED}) opened`,
    'positions',
    'balances',
    'orders',
  ]
    .map(
      (table) =>
        `(select account_id from ${table} where account_id >= ${name} order by account_id limit 1) = ${name}`,
    )
    .join(' or ');
}

async function isKnown(queryable: Queryable, kind: keyof Names, name: string): Promise<boolean> {
  const row = await firstRow(queryable, {
    text:
      kind === 'accountId'
        ? `select where ${isAccount('$1::text')}`
        : `select from (${KNOWN.symbol}) known (name) where name = $1::text limit 1`,
    values: [name],
  });
  return row !== undefined;
}

export async function listKnown(queryable: Queryable, kind: keyof typeof KNOWN): Promise<string[]> {
  const rows = await allRows<{ name: string }>(queryable, {
    text: `select distinct name as "name" from (${KNOWN[kind]}) known (name) order by name`,
  });
  return rows.map(({ name }) => name);
}

/** Finds the first unknown name that differs from a known one only in case or punctuation. */
export async function findMisspelt(
  queryable: Queryable,
  kind: keyof typeof KNOWN,
  names: readonly string[],
): Promise<{ readonly unknown: string; readonly similar: string } | undefined> {
  const known = new Set(await listKnown(queryable, kind));
  for (const unknown of names.filter((name) => !known.has(name))) {
    const [similar] = otherSpellings(unknown, known);
    if (similar !== undefined) return { unknown, similar };
  }
  return undefined;
}
