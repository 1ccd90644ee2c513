import { createRequire } from 'node:module';
import { join } from 'node:path';
import { constants } from 'node:vm';
import threads from 'node:worker_threads';
import { Runtime, Worker, type WorkerOptions } from '@temporalio/worker';
import { packageRoot } from '../platform/package-root';

/** `lean` changes the SDK as lean-sandbox.ts describes; `standard` runs it unmodified. */
export type WorkflowSandbox = 'lean' | 'standard';

/** The version of the SDK that lean-sandbox.ts was written for. Read the SDK's `workflow/reusable-vm.ts` before you raise it. */
const EXPECTED_SDK = '1.28.0';

/** On a large machine, V8 would give new objects of the workflow thread up to 192 MiB. */
const THREAD_LIMITS = { maxYoungGenerationSizeMb: 24 };

const { Worker: Thread } = threads;

/** Creates a worker. If the lean sandbox doesn't fit the installed SDK or Node.js, it warns and uses the standard one. */
export function createWorker(options: WorkerOptions, sandbox?: WorkflowSandbox): Promise<Worker> {
  return inSandbox(sandbox, () => Worker.create(options));
}

/** The workers that `create` makes get this sandbox. Never call it twice at once. */
export function inSandbox<T>(sandbox: WorkflowSandbox | undefined, create: () => Promise<T>): Promise<T> {
  if (sandbox === 'standard') return create();
  const reason = unexpectedInternals();
  if (reason === undefined) return withLeanThreads(create);
  Runtime.instance().logger.warn(
    "workflows run on Temporal's unmodified SDK, which is slower; WORKFLOW_SANDBOX=standard turns this warning off",
    { reason },
  );
  return create();
}

/** Says what differs from the internals that lean-sandbox.ts replaces; undefined if nothing does. */
export function unexpectedInternals(): string | undefined {
  if (!('DONT_CONTEXTIFY' in constants)) return 'this Node.js has no vm.constants.DONT_CONTEXTIFY';
  // An import would end the process if a file is gone.
  const load = createRequire(__filename);
  try {
    const { version } = load('@temporalio/worker/package.json') as { version: string };
    if (version !== EXPECTED_SDK) return `the SDK has version ${version} instead of ${EXPECTED_SDK}`;
    const { globalHandlers } = load('@temporalio/worker/lib/workflow/vm-shared') as {
      globalHandlers: Record<string, unknown>;
    };
    return typeof globalHandlers['setPromiseHook'] === 'function'
      ? undefined
      : 'the SDK has no setPromiseHook';
  } catch (error) {
    return String(error);
  }
}

/** Makes each workflow thread that `create` starts load lean-sandbox.ts first. The SDK has no option for that. */
async function withLeanThreads<T>(create: () => Promise<T>): Promise<T> {
  const sandbox = join(packageRoot(), 'dist', 'src', 'temporal', 'lean-sandbox.js');
  threads.Worker = class extends Thread {
    constructor(file: string | URL, threadOptions: threads.WorkerOptions = {}) {
      // `--require` would mean passing on the process's own flags, and a thread refuses those of V8.
      const code = `require(${JSON.stringify(sandbox)}); require(${JSON.stringify(file)});`;
      super(code, { ...threadOptions, eval: true, resourceLimits: THREAD_LIMITS });
    }
  };
  try {
    return await create();
  } finally {
    threads.Worker = Thread;
  }
}
