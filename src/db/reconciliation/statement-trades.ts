import { repeatedTrade, type ReadLine } from '../../files/statements/statement-file';
import type { StatementPosition, StatementTrade } from '../../contracts/statement-lines';
import { decimal, decimalText } from '../../domain/decimal';
import { allRows, type PoolClient } from '../pool';
import type { PositionKey } from '../positions/positions';
import type { NamedInstrument } from '../trading/instrument-names';

/** A statement whose trades and positions are stored. */
interface StoredStatement {
  readonly id: string;
  readonly source: string;
  readonly coversTo: string | null;
  /** False if the same content was stored before. */
  readonly isNew: boolean;
}

export type TradeLine = Extract<ReadLine, { readonly trade: StatementTrade }>;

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
] as const;

/**
 * Stores some trades of a statement.
 * @returns the number of new ones
 * @throws {StatementError} if a trade occurs twice
 */
export async function storeTrades(
  connection: PoolClient,
  { source, id, isNew }: StoredStatement,
  lines: readonly TradeLine[],
  names: NamedInstruments,
): Promise<number> {
  const trades = lines.map(({ trade }) => {
    const { symbol, unit } = instrumentOf(names, trade.symbol);
    return { ...trade, symbol, quantity: inOwnUnits(trade.quantity, unit) };
  });
  const rows = await allRows<{ executionId: string }>(connection, {
    text: `
      insert into statement_trades
        (source, statement_id, execution_id, account_id, client_order_id, symbol, side, quantity, price, busted, executed_at)
      select $1::text, $2::bigint, t.execution_id, t.account_id, t.client_order_id,
             -- A trade of an order from before a renaming is booked under the symbol of the order.
             coalesce((select f.symbol from fills f
                       where $12::boolean and f.source = $1::text and f.execution_id = t.execution_id
                         and own_symbol($1::text, f.symbol) = t.symbol), t.symbol),
             t.side, t.quantity, t.price, t.busted, t.executed_at
      from unnest($3::text[], $4::text[], $5::text[], $6::text[], $7::text[], $8::numeric[], $9::numeric[], $10::boolean[],
                  $11::timestamptz[])
        as t (execution_id, account_id, client_order_id, symbol, side, quantity, price, busted, executed_at)
      on conflict on constraint statement_trades_pkey do nothing
      returning execution_id as "executionId"`,
    values: [
      ...[source, id, ...TRADE_FIELDS.map((field) => trades.map((trade) => trade[field] ?? null))],
      names.size > 0,
    ],
  });
  if (isNew && rows.length < lines.length)
    refuseRepeated(lines, new Set(rows.map(({ executionId }) => executionId)));
  return rows.length;
}

/** The first line of an inserted trade counts; any other is a repetition. */
function refuseRepeated(lines: readonly TradeLine[], inserted: Set<string>): void {
  for (const { place, trade, mayRepeat } of lines) {
    if (!inserted.delete(trade.executionId ?? '') && mayRepeat !== true) throw repeatedTrade(place, trade);
  }
}

/** A position is that after the last trade of the statement, or of now if it has none. */
export async function storePositions(
  connection: PoolClient,
  { source, id, coversTo }: StoredStatement,
  positions: readonly StatementPosition[],
  names: NamedInstruments,
): Promise<PositionKey[]> {
  const named = positions.map((each) => {
    const { symbol, unit } = instrumentOf(names, each.symbol);
    return { ...each, symbol, position: inOwnUnits(each.position, unit) };
  });
  await connection.query({
    text: `
      insert into statement_positions (source, statement_id, at, account_id, symbol, quantity)
      select $1::text, $2::bigint, coalesce($3::timestamptz, now()), *
      from unnest($4::text[], $5::text[], $6::numeric[])
      on conflict on constraint statement_positions_pkey do update
      set at = excluded.at, quantity = excluded.quantity`,
    values: [
      source,
      id,
      coversTo,
      named.map(({ accountId }) => accountId),
      named.map(({ symbol }) => symbol),
      named.map(({ position }) => position),
    ],
  });
  return named;
}

function instrumentOf(names: NamedInstruments, name: string): NamedInstrument {
  return names.get(name) ?? { symbol: name, unit: '1' };
}

function inOwnUnits(quantity: string, unit: string): string {
  return unit === '1' ? quantity : decimalText(decimal(quantity).times(unit));
}
