import * as workflow from '@temporalio/workflow';
import * as nexus from 'nexus-rpc';
import {
  submitOrder,
  submitOrderGroup,
  type SubmitOrderGroupInput,
  type SubmitOrderInput,
} from '../../src/client/temporal';

/** The workflows of a user. Without an endpoint, their submissions are children. */

export const order = (input: SubmitOrderInput, endpoint?: string) =>
  submitOrder(workflow, 'buy', input, { endpoint });

export const group = (input: SubmitOrderGroupInput, endpoint?: string) =>
  submitOrderGroup(workflow, 'buy', input, { endpoint });

/** Calls the operation without `tekil/temporal`, as a workflow in another language does. */
export function call(input: unknown, endpoint: string, options = {}): Promise<unknown> {
  const service = nexus.service('tekil', { submitOrder: nexus.operation<unknown, unknown>() });
  return workflow
    .createNexusServiceClient({ endpoint, service })
    .executeOperation('submitOrder', input, options);
}

const step = (input: SubmitOrderInput | SubmitOrderGroupInput) =>
  'groupId' in input ? group(input) : order(input);

/** A cancel ends the timer first, and so this workflow. */
export const racing = (input: SubmitOrderInput | SubmitOrderGroupInput) =>
  Promise.race([step(input), workflow.sleep('1 hour')]);

export interface Leaving {
  readonly cancels: boolean;
  readonly continues?: boolean;
  /** The number of timers that it starts before the cancel, and again after it. */
  readonly timers?: number;
}

/** Ends at the signal `leave`, without waiting for its orders. It never cancels the second one. */
export async function leaving(input?: SubmitOrderInput, kept?: SubmitOrderInput): Promise<void> {
  if (input === undefined) return;
  const scope = new workflow.CancellationScope();
  scope.run(() => order(input)).catch(() => undefined);
  if (kept !== undefined) void order(kept);
  const {
    cancels,
    continues,
    timers = 0,
  } = await new Promise<Leaving>((resolve) => {
    workflow.setHandler(workflow.defineSignal<[Leaving]>('leave'), resolve);
  });
  const startTimers = (): void => {
    for (let count = 0; count < timers; count += 1) void workflow.sleep('1 hour');
  };
  startTimers();
  if (timers > 0) await workflow.sleep(1);
  if (cancels) scope.cancel();
  // The cancel's commands go first, in the same task.
  if (timers > 0) await workflow.condition(() => true);
  startTimers();
  if (continues === true) await workflow.continueAsNew();
}

/** Cancels one child, and leaves another one with the same workflow id behind. */
export async function reusingId(first: SubmitOrderInput, second: SubmitOrderInput): Promise<void> {
  const start = (input: SubmitOrderInput) =>
    workflow.startChild('submitOrder', {
      workflowId: first.clientOrderId,
      taskQueue: 'tekil-submissions',
      parentClosePolicy: 'ABANDON',
      args: [input],
    });
  await (await start(first)).result();
  await workflow.CancellationScope.nonCancellable(() => start(second));
}
