import { KafkaUnavailableError } from '../../src/kafka/producers';
import { createBatchPublisher } from '../../src/services/tasks/batch-publisher';
import { aCommand } from '../venues/venue-commands';

/** Kafka takes each command at once, except `refused`, and `silent`, which waits for `timeOut`. */
function setup(...waiting: string[]) {
  const statements: unknown[] = [];
  const silent: ((error: Error) => void)[] = [];
  const publisher = createBatchPublisher(
    {
      publish: async ({ clientOrderId }) => {
        if (clientOrderId === 'refused')
          throw new KafkaUnavailableError('refused', { mayBePublished: false });
        if (clientOrderId === 'silent') await new Promise((_, reject) => silent.push(reject));
      },
    },
    {
      rowsPerBatch: 3,
      maxBatches: 10,
      take: () => Promise.resolve(waiting.splice(0, 3)),
      commandsOf: (rows) =>
        rows.includes('unreadable')
          ? Promise.reject(new Error('no database'))
          : Promise.resolve(rows.map((clientOrderId) => ({ command: { ...aCommand(), clientOrderId } }))),
      markPublished: (rows) => Promise.resolve(void statements.push(rows)),
      markFailed: (failed) => Promise.resolve(void statements.push(failed)),
    },
  );
  const timeOut = () => silent.shift()?.(new KafkaUnavailableError('no answer', { mayBePublished: true }));
  return { ...publisher, waiting, statements, timeOut };
}

test('one statement records a batch that Kafka takes', async () => {
  const { publish, statements } = setup('a', 'b', 'c', 'd');
  await publish();
  expect(statements).toEqual([['a', 'b', 'c'], ['d']]);
});

test('each command has its own outcome, and a silent one holds up neither the next batch nor the next turn', async () => {
  const { turn, drain, waiting, statements, timeOut } = setup('silent', 'refused', 'a', 'b');
  await turn();
  waiting.push('c');
  await turn();
  expect(statements.splice(0)).toEqual([['a'], [{ row: 'refused', isCertain: true }], ['b'], ['c']]);
  timeOut();
  await drain();
  expect(statements).toEqual([[{ row: 'silent', isCertain: false }]]);
  await expect(turn()).rejects.toThrow('no answer');
  await turn();
});

test('a request learns the outcome of a command that an earlier turn has taken', async () => {
  const { turn, publish, timeOut } = setup('silent');
  await turn();
  const publishing = publish();
  await turn();
  timeOut();
  await expect(publishing).rejects.toThrow('no answer');
});

test('commands that could not be built have certainly not left', async () => {
  const { publish, statements } = setup('unreadable');
  await expect(publish()).rejects.toThrow('no database');
  expect(statements).toEqual([[{ row: 'unreadable', isCertain: true }]]);
});
