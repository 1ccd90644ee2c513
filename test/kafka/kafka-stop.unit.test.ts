import { setImmediate } from 'node:timers/promises';
import Runner from 'kafkajs/src/consumer/runner';
import '../../src/kafka/client';

/** An endless loop of promises would block the test, too. */
const MAX_LOOKUPS = 1_000;

test('a consumer ends if it is stopped while a silent broker delays the change of its fetchers', async () => {
  let timeOut!: (error: Error) => void;
  const silent = new Promise((_, reject) => {
    timeOut = reject;
  });
  let brokers = [1, 2];
  let lookups = 0;
  const consumerGroup = {
    ...{ connect: jest.fn(), joinAndSync: jest.fn(), heartbeat: jest.fn(), leave: jest.fn() },
    fetch: (broker: number) => (broker === 2 ? silent : setImmediate([])),
    getNodeIds: () => {
      if ((lookups += 1) > MAX_LOOKUPS) throw new Error('the consumer is in an endless loop');
      return brokers;
    },
  };
  const logger = { namespace: (): object => logger, debug: jest.fn(), info: jest.fn() };
  const onCrash = jest.fn();
  const instrumentationEmitter = { emit: jest.fn() };
  const runner = new Runner({ consumerGroup, logger, onCrash, instrumentationEmitter, concurrency: 1 });
  await runner.start();
  brokers = [1];
  await setImmediate();

  const stopped = runner.stop();
  timeOut(new Error('the request has timed out'));
  await stopped;
  expect(lookups).toBeLessThan(MAX_LOOKUPS);
  expect([onCrash.mock.calls, consumerGroup.leave.mock.calls]).toEqual([[], [[]]]);
});
