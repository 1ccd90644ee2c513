// Runs the workflows of workflows.mjs. It needs no activity, because Tekil does the work.
import { fileURLToPath } from 'node:url';
import { NativeConnection, Worker } from '@temporalio/worker';

const worker = await Worker.create({
  connection: await NativeConnection.connect({ address: process.env.TEMPORAL_ADDRESS }),
  taskQueue: 'my-strategies',
  workflowsPath: fileURLToPath(new URL('workflows.mjs', import.meta.url)),
});
await worker.run();
