import { isLateCancel, isUnsentExpiry, type Execution } from './execution';
import type { TimelineEvent } from './order-timeline';

/** Divides the time of an order into steps, and names who took each. All times are RFC 3339. */

/** In the sequence in which an order passes them. Tekil includes its Temporal, Kafka and PostgreSQL. */
export const PARTIES = ['tekil', 'adapter', 'venue'] as const;

export type Party = (typeof PARTIES)[number];

export interface OrderStep {
  readonly name: string;
  /** Several if the stored times can't tell them apart. */
  readonly parties: readonly Party[];
  readonly startedAt: string;
  readonly durationMs: number;
  /** Only for the last step, if it hasn't ended. */
  readonly isOpen?: true;
}

interface CommandAttempt {
  readonly command: string;
  readonly attempt: number;
}

/** When Kafka acknowledged a command. */
export interface PublishedCommand extends CommandAttempt {
  readonly publishedAt: string;
}

/** The times in an adapter's journal. */
export interface JournalTimes {
  readonly commands: readonly (CommandAttempt & {
    readonly storedAt: string;
    /** When the adapter last began to send it. Null if that wasn't recorded. */
    readonly calledAt: string | null;
    /** True if the adapter has certainly not sent it. */
    readonly isUnsent: boolean;
  })[];
  readonly reports: readonly {
    readonly type: string;
    readonly executionId: string;
    readonly storedAt: string;
  }[];
}

interface RecordedEvent extends TimelineEvent {
  readonly recordedAt: string;
}

export interface OrderTimes {
  /** When the first request arrived. Null if that is no longer stored. */
  readonly receivedAt: string | null;
  /** Oldest first. */
  readonly events: readonly RecordedEvent[];
  readonly publications: readonly PublishedCommand[];
  readonly journal: JournalTimes;
  /** The present time, if the order hasn't ended and `events` has all its events. */
  readonly openAt?: string | undefined;
}

type Activity = Pick<OrderStep, 'name' | 'parties'>;

/** The end of a step. */
interface Mark extends Activity {
  readonly atMs: number;
  readonly isOpen?: true;
}

/** A command on its way to the venue, or a report on its way back. */
interface Passage {
  readonly startMs: number;
  readonly marks: readonly Mark[];
  /** The step from its last mark until the next passage. */
  readonly next: Activity;
  /** The types of the reports that end `next`. Default: all. */
  readonly answers?: readonly string[] | undefined;
  /** Only for a report. */
  readonly type?: string;
  /** True if it is unknown when the report left the venue. Its marks then cover the wait for it. */
  readonly isUndated?: boolean;
}

interface CommandKind extends Pick<Passage, 'answers'> {
  readonly command: string;
  readonly noun: string;
}

/** By the event that records the command. */
const COMMANDS: Readonly<Record<string, CommandKind>> = {
  ACCEPTED: { command: 'NEW_ORDER', noun: 'order' },
  CANCEL_REQUESTED: { command: 'CANCEL', noun: 'cancel', answers: ['CANCELLED', 'CANCEL_REJECTED'] },
  REPLACE_REQUESTED: { command: 'REPLACE', noun: 'change', answers: ['REPLACED', 'REPLACE_REJECTED'] },
};

/** Busts and corrections are no steps: nobody has waited for them. */
const REPORTS: Readonly<Record<string, string>> = {
  NEW: 'acknowledgement',
  FILL: 'fill',
  CANCELLED: 'cancellation',
  CANCEL_REJECTED: 'refusal of the cancel',
  REPLACED: 'change',
  REPLACE_REJECTED: 'refusal of the change',
  REJECTED: 'rejection',
  EXPIRED: 'expiry',
  STATUS: 'status',
};

const WORKING: Activity = { name: 'Working the order', parties: ['venue'] };
/** Clocks differ, and some venues only state whole seconds. */
const CLOCK_TOLERANCE_MS = 1_000;

/**
 * Returns the steps of an order up to its latest stored time, or to `openAt`. Each begins where the one before it ends, and steps without a
 * duration are left out. Of two things that overlap, the one that began first gets the time.
 */
export function orderSteps(times: OrderTimes): OrderStep[] {
  const [first] = times.events;
  if (first === undefined) return [];
  const decidedMs = Date.parse(first.recordedAt);
  const name = first.type === 'REFUSED' ? 'Refusing the order' : 'Accepting the order';
  const marks = [
    { name, parties: ['tekil'], atMs: decidedMs } as const,
    ...marksOf(passagesOf(times), times),
  ];
  const steps: OrderStep[] = [];
  let nowMs = Math.min(Date.parse(times.receivedAt ?? first.recordedAt), decidedMs);
  for (const { atMs, ...activity } of marks) {
    if (atMs <= nowMs) continue;
    steps.push({ ...activity, startedAt: new Date(nowMs).toISOString(), durationMs: atMs - nowMs });
    nowMs = atMs;
  }
  return steps;
}

