import { askerText, type Asker } from '../../domain/askers';
import { isLateCancel } from '../../domain/execution';
import {
  amountText,
  difference,
  priceText,
  quantityText,
  roundedPrice,
  type Instrument,
} from '../format/figures';
import { exitsText, groupStatusName } from './groups';
import { levelLabel } from '../positions/margin';
import type { Schemas } from '../api/schemas';
import { inWords, plainWords, refusalText, reportNoun, setAsideText, timesText } from '../format/words';

type Life = Schemas['OrderLife'];
type OrderEvent = Life['events'][number];

/** A step in the life of an order, in words. */
export interface Step {
  readonly key: string;
  readonly at: string;
  readonly kind: 'step' | 'fill' | 'repeat' | 'warn';
  /** Printed in bold before the rest of the title. */
  readonly strong?: string;
  readonly title: string;
  readonly detail?: string;
  /** The venue's id and time of an execution, or who asked for a refused change. */
  readonly origin?: string;
  /** The execution that it is about. */
  readonly executionId?: string;
}

export interface Story extends Pick<Life, 'order' | 'answer' | 'quote' | 'events' | 'duplicates'> {
  readonly instrument?: Instrument | undefined;
  /** What adapters have stored, if that is known. */
  readonly messages?: Omit<Schemas['VenueMessages'], 'reports'> | undefined;
}

/** The life of an order: everything that has happened to it, and what arrived again and changed nothing. */
export function stepsOf(story: Story): readonly Step[] {
  const steps = [...requestStep(story), ...inOrder(story.events).map((event) => eventStep(event, story))];
  for (const sent of sentSteps(story)) {
    steps.splice(steps.findLastIndex(({ at }) => at <= sent.at) + 1, 0, sent);
  }
  for (const repeat of repeatSteps(story)) {
    // A copy may be counted before its original is booked.
    const original = steps.findIndex(
      ({ executionId = '' }) => executionId !== '' && executionId === repeat.executionId,
    );
    const last = steps.findLastIndex(({ at }) => at <= repeat.at);
    const place = Math.max(original, last) + 1;
    const before = steps[place - 1]?.at ?? '';
    steps.splice(place, 0, { ...repeat, at: before > repeat.at ? before : repeat.at });
  }
  return steps;
}

/** Tekil may book a fill a moment before the acknowledgement that the venue had sent first. */
function inOrder(events: readonly OrderEvent[]): readonly OrderEvent[] {
  const acknowledgement = events.find(({ type }) => type === 'NEW');
  const isLater = (event: OrderEvent): boolean =>
    event.type === 'FILL' && timeAtVenue(event) >= timeAtVenue(acknowledgement);
  const firstFill = events.findIndex(isLater);
  if (acknowledgement === undefined || firstFill === -1) return events;
  const place = events.indexOf(acknowledgement);
  return place < firstFill ? events : events.toSpliced(place, 1).toSpliced(firstFill, 0, acknowledgement);
}

function timeAtVenue(event: OrderEvent | undefined): number {
  return Date.parse(textAt(event?.detail, 'executedAt'));
}

function requestStep(story: Story): readonly Step[] {
  const { order, answer, events } = story;
  const { name = '', action, reason: detail = '' } = askerOf(events[0]) ?? {};
  if (order.closeOut === true) {
    const title = 'Placed by Tekil to close out the account';
    return [{ key: 'request', at: order.acceptedAt, kind: 'warn', title, detail }];
  }
  if (action === undefined) return submissionStep(story);
  const purpose = action === 'close position' ? 'to close the position of' : 'for';
  const title = `Sent by ${name} ${purpose} ${order.accountId}`;
  return [{ key: 'request', at: answer?.receivedAt ?? order.acceptedAt, kind: 'step', title, detail }];
}

function submissionStep({ order, answer, duplicates }: Story): readonly Step[] {
  if (answer?.receivedAt == null) return [];
  const retries = sumOf(duplicates.filter(({ type }) => type === 'RETRY'));
  const detail =
    retries === 0
      ? {}
      : { detail: `the client sent it ${retries + 1} times and got the same answer each time` };
  return [
    {
      key: 'request',
      at: answer.receivedAt,
      kind: 'step',
      title: order.groupId === undefined ? `Submitted by ${order.accountId}` : 'Placed by its group',
      ...detail,
    },
  ];
}

