import { setTimeout as sleep } from 'node:timers/promises';
import type { Pool } from 'pg';
import type { CheckAnswer } from '../../contracts/order-check';
import { orderWorkflowId } from '../../domain/order';
import { createLimiter } from '../../platform/limiter';
import type { Logger } from '../../platform/logger';
import { repeat, type Repetition } from '../../platform/repeat';
import { recordWait } from '../../platform/tracing';
import type { Declarations } from './adapter-options';
import { answerOf } from './check-answers';
import type { CommandSender } from './command-sender';
import { ASK_AFTER_MS, pursueDisputes } from './disputes';
import { storedMovement } from './fees';
import { collisionNotice } from './id-collisions';
import {
  deleteReports,
  findByVenueOrderId,
  isRefusedContent,
  queueCheckAnswers,
  readDisputed,
  readOrders,
  readUnclaimed,
  restartDisputes,
  storeReports,
  type OrderChange,
  type OrderRecord,
  type Queue,
} from './journal';
import type { IdentifiedCommand } from './journal-commands';
import type { AnsweredCheck, OpenChecks } from './open-checks';
import { ReportBatch } from './report-batch';
import type { TrafficLog } from './traffic-log';
import { readReport, type StoredReport, type VenueMovement, type VenueReport } from './venue-report';

interface WriterParts {
  readonly pool: Pool;
  readonly declared: Declarations;
  readonly publisher: { readonly wake: (queue: Queue) => void };
  readonly sender: Pick<CommandSender, 'ask' | 'resend' | 'lastSentAtMs'>;
  readonly traffic?: Pick<TrafficLog, 'addRepeated'>;
  readonly checks?: Pick<OpenChecks, 'take'>;
}

/** A report, a position, both, or a movement. */
interface Entry {
  readonly report: VenueReport | undefined;
  readonly movement?: StoredReport;
  readonly receivedAt: string;
  /** The reports that were handed over with it, if a STATUS is among them. */
  readonly call?: readonly VenueReport[] | undefined;
  readonly position?: string | undefined;
  readonly onStored?: () => void;
  /** The check that the report answers. It is kept for another try. */
  check?: AnsweredCheck | undefined;
}

/** Larger batches would hold up the first report in them. */
const MAX_BATCH_REPORTS = 500;
const RETRY_INTERVAL_MS = 500;
/** Reports wait while this many orders are read. */
const MAX_DISPUTES = 100;
const DISPUTE_POLL_INTERVAL_MS = 1_000;

/**
 * Stores what the venue reports, in the sequence in which it was handed over. Reports that arrive while others are being
 * stored share the next transaction. No content can hold up later reports.
 */
export class ReportWriter {
  readonly #parts: WriterParts;
  readonly #logger: Logger;
  readonly #waiting: Entry[] = [];
  /** Orders are read, changed and written back, so only one piece of work runs at a time. */
  readonly #inTurn = createLimiter(1);
  readonly #disputes: Repetition;
  /** A dispute that waits isn't read again until it has this age, because all reports wait while it is read. */
  readonly #waitsMs = new Map<string, number>();
  #running: Promise<void> | undefined;
  #isStopping = false;
  /** Only such reports can wait for the venue's id of their order, and most venues have none. */
  #hasReportsWithoutId = false;

