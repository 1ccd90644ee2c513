import { randomUUID } from 'node:crypto';
import { temporal as protocol } from '@temporalio/proto';
import { loadConfig } from '../../src/config/config';
import { readStatus } from '../../src/services/shared/status';
import { ensureSearchAttributes } from '../../src/temporal/search-attributes';
import { serverAddress } from '../support/environment';
import { freeTestPort } from '../support/ports';
import { temporalClient } from '../support/temporal-client';
import { waitFor } from '../support/wait-for';

test('the status fails for a namespace without the search attributes, until they are created', async () => {
  const [address, namespace] = [serverAddress('TEMPORAL_ADDRESS'), `bare-${randomUUID()}`];
  const { client, close } = await temporalClient();
  const { RegisterNamespaceRequest } = protocol.api.workflowservice.v1;
  await client.workflowService.registerNamespace(
    RegisterNamespaceRequest.fromObject({ namespace, workflowExecutionRetentionPeriod: { seconds: 86_400 } }),
  );
  await close();
  const closed = `127.0.0.1:${await freeTestPort()}`;
  const config = loadConfig({
    TEMPORAL_ADDRESS: address,
    TEMPORAL_NAMESPACE: namespace,
    DATABASE_URL: `postgres://${closed}/tekil`,
    KAFKA_BROKERS: closed,
    QUOTE_GATE_URL: `http://${closed}`,
  });
  const awaitLine = (state: string, detail: string) =>
    waitFor(`Temporal to be ${state}`, async () => {
      expect(await readStatus(config, 0)).toContainEqual({ name: 'Temporal', state, detail });
      return true;
    });

  await awaitLine(
    'FAILED',
    `${address}: the namespace ${namespace} lacks the search attributes TekilAccountId, TekilSymbol, TekilAttention; run "tekil bootstrap"`,
  );
  await waitFor('the registration', () => ensureSearchAttributes({ address, namespace }).then(() => true));
  await awaitLine('ok', `has the namespace ${namespace}`);
});
