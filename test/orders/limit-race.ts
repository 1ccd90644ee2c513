import { changeTradingRule } from '../../src/db/trading/trading-rules';
import { firstRow } from '../../src/db/pool';
import { finalAnswer } from './final-answer';
import { aBody, startSystem } from '../support/system';

const ROOM = 7;
const KILLS = 2;
const ANSWER_TIMEOUT_MS = 100_000;

/** Tests that a limit holds while orders and replacements race for its room. */
export function testRace(orders: number, replacements: number): void {
  const name = `a limit with room for seven lets exactly seven of ${orders + replacements} orders and replacements have one more`;
  test(`${name}, although the worker is killed meanwhile`, async () => {
    const system = await startSystem({
      services: ['quote-health', 'order-api'],
      env: { ORDER_API_WORKER: 'off', ORDER_ACCEPT_WINDOW_MS: '90000', API_MAX_ORDERS_IN_PROGRESS: '64' },
    });
    try {
      const client = await system.client();
      const { accountId } = client;
      let worker = await system.start('order-worker');
      const submit = (quantity: string) => {
        const body = aBody({ quantity });
        return finalAnswer(client, body, ANSWER_TIMEOUT_MS).then(({ status }) => ({ status, ...body }));
      };
      const open = await Promise.all(Array.from({ length: replacements }, () => submit('1')));
      const limit = { accountId, maxOpenQuantity: String(replacements + ROOM), reason: 'a test' };
      await changeTradingRule(system.database.pool, limit, 'test');
      const requests = [
        ...Array.from({ length: orders }, () => submit('1')),
        ...open.map(({ clientOrderId }) => {
          const path = `/v1/orders/${clientOrderId}/replace`;
          return finalAnswer(client, { replaceId: 'r', quantity: '2' }, ANSWER_TIMEOUT_MS, path);
        }),
      ];
      for (let kill = 0; kill < KILLS; kill += 1) {
        await worker.kill();
        worker = await system.start('order-worker');
      }
      const statuses = (await Promise.all(requests)).map(({ status }) => status);
      expect(statuses.filter((status) => status === 409)).toHaveLength(orders + replacements - ROOM);
      const counted = await firstRow(system.database.pool, {
        text: `select buying::integer as "buying" from exposure($1, 'EURUSD', null)`,
        values: [accountId],
      });
      expect(counted).toEqual({ buying: replacements + ROOM });
    } finally {
      await system.stop();
    }
  });
}
