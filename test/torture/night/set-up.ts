import { setSchedule } from '../../../src/db/money/commission-schedules';
import type { Calendar } from '../../../src/db/nights/nights';
import { importSwaps } from '../../../src/db/nights/swap-rates';
import { issueApiKey } from '../../../src/db/operators/api-keys';
import { setDefaultPlan } from '../../../src/db/plans/default-plan';
import { setPlan } from '../../../src/db/plans/plans';
import type { Pool } from '../../../src/db/pool';
import { changeTradingRule } from '../../../src/db/trading/trading-rules';
import { TESTER } from '../../support/author';
import type { ApiClient, TestSystem } from '../../support/system';
import { SCHEDULES } from '../checker/money';
import { WEEKDAYS } from '../checker/night-amounts';
import { tracePostings } from '../checker/night-evidence';
import { NIGHT_ACCOUNTS, planOf, PROFESSIONAL, RETAIL } from '../checker/night-terms';

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
/** The processes need some of this time to start. */
const MIN_LEAD_MS = 15_000;
const { reason, by } = TESTER;

export interface TradingDay extends Calendar {
  readonly day: string;
  readonly nextDay: string;
  readonly endMs: number;
  readonly env: { readonly TRADING_DAY_END: string };
}

/** The trading day that ends at the next full minute. It has the date on which most of it lies. */
export function dayEndingAfter(atMs: number): TradingDay {
  const endMs = Math.ceil(atMs / MINUTE_MS) * MINUTE_MS;
  const dateBefore = (ms: number): string => new Date(ms - 1).toISOString().slice(0, 10);
  return {
    day: dateBefore(endMs - DAY_MS / 2),
    nextDay: dateBefore(endMs + DAY_MS / 2),
    endMs,
    tradingDayEnd: { minuteOfDay: (endMs % DAY_MS) / MINUTE_MS, timeZone: 'UTC' },
    env: { TRADING_DAY_END: `${new Date(endMs).toISOString().slice(11, 16)} UTC` },
  };
}

/** Creates the plans with their accounts and rates, and chooses a day that ends near the middle of a run of this length. */
export async function setUpNight(pool: Pool, lengthMs: number): Promise<TradingDay> {
  await tracePostings(pool);
  // The night's checker knows only the trades that it has asked for.
  const terms = { margin: 'USD', closeOut: false, reason };
  await setPlan(pool, { ...terms, plan: RETAIL.name, convert: RETAIL.feePercent }, by);
  await setPlan(pool, { ...terms, plan: PROFESSIONAL.name }, by);
  for (const { name: plan } of [RETAIL, PROFESSIONAL])
    await setSchedule(pool, { plan, perUnit: SCHEDULES.plan.perUnit, currency: 'USD', reason }, by);
  await setDefaultPlan(pool, { plan: RETAIL.name, reason }, by);
  for (const accountId of Object.values(NIGHT_ACCOUNTS)) {
    const plan = planOf(accountId);
    if (plan !== undefined)
      await issueApiKey(
        pool,
        { accountId, scope: 'trade', plan: plan === RETAIL.name ? undefined : plan },
        TESTER,
      );
  }
  const today = dayEndingAfter(Date.now() + MIN_LEAD_MS + lengthMs / 3);
  const weekday = WEEKDAYS[new Date(today.day).getUTCDay()]!;
  // Only GBPUSD depends on the weekday: it has three days, or none at a weekend.
  const tripleDay = weekday === 'Sat' || weekday === 'Sun' ? 'Wed' : weekday;
  const rates = [
    { symbol: 'GBPUSD', long: '-7.2', short: '2.1', pointSize: '0.00001', tripleDay },
    { symbol: 'USDCHF', long: '9.5', short: '-21', pointSize: '0.00001' },
    { symbol: 'UK100', long: '-70', short: '15', daysPerYear: 365 },
    { symbol: 'OIL', long: '-7.5', short: '1.5', daysPerYear: 360 },
    { symbol: 'GAS', long: '1.5', short: '-4.5', pointSize: '0.00001' },
  ] as const;
  const own = [{ symbol: 'UK100', long: '-35', short: '20', daysPerYear: 360 }];
  for (const change of [{ rates: [...rates] }, { plan: PROFESSIONAL.name, rates: own }])
    await importSwaps(pool, { ...change, from: today.day, allowHigh: true, reason }, by, today);
  return today;
}

/** Opens an account that trades without money, although there is a default plan. */
export async function openUnchecked(system: TestSystem): Promise<ApiClient> {
  const client = await system.client();
  await changeTradingRule(
    system.database.pool,
    { accountId: client.accountId, plan: 'unchecked', reason },
    by,
  );
  return client;
}
