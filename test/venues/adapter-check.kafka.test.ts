import { checkAdapter, type DutyResult } from '../../src/venues/kit';
import { anEvent } from '../support/execution-events';
import { createTestTopics } from '../support/kafka-topics';
import { startServedVenue } from './served-venue';

const ORDERS = {
  accountId: 'check',
  timeoutMs: 60_000,
  silenceMs: 500,
};

test('the simulated venue fulfils every duty, and the check finds a malformed execution', async () => {
  const topics = await createTestTopics();
  const venue = await startServedVenue(topics);
  const results: DutyResult[] = [];
  for await (const result of checkAdapter({
    ...ORDERS,
    kafka: { brokers: topics.brokers, topicPrefix: topics.prefix },
  })) {
    // The check is reading by now, and this is its last duty.
    if (results.length === 0) {
      const { price: _, ...withoutPrice } = anEvent({ accountId: ORDERS.accountId });
      await topics.publishEvents([withoutPrice]);
    }
    results.push(result);
  }
  await venue.stop();
  await topics.drop();
  expect(results).toHaveLength(12);
  expect(results.filter(({ fault }) => fault !== undefined)).toEqual([
    {
      duty: 'publishes valid messages under the key of their order',
      fault: 'price is required for type FILL',
    },
  ]);
});
