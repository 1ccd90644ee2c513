import { patched } from '@temporalio/workflow';
import type { ApplyExecutionsResult } from '../src/contracts/order-messages';
import type { LaterRule } from '../src/domain/command-rules';
import type { Execution } from '../src/domain/execution';
import type { OrderWorkflowInput } from './messages';

/**
 * Everything that the workflows do differently for the runs of earlier releases. Such a run must replay as it was recorded.
 * CONTRIBUTING.md says how to add to this file.
 */

/**
 * Returns true unless a run is replaying what it did before the rule existed. The rule's name is the id of its patch.
 *
 * | rule                | since | before                                                                                      |
 * | ------------------- | ----- | ------------------------------------------------------------------------------------------- |
 * | `ask-doubtful`      | 0.2.0 | A bust, a correction or an end that left the order open caused no status request.           |
 * | `ask-numbers`       | 0.2.0 | Status requests were numbered from 1, so a reset run used its numbers again.                |
 * | `open-again`        | 0.2.0 | No commands were sent for an order that had ended and was open again.                       |
 * | `ask-after-reset`   | 0.3.0 | A reset run didn't ask about its acknowledged order.                                        |
 * | `ask-again`         | 0.3.0 | The answer to a status request also settled a doubt that arose after the request.           |
 * | `ask-until-ended`   | 0.4.0 | Nobody followed up an open market, `ioc` or `fok` order, or the answer `FILLED`.            |
 * | `repeat-cancel`     | 0.4.0 | An unanswered cancel wasn't repeated.                                                       |
 * | `late-cancel-N`     | 0.4.0 | A cancel that reached the adapter too late counted as refused. Each attempt N has a patch,  |
 * |                     |       | so that a run which has taken one attempt for refused doesn't do so with the next.          |
 * | `check-input`       | 0.5.0 | A run with an invalid input didn't end.                                                     |
 * | `join-cancel`       | 0.5.0 | A cancel that Kafka had already was published again, and its time for an answer began anew. |
 * | `ask-replacement`   | 0.6.0 | A rejected replacement that the run hadn't published itself caused no status request.       |
 * | `close-together`    | 0.6.0 | If an order opened again while its run was ending, the run applied no more executions.      |
 * | `short-history`     | 0.6.0 | A run with few signals went on until the server suggested to continue, at 4,096 events.     |
 */
export function applies(rule: LaterRule): boolean {
  return patched(rule);
}

/**
 * True if a run lets everything else go first when a local activity has ended; see `yieldToOthers`. Since 0.4.0; earlier runs
 * continue at once. It is a field of the input, because a patch would add two events to every history.
 */
export function resumesLast(input: OrderWorkflowInput): boolean {
  return input.resumesLast === true;
}

/** The number of executions that a result covers. Before 0.4.0, a result didn't say, and counted for the whole batch. */
export function appliedCount(result: ApplyExecutionsResult, batch: readonly Execution[]): number {
  return result.batchSize ?? batch.length;
}
