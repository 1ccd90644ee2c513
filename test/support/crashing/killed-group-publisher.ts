import type * as Service from '../../../src/services/order-worker';
import type * as Publishers from '../../../src/services/tasks/batch-publisher';
import { fromBuild } from './from-build';

/** Runs order-worker, and kills it when it has claimed a stored command and is about to publish it. */
const publishers = fromBuild('src/services/tasks/batch-publisher.js') as typeof Publishers;
const { createBatchPublisher } = publishers;
const publish = () => new Promise<void>(() => void process.kill(process.pid, 'SIGKILL'));
publishers.createBatchPublisher = (_producer, stored) => createBatchPublisher({ publish }, stored);
void (fromBuild('src/services/order-worker.js') as typeof Service).runOrderWorker();
