import type * as Service from '../../../src/services/fill-bridge';
import { fromBuild } from './from-build';

const { runFillBridge } = fromBuild('src/services/fill-bridge.js') as typeof Service;

/** Starts a fill-bridge that kills itself after Temporal has accepted a signal, before the offset is committed. */
void runFillBridge({
  // The minimum, so that the next fill-bridge soon gets its partitions.
  timings: { sessionTimeoutMs: 6_000, heartbeatIntervalMs: 1_000 },
  wrapPorts: (ports) => ({
    ...ports,
    deliver: async (batch) => {
      await ports.deliver(batch);
      process.kill(process.pid, 'SIGKILL');
      // Never resolves: the signal ends the process first.
      await new Promise(() => undefined);
      return 'order';
    },
  }),
});
