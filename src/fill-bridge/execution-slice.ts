import type { KafkaMessage } from 'kafkajs';
import type { MalformedMessage } from '../contracts/malformed-message';
import type { CheckAnswer } from '../contracts/order-check';
import { splitIntoBatches } from '../domain/batches';
import type { HashedExecution } from '../domain/content-hash';
import type { Execution, ExecutionBatch, TimedAnswer } from '../domain/execution';
import { orderWorkflowId } from '../domain/order';
import { confirmsPlainCancel } from '../domain/plain-cancels';
import { MAIN_VENUE } from '../domain/venue';
import type { Limiter } from '../platform/limiter';
import type { Metrics } from '../platform/metrics';
import { contentOf, ReadReports } from './read-reports';
import { noteReading } from './report-waits';
import { deadLetterOf, messageBytes, type DeadLetter } from './dead-letter';
import { parseFeed, type ClaimSources } from '../kafka/parse-execution';
import {
  groupByOrder,
  quarantineRowOf,
  type ConsumedExecution,
  type OrderDelivery,
  type UnreadableMessage,
} from '../kafka/consumed-executions';
import { batchStep, step } from '../platform/tracing';

/** The operations that the consumer needs from other servers. src/services/fill-bridge.ts implements them. */
export interface ExecutionPorts {
  readonly claimSources: ClaimSources;
  /** Finds executions that were processed or set aside before with the same content. */
  readonly findAlreadyHandled: (
    executions: readonly ConsumedExecution[],
  ) => Promise<ReadonlySet<ConsumedExecution>>;
  /**
   * Applies acknowledgements of different orders without their workflows, and returns those that were applied. The others must
   * be delivered.
   */
  readonly acknowledge: BookReports;
  /** The same for confirmations of cancels. */
  readonly confirmCancels: BookReports;
  /** The same for confirmations that trailing stops have moved. */
  readonly confirmMoves: BookReports;
  /** Signals the order's workflow. Resolves once Temporal has accepted the signal. */
  readonly deliver: (batch: ExecutionBatch) => Promise<'order' | 'late'>;
  readonly storeCheckAnswers: (answers: readonly CheckAnswer[]) => Promise<void>;
  /** Remembers when a venue has confirmed a cancel or a replacement. */
  readonly noteAnswer?: (venue: string, answer: TimedAnswer) => void;
  /** Shows a duplicate to operators. */
  readonly recordDuplicate: (execution: Execution) => void;
  readonly quarantine: (messages: readonly MalformedMessage[]) => Promise<void>;
  readonly publishDeadLetters: (letters: readonly DeadLetter[]) => Promise<void>;
  /** The server whose outage caused an error; undefined if a retry wouldn't help. */
  readonly unavailableServer: (error: unknown) => Server | undefined;
}

type BookReports = (reports: readonly ConsumedExecution[]) => Promise<ReadonlySet<HashedExecution>>;

export type Server = 'postgresql' | 'temporal' | 'kafka' | 'decoder';

/** Consecutive messages of one partition that are processed and committed together. */
export interface Slice {
  readonly topic: string;
  readonly partition: number;
  readonly messages: readonly KafkaMessage[];
  /** The offset of the last message, or of the markers and aborted messages that follow it. */
  readonly lastOffset: string;
  /** The sources that may use this topic; undefined allows all. */
  readonly sources?: readonly string[] | undefined;
  /** The venue that reports on this topic; undefined if there is only one. */
  readonly venue?: string | undefined;
  /** Offsets that are done. Updated while the slice is processed, and correct even if processing fails. */
  readonly done: Set<string>;
  /** Orders that fail or are slow, by workflow id. They get no more executions until the next retry. */
  readonly held: Map<string, HeldOrder>;
}

/** An order that is held, with the error of its delivery; without one the order is slow. */
export interface HeldOrder {
  readonly server: Server;
  readonly error?: unknown;
}

