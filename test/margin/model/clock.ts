import type { Pool } from '../../../src/db/pool';
import type { TradingDayEnd } from '../../../src/domain/deadlines';

export const MINUTE_MS = 60_000;
const DAY_MINUTES = 1440;
/** A walk begins at this local hour. Its day keeps one date while its end stays between noon and midnight. */
const LOCAL_HOUR = 20;

const moveTimesBack = (ms: number): string => `
  do $$ declare statement text; begin
    set local session_replication_role = replica;
    for statement in
      select format('update %I set %s', relname, string_agg(format('%1$I = %1$I - interval ''${ms} ms''', attname), ', '))
      from pg_class c join pg_attribute on attrelid = c.oid
      where relnamespace = 'public'::regnamespace and relkind = 'r' and atttypid = 'timestamptz'::regtype and attgenerated = ''
        and pg_relation_size(c.oid) > 0
      group by relname
    loop execute statement; end loop;
  end $$`;

/** The database's clock can't be set, so time passes by moving all that has happened into the past. */
export class Clock {
  readonly #pool: Pool;
  readonly #unreported: readonly { atMs: number }[];
  readonly #offsetHours = ((LOCAL_HOUR - new Date().getUTCHours() + 36) % 24) - 12;
  /** The day's end stays an hour ahead until `endDay`. */
  #endMinute = Math.floor(Date.now() / MINUTE_MS) + 60;

  constructor(pool: Pool, unreported: readonly { atMs: number }[]) {
    this.#pool = pool;
    this.#unreported = unreported;
  }

  get dayEnd(): TradingDayEnd {
    const hours = this.#offsetHours;
    return {
      minuteOfDay: (this.#endMinute + hours * 60) % DAY_MINUTES,
      // The names of these zones have the opposite sign.
      timeZone: `Etc/GMT${hours > 0 ? '-' : '+'}${Math.abs(hours)}`,
    };
  }

  /** @param ms whole minutes */
  async pass(ms: number): Promise<void> {
    if (this.#endMinute * MINUTE_MS < Date.now()) this.#endMinute -= ms / MINUTE_MS;
    await this.#moveBack(ms);
  }

  /** Moves all that has happened to the end of the day before. */
  beginDay(): Promise<void> {
    return this.#moveBefore(this.#endMinute - DAY_MINUTES);
  }

  /** Makes the next sample the first of a new trading day. */
  endDay(): Promise<void> {
    this.#endMinute = Math.floor((Date.now() - 5_000) / MINUTE_MS);
    return this.#moveBefore(this.#endMinute);
  }

  #moveBefore(minute: number): Promise<void> {
    return this.#moveBack(Date.now() + 100 - minute * MINUTE_MS);
  }

  async #moveBack(ms: number): Promise<void> {
    await this.#pool.query(moveTimesBack(ms));
    const { rows } = await this.#pool.query<{ symbol: string; history: string }>(
      'select symbol, history::text from margin_prices where history is not null',
    );
    for (const { symbol, history } of rows) {
      const earlier = history.replaceAll(/(?<![.\d])\d{13}\b/g, (time) => String(Number(time) - ms));
      await this.#pool.query('update margin_prices set history = $2 where symbol = $1', [symbol, earlier]);
    }
    for (const trade of this.#unreported) trade.atMs -= ms;
  }
}
