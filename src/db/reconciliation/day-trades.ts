import type { DayReport } from '../../contracts/day-report';
import type { FillBody } from '../../contracts/fill-api';
import { decimalText } from '../../domain/decimal';
import type { TradingDays } from '../../domain/trading-day';
import { rowsOfEach, type Lookup } from '../for-each-item';
import { rfc3339, type Queryable } from '../pool';
import { feesOf, fillColumns, withCharges, type ChargedRow } from '../positions/fill-list';
import { outcomeColumn, outcomeJoins, readOutcomes, type OutcomeRow } from '../positions/fill-outcomes';
import { fillsSince } from '../positions/fill-pages';
import { SPAN_COLUMNS, type Span } from './day-entries';
import { stepAsKnown } from './late-arrivals';

/** The trades and changes of reports. */

/** The numbers that the report before knows, by symbol. Without such a report, nothing can be late. */
function numbersKnown({ previous }: Span, name: 'sequence' | 'change'): Record<string, string> | undefined {
  return (
    previous &&
    Object.fromEntries(Object.entries(previous.places).map(([symbol, place]) => [symbol, place[name]]))
  );
}

const knownNumber = (numbers: string): string => `coalesce((${numbers} ->> p.symbol)::bigint, 0)`;

type TradeRow = ChargedRow<FillBody> & OutcomeRow;

/** Lists the trades of each span, and those of closed days that the report before doesn't know; oldest first. */
export async function listDayTrades(
  queryable: Queryable,
  spans: readonly Span[],
  days: TradingDays,
): Promise<Lookup<Span, DayReport['trades']>> {
  const rowsOf = await rowsOfEach<Span, TradeRow>(queryable, spans, {
    columns: {
      ...SPAN_COLUMNS,
      'sequences jsonb': (span) => numbersKnown(span, 'sequence'),
      'known jsonb': ({ knownBy }) => knownBy?.places,
    },
    text: `
      select ${fillColumns('f')}, ${feesOf('f')} as "fees", ${outcomeColumn('f')}
      from (
        select * from ${fillsSince('s.account_id', 's.starts_at', 's.ends_at')}
        where s.known is null or position_sequence <= (s.known -> symbol ->> 'sequence')::bigint
        union all
        select f.* from positions p, lateral (
          select * from fills
          where account_id = p.account_id and symbol = p.symbol and position_sequence > ${knownNumber('s.sequences')}
          order by position_sequence offset 0) f
        where s.sequences is not null and p.account_id = s.account_id and p.last_sequence > ${knownNumber('s.sequences')}
          and f.executed_at < s.starts_at
      ) f ${outcomeJoins('f', 's.known is null')}
      order by f.executed_at, f.source, f.execution_id`,
  });
  return (span) => {
    const { knownBy } = span;
    const rows = readOutcomes(
      rowsOf(span),
      knownBy && ((symbol, step) => stepAsKnown(knownBy, symbol, step)),
    );
    // A statement has the real conversions, so it shows no estimate.
    return rows.map(({ displayProfit: _estimate, ...row }) => ({
      ...withCharges<FillBody>(row),
      ...termsAsKnown(span, row),
      ...(row.cause === 'closeOut' ? { closeOut: true } : {}),
      day: days.dayOf(Date.parse(row.executedAt)),
    }));
  };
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

type ChangeRow = Omit<DayReport['changes'][number], 'day'> & { readonly belongsTo: Date };

/**
 * Lists the adjustments of each span, those of closed days that the report before doesn't know, and the busts and corrections of
 * trades that it does know; by the time to which they belong.
 */
export async function listDayChanges(
  queryable: Queryable,
  spans: readonly Span[],
  days: TradingDays,
): Promise<Lookup<Span, DayReport['changes']>> {
  const rowsOf = await rowsOfEach<Span, ChangeRow>(queryable, spans, {
    columns: {
      ...SPAN_COLUMNS,
      'sequences jsonb': (span) => numbersKnown(span, 'sequence'),
      'changes jsonb': (span) => numbersKnown(span, 'change'),
      'unknown_ids jsonb': ({ knownBy }) => knownBy?.adjustmentSteps.map(({ id }) => id) ?? [],
    },
    text: `
      with late as (
        select c.* from positions p, lateral (
          select * from position_changes
          where account_id = p.account_id and symbol = p.symbol and sequence > ${knownNumber('s.changes')} offset 0) c
        where s.changes is not null and p.account_id = s.account_id and p.change_count > ${knownNumber('s.changes')}
          and c.event_type in ('BUST', 'CORRECT')
      )
      select a.symbol as "symbol", a.kind as "type", a.id as "id", null as "refExecutionId",
             a.terms ->> 'quantity' as "quantity", a.terms ->> 'price' as "price", a.reason as "reason",
             ${rfc3339('a.effective_at')} as "at", a.effective_at as "belongsTo"
      from adjustments a
      where a.account_id = s.account_id and (a.decision ->> 'isBooked')::boolean and a.effective_at < s.ends_at
        and not s.unknown_ids ? a.id
        and (a.effective_at >= s.starts_at or exists (select from late l where l.source = '' and l.execution_id = a.id))
      union all
      select l.symbol, l.event_type, l.execution_id, m.ref_execution_id, trim_scale(m.quantity)::text,
             trim_scale(m.price)::text, null, ${rfc3339('m.executed_at')}, f.executed_at
      from late l, lateral (
        select * from fill_amendments where (source, event_type, execution_id) = (l.source, l.event_type, l.execution_id) offset 0) m,
      lateral (select * from fills where source = m.source and execution_id = m.root_execution_id offset 0) f
      where f.executed_at < s.starts_at and f.position_sequence <= (s.sequences ->> l.symbol)::bigint
      order by 9, 3`,
  });
  return (span) =>
    rowsOf(span).map(({ belongsTo, ...row }) => ({ ...row, day: days.dayOf(belongsTo.getTime()) }));
}
