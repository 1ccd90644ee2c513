import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Client, type WorkflowHandle } from '@temporalio/client';
import type { DataConverter } from '@temporalio/common';
import { NativeConnection, Worker } from '@temporalio/worker';
import { loadConfig } from '../../src/config/config';
import { CALLER_NAMESPACE, DEMO_ENDPOINT, ensureEndpoint } from '../../src/dev/nexus';
import { waitFor } from '../support/wait-for';
import { ACCOUNT, type SubmissionSystem } from './submission-system';

export type NexusSystem = Awaited<ReturnType<typeof addCallers>>;

/** The bundler doesn't run inside Jest. */
export async function bundleCallers(file: string): Promise<{ code: string }> {
  const program = `const alias = { 'tekil/temporal': require('node:path').resolve('../../src/client/temporal.ts') };
  const webpackConfigHook = (config) => {
    Object.assign(config.resolve.alias, alias);
    return config;
  };
  require('@temporalio/worker')
    .bundleWorkflowCode({ workflowsPath: process.argv[1], webpackConfigHook })
    .then(({ code }) => process.stdout.write(code))`;
  const options = { cwd: __dirname, maxBuffer: 2 ** 26, timeout: 240_000 };
  const args = ['-e', program, join(__dirname, file)];
  return { code: (await promisify(execFile)(process.execPath, args, options)).stdout };
}

/** Adds three endpoints, and a second namespace whose worker runs caller-workflows.ts. */
export async function addCallers(tekil: SubmissionSystem) {
  const config = loadConfig(tekil.system.env);
  // The last one is a second `npm start`.
  for (const name of [DEMO_ENDPOINT, 'tekil-robo', 'tekil-unpaired', DEMO_ENDPOINT])
    await ensureEndpoint(config, name);
  const workflowBundle = await bundleCallers('caller-workflows.ts');
  const connection = await NativeConnection.connect({ address: config.TEMPORAL_ADDRESS });
  const workers = new Map<Worker, Promise<void>>();
  /** Starts a worker, and returns a function that starts a workflow on it. */
  const serve = async (
    dataConverter: DataConverter = {},
    namespace = CALLER_NAMESPACE,
    bundle = workflowBundle,
  ) => {
    const taskQueue = randomUUID();
    const worker = await Worker.create({
      connection,
      namespace,
      taskQueue,
      workflowBundle: bundle,
      dataConverter,
    });
    workers.set(worker, worker.run());
    const { workflow } = new Client({ connection: tekil.client.connection, namespace, dataConverter });
    return async (type: string, ...args: unknown[]): Promise<WorkflowHandle> => {
      const { workflowId } = await workflow.start(type, { workflowId: randomUUID(), taskQueue, args });
      // This handle follows a reset.
      return workflow.getHandle(workflowId);
    };
  };
  return {
    workflowBundle,
    serve,
    start: await serve(),
    /** Replaces order-api with one that has pairs. */
    async restartApi(env = {}) {
      await tekil.processes.get('order-api')!.stop();
      const TEMPORAL_NEXUS_ACCOUNTS = `${DEMO_ENDPOINT}:${ACCOUNT}, tekil-robo:other`;
      const api = await tekil.system.start('order-api', { TEMPORAL_NEXUS_ACCOUNTS, ...env });
      tekil.processes.set('order-api', api);
      return api;
    },
    /** Waits until the caller knows that its operation has started, and returns the submission. */
    async submissionOf(caller: WorkflowHandle): Promise<WorkflowHandle> {
      const { links } = await awaitEvent(caller, 'nexusOperationStarted');
      return tekil.client.workflow.getHandle(links![0]!.workflowEvent!.workflowId!);
    },
    async stop(): Promise<void> {
      for (const worker of workers.keys()) worker.shutdown();
      await Promise.all(workers.values());
      await connection.close();
    },
  };
}

type EventName =
  | `nexusOperation${'Scheduled' | 'Started' | 'Failed'}`
  | 'workflowTaskCompleted'
  | 'childWorkflowExecutionStarted';

export async function eventsOf(run: WorkflowHandle, name: EventName) {
  const { events } = await run.fetchHistory();
  return (events ?? []).filter((event) => event[`${name}EventAttributes`] != null);
}

export function awaitEvent(run: WorkflowHandle, name: EventName, index = 0) {
  return waitFor(name, async () => (await eventsOf(run, name))[index]);
}
