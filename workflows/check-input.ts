import { ApplicationFailure, workflowInfo } from '@temporalio/workflow';
import { findInputFault, INVALID_INPUT } from '../src/domain/order-input';

/**
 * Ends a run whose input Tekil can't have written. Any other error would only fail its task, which Temporal repeats forever while
 * the run blocks its order's id.
 * @throws {ApplicationFailure}
 */
export function checkInput(input: unknown): void {
  const fault = findInputFault(input, workflowInfo().workflowId);
  if (fault !== undefined) throw ApplicationFailure.nonRetryable(fault, INVALID_INPUT);
}
