import { isDeepStrictEqual } from 'node:util';
import { loadSettings } from '../config/config';
import type { Queryable } from '../db/pool';
import { findDayEnd } from '../db/trading-days';
import type { TradingDayEnd } from '../domain/deadlines';
import { printNotes } from './shared';

/** Returns the installation's end of the trading day, with a note if this shell has set another one. */
export async function readDayEnd(queryable: Queryable): Promise<TradingDayEnd> {
  const own = loadSettings('TRADING_DAY_END').TRADING_DAY_END;
  const end = await findDayEnd(queryable, own);
  if (process.env['TRADING_DAY_END'] !== undefined && !isDeepStrictEqual(end, own)) {
    const time = new Date(end.minuteOfDay * 60_000).toISOString().slice(11, 16);
    printNotes([`TRADING_DAY_END is not used: order-worker ends the day at ${time} ${end.timeZone}`]);
  }
  return end;
}
