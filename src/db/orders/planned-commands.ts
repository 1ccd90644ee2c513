import { randomInt } from 'node:crypto';
import { PATIENT_WINDOW_MS } from '../../domain/command-ledger';
import type { OrderKey } from '../../domain/order';
import { FREE_STATUS_REQUESTS, type CommandName } from '../../domain/venue-command';
import { THIS_DATABASE } from '../books';
import { allRows, firstRow, type Queryable } from '../pool';
import { keyValues, type CommandKey } from './outbox';

/** What groups, closes and close-outs put into the outbox, and all status requests outside an order's workflow. */

export interface PlannedCommand extends CommandKey<Exclude<CommandName, 'CANCEL'>> {
  /** RFC 3339. */
  readonly sendBy: string;
}

/** True if an order's workflow begins with `acceptOrder`, which remembers a refusal for a recovery and applies parked executions. */
export const needsAcceptance = (order: string): string =>
  `(${order}.status = 'REFUSED' or has_parked_executions(${order}.account_id, ${order}.client_order_id))`;

export function statusRequestOf(orderId: string, nowMs: number): PlannedCommand {
  return {
    orderId,
    command: 'STATUS_REQUEST',
    attempt: randomInt(...FREE_STATUS_REQUESTS),
    sendBy: new Date(nowMs + PATIENT_WINDOW_MS).toISOString(),
  };
}

/** Call it in the transaction that stores the orders and replacements. */
export async function storeCommands(
  queryable: Queryable,
  commands: readonly PlannedCommand[],
): Promise<void> {
  if (commands.length === 0) return;
  await queryable.query({
    name: 'store-commands',
    text: `
      insert into venue_commands (order_id, command, attempt, send_by, stored_in, publish_at, hand_over_at)
      select order_id, command, attempt, send_by, ${THIS_DATABASE},
             case when not needs_acceptance then now() end, case when needs_acceptance then now() end
      from unnest($1::bigint[], $2::text[], $3::integer[], $4::timestamptz[]) as c (order_id, command, attempt, send_by),
           lateral (select c.command = 'NEW_ORDER' and ${needsAcceptance('o')} from orders o where id = c.order_id) n (needs_acceptance)`,
    values: [...keyValues(commands), commands.map(({ sendBy }) => sendBy)],
  });
}

/** Stores a status request about an order, whether or not it has ended. One that hasn't left yet stands for later ones. */
export async function requestStatus(
  queryable: Queryable,
  { accountId, clientOrderId }: OrderKey,
): Promise<void> {
  const order = await firstRow<{ id: string }>(queryable, {
    text: `
      select id::text as "id" from orders o
      where account_id = $1::text and client_order_id = $2::text and not exists (
        select from venue_commands c
        where c.order_id = o.id and c.command = 'STATUS_REQUEST' and c.attempt >= ${FREE_STATUS_REQUESTS[0]}
          and c.publish_at is not null and c.claims = 0 and c.send_by > now() offset 0)`,
    values: [accountId, clientOrderId],
  });
  if (order !== undefined) await storeCommands(queryable, [statusRequestOf(order.id, Date.now())]);
}

/** Lists the ids of those orders that have a planned command in the outbox. */
export async function listOrdersWithCommands(
  queryable: Queryable,
  orderIds: readonly string[],
): Promise<string[]> {
  const rows = await allRows<{ id: string }>(queryable, {
    name: 'list-orders-with-commands',
    text: `
      select order_id::text as "id" from venue_commands
      where order_id = any ($1::bigint[]) and command in ('NEW_ORDER', 'REPLACE', 'STATUS_REQUEST')`,
    values: [orderIds],
  });
  return rows.map(({ id }) => id);
}
