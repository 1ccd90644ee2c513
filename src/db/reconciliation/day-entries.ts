import type { DayReport } from '../../contracts/day-report';
import type { FillBody } from '../../contracts/fill-api';
import { decimal, decimalText, ZERO, type Decimal } from '../../domain/decimal';
import { EMPTY_POSITION, type Position } from '../../domain/position';
import { profitText, sumOf, type Amounts, type Settled } from '../../domain/settlement';
import type { TradingDays } from '../../domain/trading-day';
import { currencyOf, multiplierOf } from '../money/terms';
import { allRows, rfc3339, type Queryable } from '../pool';
import { sumLaterEntries, type LaterEntries } from '../positions/day-money';
import { findPositionsByTrade } from '../positions/day-positions';
import { feesOf, fillColumns, withCharges, type ChargedRow } from '../positions/fill-list';
import { positionOf, positionText, type PositionText } from '../positions/positions';
import { findMoneySince } from '../positions/settle-position';
import { stepAsKnown, type LateArrivals } from './late-arrivals';

/** The terms at which a report shows a position's P&L. */
interface Valuation {
  readonly multiplier: string;
  readonly currency: string | null;
}

/** How far a report knows a position, and the position at its end. Earlier versions haven't stored the optional members. */
export interface Place extends PositionText, Partial<Valuation> {
  /** The number of the last fill. */
  readonly sequence: string;
  /** The number of the last change. */
  readonly change: string;
  /**
   * The position's money at the end, less that of its entries up to then. They differ if an entry is for several days: that of a
   * restatement, or of a bust or late trade that changes what other trades have realised.
   */
  readonly carried?: Amounts;
}

/** What the next report has to know of a closed day. */
export interface ClosedDay {
  readonly day: string;
  readonly to: string;
  readonly closedAt: string;
  /** By symbol. */
  readonly places: Readonly<Record<string, Place>>;
  /** The last entry that its report knows, by currency. */
  readonly entries: Readonly<Record<string, number>>;
  /** See `FOLLOWS_TRADES`. */
  readonly followsTrades: boolean;
}

/** What a report is about. */
export interface Span {
  readonly accountId: string;
  readonly fromMs: number;
  readonly toMs: number;
  /** The report before; undefined if there is none. */
  readonly previous: ClosedDay | undefined;
  /** The account's first closed day, if the span is before it and only has what was known at its closing. */
  readonly knownBy?: (ClosedDay & LateArrivals) | undefined;
}

export interface DayPositions extends Pick<DayReport, 'positions' | 'realisedProfits'> {
  readonly places: Readonly<Record<string, Place>>;
  /** The part of today's balances that belongs after the span. */
  readonly laterMoney: Amounts;
  /** By symbol: the money of the span, less that of its entries. */
  readonly restated: ReadonlyMap<string, Amounts>;
}

/**
 * The positions at the beginning and the end, with their P&L and their money. They begin where the report before has ended.
 *
 * A day's cash is calculated from its positions: a bust or a restatement can change the money of several days, and the ledger doesn't
 * know when days end. So a report values the trades up to its end, and shows what its entries lack. For that, it reads the fills that
 * are later than its day.
 */
export async function findDayPositions(queryable: Queryable, span: Span): Promise<DayPositions> {
  const { fromMs, toMs, previous } = span;
  const statements = await listBrokerPositions(queryable, span);
  const end = await findBoundary(queryable, span, toMs);
  const start = previous === undefined ? await findBoundary(queryable, span, fromMs) : undefined;
  const positions: DayReport['positions'] = [];
  const places: Record<string, Place> = {};
  const restated = new Map<string, Amounts>();
  const profits: Profit[] = [];
  for (const { symbol, settled, closedWith, ...booked } of await listBooked(queryable, span)) {
    const [before, after] = await findEnds(queryable, span, symbol);
    const known = previous?.places[symbol];
    const opening =
      previous === undefined ? before : known === undefined ? EMPTY_POSITION : positionOf(known);
    const carried = await end.carried(symbol, settled, after);
    const carriedIn = start === undefined ? known?.carried : await start.carried(symbol, settled, before);
    places[symbol] = { ...positionText(after), ...booked, carried };
    restated.set(symbol, sumOf([carried], carriedIn));
    const own = profitsBetween({ ...booked, ...closedWith, ...known, ...opening }, { ...booked, ...after });
    profits.push(...own);
    positions.push({
      symbol,
      currency: booked.currency,
      opening: heldOf(opening),
      closing: heldOf(after),
      realisedProfit: own[0].realisedProfit,
      broker: statements.flatMap(({ symbol: stated, ...rest }) => (stated === symbol ? [rest] : [])),
    });
  }
  const allCarried = sumOf(Object.values(places).map(({ carried = {} }) => carried));
  const laterMoney = sumOf([...end.laterEntries.values()], allCarried);
  return { positions, places, realisedProfits: profitsByCurrency(profits), laterMoney, restated };
}

