import {
  ActivityCancellationType,
  ActivityFailure,
  ApplicationFailure,
  CancellationScope,
  condition,
  isCancellation,
  proxyActivities,
} from '@temporalio/workflow';
import type { Activities } from '../activities';
import type { VenueCommand } from '../src/contracts/venue-command';
import {
  isObsolete,
  overdueSince,
  planStep,
  withGivenUp,
  withOrderStatus,
  withPostponement,
  withPublication,
  withRecordedCancel,
  type CommandStep,
} from '../src/domain/command-ledger';
import { isTerminal } from '../src/domain/order';
import type { Charged } from '../src/domain/commission-terms';
import { afterPublication } from '../src/domain/order-story/dispatch';
import { stepSummary } from '../src/domain/order-story/steps';
import { venueOf, type Routed } from '../src/domain/venue';
import { MAY_BE_PUBLISHED, type Publication } from '../src/domain/venue-command';
import { isLong, runActivity, showDetails, showStatus, type OrderRun } from './order-run';

type PublishStep = Extract<CommandStep, { readonly do: 'publish' }>;

/** Publishing has a shorter time limit of its own. Only a killed worker takes this long. */
const ATTEMPT_TIMEOUT_MS = 3_000;
const RETRY = { initialInterval: 200, backoffCoefficient: 2, maximumInterval: 5_000 } as const;
/** How the server names an attempt that never ended, e.g. because its worker was killed. */
const ATTEMPT_TIMEOUT = 'TemporalTimeout:StartToClose';

/** Sends the commands of an accepted order, until the order has ended or the run is long. The ledger decides. */
export async function sendCommands(run: OrderRun): Promise<void> {
  run.isSending = true;
  while (sendsCommands(run)) {
    const { ledger, step } = planStep(run.ledger, run.status, run.rules, Date.now());
    run.ledger = ledger;
    await perform(run, step);
  }
  run.isSending = false;
}

/** A restored database can open an order again while its run is closing. The next run then goes on with it. */
function sendsCommands(run: OrderRun): boolean {
  return !isTerminal(run.status) && !isLong(run) && !run.isClosing;
}

async function perform(run: OrderRun, step: CommandStep): Promise<void> {
  const { accountId, clientOrderId } = run.input.command.request;
  const key = { accountId, clientOrderId };
  switch (step.do) {
    case 'wait': {
      const waitMs = step.untilMs === undefined ? undefined : Math.max(step.untilMs - Date.now(), 1);
      await (waitMs === undefined
        ? condition(() => isInterrupted(run, step))
        : condition(() => isInterrupted(run, step), waitMs, { summary: summaryOf(run, step) }));
      return;
    }
    case 'publish': {
      const publication = await publish(run, step);
      if (publication === undefined) return;
      run.ledger = withPublication(run.ledger, step.command, publication, run.rules, Date.now());
      if (step.command === 'NEW_ORDER') showPublication(run, publication);
      return;
    }
    case 'request cancel':
      await recordCancel(run, step);
      return;
    case 'give up':
      await giveUp(run, step);
      return;
    case 'end': {
      const { status, reason } = step;
      const result = await runActivity(
        run,
        'endUnsentOrder',
        { ...key, status, reason },
        summaryOf(run, step),
      );
      // The venue may have reported something after all. Then the order stays live.
      run.ledger = withOrderStatus(run.ledger, result.status);
      showStatus(run, result.status);
    }
  }
}

function summaryOf({ accepted, status, dispatch, ledger, rules }: OrderRun, step: CommandStep): string {
  return stepSummary(step, { venue: venueOf(accepted ?? {}), status, dispatch, ledger, rules });
}

function showPublication(run: OrderRun, publication: Publication): void {
  run.dispatch = afterPublication(run.dispatch, publication);
  showDetails(run);
}