export interface SliceControl {
  readonly metrics: Metrics;
  /** Limits the parallel deliveries of all partitions together. */
  readonly limiter: Limiter;
  /** If this many orders are held, the server is probably down, and the rest of the slice waits. */
  readonly maxHeldOrders: number;
  /** An order that takes longer than this in one slice is held after its current signal. */
  readonly slowOrderMs: number;
  /** Returns false once this member must not start anything new on the partition. */
  readonly mayContinue: () => boolean;
  /** Throws if the group rebalances. */
  readonly heartbeat: () => Promise<void>;
}

/**
 * Maximum number of malformed messages that are set aside together. If their topic refuses them, they are sent one by
 * one.
 */
export const MAX_SET_ASIDE_MESSAGES = 100;
/**
 * Maximum size of the malformed messages that are set aside together. A broker closes the connection if a request is
 * much larger.
 */
export const MAX_SET_ASIDE_BYTES = 8 * 1024 * 1024;

/**
 * Processes a slice: sets malformed messages aside, drops duplicates and delivers the rest, order by order. An order
 * that fails is held while the others continue. Messages that are not in `done` afterwards must be processed again.
 * @param read what earlier slices of the topic have brought
 * @throws errors of servers and of the consumer group.
 */
export async function processSlice(
  slice: Slice,
  ports: ExecutionPorts,
  control: SliceControl,
  read = new ReadReports(),
): Promise<void> {
  const { executions, malformed, answers } = await parseMessages(slice, ports);
  if (slice.venue !== undefined) await control.heartbeat();
  const limits = { maxItems: MAX_SET_ASIDE_MESSAGES, maxBytes: MAX_SET_ASIDE_BYTES };
  for (const batch of splitIntoBatches(malformed, limits, (each) => messageBytes(deadLetterOf(each)))) {
    if (!control.mayContinue()) return;
    await setAside(slice, batch, ports, control.metrics);
    await control.heartbeat();
  }
  if (executions.length > 0 && control.mayContinue())
    await processExecutions(slice, executions, ports, control, read);
  if (answers.size > 0 && control.mayContinue()) await storeAnswers(slice, answers, ports, control.metrics);
}

async function storeAnswers(
  slice: Slice,
  answers: ParsedSlice['answers'],
  ports: ExecutionPorts,
  metrics: Metrics,
): Promise<void> {
  await ports.storeCheckAnswers([...answers.values()]);
  for (const offset of answers.keys()) slice.done.add(offset);
  metrics.orderChecks.inc({ venue: slice.venue ?? MAIN_VENUE, result: 'answered' }, answers.size);
}

async function processExecutions(
  slice: Slice,
  executions: readonly ConsumedExecution[],
  ports: ExecutionPorts,
  control: SliceControl,
  read: ReadReports,
): Promise<void> {
  const recordWaits = noteReading(slice);
  const orders = executions.map(({ execution }) => orderWorkflowId(execution));
  const remaining = await batchStep(orders, 'process reports', async () => {
    const alreadyHandled = await ports.findAlreadyHandled(executions).catch((error: unknown) => {
      recordWaits(executions);
      throw error;
    });
    const { duplicates, fresh } = splitDuplicates(executions, alreadyHandled);
    recordWaits(fresh);
    await control.heartbeat();
    const copies = executions.filter((each) => read.note(slice.partition, each, alreadyHandled.has(each)));
    countDuplicates(copies, ports, control.metrics);
    dropDuplicates(slice, duplicates, new Set(copies), control.metrics);
    noteAnswers(slice, fresh, ports);
    return bookWithoutWorkflows(slice, groupByOrder(fresh), ports, control);
  });
  await deliverAll(slice, remaining, ports, control);
}

