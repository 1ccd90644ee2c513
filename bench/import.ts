import { countOpenDifferences } from '../src/db/reconciliation/differences';
import { importStatementFile } from '../src/db/reconciliation/import-statement-file';
import type { Pool } from '../src/db/pool';
import { DEFAULT_ID_FORMAT, orderId } from '../src/venues/kit/order-ids';
import { benchPool, migrateBench, withPostgres } from './support/bench-postgres';
import { heading, runBenchmark, table } from './support/measurements';
import { workbookOfCsv } from './support/workbook';

/** Measures how long it takes to compare a statement with the books, and the memory. BENCH_ROWS changes the sizes. */
const SIZES = (process.env['BENCH_ROWS'] ?? '10000,100000,1000000').split(',').map(Number);
/** BENCH_FORM=xlsx measures workbooks instead of CSV. */
const IS_WORKBOOK = process.env['BENCH_FORM'] === 'xlsx';
/** BENCH_FORM=fix measures a FIX venue's own file: ExecIDs, ClOrdIDs and the omnibus account. */
const IS_FIX = process.env['BENCH_FORM'] === 'fix';
const WARMUP_ROWS = 10_000;
/** One trade in a hundred has another price. */
const DIFFERING = 100;
const ROWS_PER_PART = 1_000;
const FIRST_MS = Date.parse('2026-03-14T00:00:00Z');
const INTERVAL_MS = 80;
const HEADER = 'executionId,accountId,clientOrderId,symbol,side,quantity,price,executedAt\n';

/** Books one order with a fill for each trade of the statement. The source also is the name of the order and its symbol. */
async function bookFills(pool: Pool, source: string, size: number): Promise<void> {
  await pool.query(`
    insert into orders (account_id, client_order_id, request_hash, symbol, side, order_type, quantity, time_in_force,
                        status, last_event_sequence, accepted_at)
    values ('bench', '${source}', sha256('x'), '${source}', 'buy', 'market', ${size}, 'day', 'FILLED', 2, now());
    insert into fills (source, execution_id, account_id, client_order_id, symbol, side, quantity, price,
                       effective_quantity, effective_price, executed_at, position_sequence)
    select '${source}', ${IS_FIX ? `'20260314:e'` : `'e'`} || n, 'bench', '${source}', '${source}', 'buy', 1, 1.1, 1, 1.1,
           to_timestamp(${FIRST_MS / 1_000}) + n * interval '${INTERVAL_MS} ms', n + 1
    from generate_series(0, ${size - 1}) n`);
  await pool.query('vacuum analyze');
}

function* statementOf(source: string, size: number): Generator<Buffer> {
  const clOrdId = orderId({ accountId: 'bench', clientOrderId: source }, DEFAULT_ID_FORMAT);
  const order = IS_FIX ? `FIRM1,${clOrdId}` : `bench,${source}`;
  yield Buffer.from(HEADER);
  for (let start = 0; start < size; start += ROWS_PER_PART) {
    const rows = Array.from({ length: Math.min(ROWS_PER_PART, size - start) }, (_, index) => {
      const trade = start + index;
      const price = trade % DIFFERING === 0 ? '1.2' : '1.1';
      const executedAt = new Date(FIRST_MS + trade * INTERVAL_MS).toISOString();
      return `e${trade},${order},${source},buy,1,${price},${executedAt}\n`;
    });
    yield Buffer.from(rows.join(''));
  }
}

async function measure(pool: Pool, source: string, size: number): Promise<string[]> {
  await bookFills(pool, source, size);
  const workbook = IS_WORKBOOK ? workbookOfCsv(statementOf(source, size)) : undefined;
  const file = (): Iterable<Uint8Array> => workbook ?? statementOf(source, size);
  const answers = IS_FIX ? { omnibus: 'FIRM1' } : {};
  const startedAt = performance.now();
  const { trades } = await importStatementFile(pool, {
    source,
    name: source,
    file,
    answers,
    importedBy: 'bench',
  });
  const tookMs = performance.now() - startedAt;
  const differences = await countOpenDifferences(pool, source);
  if (trades !== size || differences !== size / DIFFERING)
    throw new Error(`${trades} trades and ${differences} differences were found`);
  return [
    ...[String(size), String(differences), (tookMs / 1_000).toFixed(1)],
    ...[((tookMs * 1_000) / size).toFixed(0), (process.resourceUsage().maxRSS / 1_024).toFixed(0)],
  ];
}

runBenchmark(() =>
  withPostgres(async (url) => {
    await migrateBench(url);
    const pool = benchPool(url, 1);
    // The first import compiles the code.
    await measure(pool, 'WARMUP', WARMUP_ROWS);
    const rows: string[][] = [];
    for (const size of SIZES) {
      const row = await measure(pool, `S${size}`, size);
      console.log(`${size} trades: ${row[2]} s`);
      rows.push(row);
    }
    await pool.end();
    console.log(`${heading('npm run bench -- import')}\n`);
    console.log(table(['trades', 'differences', 's', 'µs per trade', 'peak memory, MiB'], rows));
  }),
);