/** The order on its way to the venue, at the time when Tekil gave it to Kafka. Other commands have events of their own. */
function sentSteps({ messages }: Story): readonly Step[] {
  return (messages?.commands ?? [])
    .filter(({ content }) => content['command'] === 'NEW_ORDER')
    .map(({ sentAt, content }) => ({
      key: `sent ${textAt(content, 'attempt')}`,
      at: sentAt,
      kind: 'step',
      title: 'Published for the adapter',
      detail: `may be sent until ${textAt(content, 'sendBy').slice(11, 19)}`,
    }));
}

/** One step for everything that the same sender has repeated, in whatever minute it did. */
function repeatSteps({ duplicates, messages }: Story): readonly Step[] {
  const repeats = new Map<string, Life['duplicates']>();
  for (const copy of [...duplicates, ...(messages?.duplicates ?? [])]) {
    const key = [copy.source, copy.type, copy.executionId].join(' ');
    if (copy.type !== 'RETRY') repeats.set(key, [...(repeats.get(key) ?? []), copy]);
  }
  return [...repeats].map(([key, copies]) => {
    const [{ type, executionId } = { type: '', executionId: null }] = copies;
    const times = timesText(sumOf(copies));
    const at = copies.at(-1)?.lastAt ?? '';
    return type === 'KEY_REUSED'
      ? { key, at, kind: 'warn', title: `Another order under the same id, ${times}`, detail: 'was refused' }
      : {
          key,
          at,
          kind: 'repeat',
          title: `The same ${reportNoun(type)} again, ${times}`,
          detail: 'changed nothing',
          executionId: executionId ?? '',
        };
  });
}

function sumOf(copies: Life['duplicates']): number {
  return copies.reduce((sum, { count }) => sum + count, 0);
}

type Words = Omit<Step, 'key' | 'at' | 'kind'> & { readonly kind?: Step['kind'] };

function eventStep(event: OrderEvent, story: Story): Step {
  const words = (WORDS[event.type] ?? otherWords)(event, story);
  const executionId = textAt(event.detail, 'executionId');
  return {
    kind: 'step',
    key: String(event.sequence),
    at: event.recordedAt,
    executionId,
    ...originOf(event),
    ...words,
  };
}

/** The time beside a step is that of its booking, which may be hours after the trade. */
function originOf(event: OrderEvent): Pick<Step, 'origin'> {
  const atMs = timeAtVenue(event);
  if (!['FILL', 'BUST', 'CORRECT'].includes(event.type) || Number.isNaN(atMs)) return {};
  const at = new Date(atMs).toISOString();
  const time = at.slice(at.startsWith(event.recordedAt.slice(0, 10)) ? 11 : 0, 23).replace('T', ' ');
  return { origin: `execution ${textAt(event.detail, 'executionId')}, ${time} at the venue` };
}

/** The text of a member of an event, or nothing. */
function textAt(detail: OrderEvent['detail'] | undefined, ...path: readonly string[]): string {
  const value = path.reduce<unknown>(
    (found, name) => (found as OrderEvent['detail'] | undefined)?.[name],
    detail,
  );
  return typeof value === 'string' || typeof value === 'number' ? String(value) : '';
}

function withReason(title: string, { detail }: OrderEvent, kind: Step['kind'] = 'step'): Words {
  const reason = textAt(detail, 'reason');
  return { title, kind, ...(reason === '' ? {} : { detail: reason }) };
}

/** Adds the calling workflow, if the order came through Temporal. */
function withCaller(text: string, { detail }: OrderEvent): string {
  const workflowId = textAt(detail, 'workflowId');
  if (workflowId === '') return text;
  return `${text === '' ? '' : `${text}; `}sent by the workflow ${workflowId}`;
}

