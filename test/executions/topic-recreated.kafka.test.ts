// runs: system
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import type { ExecutionEvent } from '../../src/contracts/execution-event';
import { aMessage } from '../support/execution-events';
import { fillsOf, idsOf, useFillBridge } from './fill-bridge';

const PROGRAM = join(__dirname, './recreate-topic.ts');
const ORDERS = 10;
const FILLS_EACH = 10;
/** Enough for the consumer to notice that the topic is gone and to start retrying. */
const DELETION_NOTICED_MS = 300;

const setup = useFillBridge();

/** Runs the program synchronously. This process is blocked, so its consumer sees the new topic only once it has messages. */
function recreateTopic(events: readonly ExecutionEvent[]): void {
  const { brokers, names } = setup.topics;
  const messages = events
    .map((event) => aMessage(event))
    .map(({ key, value }) => ({ key: String(key), value: String(value) }));
  const input = { brokers, topic: names.executions, groupId: setup.groupId, partitions: 3, messages };
  execFileSync(process.execPath, ['--import', 'tsx', PROGRAM, JSON.stringify(input)], { timeout: 100_000 });
}

describe('a topic that was deleted and created again is read from its beginning', () => {
  test.each([
    ['ends before the committed offset', 4],
    ['ends exactly at the committed offset', FILLS_EACH],
    ['ends after the committed offset', 30],
  ])('if each partition %s', async (_end, fillsEach) => {
    const before = fillsOf(ORDERS, FILLS_EACH);
    await setup.topics.publishEvents(before);
    const fillBridge = await setup.start();
    await setup.everythingCommitted();
    await setup.topics.admin.deleteTopics({ topics: [setup.topics.names.executions] });
    await new Promise((resolve) => setTimeout(resolve, DELETION_NOTICED_MS));
    // With the same account and orders, each partition gets the same orders as before.
    const after = fillsOf(ORDERS, fillsEach, before[0]?.accountId);
    recreateTopic(after);
    await setup.everythingCommitted();
    expect(new Set(setup.delivery.executionIds())).toEqual(new Set([...idsOf(before), ...idsOf(after)]));
    expect(fillBridge.fatal).toEqual([]);
  });
});
