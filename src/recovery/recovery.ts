import { setTimeout as pause } from 'node:timers/promises';
import type { KafkaMessage } from 'kafkajs';
import type { LogEntryBody } from '../contracts/audit-log';
import { findAlreadyHandled } from '../db/executions/dedup';
import { quarantineMalformed } from '../db/executions/malformed-messages';
import {
  beginRecovery,
  endRecovery,
  findRecoveryStart,
  listActionsSince,
  listEndedOrders,
  type DatedOrder,
} from '../db/operators/recovery';
import { recordRecovery, recordRecoveryEnd, recordRecoveryProgress } from '../db/operators/recovery-runs';
import { listOpenOrders } from '../db/orders/open-orders';
import { findOrder } from '../db/orders/orders';
import { orderRequestOf } from '../db/orders/resumable-orders';
import type { OrderKey } from '../domain/order';
import { groupByOrder, quarantineRowOf, type ConsumedExecution } from '../kafka/consumed-executions';
import { parseExecution } from '../kafka/parse-execution';
import { countMessages, readSince, withAdmin } from '../kafka/topic-reader';
import { forEachLimited } from '../platform/limiter';
import { pollUntil } from '../platform/repeat';
import { BOOKS_CHECK_INTERVAL_MS, readLastEvents } from './books-guard';
import { restoreOrders } from './forgotten-orders';
import { countAloud, PARALLEL, readPages, type Recovery, type RecoveryParts } from './recovery-parts';

/** How long the workflows may take to apply up to 500 executions. */
const APPLY_LIMITS = { timeoutMs: 60_000, intervalMs: 200 } as const;

/**
 * Makes PostgreSQL, Temporal and Kafka agree again after one of them was restored from a backup or has lost everything. Nothing is
 * sent to a venue but questions. Safe to repeat, also after an interruption; new orders wait until it is done.
 * @param isDryRun only says what would be done
 * @returns what is left for a person
 */
export async function recover(parts: RecoveryParts, isDryRun: boolean): Promise<readonly string[]> {
  const since = isDryRun ? await findRecoveryStart(parts.pool) : await beginRecovery(parts.pool);
  const log = isDryRun ? undefined : await RecoveryLog.begin(parts);
  const recovery = { ...parts, say: log?.say ?? parts.say, since, isDryRun };
  recovery.say(`reading what has happened since ${since}`);
  const left = [...(await restoreOrders(recovery)), ...(await applyExecutions(recovery))];
  await lookAfterOrders(recovery);
  left.push(...(await findForgottenActions(recovery)));
  // In this order, because what is left must not be lost if the process ends in between.
  await log?.end(left);
  if (!isDryRun) await finish(recovery);
  return left;
}

async function applyExecutions(recovery: Recovery): Promise<string[]> {
  const { pool, kafka, executionTopics, delivery, since, isDryRun } = recovery;
  const counter = countAloud(recovery, isDryRun ? 'executions that were not applied' : 'executions applied');
  const left = new Set<string>();
  for (const topic of executionTopics) {
    await readSince(kafka, topic, since, async (messages, partition) => {
      const missing = await findUnapplied(recovery, messages);
      if (!isDryRun) {
        await restoreQuarantine(recovery, { topic, partition }, messages);
        await forEachLimited(groupByOrder(missing), PARALLEL, async ({ key, signals }) => {
          for (const signal of signals) {
            await delivery.deliver({ key, executions: signal.map(({ execution }) => execution) });
          }
        });
        const isApplied = async (): Promise<true | undefined> =>
          (await findAlreadyHandled(pool, missing)).size === missing.length ? true : undefined;
        // Whatever holds up one batch also holds up the next one.
        if (left.size === 0 && (await pollUntil(isApplied, APPLY_LIMITS)) === undefined) {
          left.add('some executions are still being applied: see if order-worker runs and has errors');
        }
      }
      counter.add(missing.length);
    });
  }
  counter.end();
  return [...left];
}

/** A report that was set aside may be a trade, and fill-bridge doesn't read it again. */
async function restoreQuarantine(
  { pool }: Recovery,
  origin: { readonly topic: string; readonly partition: number },
  messages: readonly KafkaMessage[],
): Promise<void> {
  const malformed = messages.flatMap((message) => {
    const parsed = parseExecution(message);
    return parsed.kind === 'malformed' ? [quarantineRowOf({ ...origin, message, parsed })] : [];
  });
  await quarantineMalformed(pool, malformed);
}

async function findUnapplied(
  { pool }: Recovery,
  messages: readonly KafkaMessage[],
): Promise<ConsumedExecution[]> {
  const valid = messages.flatMap((message) => {
    const parsed = parseExecution(message);
    return parsed.kind === 'execution' ? [{ ...parsed, offset: message.offset }] : [];
  });
  const handled = await findAlreadyHandled(pool, valid);
  return valid.filter((each) => !handled.has(each));
}

