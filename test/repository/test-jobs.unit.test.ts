import { evaluate } from './script-modules';

describe('the jobs of a suite', () => {
  type Job = Readonly<{ names: string[] }>;
  let names: string[];
  let orders: Job[][];
  let durations: Record<string, number>;
  beforeAll(() => {
    ({ names, orders, durations } = evaluate(
      ['test-jobs.mjs', 'test-run.mjs', 'test-times.mjs'],
      `const names = testFiles(['units', 'servers', 'system']);
       const durations = Object.fromEntries(names.map((name) => [name, expectedSeconds(name)]));
       return { names, durations, orders: [undefined, '1', '2'].map((seed) => jobsOf(names, seed)) };`,
    ) as { names: string[]; orders: Job[][]; durations: typeof durations });
  });

  test('have each file once, in an order that depends on the seed', () => {
    const sequences = orders.map((jobs) => jobs.flatMap((job) => job.names));
    for (const sequence of sequences) expect(sequence.toSorted()).toEqual(names);
    expect(new Set(sequences.map(String)).size).toBe(3);
  });

  test('grow with the cores, between three and eight at once', () => {
    expect(evaluate(['test-jobs.mjs'], 'return [1, 2, 4, 64].map(capacityOf);')).toEqual([
      { jobs: 3, sharedProcesses: 6, connections: 210 },
      { jobs: 3, sharedProcesses: 6, connections: 210 },
      { jobs: 5, sharedProcesses: 10, connections: 350 },
      { jobs: 8, sharedProcesses: 16, connections: 560 },
    ]);
  });

  test('of whole systems grow with the cores, too', () => {
    expect(evaluate(['test-jobs.mjs'], 'return [1, 2, 4, 64].map(systemCapacityOf);')).toEqual([
      { slots: { computing: 2, waiting: 2 }, connections: 300 },
      { slots: { computing: 2, waiting: 2 }, connections: 300 },
      { slots: { computing: 4, waiting: 3 }, connections: 500 },
      { slots: { computing: 6, waiting: 4 }, connections: 700 },
    ]);
  });

  test('are divided into shards of about the same duration', () => {
    const shards = evaluate(
      ['test-jobs.mjs'],
      `return ['1/3', '2/3', '3/3'].map((shard) => shardOf(${JSON.stringify(names)}, shard));`,
    ) as string[][];
    expect(shards.flat().toSorted()).toEqual(names);
    const seconds = shards.map((shard) => shard.reduce((sum, name) => sum + durations[name]!, 0));
    expect(Math.max(...seconds) / Math.min(...seconds)).toBeLessThan(1.05);
  });

  test.each(['0/2', '3/2', '1', '1/3'])('of two files have no shard %s', (shard) => {
    const code = `try { return shardOf(['a.e2e', 'b.e2e'], '${shard}'); } catch (error) { return error.message; }`;
    expect(evaluate(['test-jobs.mjs'], code)).toContain('--shard must be like 1/2');
  });

  test('do not end with a file whose duration is unknown', () => {
    const code = `return jobsOf(['api/request-limits.db', 'drills/kubernetes.drill'])[0].names;`;
    expect(evaluate(['test-jobs.mjs'], code)).toEqual(['drills/kubernetes.drill']);
  });

  test('begin with the one that runs alone, and go on with the longest', () => {
    const [first, ...others] = orders[0]!;
    expect(first!.names).toEqual(['system/torture.fault']);
    const seconds = others.map((job) => job.names.reduce((sum, name) => sum + durations[name]!, 0));
    expect(seconds).toEqual(seconds.toSorted((a, b) => b - a));
    expect(seconds[0]).toBeGreaterThan(seconds.at(-1)!);
  });

  test.each([
    ['orders/ids.unit', true],
    ['orders/accept-order.db', true],
    ['operators/operator-actions.db', false],
    ['temporal/workflow-replay.unit', false],
    ['temporal/summaries.workflow', true],
    ['temporal/lean-sandbox.workflow', false],
    ['temporal/worker-metrics.workflow', false],
    ['recovery/repairs.workflow', false],
    ['orders/submitting.e2e', false],
  ])('let %s share a process: %s', (name, isShared) => {
    expect(orders[0]!.find((job) => job.names.includes(name))!.names.length > 1).toBe(isShared);
  });

  test.each([
    [
      'compute one after the other, while those that wait run beside them',
      'computing computing waiting',
      '+0 +2 -0 +1 -2 -1',
    ],
    ['wait for one that runs alone', 'alone computing waiting', '+0 -0 +2 +1 -2 -1'],
    ['have ended before one runs alone', 'computing alone waiting', '+0 +2 -0 -2 +1 -1'],
  ])('%s', (_, loads, expected) => {
    const events = evaluate(
      ['test-jobs.mjs'],
      `const events = [];
       const jobs = '${loads}'.split(' ').map((load, index) => ({ load, index }));
       await runJobs(jobs, { computing: 1, waiting: 2 }, async ({ index }) => {
         events.push('+' + index);
         await new Promise(setImmediate);
         events.push('-' + index);
       });
       return events.join(' ');`,
    );
    expect(events).toBe(expected);
  });
});

test.each([
  ['', true],
  ['--shuffle 1', true],
  ['--shard 1/2', true],
  ['--shard 2/2', false],
  ['margin/', false],
])('npm test -- %s runs the checks of the whole repository: %s', (line, expected) => {
  const code = `
    let found;
    const { log } = console;
    console.log = () => {};
    await runSuite(['units'], {}, (_, hasChecks) => (found = hasChecks), '${line}'.split(' ').filter(Boolean));
    console.log = log;
    return found;`;
  expect(evaluate(['test-run.mjs'], code)).toBe(expected);
});
