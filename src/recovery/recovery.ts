import { setTimeout as pause } from 'node:timers/promises';
import { publishedEvent } from '../contracts/published';
import { recordAction, type Author } from '../db/audit-log';
import { KEY_CACHE_TTL_MS } from '../db/operators/api-keys';
import {
  beginRecovery,
  findPublicationState,
  recordChecked,
  findRecoveryStart,
  listEndedOrders,
  type DatedOrder,
} from '../db/books';
import {
  findRecovery,
  recordRecovery,
  recordRecoveryEnd,
  recordRecoveryProgress,
} from '../db/recovery/recovery-runs';
import { listOpenOrders, type OpenOrder } from '../db/orders/open-orders';
import { requestStatus } from '../db/orders/planned-commands';
import { endRecovery, listOlderEndedOrders } from '../db/recovery/forgotten-events';
import { closeGaps } from '../db/recovery/read-offsets';
import type { OrderKey } from '../domain/order';
import { withAdmin } from '../kafka/connections';
import { countMessages, readLast } from '../kafka/topic-reader';
import { forEachLimited } from '../platform/limiter';
import { BOOKS_CHECK_INTERVAL_MS } from './books-guard';
import { checkResult, restoreSequence } from './final-books';
import { findMissingTrades } from './forgotten-events';
import { restoreOrders } from './forgotten-orders';
import { restoreActions } from './lost-actions';
import { restoreExecutions, restoreParked } from './lost-executions';
import { cancelOpenTwaps } from './lost-groups';
import { acceptMovements, restoreMovements } from './lost-movements';
import { pursueRequests, restoreAnswers } from './lost-requests';
import {
  countAloud,
  PARALLEL,
  readPages,
  tryStep,
  type Recovery,
  type RecoveryParts,
} from './recovery-parts';
import { nameGaps } from './unread-messages';

export interface RecoveryOptions {
  /** Only says what would be done. */
  readonly isDryRun?: boolean;
  /** Ends the recovery even if steps fail. */
  readonly endedBy?: Author | undefined;
}

/**
 * Makes PostgreSQL, Temporal and Kafka agree again after one of them was restored from a backup or has lost everything. Nothing is
 * sent to a venue but questions, and pending requests again. Safe to repeat, also after an interruption; new orders wait until it is done.
 * @returns what is left for a person, besides the lost actions
 */
export async function recover(
  parts: RecoveryParts,
  { isDryRun = false, endedBy }: RecoveryOptions = {},
): Promise<readonly string[]> {
  const since = isDryRun ? await findRecoveryStart(parts.pool) : await beginRecovery(parts.pool);
  const { database } = await findPublicationState(parts.pool);
  const log = isDryRun ? undefined : await RecoveryLog.begin(parts);
  const recovery: Recovery = {
    ...parts,
    say: log?.say ?? parts.say,
    since,
    isDryRun,
    skipsFailures: endedBy !== undefined,
    gaps: [],
  };
  recovery.say(`reading what has happened since ${since}`);
  // First, because a revoked key works until then.
  const ofActions = await restoreActions(recovery);
  const keysForgottenAtMs = performance.now() + KEY_CACHE_TTL_MS;
  const left = [
    ...ofActions,
    ...(await tryStep(recovery, 'restoring orders', restoreOrders)),
    ...(await tryStep(recovery, 'applying answers', restoreAnswers)),
    ...(await restoreExecutions(recovery)),
    ...(await tryStep(recovery, 'applying parked executions', restoreParked)),
    ...(await tryStep(recovery, 'restoring the sequence of executions', restoreSequence)),
    ...(await tryStep(recovery, 'booking movements', restoreMovements)),
    ...(await tryStep(recovery, 'asking the venues', lookAfterOrders)),
    ...(await listUnread(recovery)),
    ...(await tryStep(recovery, 'checking the result', checkResult)),
  ];
  left.unshift(...recovery.gaps);
  if (log === undefined) return left;
  if (endedBy === undefined) {
    refuseGaps(recovery);
  } else {
    left.push(...(await cancelOpenTwaps(recovery)));
    await recordAction(parts.pool, {
      ...endedBy,
      action: 'end recovery',
      subject: 'PostgreSQL',
      after: { left },
    });
  }
  await pause(Math.max(0, keysForgottenAtMs - performance.now()));
  // In this order, because what is left must not be lost if the process ends in between.
  await log.end(left);
  await acceptMovements(recovery);
  await closeGaps(parts.pool);
  await finish(recovery, database);
  return left;
}

