import type { CommandLedger, CommandStep } from '../command-ledger';
import type { CommandRules } from '../command-rules';
import type { Execution, ExecutionType } from '../execution';
import { isAcknowledged, orderSummary, type OrderRequest, type OrderStatus, type OrderTerms } from '../order';
import { VENUE_COMMANDS, type CommandName } from '../venue-command';
import type { Dispatch } from './dispatch';

/**
 * The summaries of an order's steps and timers in the Temporal UI. A replay doesn't compare them, so they can change without a
 * patch. They are plain text, without an id or a reason that a client or a venue has written.
 */

/** Temporal limits a summary to 400 bytes, of which encryption takes up to 190. */
export const MAX_SUMMARY_LENGTH = 200;
const MAX_NAMED_REPORTS = 3;

export interface StepContext {
  readonly venue: string;
  readonly status: OrderStatus;
  readonly dispatch: Dispatch;
  readonly ledger: CommandLedger;
  readonly rules: Pick<CommandRules, 'endsAtOnce'>;
}

const REPORT_NAMES: Readonly<Record<ExecutionType, string>> = {
  NEW: 'acknowledgement',
  FILL: 'fill',
  CANCELLED: 'cancellation',
  CANCEL_REJECTED: 'cancel rejection',
  REPLACED: 'replacement',
  REPLACE_REJECTED: 'replacement rejection',
  REJECTED: 'rejection',
  EXPIRED: 'expiry',
  BUST: 'bust',
  CORRECT: 'correction',
  STATUS: 'status report',
};

/** A summary is written before its step, so it can't name the outcome. */
export function acceptanceSummary(request: OrderRequest): string {
  return `check ${orderSummary(request)}, send if accepted`;
}

/** For example `book acknowledgement, fill 4 at 1.08`. */
export function bookingSummary(reports: readonly Execution[], hasOrderEnded: boolean): string {
  if (reports.length === 0) return 'book the reports that arrived before the order';
  return `book ${hasOrderEnded ? 'late ' : ''}${reportNames(reports)}`;
}

export function reportNames(reports: readonly Execution[]): string {
  const names = reports.slice(0, MAX_NAMED_REPORTS).map(reportName).join(', ');
  const others = reports.length - MAX_NAMED_REPORTS;
  return others > 0 ? `${names} and ${others} more` : names;
}

const QUARANTINE_REASONS = {
  conflict: 'same id as an earlier report, but other content',
  wrong_order: 'does not match the order',
} as const;

/** Names the quarantined reports of a batch with their reasons. Returns undefined if there are none. */
export function quarantinedNames(
  verdicts: readonly { readonly execution: Execution; readonly verdict: string }[],
): string | undefined {
  const texts = Object.entries(QUARANTINE_REASONS).flatMap(([kind, reason]) => {
    const reports = verdicts.filter(({ verdict }) => verdict === kind).map(({ execution }) => execution);
    return reports.length === 0 ? [] : `${reportNames(reports)} (${reason})`;
  });
  return texts.length === 0 ? undefined : texts.join('; ');
}

function reportName({ type, quantity, price, orderStatus }: Execution): string {
  const name = REPORT_NAMES[type];
  if (type === 'FILL' || type === 'CORRECT') return `${name} ${quantity} at ${price}`;
  return type === 'STATUS' ? `${name} ${orderStatus}` : name;
}

export function replacementSummary({ quantity, stopPrice, limitPrice }: Partial<OrderTerms>): string {
  const terms = Object.entries({ quantity, stop: stopPrice, limit: limitPrice }).flatMap(([name, value]) =>
    value === undefined ? [] : `${name} ${value}`,
  );
  return ['check a replacement', ...terms].join(', ');
}

export function stepSummary(step: CommandStep, context: StepContext): string {
  switch (step.do) {
    case 'wait':
      return waitSummary(step.untilMs, context);
    case 'publish':
      return `${step.isDoubtful ? 'resend' : 'send'} ${commandName(step.command, step.attempt)} to venue ${context.venue}`;
    case 'request cancel':
      return step.attempt > context.ledger.cancelRequested
        ? `record cancel ${step.attempt}: the order has expired`
        : `record cancel ${step.attempt}`;
    case 'give up':
      return dueSummary(step, context.venue);
    case 'end':
      return `end the order: ${step.reason}`;
  }
}

/** fill-bridge books most acknowledgements without the workflow, so a healthy order that rests takes this step, too. */
function dueSummary(
  { command, attempt, sent }: Extract<CommandStep, { readonly do: 'give up' }>,
  venue: string,
): string {
  const name = commandName(command, attempt);
  if (!sent) return `record that ${name} was not sent`;
  return `check whether venue ${venue} has ${command === 'NEW_ORDER' ? 'acknowledged' : 'answered'} ${name}`;
}

/** The number of a status request is derived from the time, and would only mislead. */
function commandName(command: CommandName, attempt: number): string {
  if (command === 'NEW_ORDER') return 'the order';
  if (command === 'STATUS_REQUEST') return 'a status request';
  return `${command === 'CANCEL' ? 'cancel' : 'replacement'} ${attempt}`;
}

/** Names what is due at the timer's end. */
function waitSummary(untilMs: number | undefined, context: StepContext): string {
  const { venue, dispatch, ledger, rules, status } = context;
  const { attempts, expiry } = ledger;
  const awaited = VENUE_COMMANDS.find(
    (name) => attempts[name].state !== 'closed' && attempts[name].dueMs === untilMs,
  );
  if (awaited === 'NEW_ORDER')
    return `${dispatch === 'sent' ? 'sent' : 'possibly sent'} to venue ${venue}, await acknowledgement`;
  if (awaited !== undefined)
    return `await venue ${venue}'s answer to ${commandName(awaited, attempts[awaited].attempt)}`;
  const state = isAcknowledged(status) ? `open at venue ${venue}` : `unacknowledged by venue ${venue}`;
  return `${state}, ${expiry?.atMs === untilMs ? expiryText(ledger) : questionText(rules, status)}`;
}

function expiryText({ expiry }: StepContext['ledger']): string {
  return expiry?.tries === 0 ? 'await the end of the trading day' : 'past its expiry: wait to ask again';
}

function questionText({ endsAtOnce }: StepContext['rules'], status: OrderStatus): string {
  return endsAtOnce && isAcknowledged(status) ? 'await fills' : 'wait to ask for its status';
}
