import type * as Service from '../../../src/services/fill-bridge';
import { fromBuild } from './from-build';

const { runFillBridge } = fromBuild('src/services/fill-bridge.js') as typeof Service;

/** Logged before the process freezes, followed by the ids of the executions that it is delivering. */
export const FREEZES_WITH = 'freezes with ';
/** Logged when Temporal has accepted that delivery. */
export const ACCEPTED_LATE = 'accepted late';

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

let freezes = false;
process.on('SIGUSR2', () => {
  freezes = true;
});

/**
 * Starts a fill-bridge that its group replaces after six seconds without a heartbeat, the minimum that brokers allow.
 * DELIVERY_DELAY_MS delays each delivery. After a SIGUSR2 the process stops itself (SIGSTOP) during its next delivery.
 */
async function run(): Promise<void> {
  const delayMs = Number(process.env['DELIVERY_DELAY_MS'] ?? 0);
  await runFillBridge({
    timings: { sessionTimeoutMs: 6_000, heartbeatIntervalMs: 1_000 },
    wrapPorts: (ports) => ({
      ...ports,
      deliver: async (batch) => {
        if (delayMs > 0) await new Promise((resolve) => setTimeout(resolve, delayMs));
        if (!freezes) return ports.deliver(batch);
        freezes = false;
        print(`${FREEZES_WITH}${JSON.stringify(batch.executions.map(({ executionId }) => executionId))}`);
        process.kill(process.pid, 'SIGSTOP');
        const target = await ports.deliver(batch);
        print(ACCEPTED_LATE);
        return target;
      },
    }),
  });
}

if (require.main === module) void run();
