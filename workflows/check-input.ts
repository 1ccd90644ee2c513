import { ApplicationFailure, workflowInfo } from '@temporalio/workflow';
import { findInputFault, INVALID_INPUT } from '../src/domain/order-input';
import { applies } from './earlier-releases';

/**
 * Ends a run whose input Tekil can't have written. Any other error would only fail its task, which Temporal repeats forever while
 * the run blocks its order's id. A run that an earlier release has worked on with such an input goes on.
 * @throws {ApplicationFailure}
 */
export function checkInput(input: unknown): void {
  const fault = findInputFault(input, workflowInfo().workflowId);
  if (fault !== undefined && applies('check-input'))
    throw ApplicationFailure.nonRetryable(fault, INVALID_INPUT);
}
