import type { KafkaMessage } from 'kafkajs';
import { isUtf8 } from 'node:buffer';
import type { ZodError, ZodType } from 'zod';
import { executionEvent, executionOf } from '../contracts/execution-event';
import { fieldFaults } from '../contracts/fields';
import { movementEvent } from '../contracts/movement-event';
import { checkAnswer, type CheckAnswer } from '../contracts/order-check';
import { setAsideReport } from '../contracts/set-aside-report';
import { hashExecution, type HashedExecution } from '../domain/content-hash';
import { OPERATOR_END, type Execution } from '../domain/execution';
import { MOVEMENT_TYPE, type Movement } from '../domain/movement';
import { orderWorkflowId, type OrderKey } from '../domain/order';
import { batchFaultOf } from './internals/record-batches';

/** Larger values are malformed. An execution with every field at its maximum length has less than 20 KB. */
export const MAX_EVENT_BYTES = 1_048_576;
/** Faults are read by people, and a hostile message could make one very long. */
const MAX_FAULT_CHARACTERS = 2_000;
const MAX_FIELD_CHARACTERS = 256;

export interface ValidExecution extends HashedExecution {
  readonly kind: 'execution';
}

export interface MalformedExecution {
  readonly kind: 'malformed';
  /** The fault, and what is expected instead. */
  readonly fault: string;
  readonly fields: ReadableFields;
}

/** The identifying fields of a malformed event, if they are short strings. */
export type ReadableFields = Readonly<Partial<Record<(typeof IDENTIFYING_FIELDS)[number], string>>>;

const IDENTIFYING_FIELDS = ['source', 'type', 'executionId', 'accountId', 'clientOrderId'] as const;

interface ValidCheckAnswer {
  readonly kind: 'check';
  readonly answer: CheckAnswer;
}

export type ParsedExecution = ValidExecution | ValidCheckAnswer | MalformedExecution;

/**
 * Parses one message with an execution. Never throws: every fault becomes a `MalformedExecution`.
 * @param sources the sources that may use this topic; undefined allows all
 */
export function parseExecution(
  message: { readonly key: Buffer | null; readonly value: Buffer | null },
  sources?: readonly string[],
): ParsedExecution {
  const parsed = parseMessage(message, executionEvent);
  if ('fault' in parsed) {
    const isCheck = readableFields(parsed.value).type === 'CHECKED';
    return isCheck ? parseCheckAnswer(message, sources) : malformed(parsed.fault, parsed.value);
  }
  const execution = executionOf(parsed.event);
  const fault = keyFault(message.key, execution) ?? sourceFault(execution.source, sources);
  return fault === undefined
    ? { kind: 'execution', ...hashExecution(execution) }
    : malformed(fault, execution);
}

function parseCheckAnswer(...[message, sources]: Parameters<typeof parseExecution>): ParsedExecution {
  const parsed = parseMessage(message, checkAnswer);
  if ('fault' in parsed) return malformed(parsed.fault, parsed.value);
  const { event: answer } = parsed;
  const fault = keyFault(message.key, answer) ?? sourceFault(answer.source, sources);
  return fault === undefined ? { kind: 'check', answer } : malformed(fault, answer);
}

/** Returns the venue of each source. A new source gets the venue on whose topic it has reported. */
export type ClaimSources = (
  venue: string,
  sources: readonly string[],
) => Promise<ReadonlyMap<string, string>>;

/** The sources that may use a topic: the listed ones, and with several venues only those of its own. */
export interface FeedSources {
  readonly sources?: readonly string[] | undefined;
  readonly venue?: string | undefined;
}

/**
 * Parses messages of a topic. One with the source of another venue counts as malformed: as a quarantined execution, it would make the
 * same report from the right venue a duplicate.
 */
export async function parseFeed(
  messages: readonly KafkaMessage[],
  feed: FeedSources,
  claimSources: ClaimSources,
): Promise<{ readonly message: KafkaMessage; readonly parsed: ParsedExecution }[]> {
  const read = messages.map((message) => ({ message, parsed: parseExecution(message, feed.sources) }));
  if (feed.venue === undefined) return read;
  const named = read.flatMap(({ parsed }) => (parsed.kind === 'execution' ? [parsed.execution.source] : []));
  const faultOf = await checkSources(named, feed, claimSources);
  return read.map(({ message, parsed }) => {
    if (parsed.kind !== 'execution') return { message, parsed };
    const fault = faultOf(parsed.execution.source);
    return { message, parsed: fault === undefined ? parsed : malformed(fault, parsed.execution) };
  });
}

/** Returns a function that says why one of the named sources may not use a topic. */
export async function checkSources(
  named: readonly string[],
  { sources, venue }: FeedSources,
  claimSources: ClaimSources,
): Promise<(source: string) => string | undefined> {
  if (venue === undefined) return (source) => sourceFault(source, sources);
  const allowed = new Set(named.filter((source) => sourceFault(source, sources) === undefined));
  allowed.delete(OPERATOR_END.source);
  const owners = await claimSources(venue, [...allowed]);
  return (source) => {
    const owner = source === OPERATOR_END.source ? 'Tekil' : (owners.get(source) ?? venue);
    if (owner === venue) return sourceFault(source, sources);
    return `source ${source} belongs to ${owner}; the adapter of ${venue} needs a source of its own`;
  };
}

