import type { NightBody, NightState } from '../../contracts/nights';
import { assert } from '../../domain/assert';
import { FIRM_SOURCE } from '../../domain/money';
import { REVISED_NIGHTS } from '../../domain/nights/night';
import { valuesOf } from '../known-names';
import { listUnconverted } from '../trading/plan-decimals';
import { firstRow, rfc3339, type Queryable } from '../pool';
import { listDoubtfulPrices } from '../valuation/closing-doubts';
import { hasItsPrice } from './marks';
import { endOf, listUnopenedDays, readNights, requireNight, type Calendar } from './nights';
import { findProgress } from './revisions';
import { WITHOUT_RATE } from './swap-notes';
import { listSwapRates } from './swap-rates';

/** The nights as operators see them. */

const MAX_LISTED = 100;
const WAITING_MARKS = 'night_marks where waits is not null and ($1::text is null or account_id = $1::text)';

/** The time since which something is due and not booked, of one account or of any. */
export async function findWaitingSince(
  queryable: Queryable,
  calendar: Calendar,
  accountId?: string,
): Promise<string | null> {
  const [unopened] = await listUnopenedDays(queryable, calendar);
  const row = await firstRow<{ since: string | null }>(queryable, {
    text: `
      select ${rfc3339('since')} as "since" from least(
        $2::timestamptz,
        (select ends_at from nights where day = (select min(waits -> 0 ->> 'day') from ${WAITING_MARKS})::date),
        (select min(created_at) from night_revisions where booked_to is not null and (
           $1::text is null or from_day <= (select max(day) from nights)
                               and number > coalesce((select revision from night_marks where account_id = $1::text), 0)))) since`,
    values: [accountId, unopened === undefined ? null : endOf(unopened, calendar)],
  });
  return row?.since ?? null;
}

export async function findNightState(
  queryable: Queryable,
  calendar: Calendar,
  accountId?: string,
): Promise<NightState> {
  const waitingSince = await findWaitingSince(queryable, calendar, accountId);
  const progress = await findProgress(queryable);
  const obstacle = progress.obstacle ?? (accountId === undefined ? progress.failure : null);
  const row = await firstRow<Pick<NightState, 'lastDay' | 'missingPrices'>>(queryable, {
    text: `
      select (select max(day)::text from nights) as "lastDay", array(
        select json_build_object('day', day, 'symbol', symbol, 'accounts', sum(accounts))
        from (select waits, count(*) as accounts from ${WAITING_MARKS} group by waits) m, jsonb_to_recordset(waits) w (day date, symbol text)
        where not ${hasItsPrice('w')}
        group by day, symbol order by day, symbol limit ${MAX_LISTED}) as "missingPrices"`,
    values: [accountId],
  });
  assert(row !== undefined, 'it selects one row');
  return { ...row, waitingSince, obstacle: (waitingSince ?? row.lastDay) === null ? null : obstacle };
}

/** A venue books its financing around the day's end, before or after it. */
const FINANCED_TWICE = `
  select distinct jsonb_build_object('accountId', v.account_id, 'symbol', v.symbol)
  from ${valuesOf('source', 'movements')} s, lateral (
    select * from current_movements
    where s.value <> '${FIRM_SOURCE}' and source = s.value and kind = 'FINANCING' and amount <> 0
      and occurred_at >= $2::timestamptz - interval '1 day' and occurred_at < $2::timestamptz + interval '12 hours' offset 0) v
  where exists (
    select from current_movements f where f.amount <> 0 and (f.account_id, f.source, f.kind, f.movement_id)
      = (v.account_id, '${FIRM_SOURCE}', v.kind, concat_ws(':', 'swap', $1::date, v.symbol)) offset 0)`;

/** @throws {FieldRefusedError} if the day has no night */
export async function findNight(queryable: Queryable, day: string): Promise<NightBody> {
  const end = await requireNight(queryable, day);
  const [night] = await readNights(queryable, [end]);
  const lists = await firstRow<Pick<NightBody, 'totals' | 'financedTwice' | 'unrevised' | 'withoutRate'>>(
    queryable,
    {
      text: `
      select array(select json_build_object('currency', currency, 'swaps', trim_scale(swaps)::text, 'converted', trim_scale(converted)::text,
                                            'conversionFees', trim_scale(conversion_fees)::text)
                   from night_totals where day = $1::date order by currency) as "totals",
             array(${WITHOUT_RATE} order by symbol limit ${MAX_LISTED}) as "withoutRate",
             array(${FINANCED_TWICE} order by 1 limit ${MAX_LISTED}) as "financedTwice",
             array(select json_build_object('accountId', account_id, 'from', missed_from) from night_marks
                   where missed_on > $1::date - ${REVISED_NIGHTS} and missed_from <= $1::date
                   order by missed_on desc, account_id limit ${MAX_LISTED}) as "unrevised"`,
      values: [day, end.endsAt],
    },
  );
  assert(night !== undefined && lists !== undefined, 'both return one row');
  const unconverted = await listUnconverted(queryable, end.endsAt, night.decimals);
  const doubtfulPrices = await listDoubtfulPrices(queryable, day);
  const prices = [...night.symbols.values()].map(({ symbol, price, source, pricedAt, converts }) => ({
    symbol,
    price,
    source,
    pricedAt,
    converts,
  }));
  return {
    ...end,
    prices,
    rates: await listSwapRates(queryable, { from: day, to: day }),
    ...lists,
    ...(unconverted.length > 0 && { unconverted }),
    ...(doubtfulPrices.length > 0 && { doubtfulPrices }),
  };
}
