// runs: system
import { findOrder } from '../../src/db/orders/orders';
import { recordCancels } from '../../src/db/orders/cancels';
import { recordGivenUp } from '../../src/db/orders/venue-commands';
import { findReplacement, storeReplacement } from '../../src/db/orders/replacements';
import { REASONS } from '../../src/domain/attention';
import { LOOKS } from '../../src/domain/overdue';
import { repairOnRequest } from '../../src/recovery/repair-on-request';
import { isQueueLong } from '../../src/temporal/run-tasks';
import { anAcceptedOrder, anExecutionOf, applyTo, keyOf } from '../support/orders';
import { forgetSettledCancels, takeCancelsForWorkflows } from '../support/outbox';
import { aVerdict } from '../support/quote-source';
import { waitFor } from '../support/wait-for';
import { aLimitOrder, AT_ONCE, scenario } from './stopped-orders';

scenario(
  'a replacement that only a lost task knew is given up, and keeps no filled order open',
  async (orders) => {
    await orders.deploy('own');
    const order = await orders.aRestingOrder();
    const key = keyOf(order);
    const { symbol, quantity } = order.request;
    await storeReplacement(orders.pool, { ...key, replaceId: 'lost', quantity: '1000' }, aVerdict(symbol));
    const status = async () => (await findReplacement(orders.pool, key, 'lost'))?.status;
    await orders.fill(order, { quantity });
    await waitFor('the fill', async () => (await orders.filledOf(order)) === quantity);
    await orders.awaitRest(order);
    expect([await status(), (await findOrder(orders.pool, key))?.status]).toEqual([
      'PENDING',
      'PARTIALLY_FILLED',
    ]);
    await orders.lookAtOverdue();
    await waitFor('the replacement to be given up', async () => (await status()) === 'UNANSWERED');
    const answer = anExecutionOf(order, 'STATUS', { attempt: 1, orderStatus: 'FILLED' });
    await orders.parts.executions.deliver({ key, executions: [answer] });
    expect(await orders.handleOf(order).result()).toMatchObject({ status: 'FILLED' });
    expect(await orders.commandsOf(order)).toEqual(['NEW_ORDER 1']);
  },
);

scenario('a cancel that only a lost task has repeated is sent', async (orders) => {
  await orders.deploy('own');
  const order = await orders.aRestingOrder();
  const key = keyOf(order);
  await recordCancels(orders.pool, [(await findOrder(orders.pool, key))!.id]);
  const givenUp = await recordGivenUp(orders.pool, { ...key, command: 'CANCEL', attempt: 1, sent: true });
  expect([givenUp.nextCancel, await forgetSettledCancels(orders.pool)]).toEqual([2, false]);
  await orders.awaitRest(order);
  await orders.pool.query('update venue_commands set hand_over_at = now()');
  expect(await takeCancelsForWorkflows(orders.pool, 9)).toEqual([{ ...key, attempt: 2 }]);
  await orders.parts.workflows.requestCancel(key, 2, undefined);
  await waitFor('the cancel', async () => (await orders.commandsOf(order)).includes('CANCEL 2'));
  expect(await orders.states()).toEqual([]);
});

scenario(
  'an unacknowledged order whose workflow was terminated is asked about, and not sent again',
  async (orders) => {
    await orders.deploy('own');
    const order = aLimitOrder();
    await orders.parts.workflows.start(order);
    await orders.awaitRest(order);
    await orders.handleOf(order).terminate();
    await orders.lookAtOverdue();
    await waitFor('attention', async () => (await orders.attentionOf(order)).length > 0);
    expect(await orders.attentionOf(order)).toEqual([REASONS.unacknowledged]);
    expect(await orders.commandsOf(order)).toEqual(['NEW_ORDER 1']);
  },
);

scenario('a run that takes no step is replaced, and its fill is booked once', async (orders) => {
  await orders.deploy('idle');
  const order = await anAcceptedOrder(orders.pool, { type: 'limit', limitPrice: '1.08' });
  await orders.parts.workflows.resume(keyOf(order));
  await applyTo(orders.pool, order, anExecutionOf(order, 'NEW'));
  await orders.fill(order);
  for (const states of [[], ['done']]) {
    await orders.awaitRest(order);
    await orders.lookAtOverdue();
    expect(await orders.states()).toEqual(states);
  }
  await waitFor('the fill', async () => (await orders.filledOf(order)) === '1');
  expect(await orders.timelineOf(order)).toEqual(['ACCEPTED', 'NEW', 'REPAIRED', 'FILL']);
});

scenario(
  'an order whose activity keeps failing gets attention until it goes on, and no signal',
  async (orders) => {
    await orders.deploy('own');
    const order = await orders.aRestingOrder();
    await orders.pool.query('alter table fills add constraint a_bug check (false)');
    await orders.fill(order);
    await waitFor(
      'the activity',
      async () => (await orders.handleOf(order).describe()).raw.pendingActivities?.[0],
    );
    for (let look = 0; look < LOOKS.untilStuck; look += 1) {
      expect(await orders.attentionOf(order)).toEqual([]);
      await orders.lookAtOverdue();
    }
    expect([await orders.attentionOf(order), await orders.signalsOf(order)]).toEqual([[REASONS.overdue], 1]);
    await orders.pool.query('alter table fills drop constraint a_bug');
    await waitFor('the fill', async () => (await orders.filledOf(order)) === '1');
    await orders.lookAtOverdue();
    expect(await orders.attentionOf(order)).toEqual([]);
  },
);

scenario(
  'runs that fail with a fill are started a few times, and then a person is called',
  async (orders) => {
    await orders.deploy('failing');
    const order = await anAcceptedOrder(orders.pool, { type: 'limit', limitPrice: '1.08' });
    await applyTo(orders.pool, order, anExecutionOf(order, 'NEW'));
    await orders.fill(order);
    const runIds = new Set<string>();
    for (let look = 0; look < LOOKS.maxRemedies + 3; look += 1) {
      await orders.awaitRest(order);
      runIds.add((await orders.runOf(order)).runId);
      await orders.lookAtOverdue();
    }
    expect([runIds.size, await orders.attentionOf(order)]).toEqual([
      1 + LOOKS.maxRemedies,
      [REASONS.overdue],
    ]);
    await orders.deploy('own');
    const outcomes: string[] = [];
    const onOutcome = (_run: unknown, outcome: string): void => void outcomes.push(outcome);
    await repairOnRequest(
      { ...orders.parts, limits: AT_ONCE },
      {
        author: { by: 'ann', reason: 'a test' },
        patienceMs: 1,
        onOutcome,
      },
    );
    expect(outcomes).toEqual(['repaired', 'overdue']);
    await orders.awaitRest(order);
    await orders.lookAtOverdue();
    await waitFor('the fill', async () => (await orders.filledOf(order)) === '1');
  },
);

scenario(
  'an overdue order that waits in a long queue gets neither a signal nor attention',
  async (orders) => {
    const order = await anAcceptedOrder(orders.pool);
    expect(await isQueueLong(orders.parts)).toBe(false);
    await orders.fill(order);
    await waitFor('the queue to be long', () => isQueueLong(orders.parts));
    for (let look = 0; look < LOOKS.untilStuck; look += 1)
      await orders.lookAtOverdue(() => isQueueLong(orders.parts));
    expect([await orders.signalsOf(order), await orders.attentionOf(order)]).toEqual([0, []]);
    // In a short queue, its task would have been lost.
    await orders.lookAtOverdue();
    expect(await orders.signalsOf(order)).toBe(1);
  },
);
