import type * as Service from '../../src/services/order-worker';
import type * as Commands from '../../src/services/tasks/group-commands';
import { fromBuild } from './from-build';

/** Runs order-worker, and kills it when it has claimed a command of a group and is about to publish it. */
const commands = fromBuild('src/services/tasks/group-commands.js') as typeof Commands;
const { createCommandPublisher } = commands;
const publish = () => new Promise<void>(() => void process.kill(process.pid, 'SIGKILL'));
commands.createCommandPublisher = (parts) =>
  createCommandPublisher({ ...parts, producer: { ...parts.producer, publish } });
void (fromBuild('src/services/order-worker.js') as typeof Service).runOrderWorker();
