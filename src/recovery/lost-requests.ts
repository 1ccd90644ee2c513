import type { OpenOrder } from '../db/orders/open-orders';
import { findResumableOrder } from '../db/orders/resumable-orders';
import { recordGivenUp } from '../db/orders/venue-commands';
import {
  applyEarlyAnswers,
  listOrdersWithEarlyAnswers,
  listPendingReplacements,
} from '../db/recovery/lost-requests';
import { assert } from '../domain/assert';
import type { CommandLedger } from '../domain/command-ledger';
import { orderWorkflowId } from '../domain/order';
import type { ResumableOrder } from '../domain/resumed-order';
import { forEachLimited } from '../platform/limiter';
import { findRunningCommands } from '../temporal/recorded-orders';
import { PARALLEL, SILENT_WORKFLOW, type Recovery } from './recovery-parts';

/** Applies the answers that venues gave while the database didn't know the requests. */
export async function restoreAnswers({ pool, delivery, isDryRun }: Recovery): Promise<string[]> {
  if (isDryRun) return [];
  await forEachLimited(await listOrdersWithEarlyAnswers(pool), PARALLEL, async (key) => {
    const answers = await applyEarlyAnswers(pool, key);
    // The workflow reads the order's terms whenever it gets a REPLACED.
    const executions = answers.filter(({ type }) => type === 'REPLACED').slice(-1);
    if (executions.length > 0) await delivery.deliver({ key, executions });
  });
  return [];
}

/**
 * Takes care of pending requests that an open order's workflow doesn't pursue, e.g. because their timers have fired after the backup. A
 * replacement becomes unanswered, so that the next status settles it. The workflow gets the cancel, or its next attempt if it has had it.
 * @returns what is left for a person
 */
export async function pursueRequests(recovery: Recovery, open: OpenOrder): Promise<string[]> {
  const { pool, temporal, rpcTimeoutMs, workflows } = recovery;
  const key = { accountId: open.accountId, clientOrderId: open.clientOrderId };
  const replacements = await listPendingReplacements(pool, key);
  if (replacements.length === 0 && !open.isCancelPending) return [];
  const commands = await findRunningCommands(temporal, rpcTimeoutMs, key);
  if (commands === 'silent') return [`${orderWorkflowId(key)}: ${SILENT_WORKFLOW}`];
  // Read last, so that it has every answer with which the workflow has closed a command.
  const order = await findResumableOrder(pool, key);
  assert(order !== undefined, 'orders are never deleted');
  for (const attempt of replacements.filter((each) => !isPursued(each, order, commands)))
    await recordGivenUp(pool, { ...key, command: 'REPLACE', attempt, sent: true });
  if (order.isCancelPending && commands?.CANCEL.state === 'closed') {
    const attempt = Math.max(order.cancelAttempt, commands.CANCEL.attempt + 1);
    await workflows.requestCancel(key, attempt, undefined);
  }
  return [];
}

/** True if a workflow waits for the answer to a replacement. One that has yet to start goes on with the latest. */
function isPursued(
  attempt: number,
  order: ResumableOrder,
  commands: CommandLedger['attempts'] | undefined,
): boolean {
  if (commands === undefined) return attempt === order.replacement?.attempt;
  return attempt === commands.REPLACE.attempt && commands.REPLACE.state !== 'closed';
}
