import type { DayReport } from '../../contracts/day-report';
import { assert } from '../../domain/assert';
import { decimal, decimalText, ZERO, type Decimal } from '../../domain/decimal';
import { EMPTY_POSITION, type Position } from '../../domain/position';
import { profitText, sumOf, type Amounts, type Settled } from '../../domain/settlement';
import { lookupOf, rowsOfEach, type Lookup } from '../for-each-item';
import { currencyOf, multiplierOf } from '../money/terms';
import { rfc3339, type Queryable } from '../pool';
import { sumLaterEntries, type LaterEntries, type Since } from '../positions/day-money';
import { findPositionEnds, type PositionEnd, type PositionSince } from '../positions/position-ends';
import { positionOf, positionText, type PositionText } from '../positions/positions';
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

/** The columns of a span, for `rowsOfEach`. */
export const SPAN_COLUMNS = {
  'account_id text': ({ accountId }: Span): string => accountId,
  'starts_at timestamptz': ({ fromMs }: Span): Date => new Date(fromMs),
  'ends_at timestamptz': ({ toMs }: Span): Date => new Date(toMs),
};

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
export async function findDayPositions(
  queryable: Queryable,
  spans: readonly Span[],
): Promise<Lookup<Span, DayPositions>> {
  const statementsOf = await listBrokerPositions(queryable, spans);
  const boundariesOf = await findBoundaries(queryable, spans);
  const bookedOf = await listBooked(queryable, spans);
  const heldBy = lookupOf(
    spans.map((span) => [span, bookedOf(span).map((booked) => heldSince(span, booked))]),
  );
  const endsOf = await findPositionEnds(queryable, spans.flatMap(heldBy));
  return lookupOf(
    spans.map((span) => {
      const held = heldBy(span).map((each) => ({ ...each.booked, ends: endsOf(each) }));
      return [span, dayPositionsOf(span, held, boundariesOf(span), statementsOf(span))];
    }),
  );
}

/** The times at which a span needs its account. With a report before it, that has the beginning. */
function endsOfSpan({ previous, fromMs, toMs }: Span): number[] {
  return previous === undefined ? [fromMs, toMs] : [toMs];
}

function heldSince(span: Span, booked: Booked): PositionSince & { readonly booked: Booked } {
  const { accountId, knownBy } = span;
  const { symbol, settled, present } = booked;
  return {
    ...{ accountId, symbol, settled, booked },
    endsMs: endsOfSpan(span),
    present: positionOf(present),
    revise: knownBy && ((step) => stepAsKnown(knownBy, symbol, step)),
  };
}

