import { once } from 'node:events';
import { createServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { connectClient } from '../../src/temporal/connection';

const EMPTY_MESSAGE = Buffer.alloc(5);
const RESOURCE_EXHAUSTED = 8;

test("a call that Temporal's rate limit refuses is counted, and repeated", async () => {
  let calls = 0;
  const server = createServer((request, response) => {
    const isLimited = request.url.endsWith('/DescribeNamespace') && ++calls === 1;
    response.setHeader('content-type', 'application/grpc');
    response.addTrailers({ 'grpc-status': isLimited ? RESOURCE_EXHAUSTED : 0 });
    request.resume().on('end', () => response.end(isLimited ? '' : EMPTY_MESSAGE));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const target = { address: `127.0.0.1:${(server.address() as AddressInfo).port}`, namespace: 'default' };
  const metrics = createMetrics();
  const { client, close } = await connectClient(target, silentLogger(), { metrics });
  try {
    metrics.temporalCalls.reset();
    await client.workflowService.describeNamespace({ namespace: 'default' });
    expect((await metrics.temporalCalls.get()).values).toEqual([
      { labels: { outcome: 'limited' }, value: 1 },
      { labels: { outcome: 'other' }, value: 1 },
    ]);
  } finally {
    await close();
    server.close();
  }
});
