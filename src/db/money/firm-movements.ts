import { decimal, decimalText } from '../../domain/decimal';
import { FIRM_SOURCE, type MoneyEntry, type MOVEMENT_KINDS } from '../../domain/money';
import type { PoolClient } from '../pool';
import { postEntries } from './entries';

/** A version of a movement between the firm and a client. Its id is `reference`, and its currency never changes. */
export interface FirmMovement extends Omit<MoneyEntry, 'source'> {
  readonly kind: (typeof MOVEMENT_KINDS)[number] | 'CORRECTION';
  readonly occurredAt: string;
  readonly replaces?: { readonly revision: number; readonly amount: string } | undefined;
}

/** Stores movements, and posts what each adds to the version that it replaces. A version that exists already fails the transaction. */
export async function postFirmMovements(
  connection: PoolClient,
  movements: readonly FirmMovement[],
): Promise<void> {
  if (movements.length === 0) return;
  await connection.query({
    text: `
      insert into movements (source, account_id, kind, movement_id, revision, adoption, currency, amount, symbol, occurred_at)
      select '${FIRM_SOURCE}', "accountId", kind, reference, coalesce((replaces ->> 'revision')::integer, 0) + 1, 0, currency, amount,
             symbol, "occurredAt"
      from json_to_recordset($1::json) as (
        "accountId" text, kind text, reference text, replaces json, currency text, amount numeric, symbol text, "occurredAt" timestamptz)`,
    values: [JSON.stringify(movements)],
  });
  await postEntries(
    connection,
    movements.map((each) => ({ source: FIRM_SOURCE, ...each, amount: addedBy(each) })),
  );
}

export function addedBy({ amount, replaces }: FirmMovement): string {
  return replaces === undefined ? amount : decimalText(decimal(amount).minus(replaces.amount));
}
