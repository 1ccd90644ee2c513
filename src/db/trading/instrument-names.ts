import type { InstrumentName, VenueInstruments } from '../../contracts/instrument-names';
import type { HashedExecution } from '../../domain/content-hash';
import { changeList, recordAction, type AuditedList, type Author } from '../audit-log';
import { noteUnknownSymbols } from '../known-names';
import { allRows, type Pool, type PoolClient, type Queryable } from '../pool';
import { atomically, type Database } from '../transaction';

type NameKey = Pick<InstrumentName, 'source' | 'name'>;

const NAMES: AuditedList<InstrumentName> = {
  name: 'instrument names',
  read: listInstrumentNames,
  keyOf: ({ source, name }) => `${name} at ${source ?? 'every source'}`,
};

/**
 * A source has one name for a symbol, so a new name replaces that of before. All changes are made, or none.
 * @returns warnings
 */
export function changeInstrumentNames(
  database: Database,
  {
    names = [],
    removed = [],
  }: { readonly names?: readonly InstrumentName[]; readonly removed?: readonly NameKey[] },
  author: Author,
): Promise<string[]> {
  const subject = `${names.length} added or replaced, ${removed.length} removed`;
  return atomically(database, async (connection) => {
    const values = await changeList(connection, NAMES, async () => {
      await removeNames(connection, removed);
      await storeNames(connection, names);
    });
    const input = { names, removed };
    await recordAction(connection, {
      ...author,
      action: 'change names of symbols',
      subject,
      ...values,
      input,
    });
    return noteUnknownSymbols(
      connection,
      names.map(({ symbol }) => symbol),
    );
  });
}

async function storeNames(connection: PoolClient, names: readonly InstrumentName[]): Promise<void> {
  const column = (name: keyof InstrumentName) => names.map((each) => each[name] ?? null);
  const sources = names.map(({ source = '' }) => source);
  await connection.query({
    text: `
      delete from instrument_names n using unnest($1::text[], $2::text[], $3::text[]) as i (source, name, symbol)
      where n.source = i.source and (n.name = i.name or n.source <> '' and n.symbol = i.symbol)`,
    values: [sources, column('name'), column('symbol')],
  });
  await connection.query({
    text: `
      insert into instrument_names (source, name, symbol, unit, quantity_step, price_step)
      select * from unnest($1::text[], $2::text[], $3::text[], $4::numeric[], $5::numeric[], $6::numeric[])`,
    values: [
      sources,
      column('name'),
      column('symbol'),
      column('unit'),
      column('quantityStep'),
      column('priceStep'),
    ],
  });
}

async function removeNames(connection: PoolClient, names: readonly NameKey[]): Promise<void> {
  await connection.query({
    text: `
      delete from instrument_names n using unnest($1::text[], $2::text[]) as r (source, name)
      where n.source = r.source and n.name = r.name`,
    values: [names.map(({ source = '' }) => source), names.map(({ name }) => name)],
  });
}

/** Members that aren't set are left out. */
const MEASURES = `
  'unit', trim_scale(unit)::text, 'quantityStep', trim_scale(quantity_step)::text, 'priceStep', trim_scale(price_step)::text`;

export async function listInstrumentNames(queryable: Queryable): Promise<InstrumentName[]> {
  const rows = await allRows<{ name: InstrumentName }>(queryable, {
    text: `
      select jsonb_strip_nulls(jsonb_build_object(
               'source', nullif(source, ''), 'name', name, 'symbol', symbol, ${MEASURES})) as "name"
      from instrument_names n order by n.symbol, n.source, n.name`,
  });
  return rows.map(({ name }) => name);
}

/** The instrument that a source means by a name. */
export interface NamedInstrument {
  readonly symbol: string;
  /** The quantity that the source counts as 1. */
  readonly unit: string;
}

/** Finds all names that a source may use instead of Tekil's symbols. */
export async function findNamedInstruments(
  queryable: Queryable,
  source: string,
): Promise<ReadonlyMap<string, NamedInstrument>> {
  const rows = await allRows<NamedInstrument & { name: string }>(queryable, {
    text: `
      select distinct on (name) name as "name", symbol as "symbol", trim_scale(unit)::text as "unit"
      from (
        select name, symbol, coalesce(unit, 1) as unit, source from instrument_names where source in ($1::text, '')
        union all
        select venue_symbol, symbol, 1, null from instruments where venue_symbol is not null
      ) known
      order by name, source desc nulls last`,
    values: [source],
  });
  return new Map(rows.map(({ name, ...instrument }) => [name, instrument]));
}

/** Gives executions the symbol of their order if their source calls it differently, or if it was renamed. */
export async function withSymbolOfOrder(
  queryable: Queryable,
  symbol: string,
  executions: readonly HashedExecution[],
): Promise<readonly HashedExecution[]> {
  const others = executions.map(({ execution }) => execution).filter((each) => each.symbol !== symbol);
  if (others.length === 0) return executions;
  const rows = await allRows<{ source: string; name: string }>(queryable, {
    text: `
      select distinct source as "source", name as "name"
      from unnest($2::text[], $3::text[]) as other (source, name)
      where own_symbol(source, name) = own_symbol(source, $1::text)`,
    values: [symbol, others.map(({ source }) => source), others.map((each) => each.symbol)],
  });
  return executions.map((hashed) => {
    const { execution } = hashed;
    const isSame = rows.some(({ source, name }) => source === execution.source && name === execution.symbol);
    // The hash stays that of the message.
    return isSame ? { ...hashed, execution: { ...execution, symbol } } : hashed;
  });
}

/** How long a change of the names may take to reach venue commands. */
const MAX_AGE_MS = 5_000;

/** Returns a function that finds what sources call a symbol. While the database is away, the last known names count. */
export function createNameFinder(pool: Pool): (symbol: string) => Promise<VenueInstruments> {
  let names: ReadonlyMap<string, VenueInstruments> | undefined;
  let readAtMs = -Infinity;
  let reading: Promise<void> | undefined;
  const read = async (): Promise<void> => {
    names = await readVenueInstruments(pool);
    readAtMs = performance.now();
  };
  return async (symbol) => {
    if (performance.now() - readAtMs > MAX_AGE_MS) {
      reading ??= read().finally(() => {
        reading = undefined;
      });
      await reading.catch((error: unknown) => {
        if (names === undefined) throw error;
      });
    }
    return names?.get(symbol) ?? {};
  };
}

async function readVenueInstruments(pool: Pool): Promise<ReadonlyMap<string, VenueInstruments>> {
  const rows = await allRows<{ symbol: string; instruments: VenueInstruments }>(pool, {
    text: `
      select symbol as "symbol",
             jsonb_object_agg(source, jsonb_strip_nulls(jsonb_build_object('name', name, ${MEASURES}))) as "instruments"
      from instrument_names where source <> '' group by symbol`,
  });
  return new Map(rows.map(({ symbol, instruments }) => [symbol, instruments]));
}