/** A published trade that is not back is a gap if retention has deleted unread messages. Otherwise an operator may have adopted it. */
async function listUnread(recovery: Recovery): Promise<string[]> {
  const deleted = await nameGaps(recovery);
  const trades = await findMissingTrades(recovery);
  if (deleted.length === 0) return trades;
  recovery.gaps.push(...trades);
  return deleted;
}

function refuseGaps({ gaps }: Recovery): void {
  if (gaps.length === 0) return;
  throw new Error(
    [
      'the books are incomplete, because retention has deleted messages since the backup:',
      ...gaps.map((gap) => `- ${gap}`),
      'New orders wait. Halt the accounts that you doubt, and then open trading: tekil recover --end --reason TEXT',
    ].join('\n'),
  );
}

/** Starts the workflows that open orders lack, and asks the venues about every order that may have changed. */
async function lookAfterOrders(recovery: Recovery): Promise<string[]> {
  const { pool, workflows, since, isDryRun } = recovery;
  const open = countAloud(recovery, 'open orders');
  const started = countAloud(recovery, 'workflows started');
  const asked = countAloud(recovery, 'other questions to venues');
  const left: string[] = [];
  const ask = async (key: OrderKey): Promise<void> => {
    await requestStatus(pool, key);
    asked.add(1);
  };
  for await (const page of readPages<OpenOrder>((range) => listOpenOrders(pool, {}, range))) {
    open.add(page.length);
    if (isDryRun) continue;
    await forEachLimited(page, PARALLEL, async (key) => {
      left.push(...(await pursueRequests(recovery, key)));
      // A workflow that has just started asks the venue by itself.
      if ((await workflows.resume(key, [], 'recovery')) === 'started') started.add(1);
      else await ask(key);
    });
  }
  open.end();
  if (isDryRun) return [];
  started.end();
  for await (const page of readPages<DatedOrder>((range) => listEndedOrders(pool, since, range))) {
    await forEachLimited(page, PARALLEL, ask);
  }
  for await (const page of readPages<OrderKey>((range) => listOlderEndedOrders(pool, since, range))) {
    await forEachLimited(page, PARALLEL, ask);
  }
  asked.end();
  return left;
}

async function finish({ pool, kafka, topics }: Recovery, database: string): Promise<void> {
  const messages = await withAdmin(kafka, (admin) => countMessages(admin, topics.orderEvents));
  const numbers = (await readLast(kafka, topics.orderEvents, publishedEvent)).map(({ number }) => number);
  await recordChecked(pool, database);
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
    const { latest } = await findRecovery(parts.pool);
    const log = new RecoveryLog(parts, await recordRecovery(parts.pool));
    // What an interrupted run has put in force again is not said a second time.
    if (latest?.endedAt === null) for (const line of latest.progress) log.#keep(line);
    return log;
  }

  readonly say = (line: string): void => {
    const { pool, say } = this.#parts;
    say(line);
    this.#keep(line);
    // A recovery doesn't fail because somebody can't watch it.
    this.#stored = this.#stored
      .then(() => recordRecoveryProgress(pool, this.#id, [...this.#lines.values()]))
      .catch(() => undefined);
  };

  #keep(line: string): void {
    this.#lines.set(line.split(':', 1)[0] ?? '', line);
  }

  /** @param left what is left for a person */
  async end(left: readonly string[]): Promise<void> {
    await this.#stored;
    await recordRecoveryEnd(this.#parts.pool, this.#id, left);
  }
}
