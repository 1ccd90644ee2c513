import {
  ActivityCancellationType,
  ActivityFailure,
  ApplicationFailure,
  CancellationScope,
  condition,
  isCancellation,
  patched,
  proxyActivities,
} from '@temporalio/workflow';
import type { Activities } from '../activities';
import type { VenueCommand } from '../src/contracts/venue-command';
import {
  planStep,
  withAcknowledgement,
  withGivenUp,
  withPublication,
  withQuestion,
  withRecordedCancel,
  withStatusRequestNumber,
  type CommandStep,
} from '../src/domain/command-ledger';
import { endsAtOnce, isAcknowledged, isTerminal } from '../src/domain/order';
import { statusRequestNumber } from '../src/domain/resumed-order';
import type { Routed } from '../src/domain/venue';
import { MAY_BE_PUBLISHED, type Publication } from '../src/domain/venue-command';
import { isLong, runActivity, showStatus, type OrderRun } from './order-run';

type PublishStep = Extract<CommandStep, { readonly do: 'publish' }>;

/** Publishing has a shorter time limit of its own. Only a killed worker takes this long. */
const ATTEMPT_TIMEOUT_MS = 3_000;
const RETRY = { initialInterval: 200, backoffCoefficient: 2, maximumInterval: 5_000 } as const;
/** How the server names an attempt that never ended, e.g. because its worker was killed. */
const ATTEMPT_TIMEOUT = 'TemporalTimeout:StartToClose';

/** Sends the commands of an accepted order, until the order has ended or the run is long. The ledger decides. */
export async function sendCommands(run: OrderRun): Promise<void> {
  run.isSending = true;
  while (!isTerminal(run.status) && !isLong(run)) {
    expectEnd(run);
    const { ledger, step } = planStep(run.ledger, run.rules, Date.now());
    run.ledger = ledger;
    await perform(run, step);
  }
  run.isSending = false;
}

/** Plans a question about an order that should end at once, but is acknowledged and open. */
function expectEnd(run: OrderRun): void {
  const { request, receivedAt, acceptBy } = run.input.command;
  const isUnwatched = isAcknowledged(run.status) && run.ledger.question === undefined;
  if (isUnwatched && endsAtOnce(request) && patched('ask-until-ended')) {
    run.ledger = withQuestion(run.ledger, Date.parse(receivedAt ?? acceptBy) + run.rules.answerTimeoutMs);
  }
}

async function perform(run: OrderRun, step: CommandStep): Promise<void> {
  const { accountId, clientOrderId } = run.input.command.request;
  const key = { accountId, clientOrderId };
  switch (step.do) {
    case 'wait': {
      const waitMs = step.untilMs === undefined ? undefined : Math.max(step.untilMs - Date.now(), 1);
      await (waitMs === undefined
        ? condition(() => isObsolete(run, step))
        : condition(() => isObsolete(run, step), waitMs));
      return;
    }
    case 'publish': {
      const publication = await publish(run, numbered(run, step));
      if (publication === undefined) return;
      run.ledger = withPublication(run.ledger, step.command, publication, run.rules, Date.now());
      return;
    }
    case 'request cancel': {
      const command = { ...key, ...cancelRequest(run, step.attempt) };
      const result = await runActivity(run, 'requestCancel', command, `record cancel ${step.attempt}`);
      run.ledger = withRecordedCancel(run.ledger, result, Date.now());
      showStatus(run, result.status);
      return;
    }
    case 'give up': {
      const { command, attempt, sent } = step;
      const summary = `record that ${command} ${attempt} ${sent ? 'got no answer' : 'was not sent'}`;
      const result = await runActivity(run, 'giveUpCommand', { ...key, command, attempt, sent }, summary);
      run.ledger = withGivenUp(run.ledger, command, isAcknowledged(result.status), Date.now());
      repeatCancel(run, result.nextCancel);
      showStatus(run, result.status);
      return;
    }
    case 'end': {
      const { status, reason } = step;
      const result = await runActivity(run, 'endUnsentOrder', { ...key, status, reason }, reason);
      // The venue may have reported something after all. Then the order stays live.
      run.ledger = withAcknowledgement(run.ledger, isAcknowledged(result.status));
      showStatus(run, result.status);
    }
  }
}

/** Sends the attempt that the database has recorded in place of an unanswered cancel. */
function repeatCancel(run: OrderRun, attempt: number | undefined): void {
  if (attempt !== undefined && patched('repeat-cancel')) {
    run.ledger = withRecordedCancel(run.ledger, { attempt, isPending: true }, Date.now());
  }
}

/** Numbers a status request by the time, so that this workflow never uses a number again after a reset. */
function numbered(run: OrderRun, step: PublishStep): PublishStep {
  if (step.command !== 'STATUS_REQUEST' || step.isDoubtful || !patched('ask-numbers')) return step;
  const { receivedAt, acceptBy } = run.input.command;
  const acceptedMs = Date.parse(receivedAt ?? acceptBy);
  const attempt = statusRequestNumber(step.attempt - 1, acceptedMs, Date.now());
  run.ledger = withStatusRequestNumber(run.ledger, attempt);
  return { ...step, attempt };
}

/** Only a client's request has a sender. Tekil cancels an order by itself when it expires. */
function cancelRequest({ cancel }: OrderRun, attempt: number): NonNullable<OrderRun['cancel']> {
  return cancel?.attempt === attempt ? cancel : { attempt };
}

/** True if something has happened that changes what is to be done next. */
function isObsolete(run: OrderRun, step: CommandStep): boolean {
  if (isTerminal(run.status) || isLong(run)) return true;
  const next = planStep(run.ledger, run.rules, Date.now()).step;
  return JSON.stringify(next) !== JSON.stringify(step);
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
    summary: `send ${step.command} ${step.attempt}`,
  });
  const scope = new CancellationScope();
  const publishing = scope.run(() => sendToVenue(venueCommand(run, step)));
  const isDone = publishing.then(
    () => true,
    () => true,
  );
  await Promise.race([isDone, condition(() => isObsolete(run, step))]);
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
function venueCommand(run: OrderRun, { command, attempt, sendByMs }: PublishStep): Routed<VenueCommand> {
  return {
    command,
    attempt,
    sendBy: new Date(sendByMs).toISOString(),
    ...run.input.command.request,
    ...run.terms,
    ...(command === 'REPLACE' ? run.replacement : {}),
    route: run.accepted?.route,
  };
}
