import { assert } from '../domain/assert';
import { intervalLock } from './locks';
import { firstRow, type Queryable } from './pool';

export interface Turn {
  /** False if another connection has claimed the present interval. */
  readonly isOurs: boolean;
  /** The time until the next interval begins. */
  readonly remainingMs: number;
}

/**
 * Claims the present interval of a task, by the database's clock. The claim is an advisory lock that the connection holds until its
 * next claim. So nothing is written, and a frozen process holds no later interval.
 *
 * A check of the whole installation therefore needs no leader. The cost is that a slow check runs twice.
 */
export async function claimTurn(queryable: Queryable, task: string, intervalMs: number): Promise<Turn> {
  const turn = await firstRow<Turn>(queryable, {
    name: 'claim-turn',
    text: `
      with released as materialized (
        select setting, pg_advisory_unlock(nullif(current_setting(setting, true), '')::bigint),
               -- The intervals of different tasks begin at different times.
               (date_part('epoch', clock_timestamp()) * 1000)::bigint + hashtext($1::text) as ms
        from concat('tekil.turn_', md5($1::text)) setting
      )
      select set_config(setting, case when pg_try_advisory_lock(key) then key::text else '' end, false) <> '' as "isOurs",
             ($2::bigint - ms % $2::bigint)::float8 as "remainingMs"
      from released, ${intervalLock('$1::text', 'ms / $2::bigint')} key`,
    values: [task, intervalMs],
  });
  assert(turn !== undefined, 'it selects one row');
  return turn;
}
