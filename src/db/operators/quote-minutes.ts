import type { QuoteClosureBody, QuoteMinuteBody } from '../../contracts/quote-history';
import type { QuoteMinute } from '../../domain/quote-minutes';
import { allRows, rfc3339, type Queryable } from '../pool';

/** Stores minutes that are over. If another process has stored one before, that one stays. */
export async function storeQuoteMinutes(
  queryable: Queryable,
  minutes: readonly QuoteMinute[],
): Promise<void> {
  await queryable.query({
    text: `
      insert into quote_minutes (symbol, minute, bid, ask, lowest_bid, highest_ask, closures)
      select symbol, to_timestamp(start_ms / 1000.0), bid, ask, lowest_bid, highest_ask, closures
      from jsonb_to_recordset($1::jsonb) as m (
        symbol text, start_ms bigint, bid numeric, ask numeric, lowest_bid numeric, highest_ask numeric, closures jsonb)
      on conflict on constraint quote_minutes_pkey do nothing`,
    values: [
      JSON.stringify(
        minutes.map(({ symbol, startMs, bid, ask, lowestBid, highestAsk, closures }) => ({
          ...{ symbol, start_ms: startMs, bid, ask, lowest_bid: lowestBid, highest_ask: highestAsk },
          closures: closures.map(({ code, fromMs, toMs }) => ({
            code,
            from: new Date(fromMs).toISOString(),
            to: new Date(toMs).toISOString(),
          })),
        })),
      ),
    ],
  });
}

interface Span {
  readonly from: Date;
  readonly to: Date;
}

/** Lists the prices of a symbol in steps of several minutes. */
export async function listQuoteMinutes(
  queryable: Queryable,
  { symbol, from, to, stepMinutes }: Span & { readonly symbol: string; readonly stepMinutes: number },
): Promise<QuoteMinuteBody[]> {
  const last = (price: string): string =>
    `(array_agg(${price} order by minute desc) filter (where ${price} is not null))[1]::text`;
  return allRows<QuoteMinuteBody>(queryable, {
    text: `
      select ${rfc3339('step')} as "minute", ${last('bid')} as "bid", ${last('ask')} as "ask",
             min(lowest_bid)::text as "lowestBid", max(highest_ask)::text as "highestAsk"
      from (select date_bin($4::integer * interval '1 minute', minute, 'epoch') as step, m.*
            from quote_minutes m
            where symbol = $1::text and minute >= $2::timestamptz and minute < $3::timestamptz) stepped
      group by step order by step`,
    values: [symbol, from, to, stepMinutes],
  });
}

const MAX_CLOSURES = 500;

/** Lists when the gate was closed, the latest first. Parts of different minutes are joined again. */
export async function listQuoteClosures(
  queryable: Queryable,
  { symbol, from, to }: Span & { readonly symbol: string | undefined },
): Promise<QuoteClosureBody[]> {
  return allRows<QuoteClosureBody>(queryable, {
    text: `
      with parts as (
        select symbol, c.code, c.from_at, c.to_at,
               lag(c.to_at) over (partition by symbol, c.code order by c.from_at) = c.from_at as continues
        from quote_minutes,
             lateral (select code, "from" as from_at, "to" as to_at
                      from jsonb_to_recordset(closures) as e (code text, "from" timestamptz, "to" timestamptz)) c
        where closures <> '[]' and minute >= date_trunc('minute', $2::timestamptz) and minute < $3::timestamptz
          and ($1::text is null or symbol = $1::text)
      ), numbered as (
        select *, count(*) filter (where continues is not true)
                  over (partition by symbol, code order by from_at) as closure
        from parts
      )
      select symbol as "symbol", code as "code", ${rfc3339('min(from_at)')} as "from", ${rfc3339('max(to_at)')} as "to"
      from numbered group by symbol, code, closure
      order by min(from_at) desc, symbol limit ${MAX_CLOSURES}`,
    values: [symbol ?? null, from, to],
  });
}

/** Lists the symbols that somebody holds or has ordered lately. A refused order only counts if its symbol exists: it may be a typo. */
export async function listActiveSymbols(queryable: Queryable, limit: number): Promise<string[]> {
  const rows = await allRows<{ symbol: string }>(queryable, {
    text: `
      select symbol as "symbol" from positions where quantity <> 0
      union
      select symbol from (select symbol, status, refusal_code from orders order by id desc limit 1000) latest
      where status <> 'REFUSED' or refusal_code in ('STALE_QUOTE', 'STALE_AT_SOURCE', 'SUSPECT_QUOTE')
        or symbol in (select symbol from instruments)
      order by 1 limit $1::integer`,
    values: [limit],
  });
  return rows.map(({ symbol }) => symbol);
}
