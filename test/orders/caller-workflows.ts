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
