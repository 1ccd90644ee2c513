// runs: every-landing, waiting
import { instrumentLine } from '../../src/contracts/instruments';
import { findFunds } from '../../src/db/money/balances';
import { listFills } from '../../src/db/positions/fill-list';
import { verifyPositions } from '../../src/db/positions/verify-positions';
import { importInstruments } from '../../src/db/trading/instruments';
import { restoreExecutions } from '../../src/recovery/lost-executions';
import { recover } from '../../src/recovery/recovery';
import type { RecoveryParts } from '../../src/recovery/recovery-parts';
import { TESTER } from '../support/author';
import { createTestTopics } from '../support/kafka-topics';
import { anAcceptedOrder, anExecutionOf, applyTo } from '../support/orders';
import { lifecycle, makeBackup, parts, pool, topics } from './stores';

const balance = async () => (await findFunds(pool, 'acme', 'USD')).balance;

/** A sale between two fills of a purchase. It realises (110 − 100) × 50 there, and a loss after both. */
async function setup() {
  const buy = await anAcceptedOrder(pool, { accountId: 'acme' });
  const sell = await anAcceptedOrder(pool, { accountId: 'acme', side: 'sell' });
  const future = instrumentLine.parse({
    ...{ symbol: 'EURUSD', baseCurrency: 'EUR', quoteCurrency: 'USD', lotSize: '1', tickSize: '0.1' },
    ...{ minQuantity: '1', maxQuantity: '99', multiplier: '50', settlement: 'profit', moneyDecimals: '2' },
  });
  await importInstruments(pool, [future], TESTER, { restate: true });
  return {
    buy,
    sell,
    first: anExecutionOf(buy, 'FILL', { quantity: '2', price: '100' }),
    sale: anExecutionOf(sell, 'FILL', { quantity: '1', price: '110' }),
    last: anExecutionOf(buy, 'FILL', { quantity: '2', price: '140' }),
  };
}

test('fills come back in the sequence of their booking, whatever their topics and repetitions', async () => {
  const { buy, sell, first, sale, last } = await setup();
  const other = await createTestTopics(1);
  lifecycle.started('other topics', () => other.drop());
  const restore = await makeBackup();
  await topics.publishEvents([anExecutionOf(buy, 'NEW'), first, last, first, { ...first, price: '1' }]);
  await other.publishEvents([sale]);
  await applyTo(pool, buy, first);
  await applyTo(pool, sell, sale);
  await applyTo(pool, buy, last);
  expect(await balance()).toBe('500');
  await restore();
  const executionFeeds = [...parts.executionFeeds, { topic: other.names.executions, groupId: 'unused' }];
  expect([await recover({ ...parts, executionFeeds }), await balance()]).toEqual([[], '500']);
});

test('unpublished fills follow in the sequence of their arrival, also if one workflow is slow', async () => {
  const { buy, first, sale, last } = await setup();
  const restore = await makeBackup();
  for (const fill of [first, sale, last]) await topics.publishEvents([fill]);
  await applyTo(pool, buy, first).then(restore);
  const delivery: RecoveryParts['delivery'] = {
    deliver(batch) {
      const delayMs = batch.key.clientOrderId === sale.clientOrderId ? 500 : 0;
      setTimeout(() => void parts.delivery.deliver(batch), delayMs);
      return Promise.resolve('order');
    },
  };
  expect([await recover({ ...parts, delivery }), await balance()]).toEqual([[], '500']);
});

test.each(['new', 'repeated'])('a %s fill that overtakes the recovery moves to its place', async (kind) => {
  const { buy, sell, first, sale, last } = await setup();
  const restore = await makeBackup();
  await topics.publishEvents([first, sale, last]);
  await applyTo(pool, buy, first);
  await applyTo(pool, sell, sale);
  if (kind === 'repeated') await applyTo(pool, buy, last);
  await restore();
  await applyTo(pool, buy, last);
  expect([await recover(parts), await balance()]).toEqual([[], '500']);
  await verifyPositions(pool, 'acme', (difference) => {
    throw new Error(JSON.stringify(difference));
  });
  const { rows } = await pool.query(
    `select detail ->> 'realisedProfit' as profit from order_events where detail ? 'realisedProfit'`,
  );
  const fills = await listFills(pool, { accountId: 'acme', limit: 9 });
  expect([rows, fills.flatMap(({ realisedProfit = [] }) => realisedProfit)]).toEqual([
    [{ profit: '500' }],
    ['500'],
  ]);
});

test('more executions than fit in memory come back in several passes', async () => {
  const { first, sale, last } = await setup();
  await topics.publishEvents([first, sale, last]);
  expect(await restoreExecutions(parts, 2)).toEqual([]);
  expect((await pool.query('select from fills')).rowCount).toBe(3);
});
