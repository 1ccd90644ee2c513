import { asClientsLine, omnibusOf, suggestOmnibus } from '../../files/statements/omnibus-account';
import { describeQuestion, StatementError, type ReadLine } from '../../files/statements/statement-file';
import { RESERVED_SOURCE, RESERVED_SOURCES } from '../../contracts/fields';
import {
  ALL_ACCOUNTS,
  type StatementBody,
  type StatementFormat,
  type StatementPeriod,
} from '../../contracts/statements';
import { assert } from '../../domain/assert';
import { NO_REASON, recordAction, type Action, type Author } from '../audit-log';
import { isOperatorOfKey } from '../four-eyes';
import { findMisspelt, isClient } from '../known-names';
import { allRows, firstRow, rfc3339, type Pool, type PoolClient, type Queryable } from '../pool';
import { atomically, type Database } from '../transaction';
import {
  compareMissingFills,
  compareOpenDifferences,
  compareSubjects,
  compareWithdrawn,
  lockSource,
} from './compare-statements';
import { compareAmounts } from './compare-money';
import { matchTrades } from './content-trades';
import { PAGE_ROWS } from './pages';
import { isStatementIn, type StatedPeriod } from './stated-period';
import { StatementAmounts } from './statement-amounts';
import { StatementDigest } from './statement-digest';
import { findSourceFormat, keepSourceFormat, type SourceFormat } from './statement-sources';
import { findNamedInstruments } from '../trading/instrument-names';
import { forgetLines, storePositions, storeTrades } from './statement-trades';
import { noteAdopted, watchDifferences } from './superseded-differences';
import { VenueLines } from './venue-lines';

export interface ImportedStatement extends StatementPeriod {
  readonly source: string;
  readonly name: string;
  /** The content of the statement, from the beginning at each call. */
  readonly lines: () => AsyncIterable<ReadLine>;
  /** The accounts that it covers, if it doesn't say so. */
  readonly accounts?: StatementFormat['accounts'];
  /** How it was read. */
  readonly format?: StatementFormat;
  readonly importedBy: string;
  readonly reason?: string | undefined;
  /** The facts that were found out about the source. */
  readonly known?: SourceFormat;
}

const COLUMNS = `
  id::text as "id", source as "source", name as "name", trades as "trades", positions as "positions",
  accounts as "accounts", ${rfc3339('covers_from')} as "coversFrom", ${rfc3339('covers_to')} as "coversTo",
  imported_by as "importedBy", ${rfc3339('imported_at')} as "importedAt", withdrawal as "withdrawal"`;

/**
 * Checks a statement, and returns the transaction that stores it and updates the differences of its source. Importing it again
 * changes nothing, unless it names another period or another statement has contradicted it in the meantime.
 *
 * Unless it says otherwise, it must contain all fills since the end of the previous statement. So a missing trade is noticed
 * even if it was the last one of the day.
 * @throws {StatementError} if it has mistakes
 */
