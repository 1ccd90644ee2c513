import type { QueryConfig, QueryResult, QueryResultRow } from 'pg';

/** A plan for a small table may read all of it, and would stay until the table is analyzed. So growth discards a connection's plans. */

/** Runs a statement on one and the same connection. */
export type RunStatement = <Row extends QueryResultRow>(statement: QueryConfig) => Promise<QueryResult<Row>>;

/** The rows that were inserted into each table, by its oid. */
type Sizes = Readonly<Record<string, number>>;

/** Any plan is fast enough for a table of this size. */
const FEW_ROWS = 500;

const CHECK_CONNECTION = {
  name: 'check-connection',
  text: `
    select current_setting('transaction_read_only')::boolean as "isReadOnly", pg_stat_get_db_tuples_inserted(oid)::float8 as "inserted"
    from pg_database where datname = current_database()`,
};

const READ_TABLE_SIZES = {
  name: 'read-table-sizes',
  text: `
    select coalesce(json_object_agg(oid, pg_stat_get_tuples_inserted(oid)), '{}') as "sizes" from pg_class
    where relkind = 'r' and relnamespace = (select to_regnamespace(quote_ident(current_schema())))`,
};

/** The sizes of a schema's tables. Reading them scans the catalogue, so connections share one reading. */
export class TableSizes {
  readonly #intervalMs: number;
  #sizes: Sizes | undefined;
  #inserted = -Infinity;
  #dueAtMs = 0;

  /** @param intervalMs the least time between two readings */
  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs;
  }

  async latest(run: RunStatement): Promise<Sizes> {
    return this.#sizes ?? this.#read(run);
  }

  /** Reads them again if the whole database has got the rows that would double an empty table. */
  async update(run: RunStatement, inserted: number): Promise<void> {
    // The number falls with a reset of the statistics.
    if (Math.abs(inserted - this.#inserted) < FEW_ROWS || performance.now() < this.#dueAtMs) return;
    this.#dueAtMs = performance.now() + this.#intervalMs;
    await this.#read(run);
    this.#inserted = inserted;
  }

  async #read(run: RunStatement): Promise<Sizes> {
    const { rows } = await run<{ sizes: Sizes }>(READ_TABLE_SIZES);
    this.#sizes = rows[0]?.sizes ?? {};
    return this.#sizes;
  }
}

/** Discards the plans of one connection when a table has doubled since it last did so. Tables that grow together cause one discard. */
export class PlanWatch {
  readonly #tables: TableSizes;
  #planned: Sizes = {};

  constructor(tables: TableSizes) {
    this.#tables = tables;
  }

  /** Call it while the connection has no plans. Otherwise the first check discards them, unless all tables are small. */
  async begin(run: RunStatement): Promise<void> {
    this.#planned = await this.#tables.latest(run);
  }

  /** @returns false if the connection leads to a database that can't be written to */
  async check(run: RunStatement): Promise<boolean> {
    const [row] = (await run<{ isReadOnly: boolean; inserted: number }>(CHECK_CONNECTION)).rows;
    if (row?.isReadOnly !== false) return false;
    await this.#tables.update(run, row.inserted);
    const sizes = await this.#tables.latest(run);
    if (isOutgrown(this.#planned, sizes)) {
      await run({ text: 'discard plans' });
      this.#planned = sizes;
    }
    return true;
  }
}

/** The quotient is 0 after a reset of the statistics. */
function isOutgrown(planned: Sizes, sizes: Sizes): boolean {
  return Object.entries(sizes).some(
    ([table, rows]) => Math.floor((FEW_ROWS + rows) / (FEW_ROWS + (planned[table] ?? 0))) !== 1,
  );
}
