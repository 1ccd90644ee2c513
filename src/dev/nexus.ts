import { Connection } from '@temporalio/client';
import type { Config } from '../config/config';

export const DEMO_ENDPOINT = 'tekil-demo';
/** A namespace for the user's own workflows. */
export const CALLER_NAMESPACE = 'strategies';

const TIMEOUT_MS = 30_000;
const RETENTION_SECONDS = 86_400;

type Target = Pick<Config, 'TEMPORAL_ADDRESS' | 'TEMPORAL_NAMESPACE' | 'TEMPORAL_SUBMISSION_TASK_QUEUE'>;

/** Pairs the sample endpoint with each of these accounts, which are separated by commas. */
export function demoPairs(accounts: string): string {
  return accounts.replaceAll(/[^,\s]+/g, `${DEMO_ENDPOINT}:$&`);
}

/** Creates an endpoint that leads to Tekil, and a namespace to call it from. It is safe to repeat. */
export async function ensureEndpoint(config: Target, name = DEMO_ENDPOINT): Promise<void> {
  const connection = await Connection.connect({ address: config.TEMPORAL_ADDRESS });
  const { workflowService, operatorService } = connection;
  const worker = { namespace: config.TEMPORAL_NAMESPACE, taskQueue: config.TEMPORAL_SUBMISSION_TASK_QUEUE };
  const spec = { name, target: { worker } };
  try {
    await connection.withDeadline(Date.now() + TIMEOUT_MS, async () => {
      const { namespaces } = await workflowService.listNamespaces({});
      if (!namespaces.some(({ namespaceInfo }) => namespaceInfo?.name === CALLER_NAMESPACE))
        await workflowService.registerNamespace({
          namespace: CALLER_NAMESPACE,
          workflowExecutionRetentionPeriod: { seconds: RETENTION_SECONDS as never },
        });
      const [known] = (await operatorService.listNexusEndpoints({ name })).endpoints;
      if (known === undefined) await operatorService.createNexusEndpoint({ spec });
      else await operatorService.updateNexusEndpoint({ ...known, spec });
    });
  } finally {
    await connection.close();
  }
}
