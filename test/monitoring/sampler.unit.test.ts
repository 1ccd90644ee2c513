import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { startSampler, type Sample } from '../../src/platform/sampler';
import { waitFor } from '../support/wait-for';

const INTERVAL_MS = 5;

/** Stopped after each test, also if it failed. */
const running = new Set<{ readonly stop: () => Promise<void> }>();

afterEach(async () => {
  for (const sampler of running) await sampler.stop();
  running.clear();
  jest.restoreAllMocks();
});

function start(metrics: ReturnType<typeof createMetrics>, samples: Sample[], intervalMs: number) {
  const logger = silentLogger();
  // The test's own time limit is the only one.
  const lifecycle = new Lifecycle(logger, 3_600_000);
  startSampler({ lifecycle, metrics, logger }, samples, intervalMs);
  running.add(lifecycle);
  return lifecycle;
}

function setup(take: () => Promise<void>) {
  const metrics = createMetrics();
  let removals = 0;
  const sample: Sample = {
    name: 'dedup',
    take,
    forget: () => {
      removals += 1;
    },
  };
  return {
    metrics,
    sample,
    removals: () => removals,
    start: (...others: Sample[]) => {
      return start(metrics, [sample, ...others], INTERVAL_MS);
    },
    counted: async (outcome: string) => {
      const { values } = await metrics.samplesTaken.get();
      return values.find(({ labels }) => labels.outcome === outcome && labels.sample === 'dedup')?.value ?? 0;
    },
    takenAt: async () => (await metrics.sampleTimestampSeconds.get()).values[0]?.value,
  };
}

const failing = () => Promise.reject(new Error('no answer'));

describe('the sampler', () => {
  test('takes a sample repeatedly, counts it and records the time', async () => {
    let taken = 0;
    const sampling = setup(() => {
      taken += 1;
      return Promise.resolve();
    });
    const before = Date.now() / 1_000;
    const sampler = sampling.start();
    await waitFor('three samples', () => taken >= 3);
    await sampler.stop();
    expect(await sampling.counted('taken')).toBe(taken);
    expect(await sampling.takenAt()).toBeGreaterThanOrEqual(before);
    expect(sampling.removals()).toBe(0);
  });

  test('takes one sample at a time', async () => {
    let inside = 0;
    let most = 0;
    let rounds = 0;
    const slow = async (): Promise<void> => {
      inside += 1;
      most = Math.max(most, inside);
      await new Promise((resolve) => setTimeout(resolve, INTERVAL_MS * 4));
      inside -= 1;
      rounds += 1;
    };
    const sampling = setup(slow);
    const sampler = sampling.start({ name: 'parked', take: slow, forget: () => undefined });
    await waitFor('two rounds', () => rounds >= 4);
    await sampler.stop();
    expect(most).toBe(1);
    expect(inside).toBe(0);
  });

  test('counts a failure, keeps the time of the last success, and continues with the others', async () => {
    let others = 0;
    const sampling = setup(failing);
    const sampler = sampling.start({
      name: 'parked',
      take: () => Promise.resolve(void (others += 1)),
      forget: () => undefined,
    });
    const startedAt = await sampling.takenAt();
    await waitFor('the other sample', () => others >= 3);
    await sampler.stop();
    expect(await sampling.counted('failed')).toBe(others);
    expect(await sampling.counted('taken')).toBe(0);
    expect(await sampling.takenAt()).toBe(startedAt);
  });

  test('keeps the gauges after one failure, and removes them when their values are too old', async () => {
    // One interval passes per sample, however long it takes.
    let nowMs = 0;
    jest.spyOn(performance, 'now').mockImplementation(() => nowMs);
    let calls = 0;
    let removalsAfterFirstFailure = -1;
    const sampling = setup(() => {
      nowMs += INTERVAL_MS;
      calls += 1;
      if (calls === 3) removalsAfterFirstFailure = sampling.removals();
      return calls === 1 ? Promise.resolve() : failing();
    });
    const sampler = sampling.start();
    await waitFor('the gauges to be removed', () => sampling.removals() > 0);
    await sampler.stop();
    expect(removalsAfterFirstFailure).toBe(0);
  });

  test('stops immediately between two rounds', async () => {
    const sampling = setup(() => Promise.resolve());
    const sampler = start(sampling.metrics, [sampling.sample], 3_600_000);
    await waitFor('the first sample', async () => (await sampling.counted('taken')) === 1);
    // The next round would begin after an hour.
    await expect(sampler.stop()).resolves.toBeUndefined();
  });
});

describe('a sampled gauge', () => {
  test('has no value until it is set, with or without labels', async () => {
    const { registry, parkedExecutionsOpen, dedupRows } = createMetrics();
    expect(await registry.metrics()).not.toMatch(/^tekil_(parked_executions_open|dedup_rows)\b/m);
    parkedExecutionsOpen.set(0);
    dedupRows.set({ table: 'processed_events' }, 7);
    expect(await registry.metrics()).toMatch(/^tekil_parked_executions_open 0$/m);
    expect(await registry.metrics()).toMatch(/^tekil_dedup_rows\{table="processed_events"\} 7$/m);
    parkedExecutionsOpen.remove();
    expect(await registry.metrics()).not.toMatch(/^tekil_parked_executions_open\b/m);
  });
});
