import { EventEmitter } from 'node:events';
import type { Consumer } from 'kafkajs';
import { noteReading } from '../../src/fill-bridge/report-waits';
import type { ConsumedExecution } from '../../src/kafka/consumed-executions';
import { recordTopicWait, watchFetches } from '../../src/kafka/topic-waits';
import { sendStepsTo } from '../../src/platform/tracing';
import { anEvent } from '../support/execution-events';

/** The drill `jaeger` stops a real broker and real readers. */

let undo = (): void => undefined;
let day = 0;
afterEach(() => {
  undo();
  jest.useRealTimers();
});

function setup() {
  day += 1;
  jest.useFakeTimers({ now: Date.UTC(2026, 0, day) });
  const steps: [string, number][] = [];
  undo = sendStepsTo({ observe: (step, seconds) => void steps.push([step, seconds]) });
  const consumer = Object.assign(new EventEmitter(), { events: { FETCH_START: 'start', FETCH: 'end' } });
  watchFetches(consumer as unknown as Consumer, 500);
  const fetch = (event: 'start' | 'end') => consumer.emit(event, { payload: { nodeId: 1 } });
  const read = (stampMs: number) => {
    recordTopicWait('order:acme:a', 'executions', { stampMs, readMs: Date.now() }, {});
    return steps.splice(0);
  };
  fetch('start');
  return { fetch, read, steps, stampMs: Date.now() };
}

test('while a broker is silent, a message waits for Kafka, and afterwards for its reader', () => {
  const { fetch, read, stampMs } = setup();
  jest.advanceTimersByTime(4_000);
  fetch('end');
  jest.advanceTimersByTime(100);

  expect(read(stampMs)).toEqual([
    ['wait for Kafka', 4],
    ['wait in executions', 0.1],
  ]);
  expect(read(stampMs + 4_050)).toEqual([['wait in executions', 0.05]]);
  expect(read(stampMs - 1_000)).toEqual([['wait in executions', 5.1]]);
});

test('a reader that stood still does not blame Kafka', () => {
  const { fetch, read, stampMs } = setup();
  jest.setSystemTime(stampMs + 3_000);
  jest.advanceTimersByTime(1_000);
  fetch('end');

  expect(read(stampMs)).toEqual([['wait in executions', 4]]);
});

test('a wait never begins after its end, and is left out without a stamp', () => {
  const { read, stampMs } = setup();

  expect([stampMs + 60_000, -1, NaN].map(read)).toEqual([[['wait in executions', 0]], [], []]);
});

test('a report that is read again has waited once, but one of a new topic counts', () => {
  const { steps, stampMs } = setup();
  const readAfter = (waitMs: number, offset: string, timestamp: number): void => {
    jest.setSystemTime(timestamp + waitMs);
    const messages = [{ offset, timestamp: String(timestamp) }];
    noteReading({ topic: 'again', partition: 0, messages })([
      { offset, execution: anEvent() } as ConsumedExecution,
    ]);
  };
  readAfter(100, '7', stampMs);
  readAfter(4_000, '7', stampMs);
  readAfter(200, '0', stampMs + 5_000);

  expect(steps.map(([, seconds]) => seconds)).toEqual([0.1, 0.2]);
});
