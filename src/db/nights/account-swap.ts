import type { AccountLimits } from '../../contracts/market-api';
import type { TradingDayEnd } from '../../domain/deadlines';
import { rateFinder } from '../../domain/nights/swap';
import { firstRow, type Queryable } from '../pool';
import type { PositionKey } from '../positions/positions';
import { findDayEnd } from '../trading-days';
import { todayOf } from './nights';
import { listSwapRates } from './swap-rates';

/** Finds the rates of a position in the coming night. Undefined if it gets no swap. */
export async function findAccountSwap(
  queryable: Queryable,
  key: PositionKey,
  ownDayEnd: TradingDayEnd,
): Promise<AccountLimits['swap']> {
  const financed = await firstRow<{ plan: string | null }>(queryable, {
    text: `
      select (select plan from trading_rules where account_id = $1::text and symbol = '') as "plan"
      from instrument_terms where symbol = $2::text and settlement = 'profit'`,
    values: [key.accountId, key.symbol],
  });
  if (financed === undefined) return undefined;
  const today = todayOf({ tradingDayEnd: await findDayEnd(queryable, ownDayEnd) });
  const rates = await listSwapRates(queryable, { from: today, to: today, symbols: [key.symbol] });
  const rate = rateFinder(rates)(today, financed.plan ?? undefined, key.symbol);
  if (rate === undefined) return undefined;
  const { plan, symbol, from, ...terms } = rate;
  return terms;
}
