import type { DayReport } from '../../contracts/day-report';
import type { FillBody } from '../../contracts/fill-api';
import type { TradingDayEnd } from '../../domain/deadlines';
import { EMPTY_POSITION, type Position } from '../../domain/position';
import { profitText } from '../../domain/settlement';
import { tradingDayOf } from '../../domain/trading-day';
import { currencyOf, multiplierOf } from '../money/terms';
import { allRows, rfc3339, type Queryable } from '../pool';
import { findPositionsByTrade } from '../positions/day-positions';
import { FILL_COLUMNS } from '../positions/fill-list';
import { positionOf, positionText, type PositionText } from '../positions/positions';

/** How far a report knows a position, and the position at its end. */
export interface Place extends PositionText {
  /** The number of the last fill. */
  readonly sequence: string;
  /** The number of the last change. */
  readonly change: string;
}

/** What a report is about. */
export interface Span {
  readonly accountId: string;
  readonly fromMs: number;
  readonly toMs: number;
  /** What the report before knows, by symbol; undefined if there is none. */
  readonly places: Readonly<Record<string, Place>> | undefined;
}

interface DayPositions {
  readonly positions: DayReport['positions'];
  readonly places: Readonly<Record<string, Place>>;
}

/** The positions at the beginning and the end. They begin where the report before has ended. */
export async function findDayPositions(queryable: Queryable, span: Span): Promise<DayPositions> {
  const { accountId, fromMs, toMs, places: earlier } = span;
  const statements = await listBrokerPositions(queryable, span);
  const positions: DayReport['positions'] = [];
  const places: Record<string, Place> = {};
  for (const { symbol, currency, multiplier, sequence, change } of await listBooked(queryable, accountId)) {
    const [before = EMPTY_POSITION, after = EMPTY_POSITION] = await findPositionsByTrade(
      queryable,
      { accountId, symbol },
      [fromMs, toMs],
    );
    const known = earlier?.[symbol];
    const opening = earlier === undefined ? before : known === undefined ? EMPTY_POSITION : positionOf(known);
    places[symbol] = { ...positionText(after), sequence, change };
    positions.push({
      symbol,
      currency,
      opening: heldOf(opening),
      closing: heldOf(after),
      realisedProfit: profitText(after.realisedProfit - opening.realisedProfit, multiplier),
      broker: statements.flatMap(({ symbol: own, ...rest }) => (own === symbol ? [rest] : [])),
    });
  }
  return { positions, places };
}

function heldOf(position: Position): DayReport['positions'][number]['opening'] {
  const { quantity, averagePrice } = positionText(position);
  return { quantity, averagePrice };
}

function listBooked(
  queryable: Queryable,
  accountId: string,
): Promise<
  { symbol: string; currency: string | null; multiplier: string; sequence: string; change: string }[]
> {
  return allRows(queryable, {
    text: `
      select p.symbol as "symbol", ${currencyOf('p.symbol')} as "currency", p.last_sequence::text as "sequence",
             p.change_count::text as "change", ${multiplierOf('p.symbol')}::text as "multiplier"
      from positions p where p.account_id = $1::text order by p.symbol`,
    values: [accountId],
  });
}

/** Lists what statements say about the end of the span. Many are made some hours later. */
function listBrokerPositions(
  queryable: Queryable,
  { accountId, fromMs, toMs }: Span,
): Promise<{ symbol: string; source: string; quantity: string; at: string }[]> {
  return allRows(queryable, {
    text: `
      select distinct on (p.symbol, p.source) p.symbol as "symbol", p.source as "source",
             trim_scale(p.quantity)::text as "quantity", ${rfc3339('p.at')} as "at"
      from statement_positions p join statements s on s.id = p.statement_id
      where p.account_id = $1::text and s.withdrawal is null
        and p.at > $2::timestamptz and p.at <= $3::timestamptz + interval '12 hours'
      order by p.symbol, p.source, s.imported_at desc, s.id desc`,
    values: [accountId, new Date(fromMs), new Date(toMs)],
  });
}