const WORDS: Readonly<Record<string, (event: OrderEvent, story: Story) => Words>> = {
  ACCEPTED: (event, { order, quote, instrument }) => {
    const side = order.side === 'buy' ? 'ask' : 'bid';
    const price = textAt(quote ?? {}, side);
    const age = textAt(quote ?? {}, 'sourceAgeMs');
    const market = price === '' ? '' : `the market's ${side} was ${roundedPrice(price, instrument)}`;
    const detail = withCaller(
      age === '' ? market : `${market}; quote ${age} ms old, within all limits`,
      event,
    );
    return { title: 'Accepted', ...(detail === '' ? {} : { detail }) };
  },
  REFUSED: (event) => ({
    kind: 'warn',
    title: `Refused: ${refusalText(textAt(event.detail, 'code'))}`,
    detail: withCaller(inWords(textAt(event.detail, 'detail')), event),
  }),
  NEW: ({ detail }) => {
    const id = textAt(detail, 'venueOrderId');
    return {
      title: 'At the venue',
      ...(id === '' ? {} : { detail: `${textAt(detail, 'source')} calls it ${id}` }),
    };
  },
  FILL: ({ detail }, story) => ({
    kind: 'fill',
    strong: `Filled ${quantityText(textAt(detail, 'quantity'))}`,
    title: `at ${priceText(textAt(detail, 'price'), story.instrument)}`,
    ...positionAfter(detail, story, textAt(detail, 'quantity')),
  }),
  BUST: ({ detail }, story) => ({
    kind: 'warn',
    title: `The venue has busted the fill ${textAt(detail, 'refExecutionId')}`,
    ...positionAfter(detail, story),
  }),
  CORRECT: ({ detail }, story) => ({
    kind: 'warn',
    title: `The venue has corrected the fill ${textAt(detail, 'refExecutionId')}: ${quantityText(textAt(detail, 'quantity'))} at ${priceText(textAt(detail, 'price'), story.instrument)}`,
    ...positionAfter(detail, story),
  }),
  CANCEL_REQUESTED: (event) =>
    textAt(event.detail, 'repeats') === ''
      ? { title: 'Cancel sent to the venue', ...whoAsked(event) }
      : { title: 'Cancel sent again' },
  CANCEL_REJECTED: (event) =>
    isLateCancel({ type: 'CANCEL_REJECTED', reason: textAt(event.detail, 'reason') })
      ? { kind: 'warn', title: 'The cancel reached the venue adapter too late' }
      : withReason('The venue has refused the cancel', event, 'warn'),
  CANCEL_UNANSWERED: () => ({ kind: 'warn', title: 'The venue has not answered the cancel' }),
  CANCEL_UNSENT: () => ({ kind: 'warn', title: 'The cancel could not be sent in time' }),
  CANCELLED: (event, { events }) =>
    events.some((each) => each.sequence < event.sequence && askerOf(each)?.role === 'expiry')
      ? { title: 'Cancelled at its expiry' }
      : withReason('Cancelled', event),
  EXPIRED: (event) => withReason('Expired', event),
  REJECTED: (event) => withReason('Rejected by the venue', event, 'warn'),
  UNACKNOWLEDGED: () => ({
    kind: 'warn',
    title: 'No answer from the venue',
    detail: 'status requests continue until it answers',
  }),
  REPLACE_REQUESTED: (event, story) => ({
    title: `Change sent: ${termsText(event.detail, story.instrument)}`,
    ...whoAsked(event),
  }),
  REPLACE_REFUSED: (event) => ({
    kind: 'warn',
    title: 'The change was refused',
    detail: inWords(textAt(event.detail, 'reason')),
    ...(askerOf(event) && { origin: `asked ${whoAsked(event).detail ?? ''}` }),
  }),
  REPLACE_REJECTED: (event) => withReason('The venue has refused the change', event, 'warn'),
  REPLACE_UNANSWERED: () => ({ kind: 'warn', title: 'The venue has not answered the change' }),
  REPLACE_UNSENT: () => ({ kind: 'warn', title: 'The change could not be sent in time' }),
  REPLACED: () => ({ title: 'The venue has made the change' }),
  STATUS: ({ detail }) => ({
    title: `Status at the venue: ${plainWords(textAt(detail, 'orderStatus')).toLowerCase()}`,
  }),
  STATUS_REQUEST_UNANSWERED: () => ({ kind: 'warn', title: 'The venue has not answered the status request' }),
  QUARANTINED: ({ detail }) => ({
    kind: 'warn',
    title: `A ${reportNoun(textAt(detail, 'type'))} was quarantined: ${textAt(detail, 'executionId')}`,
    detail: setAsideText(textAt(detail, 'reason')),
  }),
  REPORT_SET_ASIDE: () => ({
    kind: 'warn',
    title: 'A venue report was quarantined',
    detail: 'it was not booked; see Decisions',
  }),
  REPAIRED: ({ detail }) => ({
    kind: 'warn',
    title: 'The workflow had stopped and was repaired',
    detail: `a new run replaces the run ${textAt(detail, 'runId')}`,
  }),
  GROUP_CHANGED: ({ detail }) => ({
    title: `Its group: ${groupStatusName(textAt(detail, 'status')).toLowerCase()}`,
    detail: `${quantityText(textAt(detail, 'filledQuantity'))} filled, ${quantityText(textAt(detail, 'openQuantity'))} open`,
  }),
  EXITS_CHANGED: (event) => ({ title: `Exits changed: ${exitsText(event.detail)}`, ...whoAsked(event) }),
  EXITS_REFUSED: (event) => ({
    kind: 'warn',
    title: `A change of the exits was refused: ${exitsText(event.detail)}`,
    detail: inWords(textAt(event.detail, 'refusal', 'detail')),
    ...(askerOf(event) && { origin: `asked ${whoAsked(event).detail ?? ''}` }),
  }),
  MARGIN_CHANGED: ({ detail }, { order }) => {
    const [level, currency] = [textAt(detail, 'level'), textAt(detail, 'currency')];
    const figures = ['equity', 'initialMargin', 'maintenanceMargin']
      .filter((name) => textAt(detail, name) !== '')
      .map((name) => `${plainWords(name).toLowerCase()} ${amountText(textAt(detail, name), currency)}`);
    const { text, tone } = levelLabel(level, textAt(detail, 'equity'));
    return {
      kind: tone === 'done' ? 'step' : 'warn',
      title: `Margin level of its account${order.closeOut === true ? ' afterwards' : ''}: ${text}`,
      detail: figures.join(', '),
    };
  },
  OPERATOR_DECISION: ({ detail }) => ({
    title: `Decided: ${textAt(detail, 'decision')} the ${reportNoun(textAt(detail, 'event', 'type'))} ${textAt(detail, 'event', 'executionId')}`,
    detail: plainWords(textAt(detail, 'outcome')).toLowerCase(),
  }),
};

