import { fixedPoint } from '../../domain/decimal';
import type { NumberedTrade } from '../../domain/position-steps';
import { IN_INDEX_ORDER, rowsOfEach } from '../for-each-item';
import type { Queryable } from '../pool';
import type { PositionKey } from './positions';

/** About this many fills are in memory at a time. */
const PAGE_FILLS = 10_000;
const MIN_FILLS_EACH = 50;

/** The fills of a position after one of them. */
export interface FillRange extends PositionKey {
  readonly after: bigint;
  readonly at: Date | '-infinity';
}

interface TimedTrade {
  readonly step: NumberedTrade;
  readonly atMs: number;
}

type FillRow = Record<keyof NumberedTrade, string> & { readonly at: Date };

/** SQL for the fills of an account in a period. */
export const fillsSince = (account: string, at: string, before = `'infinity'`): string => `(
  select * from fills where account_id = ${account} and executed_at >= ${at} and executed_at < ${before}
  order by executed_at ${IN_INDEX_ORDER}) recent`;

/**
 * Reads the effective fills of several positions, each in its order. The last page of each may be empty.
 * @param condition SQL that selects fills, with the range's time as `s.at`
 */
export async function* readFillPages<Range extends FillRange>(
  queryable: Queryable,
  ranges: readonly Range[],
  condition: string,
): AsyncGenerator<{ readonly range: Range; readonly page: TimedTrade[]; readonly isLast: boolean }> {
  const unfinished = ranges.map((range) => ({ range, after: range.after }));
  while (unfinished.length > 0) {
    const cursors = unfinished.splice(0);
    const limit = Math.max(MIN_FILLS_EACH, Math.ceil(PAGE_FILLS / cursors.length));
    const rowsOf = await rowsOfEach<(typeof cursors)[number], FillRow>(queryable, cursors, {
      columns: {
        'account_id text': ({ range }) => range.accountId,
        'symbol text': ({ range }) => range.symbol,
        'after bigint': ({ after }) => String(after),
        'at timestamptz': ({ range }) => range.at,
      },
      // `is true` keeps the planner from the index of times.
      text: `
        select trim_scale(case side when 'sell' then -effective_quantity else effective_quantity end)::text as "quantity",
               trim_scale(effective_price)::text as "price", position_sequence::text as "sequence", executed_at as "at"
        from fills
        where account_id = s.account_id and symbol = s.symbol and position_sequence > s.after and (${condition}) is true
        order by position_sequence limit ${limit}`,
    });
    for (const cursor of cursors) {
      const page = rowsOf(cursor).map(timedTradeOf);
      const last = page[limit - 1];
      if (last !== undefined) unfinished.push({ range: cursor.range, after: last.step.sequence });
      yield { range: cursor.range, page, isLast: last === undefined };
    }
  }
}

function timedTradeOf({ quantity, price, sequence, at }: FillRow): TimedTrade {
  return {
    step: { quantity: fixedPoint(quantity), price: fixedPoint(price), sequence: BigInt(sequence) },
    atMs: at.getTime(),
  };
}
