import type { Consumer } from 'kafkajs';
import type { ExecutionEvent } from '../../src/contracts/execution-event';
import type { CheckCommand } from '../../src/contracts/order-check';
import type { VenueCommand } from '../../src/contracts/venue-command';
import type { TestTopics } from '../support/kafka-topics';
import { waitFor } from '../support/wait-for';

/** A venue adapter that the test controls: it reads every venue command and publishes executions. */
export interface TestVenue {
  /** Every command of an order but its checks, including repeated ones, in the order of the topic. */
  commands(clientOrderId: string): VenueCommand['command'][];
  /** The same without identical copies, which adapters drop. A step that outlives its time limit publishes one. */
  distinctCommands(clientOrderId: string): VenueCommand['command'][];
  /** The checks of an order. They come by themselves, and this venue answers none. */
  checks(clientOrderId: string): CheckCommand[];
  /** Every NEW_ORDER, including repeated ones. */
  newOrders(): VenueCommand[];
  /** Waits for the given number of different commands of this kind, and returns the last one. */
  awaitCommand(
    clientOrderId: string,
    command: VenueCommand['command'],
    count?: number,
  ): Promise<VenueCommand>;
  report(...events: readonly ExecutionEvent[]): Promise<void>;
  close(): Promise<void>;
}

/** Each publication of a cancel has a `sendBy` of its own. */
const contentOf = (sent: VenueCommand): string =>
  JSON.stringify(sent.command === 'CANCEL' ? { ...sent, sendBy: undefined } : sent);

export async function createTestVenue(topics: TestTopics): Promise<TestVenue> {
  const seen: VenueCommand[] = [];
  const checks: CheckCommand[] = [];
  // `disconnect` waits for the current fetch, which by default takes five seconds on an idle topic.
  const consumer: Consumer = topics.kafka.consumer({
    groupId: `${topics.prefix}venue`,
    maxWaitTimeInMs: 100,
  });
  await consumer.connect();
  await consumer.subscribe({ topics: [topics.names.venueCommands], fromBeginning: true });
  await consumer.run({
    eachMessage: ({ message }) => {
      const sent = JSON.parse(String(message.value)) as VenueCommand | CheckCommand;
      if (sent.command === 'CHECK') checks.push(sent);
      else seen.push(sent);
      return Promise.resolve();
    },
  });
  const sentFor = (id: string) => seen.filter(({ clientOrderId }) => clientOrderId === id);
  return {
    commands: (id) => sentFor(id).map(({ command }) => command),
    distinctCommands: (id) => [
      ...new Map(sentFor(id).map((sent) => [contentOf(sent), sent.command])).values(),
    ],
    checks: (id) => checks.filter(({ clientOrderId }) => clientOrderId === id),
    newOrders: () => seen.filter(({ command }) => command === 'NEW_ORDER'),
    awaitCommand: (id, command, count = 1) =>
      waitFor(`${command} ${count} of ${id} to reach the venue`, () => {
        const sent = seen.filter((each) => each.clientOrderId === id && each.command === command);
        return [...new Map(sent.map((each) => [each.attempt, each])).values()][count - 1];
      }),
    report: (...events) => topics.publishEvents(events),
    close: async () => {
      await consumer.disconnect();
    },
  };
}