export async function prepareImport(
  pool: Pool,
  statement: ImportedStatement,
): Promise<(connection: PoolClient) => Promise<StatementBody>> {
  const { source, importedBy, reason = NO_REASON, known = { answers: {}, learned: {} } } = statement;
  if (RESERVED_SOURCES.includes(source)) throw new StatementError(`source ${RESERVED_SOURCE}`);
  const digest = new StatementDigest(statement.format?.compareMoney === true);
  for await (const line of statement.lines()) digest.add(line);
  const { covered, isOmnibus, suggestions } = await checkAccounts(pool, digest, statement);
  return async (connection) => {
    await lockSource(connection, source);
    // A file from the folder or the command line is the broker's word. Whoever can put one there can also write to the database.
    const keepOpen = isOperatorOfKey(importedBy)
      ? await watchDifferences(connection, source, {
          by: importedBy,
          reason: `replaced by ${statement.name}`,
        })
      : undefined;
    const learned = { ...known.learned, ...(digest.accounts.size > 1 ? { severalAccounts: true } : {}) };
    await keepSourceFormat(connection, source, { ...known, learned, by: importedBy });
    const { learned: all } = await findSourceFormat(connection, source);
    const accounts = coveredAccounts(digest, covered, all.severalAccounts === true);
    const { name, from, to } = statement;
    const hash = digest.hash([accounts, from, to ?? name]);
    const { isNew, ...stored } = await storeStatement(connection, statement, digest, {
      accounts,
      hash,
      isOmnibus,
    });
    if (!isNew) await forgetLines(connection, stored);
    const { trades, notes } = await compareLines(connection, stored, statement, digest);
    await compareMissingFills(connection, stored);
    await compareOpenDifferences(connection, source);
    notes.push(...suggestions, ...((await keepOpen?.()) ?? []));
    const imported = await countTrades(connection, stored, trades);
    const entry = { ...about({ ...imported, contentHash: hash }), after: coverageOf(imported) };
    await recordAction(connection, { action: 'import statement', by: importedBy, reason, ...entry });
    if (digest.isQuiet && imported.coversFrom === imported.coversTo) notes.push(NO_TIME);
    return { ...imported, ...(notes.length === 0 ? {} : { notes }) };
  };
}

const NO_TIME =
  'the statement has no trades and covers no time; to compare the fills of a day without trades, give "from" and "to"';

/** Stores the lines of a statement, and compares each with the books. */
async function compareLines(
  connection: PoolClient,
  stored: StatementBody,
  { source, lines, format = {}, to }: ImportedStatement,
  { positions, precision = 'second', firstAt, lastAt }: StatementDigest,
): Promise<{ readonly trades: number; readonly notes: string[] }> {
  const amounts = format.compareMoney === true ? new StatementAmounts(connection, stored, format) : undefined;
  const statement = { ...stored, precision, amounts, names: await findNamedInstruments(connection, source) };
  const venue = await VenueLines.open(connection, { ...stored, precision, firstAt, lastAt }, format);
  const omnibus = omnibusOf(format);
  let trades = 0;
  for await (const read of batchesOf(lines())) {
    const batch = read.flatMap((line) => asClientsLine(line, omnibus));
    const tradeLines = await venue.translate(batch.filter((line) => 'trade' in line));
    trades += await storeTrades(connection, statement, tradeLines);
    await amounts?.add(batch);
    await compareSubjects(
      connection,
      source,
      tradeLines.flatMap(({ trade }) => trade.executionId ?? []),
      [],
    );
  }
  for await (const ids of matchTrades(connection, stored)) await compareSubjects(connection, source, ids, []);
  const held = positions
    .flatMap((position) => asClientsLine({ position }, omnibus))
    .map(({ position }) => position);
  await compareSubjects(connection, source, [], await storePositions(connection, statement, held, to));
  if (amounts === undefined) return { trades, notes: [] };
  const shared = await amounts.close(precision, to);
  await compareAmounts(connection, stored);
  return { trades, notes: noteUncompared(shared, omnibus) };
}

function noteUncompared(shared: readonly string[], omnibus: string | undefined): string[] {
  const notes = shared.map(
    (account) => `the balances of ${account} are not compared, because it has other sources, too`,
  );
  if (omnibus === undefined) return notes;
  return [
    ...notes,
    `the cash rows and balances of ${omnibus} are not compared, because they are no client's`,
  ];
}

/** A statement of the omnibus account covers all clients. @throws {StatementError} */
async function checkAccounts(pool: Pool, { accounts }: StatementDigest, statement: ImportedStatement) {
  const { format = {} } = statement;
  const omnibus = omnibusOf(format);
  const clients = [...accounts].filter((account) => account !== omnibus);
  const isOmnibus = omnibus !== undefined && (accounts.has(omnibus) || clients.length === 0);
  const covered: StatementFormat['accounts'] = isOmnibus ? ALL_ACCOUNTS : statement.accounts;
  await refuseMisspeltAccounts(pool, clients, covered);
  const suggested = await suggestOmnibus(accounts, format, (id) => isClient(pool, id));
  return { covered, isOmnibus, suggestions: suggested.map(describeQuestion) };
}