/** Joins the passages with the waits between them. */
function marksOf(passages: readonly Passage[], times: OrderTimes): Mark[] {
  const marks: Mark[] = [];
  let awaited: Passage | undefined;
  for (const passage of passages) {
    if (awaited !== undefined && passage.isUndated !== true)
      marks.push({ ...awaited.next, atMs: passage.startMs });
    marks.push(...passage.marks);
    // A fill doesn't answer a cancel.
    if (passage.type === undefined || (awaited?.answers?.includes(passage.type) ?? true)) awaited = passage;
  }
  return awaited === undefined ? marks : [...marks, ...openMarks(awaited.next, times)];
}

/** The wait that hasn't ended. Once the adapter has a report that isn't booked, the time is Tekil's. */
function openMarks(wait: Activity, { openAt, events, journal }: OrderTimes): Mark[] {
  if (openAt === undefined) return [];
  const open = { atMs: Date.parse(openAt), isOpen: true } as const;
  // The event of a quarantined report has its type in the detail.
  const booked = new Set(
    events.map(({ type, detail }) => [detail['type'] ?? type, detail['executionId']].join()),
  );
  const waiting = journal.reports.find(
    ({ type, executionId }) =>
      type in REPORTS && type !== 'STATUS' && !booked.has([type, executionId].join()),
  );
  if (waiting === undefined) return [{ ...wait, ...open }];
  return [
    { ...wait, atMs: Math.min(Date.parse(waiting.storedAt), open.atMs) },
    { name: `Booking the ${REPORTS[waiting.type] ?? ''}`, parties: ['tekil'], ...open },
  ];
}

function passagesOf(times: OrderTimes): Passage[] {
  const { events } = times;
  // A status only counts as the venue's first word. Any other repeats what is known.
  const reports = events
    .filter(({ type }) => type in REPORTS)
    .filter(({ type }, index) => type !== 'STATUS' || index === 0);
  const commands = events.flatMap((event, index) => {
    const kind = COMMANDS[event.type];
    if (kind === undefined) return [];
    const later = events.slice(index).filter((each) => reports.includes(each));
    const answered = later.filter(({ type }) => kind.answers?.includes(type) ?? true);
    return commandPassage(event, kind, answered, times);
  });
  return [...commands, ...reports.map((report) => reportPassage(report, times))].toSorted(
    (a, b) => a.startMs - b.startMs,
  );
}

/** @param answered the later reports that answer such a command */
function commandPassage(
  event: RecordedEvent,
  { command, noun, answers }: CommandKind,
  answered: readonly RecordedEvent[],
  times: OrderTimes,
): Passage {
  const isSame = (each: CommandAttempt): boolean =>
    each.command === command && each.attempt === (event.detail['attempt'] ?? 1);
  const { storedAt, calledAt, isUnsent = false } = { ...times.journal.commands.find(isSame) };
  // No time lies after the next one: Kafka's acknowledgement may come late, and clocks differ.
  const answerMs = Math.min(...answered.map((each) => arrivalMs(each, times) ?? Date.parse(each.recordedAt)));
  const upTo = (at: string | null | undefined, limitMs = answerMs): number | undefined =>
    at == null ? undefined : Math.min(Date.parse(at), limitMs);
  const calledMs = isUnsent ? undefined : upTo(calledAt);
  const storedMs = upTo(storedAt, calledMs);
  const publishedMs = upTo(times.publications.find(isSame)?.publishedAt, storedMs);

  const publishing: Activity = { name: `Publishing the ${noun}`, parties: ['tekil'] };
  const reading: Activity =
    publishedMs === undefined
      ? { name: `Publishing and reading the ${noun}`, parties: ['tekil', 'adapter'] }
      : { name: `Reading the ${noun}`, parties: ['adapter'] };
  const sending: Activity = { name: `Sending the ${noun}`, parties: ['adapter'] };
  const marks = [
    ...ending(publishing, publishedMs),
    ...ending(reading, storedMs),
    ...ending(sending, calledMs),
  ];
  const passage = { ...withAcceptance(event, noun, marks), answers };
  if (isUnsent) return { ...passage, next: sending };
  if (calledMs !== undefined)
    return { ...passage, next: { name: `Answering the ${noun}`, parties: ['venue'] } };
  if (answered.some(isTekilsOwn)) return { ...passage, next: publishing };
  return { ...passage, next: unseenDelivery(noun, marks.length > 0, answered) };
}

/** A replacement waits for Temporal and the quote gate before it is recorded. Its event says since when. */
function withAcceptance(
  { recordedAt, detail }: RecordedEvent,
  noun: string,
  marks: readonly Mark[],
): Pick<Passage, 'startMs' | 'marks'> {
  const atMs = Date.parse(recordedAt);
  const receivedMs = Date.parse(String(detail['receivedAt']));
  if (!(receivedMs < atMs)) return { startMs: atMs, marks };
  return {
    startMs: receivedMs,
    marks: [{ name: `Accepting the ${noun}`, parties: ['tekil'], atMs }, ...marks],
  };
}

