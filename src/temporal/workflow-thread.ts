import { createRequire } from 'node:module';
import { join } from 'node:path';
import threads from 'node:worker_threads';
import { Runtime, Worker, type WorkerOptions } from '@temporalio/worker';
import { createLimiter } from '../platform/limiter';
import { packageRoot } from '../platform/package-root';

/** `lean` changes the SDK as lean-sandbox.ts describes; `standard` runs it unmodified. */
export type WorkflowSandbox = 'lean' | 'standard';

/** The version of the SDK that lean-sandbox.ts was written for. Read the SDK's `workflow/reusable-vm.ts` before you raise it. */
const EXPECTED_SDK = '1.28.0';

/** The file of the SDK's workflow thread. A preload, such as a profiler, may start other threads at any time. */
const SDK_THREAD = 'workflow-worker-thread.js';

/** On a large machine, V8 would give new objects of the workflow thread up to 192 MiB. */
const THREAD_LIMITS = { maxYoungGenerationSizeMb: 24 };

/** `inSandbox` replaces a class of the whole process meanwhile. */
const inTurn = createLimiter(1);

/** Creates a worker. If the lean sandbox doesn't fit the installed SDK, it warns and uses the standard one. */
export function createWorker(options: WorkerOptions, sandbox?: WorkflowSandbox): Promise<Worker> {
  return inSandbox(sandbox, () => Worker.create(options));
}

/** Gives this sandbox to the workers that `create` makes. The SDK has no option for that. */
export function inSandbox<T>(sandbox: WorkflowSandbox | undefined, create: () => Promise<T>): Promise<T> {
  return inTurn(async () => {
    const isLean = sandbox !== 'standard' && canBeLean();
    const leanFile = join(packageRoot(), 'dist', 'src', 'temporal', 'lean-sandbox-thread.js');
    const { Worker: Thread } = threads;
    threads.Worker = class extends Thread {
      constructor(file: string | URL, options: threads.WorkerOptions = {}) {
        if (isLean && String(file).endsWith(SDK_THREAD))
          super(leanFile, { ...options, resourceLimits: THREAD_LIMITS });
        else super(file, options);
      }
    };
    try {
      return await create();
    } finally {
      threads.Worker = Thread;
    }
  });
}

function canBeLean(): boolean {
  const reason = unexpectedInternals();
  if (reason === undefined) return true;
  Runtime.instance().logger.warn(
    "workflows run on Temporal's unmodified SDK, which is slower; WORKFLOW_SANDBOX=standard turns this warning off",
    { reason },
  );
  return false;
}

/** Says what differs from the internals that lean-sandbox.ts replaces; undefined if nothing does. */
export function unexpectedInternals(): string | undefined {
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