/** Other unknown accounts show as differences. @throws {StatementError} */
async function refuseMisspeltAccounts(
  pool: Pool,
  named: readonly string[],
  covered: StatementFormat['accounts'] = [],
): Promise<void> {
  const account = await findMisspelt(pool, 'accountId', [
    ...named,
    ...(covered === ALL_ACCOUNTS ? [] : covered),
  ]);
  if (account === undefined) return;
  const { unknown, similar } = account;
  throw new StatementError(
    named.includes(unknown)
      ? `Which account is ${unknown}? Only ${similar} is known. Answer with values.accountId.${unknown}=${similar}`
      : `accounts: ${unknown} does not exist; did you mean ${similar}?`,
  );
}

type HashedStatement = StatementBody & { readonly contentHash: string };

function about({ source, name, contentHash }: HashedStatement): Pick<Action, 'subject' | 'input'> {
  return { subject: `${source} ${name}`, input: { source, name, contentHash } };
}

function coverageOf({ trades, positions, accounts, coversFrom, coversTo }: StatementBody): object {
  return { trades, positions, accounts, coversFrom, coversTo };
}

/** A statement that names one account says nothing about others, unless others of its source name several. */
function coveredAccounts(
  { accounts, hasUnnamedAccounts }: StatementDigest,
  given: StatementFormat['accounts'],
  severalAccounts: boolean,
): readonly string[] | null {
  if (given !== undefined) return given === ALL_ACCOUNTS ? null : given;
  return accounts.size === 1 && !hasUnnamedAccounts && !severalAccounts ? [...accounts] : null;
}

async function* batchesOf(lines: AsyncIterable<ReadLine>): AsyncGenerator<ReadLine[]> {
  let batch: ReadLine[] = [];
  for await (const line of lines) {
    batch.push(line);
    if (batch.length < PAGE_ROWS) continue;
    yield batch;
    batch = [];
  }
  if (batch.length > 0) yield batch;
}

type StoredStatement = StatementBody & { readonly isNew: boolean };

async function storeStatement(
  connection: PoolClient,
  { source, name, importedBy, from, to, format }: ImportedStatement,
  { positions, firstAt, lastAt, isQuiet }: StatementDigest,
  {
    accounts,
    hash,
    isOmnibus,
  }: { readonly accounts: readonly string[] | null; readonly hash: string; readonly isOmnibus: boolean },
): Promise<StoredStatement> {
  const row = await firstRow<StoredStatement>(connection, {
    text: `
      with previous as (
        select max(covers_to) as ended_at from statements
        where source = $1::text and withdrawal is null and (covers_to < $7::timestamptz or covers_to <= $6::timestamptz)
          and (accounts is null or accounts @> $5::text[])
      )
      insert into statements
        (source, name, content_hash, trades, positions, imported_by, accounts, imported_at, covers_from, covers_to, compares_money)
      select $1::text, $2::text, decode($3::text, 'hex'), 0, $4::integer, $8::text, $5::text[], clock_timestamp(),
             least(coalesce($9::timestamptz, ended_at, $6::timestamptz, $10::timestamptz), ends_at), ends_at, $11::boolean
      from previous, (select coalesce($10::timestamptz, $7::timestamptz, $9::timestamptz) as ends_at) period
      on conflict on constraint statements_content_unique do update
      set name = excluded.name, imported_by = excluded.imported_by, imported_at = excluded.imported_at, withdrawal = null,
          accounts = case when not $12::boolean then statements.accounts end,
          covers_from = least(coalesce($9::timestamptz, statements.covers_from, excluded.covers_from),
                              coalesce($10::timestamptz, statements.covers_to, excluded.covers_to)),
          covers_to = coalesce($10::timestamptz, statements.covers_to, excluded.covers_to)
      returning ${COLUMNS}, xmax = 0 as "isNew"`,
    values: [
      ...[source, name, hash, positions.length, accounts, firstAt, isQuiet ? to : lastAt],
      ...[importedBy, from, to, format?.compareMoney === true, isOmnibus],
    ],
  });
  assert(row !== undefined, 'the statement always returns one row');
  return row;
}

