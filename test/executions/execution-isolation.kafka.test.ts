// runs: system
import { unreadForMs, withoutStuckOrders } from '../../src/domain/backlog';
import { keepAdmin } from '../../src/kafka/connections';
import { readConsumerLag } from '../../src/kafka/consumer-lag';
import { countOf, fillsOf, idsOf, temporalIsDown, useFillBridge } from './fill-bridge';
import { waitFor } from '../support/wait-for';

const setup = useFillBridge();

/** Waits until all events except those of `order-0` have been accepted. */
const othersAreDelivered = (count: number, timeoutMs?: number): Promise<unknown> =>
  waitFor(
    'the other orders',
    () => setup.delivery.executionIds().length - setup.delivery.executionIds('order-0').length === count,
    timeoutMs,
  );

describe('an order that fails', () => {
  test('delays no other order of its partition, and its executions stay uncommitted', async () => {
    // About 2,000 events per partition, which is more than one slice.
    const events = fillsOf(30, 200);
    await setup.topics.publishEvents(events);
    setup.delivery.before = ({ key }) => {
      if (key.clientOrderId === 'order-0') temporalIsDown();
    };
    const fillBridge = await setup.start();
    await othersAreDelivered(5_800, 20_000);
    const later = fillsOf(30, 5, events[0]!.accountId);
    await setup.topics.publishEvents(later);
    await othersAreDelivered(5_945, 10_000);

    const uncommitted = await setup.topics.lagOf(setup.groupId);
    expect(uncommitted).toBeGreaterThanOrEqual(205);
    expect(setup.delivery.executionIds('order-0')).toEqual([]);
    expect(await countOf(fillBridge.metrics.fillBridgeRetries, { cause: 'temporal' })).toBeGreaterThan(0);

    setup.delivery.before = () => undefined;
    await setup.everythingCommitted();
    for (let order = 0; order < 30; order += 1) {
      const expected = idsOf([...events, ...later], `order-${order}`);
      expect(setup.delivery.executionIds(`order-${order}`)).toEqual(expected);
    }
    expect(await countOf(fillBridge.metrics.duplicateExecutions)).toBe(0);
    expect(fillBridge.fatal).toEqual([]);
  });

  test('stops no heartbeat, even if its account has one in each partition', async () => {
    const { topics, groupId } = setup;
    await topics.publishEvents(fillsOf(60, 1));
    setup.delivery.before = temporalIsDown;
    const { consumer } = await setup.start({ parallelOrders: 64 });
    const kafka = keepAdmin(topics.kafka);
    const lags = await kafka.use((admin) => readConsumerLag(admin, topics.names.executions, groupId));
    await kafka.close();
    expect(unreadForMs([{ atMs: 0, partitions: lags }], 0)).toBe(Infinity);
    await waitFor('the stuck orders to be passed', () =>
      withoutStuckOrders(lags, consumer.listBypasses()).every(({ lag }) => lag === 0n),
    );
    setup.delivery.before = () => undefined;
    await setup.everythingCommitted();
    expect(consumer.listBypasses().size).toBe(0);
  });

  test('is delivered completely by the next fill-bridge if the first one stops', async () => {
    const events = fillsOf(10, 300);
    await setup.topics.publishEvents(events);
    setup.delivery.before = ({ key }) => {
      if (key.clientOrderId === 'order-0') temporalIsDown();
    };
    const fillBridge = await setup.start();
    await othersAreDelivered(2_700, 20_000);
    await fillBridge.stop();
    expect(await setup.topics.lagOf(setup.groupId)).toBeGreaterThanOrEqual(300);
    setup.delivery.before = () => undefined;
    await setup.start();
    await setup.everythingCommitted();
    expect(setup.delivery.executionIds('order-0')).toEqual(idsOf(events, 'order-0'));
  });
});

test('a slow order delays the others of its partition only for its share of a slice', async () => {
  const slowOrderMs = 100;
  // The slow order needs eleven signals, ten of them in the first slice.
  const slow = fillsOf(1, 1_100);
  const others = fillsOf(30, 100, slow[0]!.accountId).filter(
    ({ clientOrderId }) => clientOrderId !== 'order-0',
  );
  let endFirstSignal = (): void => undefined;
  const firstSignal = new Promise<void>((resolve) => {
    endFirstSignal = resolve;
  });
  const retriesAtSignal: number[] = [];
  await setup.topics.publishEvents([...slow, ...others]);
  const started = setup.start({ timings: { slowOrderMs } });
  setup.delivery.before = async ({ key }) => {
    if (key.clientOrderId !== 'order-0') return;
    retriesAtSignal.push(await countOf((await started).metrics.fillBridgeRetries));
    // Later signals fail, so that the slow order can't finish before the others, however slow the machine is.
    if (retriesAtSignal.length > 1) temporalIsDown();
    await firstSignal;
  };
  await waitFor('the first signal', () => retriesAtSignal.length === 1);
  const shareEndsAt = performance.now() + slowOrderMs;
  await waitFor('the end of its share', () => performance.now() > shareEndsAt);
  endFirstSignal();

  await othersAreDelivered(others.length);
  await waitFor('the second signal', () => retriesAtSignal.length > 1);
  // It was held after its first signal: the second came with a retry, not in the same slice.
  expect(retriesAtSignal[1]).toBeGreaterThan(0);
  expect(setup.delivery.executionIds('order-0')).toEqual(idsOf(slow).slice(0, 100));
  setup.delivery.before = () => undefined;
  await setup.everythingCommitted();
  expect(setup.delivery.executionIds('order-0')).toEqual(idsOf(slow));
});
