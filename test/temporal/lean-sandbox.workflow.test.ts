import { Worker as Thread } from 'node:worker_threads';
import { join } from 'node:path';
import { Runtime } from '@temporalio/worker';
import { globalHandlers } from '@temporalio/worker/lib/workflow/vm-shared';
import { packageRoot } from '../../src/platform/package-root';
import { unexpectedInternals, type WorkflowSandbox } from '../../src/temporal/workflow-thread';
import { connectHarness } from '../support/temporal-harness';

/** Fills an order on a new worker. Only the unmodified SDK takes stack traces of promises. */
async function runOrder(sandbox?: WorkflowSandbox): Promise<{ isLean: boolean; reasons: unknown[] }> {
  const harness = await connectHarness({ sandbox });
  const warn = jest.spyOn(Runtime.instance().logger, 'warn');
  try {
    const { handle, report } = await harness.startOrder({ request: { quantity: '1' } });
    const trace = await handle.query<string>('__stack_trace').catch(String);
    await report('FILL');
    expect(await handle.result()).toMatchObject({ status: 'FILLED' });
    const warnings = warn.mock.calls.filter(([message]) => message.includes('unmodified SDK'));
    return {
      isLean: trace.includes('stack traces are not enabled'),
      reasons: warnings.map(([, details]): unknown => details?.['reason']),
    };
  } finally {
    await harness.close();
  }
}

describe('the thread that runs workflow code', () => {
  afterEach(() => jest.restoreAllMocks());

  test('takes no stack traces of promises', async () => {
    expect(await runOrder()).toEqual({ isLean: true, reasons: [] });
  });

  test('runs the unmodified SDK if the setting says so', async () => {
    expect(await runOrder('standard')).toEqual({ isLean: false, reasons: [] });
  });

  test('runs the unmodified SDK, with a warning, if that lacks what Tekil replaces', async () => {
    Object.assign(globalHandlers, { setPromiseHook: undefined });
    const run = await runOrder().finally(() => Reflect.deleteProperty(globalHandlers, 'setPromiseHook'));
    expect(run).toEqual({ isLean: false, reasons: ['the SDK has no setPromiseHook'] });
  });

  test('expects no other version of the SDK', () => {
    const sdk = jest.requireActual<{ version: string }>('@temporalio/worker/package.json');
    jest.replaceProperty(sdk, 'version', '1.99.0');
    expect(unexpectedInternals()).toContain('version 1.99.0');
  });

  test('is not ended if workflow code takes longer than the time limit of the SDK', async () => {
    const sandbox = join(packageRoot(), 'dist', 'src', 'temporal', 'lean-sandbox.js');
    const code = `
      const vm = require('node:vm');
      const loop = 'const end = now() + 300; while (now() < end);';
      vm.runInContext(loop, vm.createContext({ now: () => performance.now() }), { timeout: 50 });`;
    const exitCode = await new Promise((resolve, reject) => {
      const thread = new Thread(code, { eval: true, execArgv: ['--require', sandbox] });
      thread.once('error', reject).once('exit', resolve);
    });
    expect(exitCode).toBe(0);
  });
});
