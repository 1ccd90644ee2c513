import type { PublishedEvent } from '../../contracts/published';
import type { Execution } from '../../domain/execution';
import type { OrderKey } from '../../domain/order';
import { allRows, type Pool, type Queryable } from '../pool';
import { inTransaction } from '../transaction';

/** The members of a fill's event that describe its P&L, as SQL. */
export const PROFIT_MEMBERS = `'{realisedProfit,profitCurrency,displayProfit}'::text[]`;

export const executionOfEvent = (event: string, order: string): string => `
  ${event}.detail - '{order,position,cause,groupId}'::text[] - ${PROFIT_MEMBERS} || jsonb_build_object(
    'type', ${event}.type, 'accountId', ${order}.account_id, 'clientOrderId', ${order}.client_order_id, 'symbol', ${order}.symbol, 'side', ${order}.side)`;

/** Remembers events that were published after the backup. Safe to repeat. */
export async function rememberEvents(queryable: Queryable, events: readonly PublishedEvent[]): Promise<void> {
  await queryable.query({
    text: `
      insert into forgotten_events (number, account_id, client_order_id, identity)
      select number, "accountId", "clientOrderId", event_identity(type, detail)
      from jsonb_to_recordset($1::jsonb) as e (number bigint, "accountId" text, "clientOrderId" text, type text, detail jsonb)
      on conflict (number) do nothing`,
    values: [JSON.stringify(events)],
  });
}

/** Finds for each execution the number under which it was published before a restore, or null. */
export async function findPublishedNumbers(
  queryable: Queryable,
  executions: readonly Execution[],
): Promise<(number | null)[]> {
  const rows = await allRows<{ number: number | null }>(queryable, {
    text: `
      select (select min(number) from forgotten_events
              where account_id = execution ->> 'accountId' and client_order_id = execution ->> 'clientOrderId'
                and identity = wanted)::float8 as "number"
      from jsonb_array_elements($1::jsonb) with ordinality as given (execution, place),
           event_identity(execution ->> 'type', execution - 'type') as wanted
      order by place`,
    values: [JSON.stringify(executions)],
  });
  return rows.map(({ number }) => number);
}

/** Lists the ended orders that were accepted before a time and have had events after the backup. */
export function listOlderEndedOrders(
  queryable: Queryable,
  before: string,
  { after, limit }: { readonly after: OrderKey | undefined; readonly limit: number },
): Promise<OrderKey[]> {
  return allRows<OrderKey>(queryable, {
    text: `
      select distinct account_id as "accountId", client_order_id as "clientOrderId"
      from forgotten_events f join orders o using (account_id, client_order_id)
      where (account_id, client_order_id) > ($2::text, $3::text) and f.number > (select last_number from event_publication)
        and o.accepted_at < $1::timestamptz and o.status in ('FILLED', 'CANCELLED', 'REJECTED', 'EXPIRED')
      order by account_id, client_order_id limit $4::integer`,
    values: [before, after?.accountId ?? '', after?.clientOrderId ?? '', limit],
  });
}

interface MissingTrade extends OrderKey {
  readonly type: string;
  readonly executionId: string;
}

/** Lists trades that were published after the backup and are not back, unless a lost action of an operator brings them back. */
export function listMissingTrades(queryable: Queryable, limit: number): Promise<MissingTrade[]> {
  return allRows<MissingTrade>(queryable, {
    text: `
      select account_id as "accountId", client_order_id as "clientOrderId", identity ->> 'type' as "type",
             identity ->> 'executionId' as "executionId"
      from forgotten_events f
      where number > (select last_number from event_publication) and identity ->> 'type' in ('FILL', 'BUST', 'CORRECT')
        and not exists (select from order_events e
                        where (e.account_id, e.client_order_id) = (f.account_id, f.client_order_id)
                          and event_identity(e.type, e.detail) = f.identity)
        and not exists (select from lost_actions
                        where state = 'waiting' and strpos(entry::text, '"executionId":' || (identity -> 'executionId')::text) > 0)
      order by number limit $1::integer`,
    values: [limit],
  });
}

/** Takes back numbers that the restored database has given before the loss was noticed, if the topic has the number or the event. */
const WITHDRAW_NUMBERS = `
  update order_events e set number = null
  where number > (select last_number from event_publication)
    and (number <= $1::bigint or exists (
      select from forgotten_events f
      where (f.account_id, f.client_order_id) = (e.account_id, e.client_order_id)
        and f.identity = event_identity(e.type, e.detail)))`;

/** `number_events` would do it as well, but in steps, which readers of the stream could overtake. */
const RESTORE_NUMBERS = `
  update order_events e set number = known.published
  from (select distinct on (published) account_id, client_order_id, sequence,
               published_number(account_id, client_order_id, type, detail) as published
        from order_events where number is null order by published, sequence) known
  where (e.account_id, e.client_order_id, e.sequence) = (known.account_id, known.client_order_id, known.sequence)`;

/** An execution is the same whenever it returns. Any other event from now on is a new one. */
const FORGET_OTHERS = `
  delete from forgotten_events f
  where not identity ? 'executionId' or exists (select from order_events e where e.number = f.number)`;

/**
 * Ends a recovery. Events that were published before the restore get their numbers back. The others get higher ones.
 * @param published the highest number on the topic
 * @param topicEnd the number of messages on the topic
 */
export async function endRecovery(pool: Pool, published: number, topicEnd: number): Promise<void> {
  await inTransaction(pool, async (connection) => {
    await connection.query(WITHDRAW_NUMBERS, [published]);
    await connection.query(RESTORE_NUMBERS);
    await connection.query(FORGET_OTHERS);
    await connection.query({
      text: `
        update event_publication
        set last_number = greatest(last_number, $1::bigint), topic_end = $2::bigint, doubted_number = null, actions_end = null,
            recovery_from = null`,
      values: [published, topicEnd],
    });
  });
}
