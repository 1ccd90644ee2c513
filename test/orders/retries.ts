import { randomUUID } from 'node:crypto';
import { Tekil } from '../../src/client/tekil';
import { startFaultyServer } from './faulty-server';
import { SYMBOL, type ApiClient, type TestSystem } from '../support/system';
import { waitFor } from '../support/wait-for';

const ORDER = { symbol: SYMBOL, side: 'buy', quantity: '1', type: 'market', timeInForce: 'gtc' } as const;
/** Processes are killed and started again meanwhile. */
const TIMEOUT_MS = 120_000;
const CALLERS = 20;

async function idsOfOrders(system: TestSystem, { apiKey }: ApiClient): Promise<string[]> {
  const ids: string[] = [];
  for await (const { clientOrderId } of new Tekil({ url: system.apiUrl, apiKey }).orders()) {
    ids.push(clientOrderId);
  }
  return ids.toSorted();
}

/** Submits orders with the client through a server that fails in every way. Each call must create one order. */
export async function submitThroughFaultyServer(system: TestSystem, calls: number): Promise<void> {
  const account = await system.client();
  const server = await startFaultyServer(system.apiUrl);
  const tekil = new Tekil({ url: server.url, apiKey: account.apiKey, timeoutMs: TIMEOUT_MS });
  const ids: (string | undefined)[] = [];
  let left = calls;
  const submit = async (): Promise<void> => {
    while (left > 0) {
      left -= 1;
      ids.push((await tekil.submit(ORDER)).order?.clientOrderId);
    }
  };
  await Promise.all(Array.from({ length: CALLERS }, submit));
  await server.stop();
  expect(ids).toHaveLength(calls);
  expect(ids.toSorted()).toEqual(await idsOfOrders(system, account));
}

/**
 * Sends a batch of orders three times at once, and repeats what has no final answer. Each order must exist once, and have
 * the same answer in all three.
 * @param disturb is called when the first order is stored
 */
export async function submitBatchThreeTimes(
  system: TestSystem,
  count: number,
  disturb?: () => Promise<void>,
): Promise<void> {
  const account = await system.client();
  const tekil = new Tekil({ url: system.apiUrl, apiKey: account.apiKey, timeoutMs: TIMEOUT_MS });
  const orders = Array.from({ length: count }, () => ({ ...ORDER, clientOrderId: randomUUID() }));
  const sending = Promise.all([1, 2, 3].map(() => tekil.submitAll(orders)));
  if (disturb !== undefined) {
    await waitFor('the first order', async () => (await idsOfOrders(system, account)).length > 0);
    await disturb();
  }
  const [first = [], ...others] = (await sending).map((answers) =>
    answers.map((answer) => ('order' in answer ? answer.order : answer)),
  );
  expect(first).toMatchObject(orders);
  expect(others).toEqual([first, first]);
  const ids = orders.map(({ clientOrderId }) => clientOrderId);
  expect(await idsOfOrders(system, account)).toEqual(ids.toSorted());
}
