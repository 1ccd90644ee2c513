// node rotate.mjs ID: starts the workflow `rotate` under this id, and prints its result.
import { Client, Connection } from '@temporalio/client';

const client = new Client({
  connection: await Connection.connect({ address: process.env.TEMPORAL_ADDRESS }),
});
const result = await client.workflow.execute('rotate', {
  workflowId: process.argv[2],
  workflowIdConflictPolicy: 'USE_EXISTING',
  taskQueue: 'my-strategies',
  args: [{ accountId: 'demo', sell: 'EURUSD', quantity: '1000', buy: 'GBPUSD', limitPrice: '1.3' }],
});
console.log(`sold ${result.sold} EURUSD, bought ${result.bought} GBPUSD`);
