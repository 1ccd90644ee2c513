import { repeatedTrade, StatementError } from '../../files/statements/statement-file';
import type { StatementPosition } from '../../contracts/statement-lines';
import type { StatementBody } from '../../contracts/statements';
import { PRECISION_MS, precisionOf, type Precision } from '../../domain/content-matching';
import { SYMBOL } from '../../domain/order';
import { decimal, decimalText } from '../../domain/decimal';
import { ALL_CLIENTS } from '../../domain/trade-differences';
import { allRows, type PoolClient } from '../pool';
import type { PositionKey } from '../positions/positions';
import type { NamedInstrument } from '../trading/instrument-names';
import { storeContentTrades } from './content-trades';
import { pagesOf } from './pages';
import { onlyAccountOf, type StatementAmounts } from './statement-amounts';
import type { TradeLine } from './venue-lines';

/** A statement whose trades and positions are stored. */
interface StoredStatement extends Pick<StatementBody, 'id' | 'source' | 'accounts' | 'coversTo'> {
  readonly names: NamedInstruments;
  readonly precision: Precision;
  /** Undefined unless its money is compared. */
  readonly amounts: StatementAmounts | undefined;
}

/** The instruments that a source may mean, by the names that it uses instead of Tekil's symbols. */
type NamedInstruments = ReadonlyMap<string, NamedInstrument>;

const TRADE_FIELDS = [
  'executionId',
  'accountId',
  'clientOrderId',
  'symbol',
  'side',
  'quantity',
  'price',
  'busted',
  'executedAt',
  'fees',
] as const;

/**
 * Stores some trades of a statement.
 * @returns the number of new ones
 * @throws {StatementError} if a trade occurs twice
 */
export async function storeTrades(
  connection: PoolClient,
  statement: StoredStatement,
  lines: readonly TradeLine[],
): Promise<number> {
  const accountId = onlyAccountOf(statement);
  const unidentified = lines
    .filter(({ trade }) => trade.executionId === undefined)
    .map((line) => ({
      ...(accountId === undefined ? {} : { accountId }),
      ...ownTrade(statement, line),
      precision: precisionOf(line.isDateOnly === true ? 'day' : statement.precision, line.clockChange),
      isCancellation: line.isCancellation === true,
      execId: line.execId,
    }));
  const executionId = await storeContentTrades(connection, statement, unidentified);
  const repeated =
    executionId === undefined ? undefined : lines.findLast(({ execId }) => execId === executionId);
  if (repeated?.execId !== undefined)
    throw repeatedTrade(repeated.place, { ...repeated.trade, executionId: repeated.execId });
  const identified = lines.filter(({ trade }) => trade.executionId !== undefined);
  return unidentified.length + (await storeIdentified(connection, statement, identified));
}

/** A trade with Tekil's symbol and units. */
function ownTrade({ names, amounts }: StoredStatement, { trade, fees, place }: TradeLine) {
  const { symbol, unit } = instrumentOf(names, trade.symbol);
  return {
    ...trade,
    symbol,
    quantity: inOwnUnits(trade.quantity, unit),
    fees: fees && amounts?.feesOf(fees, place),
  };
}

async function storeIdentified(
  connection: PoolClient,
  statement: StoredStatement,
  lines: readonly TradeLine[],
): Promise<number> {
  const { source, id, names } = statement;
  const trades = lines.map((line) => ownTrade(statement, line));
  const rows = await allRows<{ executionId: string }>(connection, {
    text: `
      insert into statement_trades
        (source, statement_id, execution_id, account_id, client_order_id, symbol, side, quantity, price, busted, executed_at, fees)
      select $1::text, $2::bigint, t.execution_id, t.account_id, t.client_order_id,
             -- A trade of an order from before a renaming is booked under the symbol of the order.
             coalesce((select f.symbol from fills f
                       where $13::boolean and f.source = $1::text and f.execution_id = t.execution_id
                         and own_symbol($1::text, f.symbol) = t.symbol), t.symbol),
             t.side, t.quantity, t.price, t.busted,
             -- The correction of an earlier trade has a time of its own, which the next statement may cover.
             coalesce((select f.executed_at from fills f
                       where t.is_correction and f.source = $1::text and f.execution_id = t.execution_id), t.executed_at),
             t.fees
      from unnest($3::text[], $4::text[], $5::text[], $6::text[], $7::text[], $8::numeric[], $9::numeric[], $10::boolean[],
                  $11::timestamptz[], $12::jsonb[], $14::boolean[])
        as t (execution_id, account_id, client_order_id, symbol, side, quantity, price, busted, executed_at, fees, is_correction)
      on conflict on constraint statement_trades_pkey do nothing
      returning execution_id as "executionId"`,
    values: [
      ...[source, id, ...TRADE_FIELDS.map((field) => trades.map((trade) => trade[field] ?? null))],
      names.size > 0,
      lines.map(({ trade, isCancellation }) => isCancellation === true && !trade.busted),
    ],
  });
  if (rows.length < lines.length) refuseRepeated(lines, new Set(rows.map(({ executionId }) => executionId)));
  return rows.length;
}

