import { activityInfo } from '@temporalio/activity';
import type {
  FollowCommand,
  FollowResult,
  FoundCancel,
  ParentRun,
  PlaceCommand,
  PlaceResult,
  Submissions,
} from '../src/contracts/submissions';
import { runNamed } from './failures';

export interface SubmissionDependencies extends Submissions {
  /** Signals the workflow when the order or group has ended, as long as this process runs. */
  readonly wakeAtEnd: (workflowId: string, awaited: FollowCommand['awaited']) => void;
  readonly parentCancels: { wasRequested(parent: ParentRun, workflowId: string): Promise<boolean> };
}

/** The activities of `submitOrder` and `submitOrderGroup`. Each is one attempt, and safe to repeat. */
export interface SubmissionActivities {
  readonly placeSubmission: (command: PlaceCommand) => Promise<PlaceResult & FoundCancel>;
  readonly followSubmission: (command: FollowCommand) => Promise<FollowResult & FoundCancel>;
}

export function createSubmissionActivities(deps: SubmissionDependencies): SubmissionActivities {
  return {
    async placeSubmission(given) {
      const found = await findCancel(deps, given);
      const command = { ...given, ...found };
      const result = await runNamed(`submitting the ${command.kind}`, () => deps.place(command));
      return { ...result, ...found };
    },
    async followSubmission(given) {
      const found = await findCancel(deps, given);
      const command = { ...given, ...found };
      const operation = command.isCancelled ? 'cancelling' : 'looking for the end';
      const result = await runNamed(operation, () => deps.follow(command));
      const workflowId = activityInfo().workflowExecution?.workflowId;
      if (result.outcome === 'open' && workflowId !== undefined)
        deps.wakeAtEnd(workflowId, result.awaited ?? command.awaited);
      return { ...result, ...found };
    },
  };
}

async function findCancel(
  { parentCancels }: SubmissionDependencies,
  { isCancelled, caller: { parent } }: PlaceCommand | FollowCommand,
): Promise<FoundCancel> {
  const workflowId = activityInfo().workflowExecution?.workflowId;
  if (isCancelled || parent === undefined || workflowId === undefined) return {};
  return (await parentCancels.wasRequested(parent, workflowId)) ? { isCancelled: true } : {};
}
