import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { bundleWorkflowCode, DefaultLogger } from '@temporalio/worker';
import { silentLogger } from '../../src/platform/logger';
import { connectWorker } from '../../src/temporal/worker-connection';
import { installRuntime } from '../../src/temporal/worker';
import { createWorker } from '../../src/temporal/workflow-thread';
import type { Work } from './cases';
import type { EmptyActivities, emptyOrder } from './empty-workflow';
import type { Defer } from './processes';
import type { Servers } from './rig';

const TASK_QUEUE = 'empty';

/** The workflow of an order without the order: what Temporal alone costs. Its worker and clients are in this process. */
export async function startEmptyOrders(
  defer: Defer,
  { temporalAddress: address, processes }: Servers,
): Promise<Work> {
  const logger = silentLogger();
  installRuntime(logger, { host: '127.0.0.1' });
  const temporal = await connectWorker({ address, namespace: 'default' }, logger);
  /** What waits for an activity, by its name and the workflow's id. */
  const waiting = new Map<string, () => void>();
  const end = (activity: string) => (id: string) => {
    waiting.get(`${activity} ${id}`)?.();
    waiting.delete(`${activity} ${id}`);
    return Promise.resolve();
  };
  const activities: EmptyActivities = { accept: end('accept'), fill: end('fill') };
  const ended = (activity: keyof EmptyActivities, id: string): Promise<void> =>
    new Promise((resolve) => waiting.set(`${activity} ${id}`, resolve));
  const worker = await createWorker({
    connection: temporal.connection,
    taskQueue: TASK_QUEUE,
    workflowBundle: await bundleWorkflowCode({
      workflowsPath: join(__dirname, 'empty-workflow.ts'),
      logger: new DefaultLogger('ERROR'),
    }),
    activities,
  });
  const running = worker.run();
  defer(async () => {
    worker.shutdown();
    await running;
    await temporal.close();
  });

  const accept = async (id: string) => {
    const accepted = ended('accept', id);
    const handle = await temporal.client.workflow.start<typeof emptyOrder>('emptyOrder', {
      taskQueue: TASK_QUEUE,
      workflowId: id,
      args: [id],
      requestEagerStart: true,
    });
    await accepted;
    return handle;
  };
  const live = async (): Promise<void> => {
    const id = randomUUID();
    const filled = ended('fill', id);
    await (await accept(id)).signal('fill');
    await filled;
  };
  return { processes, call: live };
}