function noteAnswers(
  { messages, venue = MAIN_VENUE }: Slice,
  executions: readonly ConsumedExecution[],
  { noteAnswer }: ExecutionPorts,
): void {
  const answers = executions.filter(({ execution: { type } }) => type === 'CANCELLED' || type === 'REPLACED');
  if (answers.length === 0) return;
  const times = new Map(messages.map(({ offset, timestamp }) => [offset, Number(timestamp)]));
  for (const { offset, execution } of answers) {
    const { accountId, clientOrderId, attempt } = execution;
    const arrivedAtMs = Math.min(times.get(offset) ?? 0, Date.now());
    noteAnswer?.(venue, { accountId, clientOrderId, arrivedAtMs, ...(attempt !== undefined && { attempt }) });
  }
}

interface ParsedSlice {
  readonly executions: readonly ConsumedExecution[];
  readonly malformed: readonly UnreadableMessage[];
  /** The answers to checks, by offset. */
  readonly answers: ReadonlyMap<string, CheckAnswer>;
}

async function parseMessages(slice: Slice, { claimSources }: ExecutionPorts): Promise<ParsedSlice> {
  const { topic, partition } = slice;
  const executions: ConsumedExecution[] = [];
  const malformed: UnreadableMessage[] = [];
  const answers = new Map<string, CheckAnswer>();
  const pending = slice.messages.filter(({ offset }) => !slice.done.has(offset));
  for (const { message, parsed } of await parseFeed(pending, slice, claimSources)) {
    const { offset } = message;
    if (parsed.kind === 'malformed') malformed.push({ topic, partition, message, parsed });
    else if (parsed.kind === 'check') answers.set(offset, parsed.answer);
    else executions.push({ offset, execution: parsed.execution, contentHash: parsed.contentHash });
  }
  return { executions, malformed, answers };
}

/** Publishes to the dead-letter topic first, so that a quarantine row implies a dead letter. */
async function setAside(
  slice: Slice,
  malformed: readonly UnreadableMessage[],
  ports: ExecutionPorts,
  metrics: Metrics,
): Promise<void> {
  await ports.publishDeadLetters(malformed.map(deadLetterOf));
  await ports.quarantine(malformed.map(quarantineRowOf));
  for (const { message } of malformed) slice.done.add(message.offset);
  metrics.fillBridgeMessages.inc({ verdict: 'malformed' }, malformed.length);
  metrics.quarantinedEvents.inc({ reason: 'malformed' }, malformed.length);
}

/**
 * Separates duplicates (same identity, same content) from the rest. An execution with a known identity but different
 * content is delivered once: the transaction that applies it detects the conflict.
 */
export function splitDuplicates(
  executions: readonly ConsumedExecution[],
  alreadyHandled: ReadonlySet<ConsumedExecution>,
): { readonly duplicates: ConsumedExecution[]; readonly fresh: ConsumedExecution[] } {
  const seen = new Set<string>();
  const duplicates: ConsumedExecution[] = [];
  const fresh: ConsumedExecution[] = [];
  for (const consumed of executions) {
    const content = contentOf(consumed);
    if (alreadyHandled.has(consumed) || seen.has(content)) duplicates.push(consumed);
    else {
      fresh.push(consumed);
      seen.add(content);
    }
  }
  return { duplicates, fresh };
}

/** @param copies the others were read before, and reached their workflow although their delivery seemed to fail */
function dropDuplicates(
  { done }: Slice,
  duplicates: readonly ConsumedExecution[],
  copies: ReadonlySet<ConsumedExecution>,
  { fillBridgeMessages }: Metrics,
): void {
  for (const { offset } of duplicates) done.add(offset);
  const repeated = duplicates.filter((each) => copies.has(each)).length;
  if (repeated > 0) fillBridgeMessages.inc({ verdict: 'duplicate' }, repeated);
  if (repeated < duplicates.length)
    fillBridgeMessages.inc({ verdict: 'delivered' }, duplicates.length - repeated);
}

/** Updates each counter once per slice, because almost every message is a duplicate when a topic is replayed. */
function countDuplicates(
  duplicates: readonly ConsumedExecution[],
  { recordDuplicate }: ExecutionPorts,
  metrics: Metrics,
): void {
  const counts = new Map<string, { source: string; type: string; count: number }>();
  for (const { execution } of duplicates) {
    recordDuplicate(execution);
    const { source, type } = execution;
    const entry = counts.get(`${type} ${source}`);
    if (entry === undefined) counts.set(`${type} ${source}`, { source, type, count: 1 });
    else entry.count += 1;
  }
  for (const { source, type, count } of counts.values()) {
    metrics.duplicateExecutions.inc({ source, type }, count);
  }
}