async function recordCancel(
  run: OrderRun,
  step: Extract<CommandStep, { readonly do: 'request cancel' }>,
): Promise<void> {
  const { accountId, clientOrderId } = run.input.command.request;
  const command = { accountId, clientOrderId, ...cancelRequest(run, step.attempt) };
  const result = await runActivity(run, 'requestCancel', command, summaryOf(run, step));
  run.terms = result.terms ?? run.terms;
  run.ledger = withRecordedCancel(run.ledger, result, Date.now());
  showStatus(run, result.status);
}

/** The database may say that the answer can still be among the reports that aren't booked yet. */
async function giveUp(run: OrderRun, step: Extract<CommandStep, { readonly do: 'give up' }>): Promise<void> {
  const { accountId, clientOrderId } = run.input.command.request;
  const { command, attempt, sent } = step;
  const overdue = {
    sinceMs: overdueSince(run.ledger.attempts[command]),
    hasExecutions: run.queue.length > 0,
  };
  const given = { accountId, clientOrderId, command, attempt, sent, ...(sent && { overdue }) };
  const result = await runActivity(run, 'giveUpCommand', given, summaryOf(run, step));
  run.terms = result.terms ?? run.terms;
  run.ledger =
    result.waitMs === undefined
      ? withGivenUp(run.ledger, command, result, Date.now())
      : withPostponement(run.ledger, command, Date.now() + result.waitMs);
  showStatus(run, result.status);
}

/** Only the latest request's sender is known. */
function cancelRequest({ cancel }: OrderRun, attempt: number): NonNullable<OrderRun['cancel']> {
  return cancel?.attempt === attempt ? cancel : { attempt };
}

/** True if a step that waits or publishes must make way. */
function isInterrupted(run: OrderRun, step: CommandStep): boolean {
  return !sendsCommands(run) || isObsolete(step, run.ledger, Date.now());
}

/**
 * Publishes a command. The activity is retried until `sendBy`, or until there is something else to do; in that case, the
 * result is undefined if Kafka certainly doesn't have the command. It isn't a local activity, because executions would
 * have to wait for it.
 */
async function publish(run: OrderRun, step: PublishStep): Promise<Publication | undefined> {
  const { sendToVenue } = proxyActivities<Activities>({
    startToCloseTimeout: ATTEMPT_TIMEOUT_MS,
    // Without the result of the last attempt nobody knows if Kafka has the command.
    cancellationType: ActivityCancellationType.WAIT_CANCELLATION_COMPLETED,
    // The first doubt ends the retries, because the ledger must know about it.
    retry: { ...RETRY, nonRetryableErrorTypes: step.isDoubtful ? [] : [MAY_BE_PUBLISHED, ATTEMPT_TIMEOUT] },
    summary: summaryOf(run, step),
  });
  const scope = new CancellationScope();
  const publishing = scope.run(() => sendToVenue(venueCommand(run, step)));
  const isDone = publishing.then(
    () => true,
    () => true,
  );
  await Promise.race([isDone, condition(() => isInterrupted(run, step))]);
  scope.cancel();
  try {
    return await publishing;
  } catch (error) {
    return mayBePublished(error) ? 'ACK_LOST' : undefined;
  }
}

/** True unless every attempt has certainly failed. */
function mayBePublished(error: unknown): boolean {
  if (isCancellation(error)) return false;
  const cause = error instanceof ActivityFailure ? error.cause : error;
  return !(cause instanceof ApplicationFailure) || cause.type === MAY_BE_PUBLISHED;
}

/** Each command contains the whole order: with its present terms, or for a REPLACE with the new ones. */
function venueCommand(
  run: OrderRun,
  { command, attempt, sendByMs }: PublishStep,
): Charged<Routed<VenueCommand>> {
  return {
    command,
    attempt,
    sendBy: new Date(sendByMs).toISOString(),
    ...run.input.command.request,
    ...run.terms,
    ...(command === 'REPLACE' ? run.replacement : {}),
    route: run.accepted?.route,
    commission: run.accepted?.commission,
  };
}
