import { FaultRunner } from './fault-runner';
import { planFaults } from './plan';

test('listed faults all happen between trades, and one that throws is a violation', async () => {
  const steps: string[] = [];
  const step = (name: string): Promise<void> => {
    steps.push(name);
    return name === 'crash Kafka' ? Promise.reject(new Error('no process')) : Promise.resolve();
  };
  const runner = new FaultRunner(step, { write: () => undefined }, new AbortController().signal);
  await runner.runAll(['crash Kafka', 'kill the adapter'], () => step('trade'));
  expect(steps).toEqual(['trade', 'crash Kafka', 'trade', 'kill the adapter', 'trade']);
  expect([...runner.counts]).toEqual([['kill the adapter', 1]]);
  expect(runner.failures.map(({ detail }) => detail)).toEqual([
    expect.stringContaining('crash Kafka: Error: no process'),
  ]);
});

test.each([1, 2, 3, -4])('three minutes of seed %d kill, stop and freeze the adapter', (seed) => {
  expect(
    planFaults(seed, 180_000)
      .flat()
      .map(({ kind }) => kind),
  ).toEqual(expect.arrayContaining(['kill the adapter', 'stop the adapter', 'freeze the adapter']));
});
