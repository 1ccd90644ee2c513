import type { Metrics } from '../../platform/metrics';
import type { Sample } from '../../platform/sampler';
import type { RunningAdapter } from '../../venues/kit';

/** The metrics of a venue adapter's journal. */
export function sampleOfJournal(
  adapter: Pick<RunningAdapter, 'backlog' | 'movementWaitSeconds'>,
  source: string,
  metrics: Metrics,
): Sample {
  const gauges = [
    metrics.venueOutgoingExecutions,
    metrics.venueOldestOutgoingSeconds,
    metrics.venueOldestMovementSeconds,
    metrics.venueReportsSetAside,
  ];
  return {
    name: 'venue-journal',
    take: async () => {
      const { outgoing, oldestSeconds, setAside } = await adapter.backlog();
      metrics.venueOutgoingExecutions.set({ source }, outgoing);
      metrics.venueOldestOutgoingSeconds.set({ source }, oldestSeconds);
      metrics.venueReportsSetAside.set({ source }, setAside);
      metrics.venueOldestMovementSeconds.set({ source }, await adapter.movementWaitSeconds());
    },
    forget: () => {
      for (const gauge of gauges) gauge.reset();
    },
  };
}