async function findEnds(
  queryable: Queryable,
  { accountId, fromMs, toMs, knownBy }: Span,
  symbol: string,
): Promise<[Position, Position]> {
  const [before = EMPTY_POSITION, after = EMPTY_POSITION] = await findPositionsByTrade(
    queryable,
    { accountId, symbol },
    [fromMs, toMs],
    knownBy && ((step) => stepAsKnown(knownBy, symbol, step)),
  );
  return [before, after];
}

/** The money at the beginning or the end of a span. */
interface Boundary {
  readonly laterEntries: LaterEntries;
  /** See `Place`. */
  readonly carried: (symbol: string, settled: Settled | null, position: Position) => Promise<Amounts>;
}

async function findBoundary(
  queryable: Queryable,
  { accountId, knownBy }: Span,
  atMs: number,
): Promise<Boundary> {
  const byTime = await sumLaterEntries(queryable, accountId, atMs);
  const laterEntries =
    knownBy === undefined ? byTime : await sumLaterEntries(queryable, accountId, atMs, knownBy.entries);
  return {
    laterEntries,
    async carried(symbol, settled, position) {
      // Today's terms say nothing about the money that the closed report knows.
      if (knownBy?.restatedSymbols.includes(symbol) === true) return knownBy.places[symbol]?.carried ?? {};
      // Profit is counted from the position as it was known, other money from the time.
      const entries = settled?.terms.settlement === 'profit' ? laterEntries : byTime;
      const since = await findMoneySince(queryable, { accountId, symbol }, settled, { atMs, position });
      return sumOf([entries.get(symbol) ?? {}], since);
    },
  };
}

type Profit = Pick<DayReport['positions'][number], 'currency' | 'realisedProfit'>;

/**
 * Returns the P&L since an earlier report, each end at its own terms, so that it includes what a restatement has changed. What was
 * reported in another currency is taken back there.
 */
function profitsBetween(opening: Position & Valuation, closing: Position & Valuation): [Profit, ...Profit[]] {
  const { currency } = closing;
  const total = profitText(closing.realisedProfit, closing.multiplier);
  const takenBack = profitText(-opening.realisedProfit, opening.multiplier);
  if (opening.currency === null || currency === null || opening.currency === currency)
    return [{ currency, realisedProfit: decimalText(decimal(total).plus(takenBack)) }];
  return [
    { currency, realisedProfit: total },
    { currency: opening.currency, realisedProfit: takenBack },
  ];
}

/** Money of different currencies is never added. */
export function profitsByCurrency(profits: readonly Profit[]): DayReport['realisedProfits'] {
  const sums = new Map<string, Decimal>();
  for (const { currency, realisedProfit } of profits) {
    if (currency !== null) sums.set(currency, (sums.get(currency) ?? ZERO).plus(decimal(realisedProfit)));
  }
  return [...sums].map(([currency, sum]) => ({ currency, realisedProfit: decimalText(sum) }));
}

function heldOf(position: Position): DayReport['positions'][number]['opening'] {
  const { quantity, averagePrice } = positionText(position);
  return { quantity, averagePrice };
}

interface Booked extends Valuation, Pick<Place, 'sequence' | 'change'> {
  readonly symbol: string;
  readonly settled: Settled | null;
  /** The terms of a report that hasn't stored them, if the audit log shows that they have changed since. */
  readonly closedWith: Valuation | null;
}