/** The numbers that the report before knows, as columns. Without such a report, nothing can be late. */
function knownColumns({ places = {} }: Span): [symbols: string[], sequences: string[], changes: string[]] {
  const rows = Object.entries(places);
  return [
    rows.map(([symbol]) => symbol),
    rows.map(([, { sequence }]) => sequence),
    rows.map(([, { change }]) => change),
  ];
}

/** Lists the trades of the span, and those of closed days that the report before doesn't know; oldest first. */
export async function listDayTrades(
  queryable: Queryable,
  span: Span,
  end: TradingDayEnd,
): Promise<DayReport['trades']> {
  const [symbols, sequences] = knownColumns(span);
  const rows = await allRows<FillBody>(queryable, {
    text: `
      select ${FILL_COLUMNS} from (
        select * from fills
        where account_id = $1::text and executed_at >= $2::timestamptz and executed_at < $3::timestamptz
        union all
        select f.* from positions p
        left join unnest($4::text[], $5::bigint[]) as known (symbol, sequence) on known.symbol = p.symbol
        join fills f on f.account_id = p.account_id and f.symbol = p.symbol
          and f.position_sequence > coalesce(known.sequence, 0)
        where $6::boolean and p.account_id = $1::text and f.executed_at < $2::timestamptz
      ) f
      order by f.executed_at, f.source, f.execution_id`,
    values: [
      ...[span.accountId, new Date(span.fromMs), new Date(span.toMs), symbols, sequences],
      span.places !== undefined,
    ],
  });
  return rows.map((row) => ({ ...row, day: tradingDayOf(Date.parse(row.executedAt), end) }));
}

type Change = DayReport['changes'][number];

/**
 * Lists the adjustments of the span, those of closed days that the report before doesn't know, and the busts and corrections of
 * trades that it does know; by the time to which they belong.
 */
export async function listDayChanges(
  queryable: Queryable,
  span: Span,
  end: TradingDayEnd,
): Promise<DayReport['changes']> {
  const rows = await allRows<Omit<Change, 'day'> & { readonly belongsTo: Date }>(queryable, {
    text: `
      with known as (
        select * from unnest($4::text[], $5::bigint[], $6::bigint[]) as k (symbol, sequence, change)
      ), late as (
        select c.*, k.sequence as known_sequence from known k
        join position_changes c on c.account_id = $1::text and c.symbol = k.symbol and c.sequence > k.change
        where c.event_type in ('BUST', 'CORRECT')
      )
      select a.symbol as "symbol", a.kind as "type", a.id as "id", null as "refExecutionId",
             a.terms ->> 'quantity' as "quantity", a.terms ->> 'price' as "price", a.reason as "reason",
             ${rfc3339('a.effective_at')} as "at", a.effective_at as "belongsTo"
      from adjustments a
      where a.account_id = $1::text and (a.decision ->> 'isBooked')::boolean and a.effective_at < $3::timestamptz
        and (a.effective_at >= $2::timestamptz
             or exists (select from late l where l.source = '' and l.execution_id = a.id))
      union all
      select l.symbol, l.event_type, l.execution_id, m.ref_execution_id, trim_scale(m.quantity)::text,
             trim_scale(m.price)::text, null, ${rfc3339('m.executed_at')}, f.executed_at
      from late l
      join fill_amendments m on m.source = l.source and m.event_type = l.event_type and m.execution_id = l.execution_id
      join fills f on f.source = m.source and f.execution_id = m.root_execution_id
      where f.executed_at < $2::timestamptz and f.position_sequence <= l.known_sequence
      order by 9, 3`,
    values: [span.accountId, new Date(span.fromMs), new Date(span.toMs), ...knownColumns(span)],
  });
  return rows.map(({ belongsTo, ...row }) => ({ ...row, day: tradingDayOf(belongsTo.getTime(), end) }));
}
