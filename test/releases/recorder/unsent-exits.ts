import { Client } from 'pg';
import { temporalClient } from '../../support/temporal-client';
import { waitFor } from '../../support/wait-for';
import { BRACKET, readGroups } from './groups';
import { killServer, setUpAccounts } from './scenario';
import { ACCOUNT, type Trader } from './trader';

/**
 * Two brackets whose entries have filled, and whose exits are stored but haven't left. Those of `unpublished` have their
 * workflows, which can't reach Kafka. Temporal dies before it learns of those of `unstarted`.
 */
export async function storeUnsentExits(trader: Trader, dataDir: string): Promise<void> {
  const { release } = trader;
  await setUpAccounts(release);
  const unpublished = await enterLocked(trader, 'unpublished');
  const unstarted = await enterLocked(trader, 'unstarted');

  killServer(dataDir, 'kafka');
  await unpublished.plan();
  const { client, close } = await temporalClient(release.system.temporalAddress);
  const stop = client.workflow.getHandle(`order:${ACCOUNT}:unpublished:sl:1`);
  await waitFor('the workflow of the stop', async () => (await stop.describe()).historyLength > 3);
  await close();

  await unstarted.plan(() => {
    killServer(dataDir, 'temporal');
  });
  await readGroups(release);
}

/** Fills the entry of a new bracket while its row is locked, so that the group can't plan yet. */
async function enterLocked(trader: Trader, groupId: string) {
  await trader.submitGroup(groupId, BRACKET);
  await trader.awaitOrder(`${groupId}:entry:1`, { status: 'NEW' });
  const connection = new Client({ connectionString: trader.release.system.databaseUrl });
  await connection.connect();
  await connection.query('begin');
  await connection.query('select from order_groups where group_id = $1 for no key update', [groupId]);
  await trader.fill(`${groupId}:entry:1`, 1, '10');
  const hasRow = async (text: string, ...values: string[]): Promise<boolean> =>
    (await connection.query(text, values)).rows.length > 0;
  return {
    /** @param interrupt is called while the plan waits for the lock */
    plan: async (interrupt?: () => void): Promise<void> => {
      await waitFor(`a plan of ${groupId}`, () =>
        hasRow('select from pg_locks where not granted and pg_backend_pid() = any (pg_blocking_pids(pid))'),
      );
      interrupt?.();
      await connection.query('commit');
      await waitFor(`the stop of ${groupId}`, () =>
        hasRow('select from orders where client_order_id = $1', `${groupId}:sl:1`),
      );
      await connection.end();
    },
  };
}
