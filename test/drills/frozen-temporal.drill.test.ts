// runs: waiting
import { silentLogger } from '../../src/platform/logger';
import { connectClient } from '../../src/temporal/connection';
import { connectWorker } from '../../src/temporal/worker-connection';
import { serverAddress } from '../support/environment';
import { startTcpRelay } from '../support/tcp-relay';

/** What the manual promises for the loss of one member. */
const FAILOVER_MS = 30_000;

test.concurrent.each([
  ['a client', connectClient],
  ['a worker', connectWorker],
] as const)(
  '%s leaves a frozen member of Temporal within the time of a failover',
  async (_, connect) => {
    const relay = await startTcpRelay(Number(serverAddress('TEMPORAL_ADDRESS').split(':').at(-1)));
    const { client, close } = await connect(
      { address: `127.0.0.1:${relay.port}`, namespace: 'default' },
      silentLogger(),
    );
    try {
      await client.workflowService.getSystemInfo({});
      relay.freeze();
      const ask = () => client.workflowService.getSystemInfo({});
      // The call that waits on the old connection may fail with it. Callers repeat theirs.
      const answer = client.withDeadline(Date.now() + FAILOVER_MS, () => ask().catch(ask));
      expect((await answer).serverVersion).toMatch(/^\d+\./);
    } finally {
      await relay.stop();
      await close();
    }
  },
  2 * FAILOVER_MS,
);