/** The first line of an inserted trade counts; any other is a repetition. */
function refuseRepeated(lines: readonly TradeLine[], inserted: Set<string>): void {
  for (const { place, trade, mayRepeat } of lines) {
    if (!inserted.delete(trade.executionId ?? '') && mayRepeat !== true) throw repeatedTrade(place, trade);
  }
}

/** Removes the lines of a statement that is imported again. Names, units and settings may have changed since. */
export async function forgetLines(
  connection: PoolClient,
  { source, id }: Pick<StatementBody, 'id' | 'source'>,
): Promise<void> {
  const tables = {
    content_trades: [id],
    statement_amounts: [id],
    statement_trades: [id, source],
    statement_positions: [id, source],
  };
  for (const [table, values] of Object.entries(tables)) {
    const ofSource = values.length > 1 ? 'and source = $2::text' : '';
    const text = `select ctid::text as "place" from ${table} where statement_id = $1::bigint ${ofSource}`;
    for await (const rows of pagesOf<{ place: string }>(connection, 'forgotten_lines', { text, values })) {
      await connection.query({
        text: `delete from ${table} where ctid in (select unnest($1::tid[]))`,
        values: [rows.map(({ place }) => place)],
      });
    }
  }
}

/**
 * A position is that after the last trade of the statement, or of now if it has none. That of an omnibus account includes the fill of
 * this trade, whose time can be more exact.
 * @param to the end of the statement, if it was given
 */
export async function storePositions(
  connection: PoolClient,
  { source, id, coversTo, names, precision }: StoredStatement,
  positions: readonly StatementPosition[],
  to: string | undefined,
): Promise<PositionKey[]> {
  const named = positions.map((each) => {
    const { symbol, unit } = instrumentOf(names, each.symbol);
    return { ...each, symbol, position: inOwnUnits(each.position, unit) };
  });
  await connection.query({
    text: `
      insert into statement_positions (source, statement_id, at, account_id, symbol, quantity)
      select $1::text, $2::bigint, coalesce(case when account = '${ALL_CLIENTS}' and $7::float8 is not null then (
        select greatest(max(f.executed_at), $3::timestamptz + $7::float8 * interval '1 millisecond')
        from statement_trades t, lateral (select executed_at from fills where source = t.source and execution_id = t.execution_id offset 0) f
        where t.statement_id = $2::bigint and t.executed_at between $3::timestamptz - interval '1 minute' and $3::timestamptz
      ) else $3::timestamptz end, now()), *
      from unnest($4::text[], $5::text[], $6::numeric[]) as p (account, symbol, quantity)
      on conflict on constraint statement_positions_pkey do update
      set at = excluded.at, quantity = excluded.quantity`,
    values: [
      source,
      id,
      coversTo,
      named.map(({ accountId }) => accountId),
      named.map(({ symbol }) => symbol),
      named.map(({ position }) => position),
      to === undefined && coversTo !== null ? restOfUnitMs(coversTo, precision) : null,
    ],
  });
  return named;
}

/** A time that is cut to its second or minute stands for the whole of it. A trade date may end before its day. */
function restOfUnitMs(time: string, precision: Precision): number {
  return precision === 'day' || Date.parse(time) % PRECISION_MS[precision] !== 0
    ? 0
    : PRECISION_MS[precision] - 1;
}

function instrumentOf(names: NamedInstruments, name: string): NamedInstrument {
  const instrument = names.get(name) ?? { symbol: name, unit: '1' };
  if (SYMBOL.test(instrument.symbol)) return instrument;
  throw new StatementError(
    `Which symbol is "${name}"? Add this name with "tekil instruments names import", or answer with values.symbol.${name}=…`,
  );
}

function inOwnUnits(quantity: string, unit: string): string {
  return unit === '1' ? quantity : decimalText(decimal(quantity).times(unit));
}