function listBooked(queryable: Queryable, { accountId, previous, knownBy }: Span): Promise<Booked[]> {
  return allRows(queryable, {
    text: `
      with changes as materialized (
        select number, old_value, new_value from audit_log where done_at > $2::timestamptz and action = 'set instrument terms'
      )
      select p.symbol as "symbol", ${currencyOf('p.symbol')} as "currency", p.last_sequence::text as "sequence",
             p.change_count::text as "change", p.settled as "settled",
             coalesce($3::jsonb -> p.symbol ->> 'multiplier', ${multiplierOf('p.symbol')}::text) as "multiplier",
             (select jsonb_build_object('multiplier', coalesce(c.old_value -> p.symbol ->> 'multiplier', '1'),
                                        'currency', c.old_value -> p.symbol -> 'quoteCurrency')
              from changes c where c.new_value ? p.symbol order by c.number limit 1) as "closedWith"
      from positions p where p.account_id = $1::text and coalesce($3::jsonb ? p.symbol, true) order by p.symbol`,
    values: [accountId, previous?.followsTrades === false ? previous.closedAt : null, knownBy?.places],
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
function knownColumns({ previous }: Span): [symbols: string[], sequences: string[], changes: string[]] {
  const rows = Object.entries(previous?.places ?? {});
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
  days: TradingDays,
): Promise<DayReport['trades']> {
  const [symbols, sequences] = knownColumns(span);
  const rows = await allRows<ChargedRow<FillBody> & { readonly closeOut: boolean }>(queryable, {
    text: `
      select ${fillColumns('f')}, ${feesOf('f')} as "fees",
             f.client_order_id in (select client_order_id from orders where account_id = $1::text and closes_out) as "closeOut"
      from (
        select * from fills
        where account_id = $1::text and executed_at >= $2::timestamptz and executed_at < $3::timestamptz
          and ($7::jsonb is null or position_sequence <= ($7::jsonb -> symbol ->> 'sequence')::bigint)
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
      span.previous !== undefined,
      span.knownBy?.places,
    ],
  });
  return rows.map(({ closeOut, ...row }) => ({
    ...withCharges<FillBody>(row),
    ...termsAsKnown(span, row),
    ...(closeOut ? { closeOut } : {}),
    day: days.dayOf(Date.parse(row.executedAt)),
  }));
}

function termsAsKnown(
  { knownBy }: Span,
  { source, executionId }: Pick<FillBody, 'source' | 'executionId'>,
): Pick<FillBody, 'effectiveQuantity' | 'effectivePrice' | 'amendedBy'> | undefined {
  const fill = knownBy?.amendedFills.find(
    (each) => each.source === source && each.executionId === executionId,
  );
  if (fill === undefined) return undefined;
  const { quantity, price, amendedBy } = fill;
  return { effectiveQuantity: decimalText(quantity), effectivePrice: decimalText(price), amendedBy };
}

type Change = DayReport['changes'][number];

/**
 * Lists the adjustments of the span, those of closed days that the report before doesn't know, and the busts and corrections of
 * trades that it does know; by the time to which they belong.
 */
export async function listDayChanges(
  queryable: Queryable,
  span: Span,
  days: TradingDays,
): Promise<DayReport['changes']> {
  const rows = await allRows<Omit<Change, 'day'> & { readonly belongsTo: Date }>(queryable, {
    text: `
      with known as (
        select * from unnest($4::text[], $5::bigint[], $6::bigint[]) as k (symbol, sequence, change)
      ), late as (
        select c.*, k.sequence as known_sequence from positions p left join known k on k.symbol = p.symbol
        join position_changes c on c.account_id = p.account_id and c.symbol = p.symbol and c.sequence > coalesce(k.change, 0)
        where $7::boolean and p.account_id = $1::text and c.event_type in ('BUST', 'CORRECT')
      )
      select a.symbol as "symbol", a.kind as "type", a.id as "id", null as "refExecutionId",
             a.terms ->> 'quantity' as "quantity", a.terms ->> 'price' as "price", a.reason as "reason",
             ${rfc3339('a.effective_at')} as "at", a.effective_at as "belongsTo"
      from adjustments a
      where a.account_id = $1::text and (a.decision ->> 'isBooked')::boolean and a.effective_at < $3::timestamptz
        and a.id <> all ($8::text[])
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
    values: [
      ...[span.accountId, new Date(span.fromMs), new Date(span.toMs), ...knownColumns(span)],
      span.previous !== undefined,
      span.knownBy?.adjustmentSteps.map(({ id }) => id) ?? [],
    ],
  });
  return rows.map(({ belongsTo, ...row }) => ({ ...row, day: days.dayOf(belongsTo.getTime()) }));
}
