import { activityInfo } from '@temporalio/activity';
import type { FollowCommand, Submissions } from '../src/contracts/submissions';
import { runNamed } from './failures';

export interface SubmissionDependencies extends Submissions {
  /** Signals the workflow when the order or group has ended, as long as this process runs. */
  readonly wakeAtEnd: (workflowId: string, awaited: FollowCommand['awaited']) => void;
}

/** The activities of `submitOrder` and `submitOrderGroup`. Each is one attempt, and safe to repeat. */
export interface SubmissionActivities {
  readonly placeSubmission: Submissions['place'];
  readonly followSubmission: Submissions['follow'];
}

export function createSubmissionActivities(deps: SubmissionDependencies): SubmissionActivities {
  return {
    placeSubmission: (command) => runNamed(`submitting the ${command.kind}`, () => deps.place(command)),
    async followSubmission(command) {
      const operation = command.isCancelled ? 'cancelling' : 'looking for the end';
      const result = await runNamed(operation, () => deps.follow(command));
      const workflowId = activityInfo().workflowExecution?.workflowId;
      if (result.outcome === 'open' && workflowId !== undefined)
        deps.wakeAtEnd(workflowId, result.awaited ?? command.awaited);
      return result;
    },
  };
}