function otherWords(event: OrderEvent): Words {
  return withReason(plainWords(event.type), event);
}

/** What an execution has made of the position; of a fill, also what it was before. */
function positionAfter(
  detail: OrderEvent['detail'],
  { order }: Story,
  filled?: string,
): Pick<Step, 'detail'> {
  const after = textAt(detail, 'position', 'quantity');
  if (after === '') return {};
  if (filled === undefined)
    return { detail: `position of ${order.accountId} is then ${quantityText(after)}` };
  const before = difference(after, order.side === 'buy' ? filled : `-${filled}`);
  return { detail: `position of ${order.accountId} ${quantityText(before)} → ${quantityText(after)}` };
}

function termsText(detail: OrderEvent['detail'], instrument?: Instrument): string {
  const quantity = textAt(detail, 'quantity');
  const price = textAt(detail, 'limitPrice');
  const stop = textAt(detail, 'stopPrice');
  return [
    ...(quantity === '' ? [] : [quantityText(quantity)]),
    ...(price === '' ? [] : [`at ${priceText(price, instrument)}`]),
    ...(stop === '' ? [] : [`stop ${priceText(stop, instrument)}`]),
  ].join(' ');
}

function askerOf(event: OrderEvent | undefined): Asker | undefined {
  return event?.detail['askedBy'] as Asker | undefined;
}

function whoAsked(event: OrderEvent): Pick<Step, 'detail'> {
  const asker = askerOf(event);
  return asker === undefined ? {} : { detail: askerText(asker) };
}

const REQUESTS = {
  cancel: /^CANCEL(_REQUESTED|_REJECTED|LED)$/,
  change: /^REPLACE(D|_REQUESTED|_REFUSED|_REJECTED|_UNSENT)$/,
};

/** The order's latest cancel and its latest change, each if it has failed. */
export function refusalsOf(story: Story): readonly Step[] {
  return Object.values(REQUESTS)
    .flatMap((types) => story.events.findLast(({ type }) => types.test(type)) ?? [])
    .map((event) => eventStep(event, story))
    .filter(({ kind }) => kind === 'warn');
}