/** A drop copy can repeat a trade, so the number is known at the end. */
async function countTrades(
  connection: PoolClient,
  statement: StatementBody,
  trades: number,
): Promise<StatementBody> {
  await connection.query({
    text: 'update statements set trades = $2::integer where id = $1::bigint',
    values: [statement.id, trades],
  });
  return { ...statement, trades };
}

/**
 * Withdraws a statement that was imported by mistake. It no longer counts, and earlier ones count again. Importing it
 * again undoes this. Its open differences wait for a second operator.
 * @returns undefined if there is no such statement
 */
export function withdrawStatement(
  database: Database,
  { id, reason, by }: Author & { readonly id: string },
): Promise<StatementBody | undefined> {
  return atomically(database, async (connection) => {
    const found = await findStatement(connection, id);
    if (found === undefined) return undefined;
    await lockSource(connection, found.source);
    const keepOpen = await watchDifferences(connection, found.source, { by, reason });
    const withdrawn = await firstRow<HashedStatement>(connection, {
      text: `
        update statements set withdrawal = jsonb_build_object('by', $2::text, 'reason', $3::text, 'at', ${rfc3339('now()')})
        where id = $1::bigint and withdrawal is null returning ${COLUMNS}, encode(content_hash, 'hex') as "contentHash"`,
      values: [id, by, reason],
    });
    if (withdrawn !== undefined) {
      await compareWithdrawn(connection, withdrawn);
      await compareOpenDifferences(connection, found.source);
      const entry = { ...about(withdrawn), before: coverageOf(withdrawn) };
      await recordAction(connection, { action: 'withdraw statement', by, reason, ...entry });
    }
    const notes = [...(await keepOpen()), ...(await noteAdopted(connection, found))];
    const statement = await findStatement(connection, id);
    return statement && { ...statement, ...(notes.length === 0 ? {} : { notes }) };
  });
}

async function findStatement(queryable: Queryable, id: string): Promise<StatementBody | undefined> {
  if (!/^\d{1,18}$/.test(id)) return undefined;
  return firstRow(queryable, {
    text: `select ${COLUMNS} from statements where id = $1::bigint`,
    values: [id],
  });
}

/** The names of the imported statements of a source, each with the Unix time of its latest import in milliseconds. */
export async function findImportTimes(queryable: Queryable, source: string): Promise<Map<string, number>> {
  const rows = await allRows<{ name: string; importedAt: Date }>(queryable, {
    text: `
      select name as "name", max(imported_at) as "importedAt" from statements where source = $1::text group by name`,
    values: [source],
  });
  return new Map(rows.map(({ name, importedAt }) => [name, importedAt.getTime()]));
}

/** Lists imported statements, newest first. */
export async function listStatements(
  queryable: Queryable,
  page: StatedPeriod & {
    readonly source?: string;
    readonly accountId?: string | undefined;
    readonly beforeId?: string | undefined;
    readonly limit: number;
  },
): Promise<StatementBody[]> {
  return allRows<StatementBody>(queryable, {
    text: `
      select ${COLUMNS} from statements s
      where ($1::text is null or s.source = $1::text) and ($2::bigint is null or s.id < $2::bigint)
        and ($4::text = any (s.accounts)) is not false
        and (coalesce($5::timestamptz, $6::timestamptz) is null or ${isStatementIn('s', '$5', '$6')})
      order by s.id desc limit $3::integer`,
    values: [page.source, page.beforeId, page.limit, page.accountId, page.from, page.to],
  });
}