/** Starts the workflows that open orders lack, and asks the venues about every order that may have changed. */
async function lookAfterOrders(recovery: Recovery): Promise<void> {
  const { pool, workflows, askVenue, since, isDryRun } = recovery;
  const open = countAloud(recovery, 'open orders');
  const started = countAloud(recovery, 'workflows started');
  const asked = countAloud(recovery, 'other questions to venues');
  const ask = async (key: OrderKey): Promise<void> => {
    const order = await findOrder(pool, key);
    if (order !== undefined) await askVenue(orderRequestOf(order));
    asked.add(1);
  };
  for await (const page of readPages<OrderKey>((range) => listOpenOrders(pool, {}, range))) {
    open.add(page.length);
    if (isDryRun) continue;
    await forEachLimited(page, PARALLEL, async (key) => {
      // A workflow that has just started asks the venue by itself.
      if ((await workflows.resume(key)) === 'started') started.add(1);
      else await ask(key);
    });
  }
  open.end();
  if (isDryRun) return;
  started.end();
  for await (const page of readPages<DatedOrder>((range) => listEndedOrders(pool, since, range))) {
    await forEachLimited(page, PARALLEL, ask);
  }
  asked.end();
}

/** What operators did, as far as the database doesn't know it and nobody has done it again. */
async function findForgottenActions({ pool, kafka, topics, since }: Recovery): Promise<string[]> {
  const forgotten = new Map<string, LogEntryBody>();
  await readSince(kafka, topics.operatorActions, since, (messages) => {
    for (const { value } of messages) {
      const action = JSON.parse(String(value)) as LogEntryBody;
      const what = describeAction(action);
      if (!isLater(forgotten.get(what), action)) forgotten.set(what, action);
    }
    return Promise.resolve();
  });
  for await (const page of readPages<LogEntryBody>(({ after, limit }) =>
    listActionsSince(pool, after?.at ?? since, limit),
  )) {
    for (const action of page) {
      const what = describeAction(action);
      if (!isLater(forgotten.get(what), action)) forgotten.delete(what);
    }
  }
  return [...forgotten]
    .sort(([, one], [, other]) => (isLater(one, other) ? 1 : -1))
    .map(([what, { at, reason, by }]) => {
      const remarks = [at, by, reason].filter((text) => text !== '').join(', ');
      return `do this again, the database has forgotten it: ${what} (${remarks})`;
    });
}

function isLater(one: LogEntryBody | undefined, other: LogEntryBody): boolean {
  return one !== undefined && one.at > other.at;
}

/** What a trading rule says about its last change. The subject has the account and the symbol already. */
const ABOUT_CHANGE: ReadonlySet<string> = new Set([
  ...['accountId', 'symbol', 'reason', 'stateReason', 'changedAt', 'changedBy'],
]);

/** What somebody has to do to repeat an action. */
function describeAction({ action, subject }: LogEntryBody): string {
  if (action !== 'change trading rule') return `${action} ${subject}`;
  // Neither an account nor a symbol has a brace.
  const ruleAt = subject.indexOf('{');
  const members = Object.entries(JSON.parse(subject.slice(ruleAt)) as Record<string, unknown>)
    .filter(([name, value]) => !ABOUT_CHANGE.has(name) && String(value) !== '')
    .map(([name, value]) => `${name} ${String(value)}`);
  return `${action} ${subject.slice(0, ruleAt).trimEnd()}: ${members.join(', ')}`;
}

async function finish({ pool, kafka, topics }: Recovery): Promise<void> {
  const messages = await withAdmin(kafka, (admin) => countMessages(admin, topics.orderEvents));
  const numbers = (await readLastEvents(kafka, topics.orderEvents)).map(({ number }) => number);
  await endRecovery(pool, Math.max(0, ...numbers), messages);
  // The processes that take orders notice it.
  await pause(2 * BOOKS_CHECK_INTERVAL_MS);
}

type Output = Pick<RecoveryParts, 'pool' | 'say'>;

/** Stores what a recovery says, so that the console can show it. */
export class RecoveryLog {
  readonly #parts: Output;
  readonly #id: string;
  /** The latest line about each subject, which is the text before its colon. */
  readonly #lines = new Map<string, string>();
  #stored: Promise<void> = Promise.resolve();

  private constructor(parts: Output, id: string) {
    this.#parts = parts;
    this.#id = id;
  }

  static async begin(parts: Output): Promise<RecoveryLog> {
    return new RecoveryLog(parts, await recordRecovery(parts.pool));
  }

  readonly say = (line: string): void => {
    const { pool, say } = this.#parts;
    say(line);
    this.#lines.set(line.split(':', 1)[0] ?? '', line);
    // A recovery doesn't fail because somebody can't watch it.
    this.#stored = this.#stored
      .then(() => recordRecoveryProgress(pool, this.#id, [...this.#lines.values()]))
      .catch(() => undefined);
  };

  /** @param left what is left for a person */
  async end(left: readonly string[]): Promise<void> {
    await this.#stored;
    await recordRecoveryEnd(this.#parts.pool, this.#id, left);
  }
}
