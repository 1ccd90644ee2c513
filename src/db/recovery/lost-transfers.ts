import { chargeRequestBody } from '../../contracts/charges';
import type { PublishedAction } from '../../contracts/published';
import { transferDecision } from '../../contracts/transfers';
import { claimCharge, storeCharge } from '../money/charges';
import { claimTransfer, storeTransfer } from '../money/transfers';
import type { Pool, PoolClient } from '../pool';
import { inTransaction } from '../transaction';
import { restoreEntry } from './published-actions';

/** Transfers and charges each have ids of their own. */
const ID_NAMES: ReadonlyMap<string, string> = new Map([
  ['transfer money', 'transferId'],
  ['refuse transfer', 'transferId'],
  ['charge account', 'chargeId'],
]);

/**
 * Returns the last decision about each transfer and charge. There are several only if one reached Kafka after its database was lost; its
 * caller never learnt it.
 */
export function lastTransfers(actions: readonly PublishedAction[]): PublishedAction[] {
  const decisions = actions.filter(({ action }) => ID_NAMES.has(action));
  return [
    ...new Map(decisions.map((entry) => [`${ID_NAMES.get(entry.action)} ${entry.subject}`, entry])).values(),
  ];
}

/**
 * Restores a transfer or charge and its audit entry as they were. Nothing is checked or confirmed, because the money has been paid.
 * @returns false if the entry can't be read, or the database has another decision about its id
 */
export async function restoreTransfer(pool: Pool, entry: PublishedAction): Promise<boolean> {
  const { id } = entry;
  const decision = decisionOf(entry);
  if (id === undefined || decision === undefined) return false;
  return inTransaction(pool, async (connection) => {
    if (!(await decision.claim(connection))) return false;
    await restoreEntry(connection, entry);
    await decision.store(connection, id);
    return true;
  });
}

interface Decision {
  readonly claim: (connection: PoolClient) => Promise<boolean>;
  readonly store: (connection: PoolClient, auditId: string) => Promise<void>;
}

function decisionOf({ action, input }: PublishedAction): Decision | undefined {
  if (action === 'charge account') {
    const { data } = chargeRequestBody.safeParse(input?.['request']);
    if (data === undefined) return undefined;
    return {
      claim: (connection) => claimCharge(connection, data),
      store: (connection, id) => storeCharge(connection, data, id),
    };
  }
  const { data } = transferDecision.safeParse(input);
  if (data === undefined) return undefined;
  return {
    claim: (connection) => claimTransfer(connection, data.request),
    store: (connection, id) => storeTransfer(connection, data, id),
  };
}