/**
 * Books the acknowledgements, and the confirmed cancels and moves, of orders about which the slice has nothing else to say. A signal for
 * each would cost more than everything else that happens to such an order, and the fills of other orders would wait behind them.
 * @returns the deliveries that remain
 */
async function bookWithoutWorkflows(
  { done, held }: Slice,
  deliveries: readonly OrderDelivery[],
  ports: ExecutionPorts,
  { metrics, mayContinue, heartbeat }: SliceControl,
): Promise<readonly OrderDelivery[]> {
  const alone = deliveries.flatMap(({ key, signals: [first = [], ...others] }) =>
    first.length === 1 && others.length === 0 && !held.has(orderWorkflowId(key)) ? first : [],
  );
  const kinds = [
    [ports.acknowledge, alone.filter(({ execution }) => execution.type === 'NEW')],
    [ports.confirmCancels, alone.filter(({ execution }) => confirmsPlainCancel(execution))],
    [ports.confirmMoves, alone.filter(({ execution }) => execution.type === 'REPLACED')],
  ] as const;
  for (const [book, reports] of kinds) {
    if (reports.length === 0 || !mayContinue()) continue;
    const applied = await book(reports);
    for (const { offset, execution } of reports.filter((each) => applied.has(each))) {
      done.add(offset);
      metrics.executionsApplied.inc({ source: execution.source, type: execution.type });
    }
    if (applied.size > 0) metrics.fillBridgeMessages.inc({ verdict: 'applied' }, applied.size);
    await heartbeat();
  }
  return deliveries.filter(({ signals: [first = []] }) => !first.some(({ offset }) => done.has(offset)));
}

async function deliverAll(
  slice: Slice,
  deliveries: readonly OrderDelivery[],
  ports: ExecutionPorts,
  control: SliceControl,
): Promise<void> {
  const { held } = slice;
  const fatalErrors: unknown[] = [];
  const deliver = async (delivery: OrderDelivery): Promise<void> => {
    const order = orderWorkflowId(delivery.key);
    if (fatalErrors.length > 0 || held.has(order) || held.size >= control.maxHeldOrders) return;
    try {
      const isSlow = await deliverOrder(slice, delivery, ports, control);
      if (isSlow) held.set(order, { server: 'temporal' });
    } catch (error) {
      const server = ports.unavailableServer(error);
      if (server === undefined) fatalErrors.push(error);
      else held.set(order, { server, error });
    }
  };
  await Promise.all(deliveries.map((delivery) => control.limiter(() => deliver(delivery))));
  // Thrown only after all deliveries have ended, because the partition may be reassigned after an error.
  for (const error of fatalErrors) throw error;
}

/**
 * Sends the signals of one order strictly one after the other, so a later one can't overtake one that failed.
 * @returns true if the order was too slow and its remaining signals must wait.
 */
async function deliverOrder(
  slice: Slice,
  { key, signals }: OrderDelivery,
  ports: ExecutionPorts,
  control: SliceControl,
): Promise<boolean> {
  const { metrics } = control;
  const slowAt = performance.now() + control.slowOrderMs;
  for (const signal of signals) {
    if (!control.mayContinue()) return false;
    if (performance.now() > slowAt) return true;
    const batch = { key, executions: signal.map(({ execution }) => execution) };
    const target = await step(orderWorkflowId(key), 'deliver reports', () => ports.deliver(batch));
    metrics.fillBridgeSignals.inc({ target });
    for (const { offset } of signal) slice.done.add(offset);
    metrics.fillBridgeMessages.inc({ verdict: 'delivered' }, signal.length);
    await control.heartbeat();
  }
  return false;
}