/**
 * Parses the stored payload of an execution or movement that was set aside. The message key isn't checked: if it was wrong, the
 * operator who replays the execution confirms the order that the payload names.
 * @param type as the quarantine has it
 */
export function readPayload(
  payload: string,
  type?: string | null,
): Execution | Movement | { readonly fault: string } {
  const message = { key: null, value: Buffer.from(payload, 'utf8') };
  const parsed =
    type === MOVEMENT_TYPE ? parseMessage(message, movementEvent) : parseMessage(message, executionEvent);
  if ('fault' in parsed) return { fault: parsed.fault };
  return 'movementId' in parsed.event ? parsed.event : executionOf(parsed.event);
}

/** Reads a message by a contract without nested objects. `value` is its JSON, if it has any. */
export function parseMessage<T>(
  message: { readonly key: Buffer | null; readonly value: Buffer | null },
  contract: ZodType<T>,
): { readonly value?: unknown } & ({ readonly event: T } | { readonly fault: string }) {
  const batchFault = batchFaultOf(message);
  if (batchFault !== undefined) return { fault: batchFault };
  const text = valueText(message.value);
  if ('fault' in text) return text;
  const json = parseJson(text.text);
  if ('fault' in json) return json;
  const { value } = json;
  const event = contract.safeParse(value);
  if (!event.success) return { value, fault: adapterFault(value) ?? faultsText(event.error) };
  if (hasDuplicateKey(text.text, value)) return { value, fault: 'the object has a duplicate key' };
  return { value, event: event.data };
}

/** The reason why an adapter has set a report aside; undefined for any other message. */
function adapterFault(value: unknown): string | undefined {
  if (readableFields(value).type !== 'SET_ASIDE') return undefined;
  const report = setAsideReport.safeParse(value);
  return report.success ? `the venue adapter set it aside: ${report.data.fault}` : faultsText(report.error);
}

export function faultsText(error: ZodError): string {
  return fieldFaults(error)
    .map(({ field, message }) => `${field} ${message}`)
    .join('; ')
    .slice(0, MAX_FAULT_CHARACTERS);
}

function malformed(fault: string, value?: unknown): MalformedExecution {
  return { kind: 'malformed', fault: fault.slice(0, MAX_FAULT_CHARACTERS), fields: readableFields(value) };
}

function valueText(value: Buffer | null): { readonly text: string } | { readonly fault: string } {
  if (value === null)
    return { fault: 'the message has no value (a tombstone); executions are never deleted' };
  if (value.length > MAX_EVENT_BYTES) {
    return { fault: `the value has ${value.length} bytes; the maximum is ${MAX_EVENT_BYTES}` };
  }
  if (!isUtf8(value)) return { fault: 'the value is not valid UTF-8' };
  return { text: value.toString('utf8') };
}

function parseJson(text: string): { readonly value: unknown } | { readonly fault: string } {
  try {
    return { value: JSON.parse(text) as unknown };
  } catch (error) {
    return { fault: `the value is not JSON: ${error instanceof Error ? error.message : 'unreadable'}` };
  }
}

/**
 * Detects a duplicate key such as `{"quantity":"1","quantity":"10"}`, which JSON.parse accepts and other parsers read
 * differently. A value that fits the schema is flat, so its keys are the string tokens that are followed by a colon.
 */
function hasDuplicateKey(text: string, value: unknown): boolean {
  if (text.length === compactLength(value)) return false;
  let keys = 0;
  for (const [, colon] of text.matchAll(/"(?:[^"\\]|\\.)*"(\s*:)?/g)) if (colon !== undefined) keys += 1;
  return keys !== Object.keys(value as object).length;
}

/**
 * The length of the value as JSON without white space and escapes. A text of exactly this length can't contain a
 * duplicate key, because that would make it longer. This is a fast path for nearly all messages. A number has no length,
 * so a value that contains one never matches.
 */
function compactLength(value: unknown): number {
  let length = 1;
  for (const [name, text] of Object.entries(value as Readonly<Record<string, string>>)) {
    length += name.length + text.length + '"":"",'.length;
  }
  return length;
}

/**
 * Checks the message key. It determines the partition, and only one partition keeps the executions of an order in
 * sequence.
 */
function keyFault(key: Buffer | null, order: OrderKey): string | undefined {
  const expected = orderWorkflowId(order);
  if (key?.toString('utf8') === expected) return undefined;
  const found =
    key === null ? 'it is missing' : `it is ${JSON.stringify(key.toString('utf8').slice(0, 300))}`;
  return `the message key must be ${expected}; ${found}`;
}

/** A venue adapter must not report executions for another venue. */
function sourceFault(source: string, sources: readonly string[] | undefined): string | undefined {
  if (sources === undefined || sources.includes(source)) return undefined;
  return `source must be ${sources.join(' or ')} on this topic; it is ${source}`;
}

export function readableFields(value: unknown): ReadableFields {
  if (typeof value !== 'object' || value === null) return {};
  const object = value as Readonly<Record<string, unknown>>;
  const readable = IDENTIFYING_FIELDS.filter((field) => {
    const text = object[field];
    return typeof text === 'string' && text.length <= MAX_FIELD_CHARACTERS;
  });
  return Object.fromEntries(readable.map((field) => [field, object[field] as string]));
}
