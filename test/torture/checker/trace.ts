import type { Pool } from 'pg';

/**
 * Tekil overwrites its samples, rounds and claims, so triggers of the run record when each was stored. They record no price and no
 * figure: the checker computes those.
 */

/** It was begun and stored at these times. */
interface Step {
  readonly fromMs: number;
  readonly toMs: number;
}

export interface BookedPosition {
  readonly symbol: string;
  readonly held: string;
  readonly average: string;
  /** The prices of its fills since the symbol's last reading. */
  readonly newerFills?: readonly string[];
}

export interface BookedOrder extends Readonly<
  Record<'id' | 'symbol' | 'side' | 'type' | 'status' | 'quantity' | 'filled', string>
> {
  readonly closesOut: boolean;
  /** It has ended, its total is known, and all its fills are booked. */
  readonly isFinished: boolean;
  readonly hasCancel: boolean;
  /** A close-out was the last to ask for its cancel. */
  readonly hasCloseOutCancel: boolean;
  readonly hasAttention: boolean;
  readonly changedMs: number;
}

/** A margin account at one moment. */
export interface Books {
  readonly account: string;
  readonly toMs: number;
  readonly level: string;
  readonly obstacle: string;
  /** The database is not checked yet, or a venue is halted or down. */
  readonly isStopped: boolean;
  readonly balance: string;
  readonly positions: readonly BookedPosition[];
  readonly orders: readonly BookedOrder[];
  readonly failures?: readonly string[];
  readonly claimed: readonly string[];
}

/** Each list has the oldest first. */
export interface Trace {
  /** Those that have found the gate open. */
  readonly samples: readonly (Step & { readonly symbol: string })[];
  readonly levels: readonly (Step & Readonly<Record<'account' | 'before' | 'level', string>>)[];
  readonly closings: readonly (Step & { readonly order: string })[];
  /** The cancels that a close-out has requested. */
  readonly cancels: readonly (Step & { readonly order: string })[];
  readonly claims: readonly (Step & Readonly<Record<'account' | 'symbol' | 'side', string>>)[];
  readonly rounds: readonly Books[];
  readonly present: readonly Books[];
}

export const EMPTY_TRACE: Trace = {
  samples: [],
  levels: [],
  closings: [],
  cancels: [],
  claims: [],
  rounds: [],
  present: [],
};

const msOf = (time: string): string => `floor(extract(epoch from ${time}) * 1000)`;

const BOOKS = `
  select jsonb_build_object(
    'account', $1, 'toMs', ${msOf('clock_timestamp()')},
    'level', coalesce((select case when is_unknown then 'UNKNOWN' else level end from margin_levels where account_id = $1), 'OK'),
    'obstacle', coalesce((select obstacle from margin_levels where account_id = $1), ''),
    'isStopped', exists (select from venues where state = 'HALTED' or not is_up) or exists (
      select from event_publication where checked_database not like extract(epoch from pg_postmaster_start_time()) || ' %'),
    'balance', (select coalesce(sum(balance), 0)::text from balances where account_id = $1),
    'positions', array(
      select jsonb_build_object('symbol', symbol, 'held', quantity::text, 'average', average_price::text, 'newerFills', array(
        select effective_price::text from fills f join margin_prices m using (symbol)
        where f.account_id = $1 and f.symbol = positions.symbol and f.booked_at > m.priced_at))
      from positions where account_id = $1 and quantity <> 0),
    'orders', array(
      select jsonb_build_object(
        'id', client_order_id, 'symbol', symbol, 'side', side, 'status', status, 'quantity', quantity::text,
        'type', case when stop_price is null then order_type else 'stop' end,
        'filled', cumulative_quantity::text, 'closesOut', closes_out, 'hasCancel', cancel_attempt > 0,
        'hasCloseOutCancel', cancel_attempt > 0 and (
          select detail ->> 'keyId' = 'close-out' from order_events e
          where (e.account_id, e.client_order_id, e.type) = ($1, orders.client_order_id, 'CANCEL_REQUESTED') and detail ? 'keyId'
          order by sequence desc limit 1) is true,
        'hasAttention', reasons <> '{}', 'changedMs', ${msOf('updated_at')},
        'isFinished', coalesce(missing_quantity, 0) = 0 and (
          status in ('FILLED', 'REJECTED') or status in ('CANCELLED', 'EXPIRED') and venue_reports ? 'filledQuantity'))
      from orders where account_id = $1 and status <> 'REFUSED' order by id),
    'failures', array(select task || ': ' || cause from task_failures where account_id = $1 and tries > 2),
    'claimed', array(select symbol from close_out_claims where account_id = $1))`;

/** For each list: the change that adds an entry, its condition, and the entry. */
const TRIGGERS = {
  samples: [
    'update on margin_prices',
    `new.good_until > coalesce(old.good_until, 'epoch')`,
    `jsonb_build_object('symbol', new.symbol, 'fromMs', ${msOf('new.sampled_at')})`,
  ],
  levels: [
    'insert on audit_log',
    `new.action = 'change margin level'`,
    `jsonb_build_object('account', split_part(new.subject, ' ', 1), 'before', new.old_value -> 'level', 'level', new.new_value -> 'level')`,
  ],
  closings: [
    'insert on audit_log',
    `new.action = 'close out'`,
    `jsonb_build_object('order', replace(new.subject, ' ', '/'))`,
  ],
  cancels: [
    'insert on order_events',
    `new.type = 'CANCEL_REQUESTED' and new.detail ->> 'keyId' = 'close-out'`,
    `jsonb_build_object('order', new.account_id || '/' || new.client_order_id)`,
  ],
  claims: [
    'insert or update on close_out_claims',
    'true',
    `jsonb_build_object('account', new.account_id, 'symbol', new.symbol, 'side', new.side)`,
  ],
  rounds: ['update on margin_levels', `new.round_at <> old.round_at`, 'torture.books(new.account_id)'],
};

export async function startTrace(pool: Pick<Pool, 'query'>): Promise<void> {
  const triggers = Object.entries(TRIGGERS).map(
    ([list, [change, condition, entry]]) => `
      create function torture.${list}() returns trigger language plpgsql set jit = off as $$
      begin
        insert into torture.trace (list, entry)
        values ('${list}', jsonb_build_object('fromMs', ${msOf('now()')}, 'toMs', ${msOf('clock_timestamp()')}) || ${entry});
        return null;
      end $$;
      create trigger trace_${list} after ${change} for each row when (${condition}) execute function torture.${list}();`,
  );
  await pool.query(`
    create schema torture;
    create table torture.trace (number bigint generated always as identity, list text, entry jsonb);
    create function torture.books(text) returns jsonb language sql as $$ ${BOOKS} $$;
    ${triggers.join('')}`);
}

export async function readTrace(pool: Pick<Pool, 'query'>): Promise<Trace> {
  const { rows } = await pool.query<{ list: string; entries: unknown }>(`
    select list, json_agg(entry order by number) as entries from torture.trace group by list
    union all
    select 'present', coalesce(json_agg(torture.books(account_id)), '[]') from trading_rules
    where margin_currency is not null and account_id not like 'night-%'`);
  return { ...EMPTY_TRACE, ...Object.fromEntries(rows.map(({ list, entries }) => [list, entries])) };
}
