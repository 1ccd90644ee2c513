import { EventEmitter, once } from 'node:events';
import { NativeConnection, Runtime, Worker } from '@temporalio/worker';
import type * as Service from '../../../src/services/order-worker';
import { fromBuild } from './from-build';

/**
 * Runs order-worker as a starved machine may: each of its workers is registered and shut down just when the process starts a
 * workflow, if it does that soon.
 */

const WAIT_MS = 1_500;
/** Long enough for the SDK's threads to get to the start. */
const STALL_MS = 200;

const requests = new EventEmitter();

async function stallDuringStart(): Promise<void> {
  await once(requests, 'StartWorkflowExecution', { signal: AbortSignal.timeout(WAIT_MS) }).catch(() => []);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, STALL_MS);
}

type Method = (...parameters: unknown[]) => unknown;

function wrap(
  prototype: object,
  name: string,
  wrapper: (original: Method, ...parameters: never[]) => unknown,
): void {
  const original = Reflect.get(prototype, name) as Method;
  Reflect.set(prototype, name, function (this: object, ...parameters: never[]) {
    return wrapper(original.bind(this), ...parameters);
  });
}

wrap(NativeConnection.prototype, 'sendRequest', (send, native, method: { name: string }, ...rest) => {
  send(native, method, ...rest);
  requests.emit(method.name);
});
wrap(Runtime.prototype, 'registerWorker', (register, prepare: () => Promise<unknown>) =>
  register(async () => {
    const prepared = await prepare();
    await stallDuringStart();
    return prepared;
  }),
);
wrap(Worker.prototype, 'shutdown', (shutdown) => stallDuringStart().then(shutdown));

requests.once('StartWorkflowExecution', () => process.stdout.write('a workflow is started\n'));
void (fromBuild('src/services/order-worker.js') as typeof Service).runOrderWorker();
