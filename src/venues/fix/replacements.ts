import type { FixMessage } from '../../fix/fix-message';
import type { IdentifiedCommand } from '../kit';
import {
  changedTerms,
  hasPresentTerms,
  shownReplacement,
  statedReplacement,
  type TermsContext,
} from './order-terms';
import type { Kind } from './report-fields';

/** Decides which of Tekil's replacements an execution report confirms. */

type ReportContext = TermsContext & Pick<IdentifiedCommand, 'command'>;

/** It has no `id` if the kit finds the replacement by the id in the message. */
interface Confirmation {
  readonly id?: string;
}

const SHOWS_REPLACEMENT: ReadonlySet<Kind> = new Set([
  'NEW',
  'FILL',
  'STATUS',
  'NOTICE',
  'CANCELLED',
  'EXPIRED',
]);
/** OrdStatus (39). */
const PENDING_REPLACE = 'E';

/** One confirmation, or none. */
export function confirmedBy(kind: Kind, message: FixMessage, context: ReportContext): Confirmation[] {
  if (isOutdated(message, context)) return [];
  if (kind !== 'REPLACED') {
    const mayBeReplaced = SHOWS_REPLACEMENT.has(kind) && message.get(39) !== PENDING_REPLACE;
    return mayBeReplaced ? confirming(shownReplacement(message, context)) : [];
  }
  if (context.command === 'REPLACE') return [{}];
  if (context.history.commands.some(({ command }) => command === 'REPLACE'))
    return confirming(statedReplacement(message, context));
  // Another adapter may have sent the replacement, unless the venue has changed the order by itself.
  return changedTerms(message, context) === undefined ? [{}] : [];
}

/**
 * True for a repeated report that a confirmation has superseded. Only the time shows this if the venue keeps the first ClOrdID. Some
 * venues count whole seconds, so the terms decide between equal times.
 */
export function isOutdated(message: FixMessage, context: ReportContext): boolean {
  if (!message.isRepeated || context.command === 'REPLACE') return false;
  return context.history.executions.some(({ type, executedAt }) => {
    const ageMs = Date.parse(executedAt) - Date.parse(message.time ?? '');
    return type === 'REPLACED' && (ageMs > 0 || (ageMs === 0 && hasPresentTerms(message, context)));
  });
}

function confirming(replacement: IdentifiedCommand | undefined): Confirmation[] {
  return replacement === undefined ? [] : [{ id: replacement.id }];
}
