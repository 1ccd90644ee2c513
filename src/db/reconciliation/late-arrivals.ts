import { effectiveTrade, type Amendment, type EffectiveTrade } from '../../domain/amendment';
import { decimal, decimalText, fixedPoint } from '../../domain/decimal';
import type { Step } from '../../domain/position-steps';
import { allRows, rfc3339, type Queryable } from '../pool';

/** What has arrived since an account's first day was closed. Later reports have it, so the months before leave it out. */

/** How far the closed report knows the positions, by symbol, and the entries, by currency. */
interface Known {
  readonly to: string;
  readonly places: Readonly<Record<string, { readonly sequence: string; readonly change: string }>>;
  readonly entries: Readonly<Record<string, number>>;
}

type FillKey = Readonly<Record<'source' | 'executionId' | 'symbol' | 'sequence' | 'side', string>>;

export interface LateArrivals {
  /** The fills with a late bust or correction, as they were before it. */
  readonly amendedFills: readonly (FillKey & EffectiveTrade)[];
  readonly adjustmentSteps: readonly { readonly id: string; readonly number: string }[];
  readonly restatedSymbols: readonly string[];
}

const LATE_CHANGES = `
  select c.* from positions p join position_changes c using (account_id, symbol)
  where p.account_id = $1::text and c.sequence > coalesce(($2::jsonb -> p.symbol ->> 'change')::bigint, 0) and c.event_type <> 'FILL'`;

export async function findLateArrivals(
  queryable: Queryable,
  accountId: string,
  known: Known,
): Promise<LateArrivals> {
  const adjustmentSteps = await allRows<{ id: string; number: string }>(queryable, {
    text: `
      select distinct s.adjustment_id as "id", s.number::text as "number"
      from (${LATE_CHANGES}) l join position_adjustments s using (account_id, symbol)
      where l.source = '' and s.adjustment_id = l.execution_id`,
    values: [accountId, JSON.stringify(known.places)],
  });
  const restated = await allRows<{ symbol: string }>(queryable, {
    text: `
      select distinct symbol as "symbol" from money_entries
      where account_id = $1::text and kind = 'RESTATEMENT' and sequence > coalesce(($2::jsonb ->> currency)::bigint, 0)`,
    values: [accountId, JSON.stringify(known.entries)],
  });
  return {
    amendedFills: await listAmendedFills(queryable, accountId, known),
    adjustmentSteps,
    restatedSymbols: restated.map(({ symbol }) => symbol),
  };
}

type Terms = Readonly<Record<'quantity' | 'price', string>>;

async function listAmendedFills(
  queryable: Queryable,
  accountId: string,
  { places, to }: Known,
): Promise<LateArrivals['amendedFills']> {
  const rows = await allRows<FillKey & Terms & { earlier: (Omit<Amendment, keyof Terms> & Terms)[] }>(
    queryable,
    {
      text: `
      select f.source as "source", f.execution_id as "executionId", f.symbol as "symbol", f.position_sequence::text as "sequence",
             f.side as "side", f.quantity::text as "quantity", f.price::text as "price", coalesce(a.earlier, '[]') as "earlier"
      from (
        select m.source, m.root_execution_id, json_agg(json_build_object(
                 'executionId', m.execution_id, 'refExecutionId', m.ref_execution_id, 'type', m.event_type,
                 'quantity', m.quantity::text, 'price', m.price::text, 'executedAt', ${rfc3339('m.executed_at')}
               )) filter (where l.sequence is null) as earlier
        from fill_amendments m left join (${LATE_CHANGES}) l using (source, event_type, execution_id)
        where m.account_id = $1::text group by 1, 2 having count(l.sequence) > 0) a
      join fills f on f.source = a.source and f.execution_id = a.root_execution_id
      where f.executed_at < $3::timestamptz`,
      values: [accountId, JSON.stringify(places), to],
    },
  );
  const exact = ({ quantity, price }: Terms) => ({ quantity: decimal(quantity), price: decimal(price) });
  return rows.map(({ earlier, ...fill }) => {
    const amendments = earlier.map(({ quantity, price, ...each }) =>
      each.type === 'BUST' ? each : { ...each, ...exact({ quantity, price }) },
    );
    return { ...fill, ...effectiveTrade({ ...fill, ...exact(fill) }, amendments) };
  });
}

/** Returns a step of a position as the closed report knows it, if it does. */
export function stepAsKnown(known: Known & LateArrivals, symbol: string, step: Step): Step | undefined {
  if ('adjustment' in step)
    return known.adjustmentSteps.some(({ number }) => number === step.number) ? undefined : step;
  if (step.sequence > BigInt(known.places[symbol]?.sequence ?? 0)) return undefined;
  const fill = known.amendedFills.find(
    (each) => each.symbol === symbol && each.sequence === String(step.sequence),
  );
  if (fill === undefined) return step;
  const quantity = fill.side === 'sell' ? fill.quantity.neg() : fill.quantity;
  return { ...step, quantity: fixedPoint(decimalText(quantity)), price: fixedPoint(decimalText(fill.price)) };
}
