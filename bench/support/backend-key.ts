import { Tekil } from '../../src/client/tekil';
import { createApiKey } from '../../src/db/operators/api-keys';
import { inTransaction } from '../../src/db/transaction';
import { pollUntil } from '../../src/platform/repeat';
import { runRounds, steadyRound, type Case } from './cases';
import type { Rig } from './rig';

const ORDER = { symbol: 'EURUSD', side: 'buy', quantity: '10', type: 'market', timeInForce: 'day' } as const;
const TIMEOUT_MS = 120_000;

type Options = Readonly<Record<'accounts' | 'rounds' | 'seconds', number>>;

/** Compares filled orders of many accounts through one backend's key with those through a key for each. */
export async function measureBackendKey(rig: Rig, { accounts, rounds, seconds }: Options): Promise<void> {
  const connect = (apiKey: string): Tekil => new Tekil({ url: rig.apiUrl, apiKey, timeoutMs: TIMEOUT_MS });
  const ids = Array.from({ length: accounts }, (_, index) => `client-${index}`);
  const keys = await addAccounts(rig, ids);
  const backend = connect((await createApiKey(rig.pool, 'app', 'read', { backend: ['trade'] })).key);
  await rig.setVenueBehaviour({ order: 'fill', pieces: 1 });
  // Both cases go on where the other has stopped, so neither opens the positions for the other.
  let sent = 0;
  const caseOf = (name: string, clients: readonly Tekil[]): Case => {
    const call = async (): Promise<void> => {
      sent += 1;
      const answer = await clients[sent % accounts]?.submit(ORDER);
      if (answer?.order === undefined) throw new Error(`an order was refused: ${JSON.stringify(answer)}`);
    };
    const work = { processes: rig.processes, call, finish: () => waitForFills(rig) };
    return { name, run: () => steadyRound(work, seconds * 1_000) };
  };
  const throughBackend = ids.map((id) => backend.forAccount(id));
  const cases = [caseOf('one key', throughBackend), caseOf('own keys', keys.map(connect))];
  await runRounds(`filled orders of ${accounts} accounts`, cases, rounds);
}

/** Returns their keys. */
function addAccounts({ pool }: Rig, ids: readonly string[]): Promise<string[]> {
  return inTransaction(pool, async (connection) => {
    await connection.query(
      `insert into trading_rules (account_id, plan, opened_at, reason, changed_by)
       select id, 'unchecked', now(), 'a benchmark', 'bench' from unnest($1::text[]) id`,
      [ids],
    );
    const keys: string[] = [];
    for (const id of ids) keys.push((await createApiKey(connection, id)).key);
    await connection.query('analyze trading_rules, api_keys');
    return keys;
  });
}

async function waitForFills({ pool }: Rig): Promise<void> {
  const text = `select from orders where account_id like 'client-%' and status <> 'FILLED' limit 1`;
  const areFilled = async (): Promise<true | undefined> =>
    (await pool.query(text)).rowCount === 0 ? true : undefined;
  if ((await pollUntil(areFilled, { timeoutMs: TIMEOUT_MS, intervalMs: 50 })) === undefined)
    throw new Error(`some orders are not filled after ${TIMEOUT_MS} ms`);
}