function dayPositionsOf(
  span: Span,
  held: readonly (Booked & { readonly ends: readonly PositionEnd[] })[],
  boundaries: readonly Boundary[],
  statements: readonly BrokerPosition[],
): DayPositions {
  const positions: DayReport['positions'] = [];
  const places: Record<string, Place> = {};
  const restated = new Map<string, Amounts>();
  const profits: Profit[] = [];
  for (const { symbol, settled, closedWith, present: _present, ends, ...booked } of held) {
    const states = ends.map(({ position, laterMoney }, index) => ({
      position,
      carried: carriedAt(span, boundaries[index], { symbol, settled }, laterMoney),
    }));
    const known = span.previous?.places[symbol];
    const { position: after, carried } = states.pop() ?? NOTHING;
    const { position: opening, carried: carriedIn } =
      states.pop() ??
      (known === undefined ? NOTHING : { position: positionOf(known), carried: known.carried });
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
  const laterMoney = sumOf([...(boundaries.at(-1)?.asKnown.values() ?? [])], allCarried);
  return { positions, places, realisedProfits: profitsByCurrency(profits), laterMoney, restated };
}

const NOTHING = { position: EMPTY_POSITION, carried: {} };

/** The entries after the beginning or the end of a span. */
interface Boundary {
  readonly byTime: LaterEntries;
  /** Also those that `knownBy` doesn't know. */
  readonly asKnown: LaterEntries;
}

/** Returns one for each of `endsOfSpan`. */
async function findBoundaries(
  queryable: Queryable,
  spans: readonly Span[],
): Promise<Lookup<Span, Boundary[]>> {
  const timesOf = lookupOf(
    spans.map((span) => {
      const { accountId, knownBy } = span;
      const times = endsOfSpan(span).map((atMs): [Since, Since] => {
        const byTime = { accountId, atMs };
        return [byTime, knownBy === undefined ? byTime : { ...byTime, lastKnown: knownBy.entries }];
      });
      return [span, times];
    }),
  );
  const sumsOf = await sumLaterEntries(queryable, [...new Set(spans.flatMap(timesOf).flat())]);
  return (span) =>
    timesOf(span).map(([byTime, asKnown]) => ({ byTime: sumsOf(byTime), asKnown: sumsOf(asKnown) }));
}

/** See `Place`. */
function carriedAt(
  { knownBy }: Span,
  boundary: Boundary | undefined,
  { symbol, settled }: Pick<Booked, 'symbol' | 'settled'>,
  laterMoney: Amounts,
): Amounts {
  assert(boundary !== undefined, 'each end has its boundary');
  // Today's terms say nothing about the money that the closed report knows.
  if (knownBy?.restatedSymbols.includes(symbol) === true) return knownBy.places[symbol]?.carried ?? {};
  // Profit is counted from the position as it was known, other money from the time.
  const entries = settled?.terms.settlement === 'profit' ? boundary.asKnown : boundary.byTime;
  return sumOf([entries.get(symbol) ?? {}], laterMoney);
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
  readonly present: PositionText;
  /** The terms of a report that hasn't stored them, if the audit log shows that they have changed since. */
  readonly closedWith: Valuation | null;
}

function listBooked(queryable: Queryable, spans: readonly Span[]): Promise<Lookup<Span, Booked[]>> {
  return rowsOfEach(queryable, spans, {
    columns: {
      'account_id text': ({ accountId }) => accountId,
      'closed_at timestamptz': ({ previous }) =>
        previous?.followsTrades === false ? previous.closedAt : null,
      'known jsonb': ({ knownBy }) => knownBy?.places,
    },
    text: `
      select p.symbol as "symbol", ${currencyOf('p.symbol')} as "currency", p.last_sequence::text as "sequence",
             p.change_count::text as "change", p.settled as "settled",
             json_build_object('quantity', trim_scale(p.quantity)::text, 'averagePrice', trim_scale(p.average_price)::text,
                               'realisedProfit', trim_scale(p.realised_profit)::text) as "present",
             coalesce(s.known -> p.symbol ->> 'multiplier', ${multiplierOf('p.symbol')}::text) as "multiplier",
             case when s.closed_at is not null then (
               select jsonb_build_object('multiplier', coalesce(c.old_value -> p.symbol ->> 'multiplier', '1'),
                                         'currency', c.old_value -> p.symbol -> 'quoteCurrency')
               from audit_log c
               where c.action collate "C" = 'set instrument terms' and c.done_at > s.closed_at and c.new_value ? p.symbol
               order by c.number + 0 limit 1) end as "closedWith"
      from positions p where p.account_id = s.account_id and coalesce(s.known ? p.symbol, true) order by p.symbol`,
  });
}

type BrokerPosition = Readonly<Record<'symbol' | 'source' | 'quantity' | 'at', string>>;

/** Lists what statements say about the end of each span. Many are made some hours later. */
function listBrokerPositions(
  queryable: Queryable,
  spans: readonly Span[],
): Promise<Lookup<Span, BrokerPosition[]>> {
  return rowsOfEach(queryable, spans, {
    columns: SPAN_COLUMNS,
    text: `
      select distinct on (p.symbol, p.source) p.symbol as "symbol", p.source as "source",
             trim_scale(p.quantity)::text as "quantity", ${rfc3339('p.at')} as "at"
      from statement_positions p join statements t on t.id = p.statement_id
      where p.account_id = s.account_id and t.withdrawal is null
        and p.at > s.starts_at and p.at <= s.ends_at + interval '12 hours'
      order by p.symbol, p.source, t.imported_at desc, t.id desc`,
  });
}
