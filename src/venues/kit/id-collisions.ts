import { hash } from 'node:crypto';
import { setAsideReportOf } from '../../contracts/set-aside-report';
import type { IdentifiedCommand } from './journal-commands';
import type { Queryable } from './journal-lock';
import type { StoredReport } from './venue-report';

/** Ids at the venue are hashes, so short ones can collide. A cancel under another order's id would cancel that order. */

type Holder = Pick<IdentifiedCommand, 'id' | 'accountId' | 'clientOrderId' | 'command'> & {
  readonly attempt: number | string;
};

/** Finds the commands that need an id which a different order or command has. Each is mapped to that id. */
export async function findCollisions(
  journal: Queryable,
  commands: readonly IdentifiedCommand[],
): Promise<Map<IdentifiedCommand, string>> {
  const collisions = new Map<IdentifiedCommand, string>();
  const stored = await readHolders(
    journal,
    commands.flatMap(({ id, orderId }) => [id, orderId]),
  );
  const identities = new Map(stored.map((holder) => [holder.id, identityOf(holder)]));
  for (const command of commands) {
    const needed: Holder[] = [{ ...command, id: command.orderId, command: 'NEW_ORDER', attempt: 1 }, command];
    const taken = needed.find((each) => (identities.get(each.id) ?? identityOf(each)) !== identityOf(each));
    if (taken === undefined) for (const each of needed) identities.set(each.id, identityOf(each));
    else collisions.set(command, taken.id);
  }
  return collisions;
}

function identityOf({ accountId, clientOrderId, command, attempt }: Holder): string {
  return [accountId, clientOrderId, command, attempt].join('\n');
}

async function readHolders(journal: Queryable, ids: readonly string[]): Promise<Holder[]> {
  const { rows } = await journal.query<Holder>({
    name: 'read-id-holders',
    text: `
      select id, content ->> 'accountId' as "accountId", content ->> 'clientOrderId' as "clientOrderId", command, attempt::text
      from commands where id = any($1::text[])
      union all
      select id, account_id, client_order_id, 'NEW_ORDER', '1' from orders where id = any($1::text[])`,
    values: [ids],
  });
  return rows;
}

/** The notice for an operator. All commands of an order that need the same id share one. */
export function collisionNotice(command: IdentifiedCommand, id: string, source: string): StoredReport {
  const { accountId, clientOrderId } = command;
  const fault = `a ${command.command} was not sent, because its id at the venue, ${id}, is already taken; use longer ids`;
  const raw = JSON.stringify(command);
  return {
    orderId: undefined,
    digest: hash('sha256', JSON.stringify(['collision', accountId, clientOrderId, id]), 'base64url'),
    raw,
    notice: setAsideReportOf({ source, fault, raw, order: command }),
  };
}
