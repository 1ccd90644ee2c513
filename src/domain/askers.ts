import type { TimelineEvent } from './order-timeline';
import { personOf } from './person-of';

/** Who has asked for an order, a change or a cancel, and why. The event names its sender, and ids link it to an audit entry. */

export interface Asker {
  /** `staff` is an operator or a backend. `expiry` and `close-out` are Tekil itself. */
  readonly role: 'staff' | 'client' | 'workflow' | 'group' | 'expiry' | 'close-out';
  readonly name: string;
  /** The action and the reason in the audit log, if it has an entry for this request. */
  readonly action?: string;
  readonly reason?: string;
}

/** An audit entry that may have caused an event of the order. */
export interface AuditedRequest {
  readonly action: string;
  readonly by: string;
  readonly reason: string;
  /** Only for a change: its `replaceId` or `changeId`. */
  readonly replaceId: string | null;
  /** Only for a cancel of this order alone. */
  readonly attempt: number | null;
  /** Only for a cancel-all or a close. */
  readonly requestId: string | null;
}

export interface Requests {
  readonly order: {
    readonly accountId: string;
    readonly groupId?: string | undefined;
    readonly expireAt?: string | undefined;
  };
  /** Oldest first. */
  readonly entries: readonly AuditedRequest[];
  /** The keys of operators and backends. Any other key can only act in its own account. */
  readonly staff: Parameters<typeof personOf>[1];
}

type RecordedEvent = TimelineEvent & { readonly recordedAt: string };

const REQUESTS: Readonly<Record<string, 'order' | 'change' | 'exits' | 'cancel'>> = {
  ACCEPTED: 'order',
  REFUSED: 'order',
  REPLACE_REQUESTED: 'change',
  REPLACE_REFUSED: 'change',
  EXITS_CHANGED: 'exits',
  EXITS_REFUSED: 'exits',
  CANCEL_REQUESTED: 'cancel',
};

const KEY_PREFIX = 'api-key:';
const COMMAND_LINE = 'cli';
const CLOSE_OUT = 'close-out';

/** Adds `askedBy` to the detail of each request whose sender is known. */
export function withAskers<Event extends RecordedEvent>(
  events: readonly Event[],
  requests: Requests,
): Event[] {
  return events.map((event) => {
    const askedBy = askerOf(event, requests);
    return askedBy === undefined ? event : { ...event, detail: { ...event.detail, askedBy } };
  });
}

function askerOf(event: RecordedEvent, requests: Requests): Asker | undefined {
  const { keyId, workflowId, repeats } = event.detail;
  // Tekil repeats a cancel by itself.
  if (!(event.type in REQUESTS) || repeats !== undefined) return undefined;
  if (typeof workflowId === 'string') return { role: 'workflow', name: workflowId };
  return typeof keyId === 'string' ? withKey(event, keyId, requests) : withoutSender(event, requests);
}

function withKey(event: RecordedEvent, keyId: string, requests: Requests): Asker {
  const entry = entryOf(event, keyId, requests.entries);
  const audited = entry && { action: entry.action, reason: entry.reason };
  if (keyId === CLOSE_OUT) return { role: 'close-out', name: 'Tekil', ...audited };
  if (keyId === COMMAND_LINE) return { role: 'staff', name: entry?.by ?? 'the command line', ...audited };
  if (!requests.staff.some((key) => key.keyId === keyId))
    return { role: 'client', name: requests.order.accountId };
  return { role: 'staff', name: personOf(`${KEY_PREFIX}${keyId}`, requests.staff), ...audited };
}

/** A cancel of Tekil's own from the expiry on is that of the expiry, also for the task that sends it. */
function withoutSender({ type, recordedAt }: RecordedEvent, { order }: Requests): Asker | undefined {
  if (type === 'CANCEL_REQUESTED' && Date.parse(recordedAt) >= Date.parse(order.expireAt ?? ''))
    return { role: 'expiry', name: 'Tekil' };
  return order.groupId === undefined ? undefined : { role: 'group', name: order.groupId };
}

function entryOf(
  { type, detail }: RecordedEvent,
  keyId: string,
  entries: readonly AuditedRequest[],
): AuditedRequest | undefined {
  const own = entries.filter(({ by, action }) => {
    if (keyId === CLOSE_OUT) return action === 'close out';
    return keyId === COMMAND_LINE ? !by.startsWith(KEY_PREFIX) : by === `${KEY_PREFIX}${keyId}`;
  });
  const of = (...actions: string[]): AuditedRequest[] => own.filter(({ action }) => actions.includes(action));
  const wider = own.find(({ requestId }) => requestId === detail['requestId']);
  // No entry is written once the order or the change is stored, so earlier ones are of tries that have failed.
  if (REQUESTS[type] === 'order') return wider ?? of('send order', 'close out').at(-1);
  if (REQUESTS[type] === 'change')
    return of('replace order').findLast(({ replaceId }) => replaceId === detail['replaceId']);
  if (REQUESTS[type] === 'exits')
    return of('change exits').find(({ replaceId }) => replaceId === detail['changeId']);
  // A later request only joins the cancel of the first.
  const single = of('cancel order').find(({ attempt }) => attempt === detail['attempt']);
  return wider ?? single ?? of('cancel order group')[0];
}

/** For example `by petra: asked by phone`. */
export function askerText({ role, name, action, reason }: Asker): string {
  if (role === 'expiry') return 'by Tekil, because the order has expired';
  if (role === 'close-out') return 'by Tekil, to close out the account';
  if (role === 'group') return 'by its group';
  if (role === 'workflow') return `by the workflow ${name}`;
  const scope =
    action === undefined || action.endsWith(' order') || action === 'change exits' ? '' : ` (${action})`;
  return `by ${name}${scope}${reason === undefined ? '' : `: ${reason}`}`;
}
