import type { Metrics } from '../metrics';
import { CAUSES, type ProbeResult } from './findings';

/** Returns a function that shows a result of the probe in the metrics. */
export function showProbeIn(metrics: Metrics): (result: ProbeResult) => void {
  return ({ fault, blockingSessions, clockOffsetSeconds, certificateEndsAtMs }) => {
    for (const cause of Object.keys(CAUSES))
      metrics.probeFailing.set({ cause }, cause === fault?.cause ? 1 : 0);
    metrics.blockingSession.reset();
    for (const session of blockingSessions) metrics.blockingSession.set({ session }, 1);
    metrics.clockOffsetSeconds.reset();
    for (const [process, seconds] of Object.entries(clockOffsetSeconds))
      metrics.clockOffsetSeconds.set({ process }, seconds);
    if (certificateEndsAtMs !== undefined) metrics.databaseCertificateExpiry.set(certificateEndsAtMs / 1_000);
  };
}