  constructor(parts: WriterParts, logger: Logger) {
    this.#parts = parts;
    this.#logger = logger;
    this.#disputes = repeat(async () => {
      await this.#inTurn(() => this.#pursueDisputes()).catch((error: unknown) => {
        logger.debug({ err: error }, 'the totals of the venue could not be checked yet');
      });
    }, DISPUTE_POLL_INTERVAL_MS);
  }

  /** Resolves when the reports are stored. While PostgreSQL is down, it waits. */
  write(reports: readonly VenueReport[], position?: string): Promise<void> {
    return new Promise((onStored) => {
      const receivedAt = new Date().toISOString();
      const unread = this.#parts.declared.reportsFees ? {} : { fees: undefined, orderFees: undefined };
      // An adapter in JavaScript may pass on something that isn't a list, such as the venue's error message.
      const readable = [reports].flat().map((report) => ({ ...readReport(report), ...unread }));
      this.#hasReportsWithoutId ||= readable.some(({ id }) => id === '');
      const call = readable.some(({ type }) => type === 'STATUS') ? readable : undefined;
      for (const report of readable.slice(0, -1)) this.#waiting.push({ report, receivedAt, call });
      this.#waiting.push({ report: readable.at(-1), receivedAt, call, position, onStored });
      this.#running ??= this.#run();
    });
  }

  /** Resolves when the kit's own answer to a check is queued. */
  writeCheckAnswer(report: VenueReport, attempt: number): Promise<void> {
    this.#waiting.push({ report, receivedAt: new Date().toISOString(), check: { attempt } });
    return this.write([]);
  }

  /** Resolves when the movements are stored. While PostgreSQL is down, it waits. */
  writeMovements(movements: readonly VenueMovement[]): Promise<void> {
    const origin = { source: this.#parts.declared.source, receivedAt: new Date().toISOString() };
    for (const movement of [movements].flat())
      this.#waiting.push({
        report: undefined,
        movement: storedMovement(movement, origin),
        receivedAt: origin.receivedAt,
      });
    return this.write([]);
  }

  /** Sets commands aside for an operator, each with the id that it can't have. */
  writeCollisions(collisions: ReadonlyMap<IdentifiedCommand, string>): Promise<void> {
    const { source } = this.#parts.declared;
    const notices = Array.from(collisions, ([command, id]) => collisionNotice(command, id, source));
    return this.#inTurn(() => this.#save(notices, []));
  }

  /** Processes the reports that arrived before the journal knew these orders, as happens after a restore from a backup. */
  claim(orderIds: readonly string[]): Promise<void> {
    return this.#inTurn(() => this.#claim(orderIds));
  }

  /** Waits for the reports that are being stored. Those that wait for PostgreSQL are given up. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    await this.#disputes.stop();
    await this.#running;
  }

  async #run(): Promise<void> {
    // The reports that arrive in this turn of the event loop are stored together.
    await Promise.resolve();
    while (this.#waiting.length > 0) {
      const entries = this.#waiting.splice(0, MAX_BATCH_REPORTS);
      while (!(await this.#tryToStore(entries))) {
        if (this.#isStopping) return;
        await sleep(RETRY_INTERVAL_MS);
      }
      for (const { onStored } of entries) onStored?.();
    }
    // Here and not in a later callback, or the next reports would wait for a run that has ended.
    this.#running = undefined;
  }

  async #tryToStore(entries: readonly Entry[]): Promise<boolean> {
    try {
      await this.#inTurn(() => this.#storeOrSetAside(entries));
      return true;
    } catch (error) {
      this.#logger.warn({ err: error }, 'reports of the venue could not be stored yet');
      return false;
    }
  }

  /** Finds an entry that PostgreSQL refuses, for example because of the database's encoding, and sets it aside in ASCII. */
  async #storeOrSetAside(entries: readonly Entry[]): Promise<void> {
    try {
      await this.#store(entries);
      if (this.#hasReportsWithoutId)
        await this.#claim(entries.flatMap(({ report }) => report?.venueOrderId ?? []));
    } catch (error) {
      if (!isRefusedContent(error)) throw error;
      for (const entry of entries) {
        const { report, position, receivedAt } = entry;
        if (entries.length > 1) await this.#storeOrSetAside([entry]);
        else if (report !== undefined && position !== undefined) {
          await this.#storeOrSetAside([
            { report, receivedAt, check: entry.check },
            { report: undefined, receivedAt, position },
          ]);
        } else await this.#store([{ report: refusedReport(entry, error), receivedAt }]);
      }
    }
  }

  async #store(entries: readonly Entry[]): Promise<void> {
    const { pool, declared, sender, publisher } = this.#parts;
    const answers: CheckAnswer[] = [];
    const orders = new Map<string, OrderRecord>();
    const load = async (ids: readonly string[]): Promise<void> => {
      for (const order of await readOrders(pool, ids))
        for (const id of [order.orderId, ...order.commands.map((command) => command.id)])
          orders.set(id, order);
    };
    await load(entries.flatMap(({ report }) => report?.id ?? []));
    const newBatch = (): ReportBatch => new ReportBatch(declared, (id) => sender.lastSentAtMs(id));
    let batch = newBatch();
    batch.reports.push(...entries.flatMap(({ movement }) => movement ?? []));
    for (const entry of entries) {
      const { report, receivedAt } = entry;
      if (report === undefined) continue;
      let { id } = report;
      if (!orders.has(id) && report.venueOrderId !== undefined) {
        // The venue's id may be known only from a report of this batch.
        await this.#commit(batch);
        recordStoring(batch, entries);
        batch = newBatch();
        id = (await findByVenueOrderId(pool, report.venueOrderId, id !== '')) ?? id;
        if (!orders.has(id)) await load([id]);
      }
      const answer = this.#readCheckAnswer(entry, orders.get(id), batch);
      if (answer === undefined) batch.add(report, orders.get(id), receivedAt, entry.call);
      else answers.push(...answer);
    }
    await this.#commit(batch, entries.findLast(({ position }) => position !== undefined)?.position);
    recordStoring(batch, entries);
    if (answers.length === 0) return;
    await queueCheckAnswers(pool, answers);
    publisher.wake('executions');
  }

  /** Returns undefined unless the entry answers a check, and an empty list if that answer can't be used. */
  #readCheckAnswer(
    entry: Entry,
    order: OrderRecord | undefined,
    batch: ReportBatch,
  ): CheckAnswer[] | undefined {
    const { report, receivedAt } = entry;
    if (report === undefined || order === undefined) return undefined;
    entry.check ??= this.#parts.checks?.take(report, order, Date.parse(receivedAt));
    if (entry.check === undefined) return undefined;
    const { attempt } = entry.check;
    const answer = attempt === undefined ? undefined : answerOf(report, order, attempt, this.#parts.declared);
    if (answer === undefined)
      this.#logger.warn({ report }, 'the answer to a check is outdated, unreadable or about another order');
    else batch.addCheckAnswer(report, order);
    return answer === undefined ? [] : [answer];
  }

  async #commit({ reports, changes, resends, repeated }: ReportBatch, position?: string): Promise<void> {
    if (reports.length > 0 || position !== undefined) await this.#save(reports, changes, position);
    for (const report of repeated) this.#parts.traffic?.addRepeated(report);
    for (const resend of resends) this.#parts.sender.resend(resend);
  }

  async #save(
    reports: readonly StoredReport[],
    changes: readonly OrderChange[],
    position?: string,
  ): Promise<void> {
    for (const { orderId } of changes) this.#waitsMs.delete(orderId);
    await storeReports(this.#parts.pool, reports, changes, position);
    this.#parts.publisher.wake('executions');
    if (reports.some(({ movement, event }) => movement !== undefined || event?.type === 'STATUS'))
      this.#parts.publisher.wake('movements');
    for (const { raw, type, ...facts } of reports.flatMap(({ notice }) => notice ?? []))
      this.#logger.error(facts, 'a report of the venue is set aside for a person');
  }

  /** @param ids that the journal has just learned: of orders, ours or the venue's */
  async #claim(ids: readonly string[]): Promise<void> {
    if (ids.length === 0) return;
    const { pool } = this.#parts;
    for (const { number, report: stored } of await readUnclaimed(pool, ids)) {
      const report = readReport(stored);
      const id =
        report.id === '' ? await findByVenueOrderId(pool, report.venueOrderId ?? '', false) : report.id;
      if (id === undefined || (await readOrders(pool, [id])).length === 0) continue;
      await this.#store([
        { report: { ...report, id, askedAtMs: report.askedAtMs ?? 0 }, receivedAt: new Date().toISOString() },
      ]);
      await deleteReports(pool, [number]);
    }
  }

  async #pursueDisputes(): Promise<void> {
    const { pool, declared, sender } = this.#parts;
    const agesMs = await readDisputed(pool, ASK_AFTER_MS, MAX_DISPUTES, this.#waitsMs);
    if (agesMs.size === 0) return;
    const orders = await readOrders(pool, [...agesMs.keys()]);
    const { reports, changes, questions, waitsMs } = pursueDisputes(orders, agesMs, declared);
    for (const [id, waitMs] of waitsMs) this.#waitsMs.set(id, waitMs);
    if (questions.length > 0)
      await restartDisputes(
        pool,
        questions.map(({ orderId }) => orderId),
      );
    if (reports.length + changes.length > 0) await this.#save(reports, changes);
    for (const question of questions) sender.ask(question);
  }
}

function refusedReport({ report, movement, position }: Entry, { message }: Error): VenueReport {
  return {
    id: inAscii(report?.id ?? ''),
    fault: inAscii(`the journal cannot store it: ${message}`),
    raw: inAscii(JSON.stringify(report ?? movement ?? { position })),
  };
}

function inAscii(text: string): string {
  return text.replaceAll(/[^ -~]/g, '?');
}

/** Records the step afterwards, because only the journal knows a report's order. It begins with the oldest report of the transaction. */
function recordStoring({ reports }: ReportBatch, [oldest]: readonly Entry[]): void {
  const endMs = Date.now();
  const startMs = Math.min(Date.parse(oldest?.receivedAt ?? ''), endMs);
  const orders = reports.flatMap(({ event }) => (event === undefined ? [] : orderWorkflowId(event)));
  for (const order of new Set(orders)) recordWait(order, 'store reports', { startMs, endMs });
}
