import { ApplicationFailure, workflowInfo } from '@temporalio/workflow';
import { intendedWorkflowType } from '../src/domain/workflow-types';

/**
 * Runs for a type that this release doesn't have. A misspelt public type fails the workflow. Any other one only fails the task, which
 * Temporal repeats: it may belong to a later release, whose worker will take it.
 */
export function unknownWorkflow(): Promise<never> {
  const { workflowType } = workflowInfo();
  const intended = intendedWorkflowType(workflowType);
  return Promise.reject(
    intended === undefined
      ? new Error(`this release of Tekil has no workflow of the type "${workflowType}"`)
      : ApplicationFailure.nonRetryable(
          `the workflow type must be "${intended}", not "${workflowType}"`,
          'INVALID_REQUEST',
        ),
  );
}
