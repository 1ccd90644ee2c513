import { evaluate } from './script-modules';

describe('the jobs of a suite', () => {
  type Job = Readonly<{ names: string[]; seconds: number }>;
  let names: string[];
  let orders: Job[][];
  beforeAll(() => {
    ({ names, orders } = evaluate(
      ['test-jobs.mjs', 'test-run.mjs'],
      `const names = testFiles(['units', 'servers', 'system']);
       return { names, orders: [undefined, '1', '2'].map((seed) => jobsOf(names, seed)) };`,
    ) as { names: string[]; orders: Job[][] });
  });

  test('have each file once, in an order that depends on the seed', () => {
    const sequences = orders.map((jobs) => jobs.flatMap((job) => job.names));
    for (const sequence of sequences) expect(sequence.toSorted()).toEqual(names);
    expect(new Set(sequences.map(String)).size).toBe(3);
  });

  test('begin with the longest', () => {
    const seconds = orders[0]!.map((job) => job.seconds);
    expect(seconds).toEqual(seconds.toSorted((a, b) => b - a));
    expect(seconds[0]).toBeGreaterThan(seconds.at(-1)!);
  });

  test.each([
    ['orders/ids.unit', true],
    ['orders/accept-order.db', true],
    ['operators/operator-actions.db', false],
    ['system/workflow-replay.unit', false],
    ['orders/submitting.e2e', false],
  ])('let %s share a process: %s', (name, isShared) => {
    expect(orders[0]!.find((job) => job.names.includes(name))!.names.length > 1).toBe(isShared);
  });

  test('compute only in their slots, while those that wait run beside them', () => {
    const started = evaluate(
      ['test-jobs.mjs'],
      `const started = [];
       const jobs = ['a', 'b', 'c', 'wait'].map((name) => ({ name, waits: name === 'wait' }));
       await runJobs(jobs, { computing: 1, waiting: 2 }, async ({ name }, slot) => void started.push(name + slot));
       return started;`,
    );
    expect(started).toEqual(['a0', 'wait1', 'b0', 'c0']);
  });
});
