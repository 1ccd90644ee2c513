import { fixedPoint, type FixedPoint } from '../../domain/decimal';
import {
  causeOf,
  profitOf,
  realisedBySteps,
  type FillCause,
  type FillPrices,
  type FillProfit,
  type NamedStep,
  type OrderOrigin,
  type ProfitTerms,
} from '../../domain/fill-outcome';
import { assert } from '../../domain/assert';
import { EMPTY_POSITION } from '../../domain/position';
import type { Step } from '../../domain/position-steps';
import { isClosingOrder } from '../orders/close-link';
import { allRows, type Queryable } from '../pool';
import type { FillIdentity } from './fills';
import { adjustmentOf, type AdjustmentText } from './position-adjustments';
import { positionOf, type PositionText } from './positions';

/**
 * The P&L of a fill isn't stored, because a bust would have to rewrite all later fills. It is calculated from the checkpoint before
 * the fill. The fills of a list that follow the same checkpoint share one **stretch** of their position's steps.
 */

interface Stretch {
  readonly symbol: string;
  readonly terms: ProfitTerms;
  /** Null before the first checkpoint. */
  readonly start: PositionText | null;
  /** The result of `position_stretch`. */
  readonly steps: {
    readonly fills: string | null;
    readonly between:
      | readonly (AdjustmentText & { sequence: string; number: string | null; fill: string | null })[]
      | null;
  };
}

/** A row with the column of `outcomeColumn`. */
export interface OutcomeRow {
  readonly outcome: OrderOrigin &
    FillPrices & {
      readonly step: string;
      readonly stretchKey: string;
      /** Only one fill of each stretch has it. */
      readonly stretch: Stretch | null;
    };
}

/** Changes or leaves out a step of a symbol's position, to show the books of an earlier time. */
type Revise = (symbol: string, step: Step) => Step | undefined;

/**
 * The joins that `outcomeColumn` needs, after a table of fills.
 * @param usesCheckpoints SQL, which must be false for rows that are read with `revise`
 */
export const outcomeJoins = (fill: string, usesCheckpoints = 'true'): string => `
  cross join lateral (
    select * from orders where (account_id, client_order_id) = (${fill}.account_id, ${fill}.client_order_id) offset 0) placed
  left join lateral moved_fill(${fill}.account_id, ${fill}.symbol, ${fill}.counts_after, ${fill}.counts_at) moved on true
  cross join lateral (
    select coalesce(moved.symbol, ${fill}.symbol) as symbol,
           coalesce(moved.position_sequence, ${fill}.counts_after, ${fill}.position_sequence) as place) counted
  left join lateral (
    select * from position_checkpoints
    where ${usesCheckpoints} and (account_id, symbol) = (${fill}.account_id, counted.symbol) and position_sequence < counted.place
    order by position_sequence desc limit 1) start on true`;

/** Read it with `readOutcomes`, from all rows of the statement. */
export const outcomeColumn = (fill: string): string => `
  json_build_object(
    'groupId', placed.group_id, 'role', placed.group_role, 'closeOut', placed.closes_out, 'isOfClose', ${isClosingOrder('placed')},
    'price', ${fill}.effective_price::text, 'conversion', ${fill}.conversion,
    'step', coalesce('adjustment ' || moved.step_number, 'fill ' || ${fill}.position_sequence),
    'stretchKey', concat_ws(' ', ${fill}.account_id, coalesce(start.position_sequence, -1), counted.symbol),
    'stretch', case row_number() over (partition by ${fill}.account_id, counted.symbol, start.position_sequence order by counted.place desc)
      when 1 then json_build_object(
        'symbol', counted.symbol, 'terms', profit_terms(${fill}.account_id, counted.symbol, false),
        'start', case when start.position_sequence is not null then json_build_object(
          'quantity', start.quantity::text, 'averagePrice', start.average_price::text, 'realisedProfit', start.realised_profit::text) end,
        'steps', position_stretch(${fill}.account_id, counted.symbol, coalesce(start.position_sequence, -1), counted.place)) end
  ) as "outcome"`;

/** Replaces the column `outcome` of each row with the fill's cause and P&L. */
export function readOutcomes<Row extends OutcomeRow>(
  rows: readonly Row[],
  revise?: Revise,
): (Omit<Row, 'outcome'> & FillCause & FillProfit)[] {
  const stretches = new Map<string, { terms: ProfitTerms; profits: Map<string, FixedPoint> }>();
  for (const { stretchKey, stretch } of rows.map(({ outcome }) => outcome)) {
    if (stretch === null) continue;
    const start = stretch.start === null ? EMPTY_POSITION : positionOf(stretch.start);
    const steps = stepsOf(stretch).flatMap(({ name, step: booked }) => {
      const step = revise === undefined ? booked : revise(stretch.symbol, booked);
      return step === undefined ? [] : { name, step };
    });
    stretches.set(stretchKey, { terms: stretch.terms, profits: realisedBySteps(start, steps) });
  }
  return rows.map(({ outcome, ...row }) => {
    const stretch = stretches.get(outcome.stretchKey);
    assert(stretch !== undefined, 'one fill of each stretch has its steps');
    const profit = profitOf(stretch.profits.get(outcome.step), stretch.terms, outcome);
    return { ...row, ...causeOf(outcome), ...profit };
  });
}

function stepsOf({ steps: { fills, between } }: Stretch): NamedStep[] {
  const inPlace = (fills?.split(' ') ?? []).map((text): NamedStep => {
    const [sequence = '', quantity = '', price = ''] = text.split('@');
    const step = { sequence: BigInt(sequence), quantity: fixedPoint(quantity), price: fixedPoint(price) };
    return { name: `fill ${sequence}`, step };
  });
  if (between === null) return inPlace;
  const others = between.map(({ sequence, number, fill, ...text }) => ({
    name: fill === null ? `adjustment ${number}` : `fill ${fill}`,
    step: { adjustment: adjustmentOf(text), sequence: BigInt(sequence), number },
  }));
  // What counts between two fills follows the fill with the same number. The sort is stable.
  return [...inPlace, ...others].toSorted((a, b) => Number(a.step.sequence - b.step.sequence));
}

/** Finds the cause and the P&L of booked fills, in the given order. */
export async function findOutcomes(
  queryable: Queryable,
  fills: readonly FillIdentity[],
): Promise<(FillCause & FillProfit)[]> {
  if (fills.length === 0) return [];
  const rows = await allRows<OutcomeRow>(queryable, {
    text: `
      select ${outcomeColumn('f')}
      from unnest($1::text[], $2::text[]) with ordinality as given (source, execution_id, number)
      cross join lateral (select * from fills where (source, execution_id) = (given.source, given.execution_id) offset 0) f
      ${outcomeJoins('f')}
      order by given.number`,
    values: [fills.map(({ source }) => source), fills.map(({ executionId }) => executionId)],
  });
  assert(rows.length === fills.length, 'the fills are booked');
  return readOutcomes(rows);
}
