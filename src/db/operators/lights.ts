import { BEHIND_AFTER_MS } from '../../domain/backpressure';
import { lengthText } from '../../domain/length-text';
import type { TradingStates } from '../../domain/lights';
import { okIf, type CheckResult } from '../../platform/check-result';
import { allRows, firstRow, type Queryable } from '../pool';
import { LATE_VENUES } from '../orders/booking-delay';
import { listTradingRules } from '../trading/trading-rules';

const MAX_RULES = 100;

/** Reads the halts and other restrictions. Thousands of former clients can be halted, so it reads only the first ones. */
export async function readTradingStates(queryable: Queryable): Promise<TradingStates> {
  const rules = await listTradingRules(queryable, { only: 'states', limit: MAX_RULES + 1 });
  const venues = await allRows<TradingStates['venues'][number]>(queryable, {
    text: 'select name as "name", state as "state" from venues order by name',
  });
  return { rules: rules.slice(0, MAX_RULES), hasMoreRules: rules.length > MAX_RULES, venues };
}

/** Checks up to when the venues' reports are booked. Their number says nothing: a single one may have waited for an hour. */
export async function checkBooking(queryable: Queryable): Promise<CheckResult> {
  const late = await firstRow<{ venue: string; delayMs: number }>(queryable, {
    text: `
      select venue as "venue", extract(epoch from now() - since)::float8 * 1000 as "delayMs"
      from (${LATE_VENUES}) late where since <= now() - interval '${BEHIND_AFTER_MS} ms' order by since limit 1`,
  });
  if (late === undefined) return okIf(true, 'reports are booked in time', 'Executions up to date');
  const delay = lengthText(late.delayMs);
  return okIf(
    false,
    `the reports of ${late.venue} are booked up to ${delay} ago`,
    `Executions ${delay} behind`,
  );
}