function ending(activity: Activity, atMs: number | undefined): Mark[] {
  return atMs === undefined ? [] : [{ ...activity, atMs }];
}

/** The wait for an answer, if no journal says when the command went to the venue. */
function unseenDelivery(noun: string, isPublished: boolean, answered: readonly RecordedEvent[]): Activity {
  const senders: readonly Party[] = isPublished ? ['adapter'] : ['tekil', 'adapter'];
  return answered.some(isAdaptersOwn)
    ? { name: `Delivering the ${noun}`, parties: senders }
    : { name: `Delivering and answering the ${noun}`, parties: [...senders, 'venue'] };
}

function reportPassage(event: RecordedEvent, times: OrderTimes): Passage {
  const { type } = event;
  const noun = REPORTS[type] ?? '';
  const bookedMs = Date.parse(event.recordedAt);
  const passage = { type, next: WORKING, startMs: bookedMs, marks: [] };
  if (isTekilsOwn(event)) return passage;
  const venueMs = Date.parse(String(event.detail['executedAt']));
  const acceptedMs = Date.parse(times.events[0]?.recordedAt ?? '');
  const storedMs = arrivalMs(event, times);
  if (storedMs !== undefined) {
    const booking: Mark = { name: `Booking the ${noun}`, parties: ['tekil'], atMs: bookedMs };
    const madeMs = Math.max(venueMs, lastContactMs(storedMs, times));
    if (!(storedMs - madeMs > CLOCK_TOLERANCE_MS)) return { ...passage, startMs: storedMs, marks: [booking] };
    // The venue has reported late, the adapter has read late, or the venue's clock is behind.
    const late: Mark = { name: `Reporting the ${noun}`, parties: ['adapter', 'venue'], atMs: storedMs };
    return { ...passage, startMs: Math.max(madeMs, commandMs(event, times)), marks: [late, booking] };
  }
  if (venueMs < acceptedMs - CLOCK_TOLERANCE_MS || venueMs > bookedMs + CLOCK_TOLERANCE_MS) {
    const unknown: Mark = { name: `Waiting for the ${noun}`, parties: PARTIES, atMs: bookedMs };
    return { ...passage, marks: [unknown], isUndated: true };
  }
  const name = `Reporting and booking the ${noun}`;
  const startMs = Math.min(Math.max(venueMs, commandMs(event, times)), bookedMs);
  return { ...passage, startMs, marks: [{ name, parties: ['tekil', 'adapter'], atMs: bookedMs }] };
}

/** When the adapter last called the venue or heard from it before a report. Only the time since then can be that report's delay. */
function lastContactMs(storedMs: number, { journal }: OrderTimes): number {
  const calls = journal.commands.map(({ calledAt }) => Date.parse(calledAt ?? ''));
  const reports = journal.reports.map(({ storedAt }) => Date.parse(storedAt));
  return Math.max(...calls.filter((atMs) => atMs <= storedMs), ...reports.filter((atMs) => atMs < storedMs));
}

/** When Tekil recorded the command that a report answers. No venue's clock can place the report before it. */
function commandMs(report: RecordedEvent, { events }: OrderTimes): number {
  const command = events
    .slice(0, events.indexOf(report))
    .findLast(({ type }) => COMMANDS[type]?.answers?.includes(report.type) ?? type === 'ACCEPTED');
  return Date.parse((command ?? report).recordedAt);
}

/** When the adapter stored a report. Undefined without its journal. */
function arrivalMs({ type, detail, recordedAt }: RecordedEvent, { journal }: OrderTimes): number | undefined {
  const stored = journal.reports.find(
    (each) => each.type === type && each.executionId === detail['executionId'],
  );
  return stored && Math.min(Date.parse(stored.storedAt), Date.parse(recordedAt));
}

/** True if Tekil has ended an order that it couldn't publish. */
function isTekilsOwn({ detail }: RecordedEvent): boolean {
  return detail['executedAt'] === undefined;
}

/** True if the adapter has given up a command that it couldn't send. */
function isAdaptersOwn({ type, detail }: RecordedEvent): boolean {
  const report = { ...detail, type } as Pick<Execution, 'type' | 'reason'>;
  return isUnsentExpiry(report) || isLateCancel(report);
}

/** For example `Tekil`, or `adapter or venue`. */
export function partiesText(parties: readonly Party[]): string {
  const names = parties.map((party) => (party === 'tekil' ? 'Tekil' : party));
  return names.length < 2 ? names.join() : `${names.slice(0, -1).join(', ')} or ${names.at(-1) ?? ''}`;
}

/** The first of the longest steps. */
export function longestStep<T extends Pick<OrderStep, 'durationMs'>>(steps: readonly T[]): T | undefined {
  return steps.toSorted((a, b) => b.durationMs - a.durationMs)[0];
}
