import { firstRow, rfc3339, type Queryable } from './pool';

/**
 * A receipt says that a request with an idempotency key was carried out, or which id the key is tied to. It is an audit entry,
 * so that it is published and outlives a restore: because of its `repeats`, a recovery keeps it in `lost_actions`, and asks nobody about it.
 */

/** The action of a receipt. Lists of actions leave it out. */
export const RECEIPT = 'keep receipt';

export interface ReceiptHead {
  readonly id: string;
  readonly target: string;
  readonly by: string;
  readonly contentHash: string;
  readonly meaningHash?: string;
}

export interface Receipt {
  /** RFC 3339. */
  readonly at: string;
  /** True if a restore has lost the change, and a recovery has found the receipt. */
  readonly wasLost: boolean;
  /** The hashes of the request's text and meaning. Empty if a recovery has found only a part of the receipt. */
  readonly hashes: readonly string[];
  readonly result: unknown;
}

/** The result is JSON in a string, because jsonb would sort its members. */
interface Input {
  readonly contentHash: string;
  readonly meaningHash?: string | undefined;
  readonly result?: string;
}

/** Returns false if another transaction has stored it. */
export async function storeReceipt(
  queryable: Queryable,
  { id, target, by, contentHash, meaningHash }: ReceiptHead,
  result: unknown,
): Promise<boolean> {
  const input: Input = { contentHash, meaningHash, result: JSON.stringify(result) };
  const { rowCount } = await queryable.query({
    text: `
      insert into audit_log (id, action, subject, reason, done_by, input, repeats)
      values ($1::uuid, '${RECEIPT}', $2::text, 'idempotency key', $3::text, $4::jsonb, 'receipt')
      on conflict on constraint audit_log_id_key do nothing`,
    values: [id, target, by, input],
  });
  return rowCount === 1;
}

export async function findReceipt(queryable: Queryable, id: string): Promise<Receipt | undefined> {
  const row = await firstRow<Pick<Receipt, 'at' | 'wasLost'> & { input: Input | null }>(queryable, {
    text: `
      select ${rfc3339('done_at')} as "at", false as "wasLost", input as "input" from audit_log where id = $1::uuid
      union all
      select ${rfc3339('done_at')}, true, (entry -> 'input')::jsonb from lost_actions where id = $1::uuid::text`,
    values: [id],
  });
  if (row === undefined) return undefined;
  const { at, wasLost, input } = row;
  const result: unknown = input?.result === undefined ? undefined : JSON.parse(input.result);
  const hashes = [input?.contentHash, input?.meaningHash].filter((hash) => hash !== undefined);
  return { at, wasLost, hashes, result };
}
