import type { PublishedAction } from '../../contracts/published';
import type { LostActionBody } from '../../contracts/system-state';
import { postgresText } from '../executions/quarantine';
import { allRows, firstRow, type Pool, type PoolClient, type Queryable } from '../pool';
import { RECEIPT } from '../receipts';
import { inTransaction } from '../transaction';

/** `settled`: it is in force again, or a later action has replaced it. */
export type LostState = 'waiting' | 'settled' | 'applied' | 'dismissed';

/** An action of an operator that was published and that a restore has lost. */
export interface LostAction extends LostActionBody {
  readonly id: string;
  readonly entry: PublishedAction;
  readonly state: LostState;
}

export type FoundAction = Omit<LostAction, 'number'>;

/** A lost action can't be applied or dismissed. Nothing was changed, and the message is meant for the operator. */
export class LostActionRefusedError extends Error {
  override readonly name = 'LostActionRefusedError';
}

/** Stores lost actions, all or none. What an operator has dismissed after an earlier restore stays dismissed. */
export function storeLostActions(pool: Pool, actions: readonly FoundAction[]): Promise<void> {
  return inTransaction(pool, async (connection) => {
    for (const { id, entry, text, canBeApplied, state } of actions) {
      await connection.query({
        text: `
          insert into lost_actions (id, done_at, action, entry, description, can_be_applied, state)
          values ($1::text, $2::timestamptz, $3::text, $4::json, $5::text, $6::boolean, $7::text)`,
        values: [id, entry.at, postgresText(entry.action), entry, postgresText(text), canBeApplied, state],
      });
      const dismissed = entry.input?.['dismissed'];
      if (Array.isArray(dismissed)) await closeLostActions(connection, 'dismissed', dismissed.map(String));
    }
    await skipDifferenceIds(connection, actions);
  });
}

/** What was adopted is named after its difference, so a new difference must not get the same id. */
async function skipDifferenceIds(connection: PoolClient, actions: readonly FoundAction[]): Promise<void> {
  const ids = actions.flatMap(
    ({ entry: { action, subject } }) =>
      /(?:difference |adjustment difference-)(\d{1,15})\b/.exec(`${action} ${subject}`)?.[1] ?? [],
  );
  if (ids.length === 0) return;
  await connection.query({
    text: `
      select setval(name, greatest(nextval(name), (select max(id) from unnest($1::bigint[]) id)))
      from pg_get_serial_sequence('statement_differences', 'id') name`,
    values: [ids],
  });
}

/** Ends the wait of some lost actions, or of all. Returns their ids. */
export async function closeLostActions(
  queryable: Queryable,
  state: LostState,
  ids?: readonly string[],
): Promise<string[]> {
  const rows = await allRows<{ id: string }>(queryable, {
    text: `
      update lost_actions set state = $1::text
      where state = 'waiting' and ($2::text[] is null or id = any ($2::text[])) returning id as "id"`,
    values: [state, ids],
  });
  return rows.map(({ id }) => id);
}

const COLUMNS = 'number::integer as "number", description as "text", can_be_applied as "canBeApplied"';

/** Lists the lost actions that wait for an operator, oldest first. */
export function listWaitingActions(queryable: Queryable): Promise<LostActionBody[]> {
  return allRows(queryable, {
    text: `select ${COLUMNS} from lost_actions l where state = 'waiting' order by l.number`,
  });
}

/** Lists all lost actions, oldest first. */
export function listLostActions(queryable: Queryable): Promise<Omit<LostAction, 'id' | 'entry'>[]> {
  return allRows(queryable, {
    text: `select ${COLUMNS}, state as "state" from lost_actions l where action <> '${RECEIPT}' order by l.number`,
  });
}

export function lockLostAction(connection: PoolClient, number: number): Promise<LostAction | undefined> {
  return firstRow(connection, {
    text: `
      select ${COLUMNS}, id as "id", entry as "entry", state as "state" from lost_actions where number = $1::bigint for update`,
    values: [number],
  });
}

export async function findLostKind(queryable: Queryable, number: number): Promise<string | undefined> {
  const row = await firstRow<{ action: string }>(queryable, {
    text: 'select action as "action" from lost_actions where number = $1::bigint',
    values: [number],
  });
  return row?.action;
}

/** Lists the lost actions of some kinds that operators have done after this one. */
export async function listLostAfter(
  queryable: Queryable,
  number: number,
  kinds: readonly string[],
): Promise<PublishedAction[]> {
  const rows = await allRows<Pick<LostAction, 'entry'>>(queryable, {
    text: 'select entry as "entry" from lost_actions where number > $1::bigint and action = any ($2::text[])',
    values: [number, kinds],
  });
  return rows.map(({ entry }) => entry).filter(({ repeats }) => repeats == null);
}

/** Marks the audit entries of this transaction as repetitions, so that a second restore doesn't list them beside the original. */
export async function markAsRepetition(connection: PoolClient, id: string): Promise<void> {
  await connection.query(`select set_config('tekil.repeats', $1::text, true)`, [id]);
}

/** A waiting action as a task for a person. In a dry run it has no number. */
export function taskOf({
  number,
  text,
  canBeApplied,
}: Omit<LostActionBody, 'number'> & { readonly number?: number }): string {
  const remarks = [
    ...(number === undefined ? [] : [`number ${number}`]),
    ...(canBeApplied ? [] : ['by hand']),
  ];
  return [`do this again, the database has forgotten it: ${text}`, ...remarks].join(', ');
}
