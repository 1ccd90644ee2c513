import type { TradingRuleChange } from '../../src/contracts/trading';
import { importInstruments } from '../../src/db/trading/instruments';
import { changeTradingRule } from '../../src/db/trading/trading-rules';
import { TESTER } from '../support/author';
import { INSTRUMENTS, type Market } from './market';

const IN_THREE_DAYS = new Date(Date.now() + 3 * 86_400_000).toUTCString().slice(0, 3);

/** The last session was four days ago. */
export const CLOSED = { tradingHours: `${IN_THREE_DAYS} 09:00-17:00` };

export async function setHours({ pool }: Market, symbol: string, hours: object): Promise<void> {
  await importInstruments(
    pool,
    [{ ...INSTRUMENTS.find((each) => each.symbol === symbol)!, ...hours }],
    TESTER,
  );
}

export async function setState(
  { pool }: Market,
  scope: Partial<TradingRuleChange>,
  state: 'HALTED' | 'ACTIVE',
): Promise<void> {
  await changeTradingRule(pool, { ...scope, state, allowCloseOut: true, reason: 'a test' }, 'ann');
}

/** Moves all samples into the past or, with a negative number, into the future. */
export async function ageSamples({ pool }: Market, seconds: number): Promise<void> {
  await pool.query(
    `update margin_prices
     set sampled_at = sampled_at - age, good_until = good_until - age, band_until = band_until - age, priced_at = priced_at - age,
         kept_from = kept_from - age, history = (
           select json_object_agg(key, case when key like '%Ms' then to_json(value::text::float8 - $1::float8 * 1000) else value end)
           from json_each(history))
     from make_interval(secs => $1::float8) age`,
    [seconds],
  );
}
