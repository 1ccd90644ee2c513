import { setTimeout as sleep } from 'node:timers/promises';
import { settleWithin } from '../../platform/deadline';
import type { Logger } from '../../platform/logger';
import {
  NotSentError,
  orderStateOf,
  type IdentifiedCommand,
  type OrderHistory,
  type VenueAdapter,
} from '../kit';
import type { FixLine } from './fix-line';
import type { FixSettings } from './fix-settings';
import { askedIdOf } from './outgoing';

export interface FateParts {
  readonly kit: VenueAdapter;
  readonly line: FixLine;
  readonly settings: FixSettings;
  /** Sends a question to the venue. Its answer is a message like any other. */
  readonly transmit: (question: IdentifiedCommand) => Promise<void>;
  readonly logger: Logger;
}

interface Question {
  /** Its ClOrdID. */
  readonly id: string;
  readonly askedAtMs: number;
  /** True if it is about a replacement, and follows the answer that the order before it is cancelled. */
  readonly followsCancel: boolean;
  readonly isCheck?: boolean;
}

/** How long the venue may take for its answers after a logon, in addition to the time that the questions take. */
const ANSWER_TIMEOUT_MS = 30_000;
/** An order is checked again after this time, even if a question about it has no answer. */
const GIVE_UP_AFTER_MS = 60_000;
const RETRY_INTERVAL_MS = 500;
/** Maximum unanswered questions about one order whose times are kept. */
const MAX_OPEN_QUESTIONS = 10;
/** Maximum number of commands that are remembered as never asked about. */
const MAX_UNASKED = 10_000;
/** Time for the venue's ResendRequest after a logon. An order that crossed it would be covered by the gap fill. */
const RESEND_WAIT_MS = 1_000;
/** How far the clock that has stamped a command may be ahead of the engine's. */
const MAX_CLOCK_LEAD_MS = 10_000;

/** Finds out what became of orders whose reports may be lost: from the venue, or from what is known about the line. */
export class OrderFates {
  readonly #parts: FateParts;
  /** New orders that were sent and about which the venue has reported nothing yet. */
  readonly #unconfirmed = new Map<string, IdentifiedCommand>();
  /** The questions about each order that have no answer yet, the oldest first. */
  readonly #questions = new Map<string, readonly Question[]>();
  /** The ids of the latest commands that no question has named, the oldest first. */
  readonly #unasked = new Set<string>();
  /** Ends the wait for the answer about an order. */
  readonly #waiting = new Map<string, () => void>();
  #isRecovered = false;
  #hasChecked = false;

  constructor(parts: FateParts) {
    this.#parts = parts;
  }

  /** False from a logon until the venue has said what became of all orders whose reports may be lost. */
  get isRecovered(): boolean {
    return this.#isRecovered;
  }

  get hasChecked(): boolean {
    return this.#hasChecked;
  }

  /** The open questions that a message can answer, the oldest first. It may have waited for PostgreSQL while others were asked. */
  questionsBefore(orderId: string, receivedAtMs: number): readonly Question[] {
    return (this.#questions.get(orderId) ?? []).filter(({ askedAtMs }) => askedAtMs <= receivedAtMs);
  }

  /** False only if a command is certainly the one message with its id. So whatever is forgotten, no answer passes for a rejection. */
  mayBeAsked(id: string): boolean {
    return this.#parts.settings.statusRequests && !this.#unasked.has(id);
  }

  /** An order, a replacement or a cancel is on its way. */
  sending(command: IdentifiedCommand): void {
    if (command.command === 'NEW_ORDER') this.#unconfirmed.set(command.orderId, command);
    const [oldest = ''] = this.#unasked.add(command.id);
    if (this.#unasked.size > MAX_UNASKED) this.#unasked.delete(oldest);
  }

  /** The order certainly wasn't sent, or the venue has reported it. */
  settled(orderId: string): void {
    this.#unconfirmed.delete(orderId);
  }

  /** The venue has answered the question about an order. @param isFinal false if another question follows from the answer */
  answered(orderId: string, isFinal = true): void {
    this.#keepQuestions(orderId, (this.#questions.get(orderId) ?? []).slice(1));
    if (!isFinal) return;
    this.#waiting.get(orderId)?.();
    this.#waiting.delete(orderId);
  }

  /** A message has counted as the answer to a check. If the venue had ignored that, it was meant for the next question. */
  checked(orderId: string, receivedAtMs: number): void {
    this.answered(orderId, false);
    const [next] = this.questionsBefore(orderId, receivedAtMs);
    if (next !== undefined) void this.askAbout(next.id, next.followsCancel);
  }

  /** True if all recent questions without an answer are checks, and there is one. */
  get awaitsOnlyChecks(): boolean {
    const open = [...this.#questions.values()].flat().filter(isRecent);
    return open.length > 0 && open.every(({ isCheck }) => isCheck === true);
  }

  /** Nobody will answer any more. The answers that have arrived still need their questions. */
  async disconnected(): Promise<void> {
    this.#isRecovered = false;
    for (const release of this.#waiting.values()) release();
    this.#waiting.clear();
    const old = new Set([...this.#questions.values()].flat());
    await this.#parts.line.caughtUp();
    for (const [orderId, questions] of this.#questions)
      this.#keepQuestions(
        orderId,
        questions.filter((each) => !old.has(each)),
      );
  }

  /** Answers a question about an order, or passes it on to the venue. */
  async ask(question: IdentifiedCommand, followsCancel = false): Promise<void> {
    const { kit, line, settings } = this.#parts;
    // Only a logon shows that the engine's store is complete.
    line.requireUp();
    const { id, orderId } = question;
    const askedAtMs = Date.now();
    const history = await kit.historyOf(orderId);
    if (await this.#isUnsent(history)) {
      await kit.report([{ id, type: 'STATUS', orderStatus: 'UNKNOWN', neverReceived: true, askedAtMs }]);
      this.settled(orderId);
      this.answered(orderId);
    } else if (settings.statusRequests) {
      const asked = { id: askedIdOf(question, history), askedAtMs, followsCancel };
      if (question.isCheck === true) await this.#check(question, { ...asked, isCheck: true });
      else await this.#askVenue(question, asked);
    } else if (history.executions.length > 0) {
      await kit.report([{ id, type: 'STATUS', orderStatus: orderStateOf(history).status }]);
    } else if (history.commands[0]?.command !== 'NEW_ORDER') {
      await kit.report([{ id, type: 'STATUS', orderStatus: 'UNKNOWN', askedAtMs }]);
    }
    // Nothing is said about an order that was sent and not reported. Tekil calls a person if that lasts.
  }

  /** Finds out what became of an order, as soon as possible. @param id of the order, or of one of its replacements */
  async askAbout(id: string, followsCancel = false): Promise<void> {
    try {
      const [order] = (await this.#parts.kit.historyOf(id)).commands;
      if (order !== undefined)
        await this.ask({ ...questionAbout(order, ANSWER_TIMEOUT_MS), id }, followsCancel);
    } catch (error) {
      // It is asked again after the next logon.
      this.#parts.logger.warn({ err: error, id }, 'the venue could not be asked about an order');
    }
  }

  /** After a logon, asks about all open orders. New orders wait for the answers about those whose reports may be lost. */
  async recover(sessionStartMs: number, hasPaused: boolean, stopping: AbortSignal): Promise<void> {
    const { kit, line, settings, logger } = this.#parts;
    const { logons } = line.state;
    const isCurrent = (): boolean => line.state.isUp && line.state.logons === logons && !stopping.aborted;
    const isUrgent = (order: IdentifiedCommand): boolean =>
      settings.onDisconnect === 'cancels' || this.#isOfEarlierSession(order, sessionStartMs);
    if (settings.numbers === 'keep') await sleep(RESEND_WAIT_MS);
    await line.caughtUp();
    while (isCurrent()) {
      try {
        const open = await kit.openOrders();
        const urgent = open.filter(isUrgent);
        if (!settings.statusRequests) await this.#reportUnasked(urgent, sessionStartMs, hasPaused);
        await this.#awaitAnswers([...urgent, ...this.#unconfirmed.values()]);
        if (isCurrent()) this.#isRecovered = true;
        // A venue may also answer a ResendRequest with a gap fill. One question at a time leaves room for orders.
        for (const order of open.filter((each) => settings.statusRequests && !isUrgent(each)))
          if (isCurrent()) await this.askAbout(order.orderId);
        return;
      } catch (error) {
        logger.warn({ err: error }, 'the open orders could not be checked yet');
        await sleep(RETRY_INTERVAL_MS);
      }
    }
  }

  /** Has the kit ask about all open orders, because a message that was not received may have been about any of them. */
  async missed(cause: string): Promise<void> {
    const { kit } = this.#parts;
    const doubt = `trades may be missing: ${cause}`;
    await kit.report((await kit.openOrders()).map(({ id }) => ({ id, doubt })));
  }

  /** A question isn't repeated while its answer may be among the unread messages. More answers would only lengthen that backlog. */
  async #askVenue(command: IdentifiedCommand, question: Question): Promise<void> {
    const { line, transmit } = this.#parts;
    const open = this.#questions.get(command.orderId) ?? [];
    const same = open.filter(({ id, isCheck }) => id === question.id && isCheck !== true);
    if (same.some(({ askedAtMs }) => line.isBehind(askedAtMs))) return;
    this.#questions.set(command.orderId, [...open, question].slice(0, MAX_OPEN_QUESTIONS));
    this.#unasked.delete(question.id);
    await transmit(command);
  }

  /** Answers are matched by their sequence, so a check is always the first open question about its order. */
  async #check(command: IdentifiedCommand, check: Question): Promise<void> {
    const { orderId } = command;
    const open = (): readonly Question[] => this.#questions.get(orderId) ?? [];
    const isAwaited = open().some((each) => isRecent(each) || this.#parts.line.isBehind(each.askedAtMs));
    if (isAwaited || !this.#isRecovered)
      throw new NotSentError('an earlier status request has no answer yet');
    this.#hasChecked = true;
    this.#questions.delete(orderId);
    try {
      await this.#askVenue(command, check);
    } catch (error) {
      const others = open().filter((each) => each !== check);
      if (error instanceof NotSentError) this.#keepQuestions(orderId, others);
      throw error;
    }
  }

  #keepQuestions(orderId: string, questions: readonly Question[]): void {
    if (questions.length > 0) this.#questions.set(orderId, questions);
    else this.#questions.delete(orderId);
  }

  #isOfEarlierSession({ sentAt }: IdentifiedCommand, sessionStartMs: number): boolean {
    return this.#parts.settings.numbers === 'restart' || Date.parse(sentAt) < sessionStartMs;
  }

  /** Reports what the settings say about open orders at a venue that can't be asked. */
  async #reportUnasked(
    orders: readonly IdentifiedCommand[],
    sessionStartMs: number,
    hasPaused: boolean,
  ): Promise<void> {
    const { kit, settings } = this.#parts;
    const isScheduled = settings.numbers === 'keep' ? Object.keys(settings.schedule).length > 0 : hasPaused;
    const restartedAt = new Date(sessionStartMs).toISOString();
    const fault = `trades may be missing: the sequence numbers restarted at ${restartedAt}, and the venue takes no status requests`;
    const reason = 'the venue cancels open orders when the line is lost';
    for (const order of orders) {
      const { orderId: id } = order;
      if (!isScheduled && this.#isOfEarlierSession(order, sessionStartMs)) await kit.report([{ id, fault }]);
      if (settings.onDisconnect === 'cancels' && orderStateOf(await kit.historyOf(id)).status === 'LIVE')
        await kit.report([{ id, type: 'STATUS', orderStatus: 'CANCELLED', reason, isCheck: false }]);
    }
  }

  async #awaitAnswers(orders: readonly IdentifiedCommand[]): Promise<void> {
    const { kit, settings } = this.#parts;
    const silent = new Map(orders.map((order) => [order.orderId, order]));
    const limitMs = ANSWER_TIMEOUT_MS + (silent.size * 1_000) / settings.maxMessagesPerSecond;
    const answers = [...silent].map(([id, order]) =>
      this.#learn(order, limitMs).then(() => silent.delete(id)),
    );
    await settleWithin(Promise.all(answers), limitMs, () => []);
    const fault = 'trades may be missing: the venue has not answered the status request after a logon';
    if (silent.size > 0) await kit.report([...silent.keys()].map((id) => ({ id, fault })));
  }

  /** Resolves when it is clear what became of an order, or the venue can't say it. */
  async #learn(order: IdentifiedCommand, limitMs: number): Promise<void> {
    const answered = new Promise<void>((resolve) => {
      this.#waiting.set(order.orderId, resolve);
    });
    await this.ask(questionAbout(order, limitMs));
    if (this.#parts.settings.statusRequests) await answered;
    else this.answered(order.orderId);
  }

  /** True if the order has certainly never left: the engine stores each message before it sends it. */
  async #isUnsent({ commands: [first], executions }: OrderHistory): Promise<boolean> {
    // Another adapter may have sent an order of which this one knows only a cancel or a question.
    if (executions.length > 0 || first?.command !== 'NEW_ORDER') return false;
    return !(await this.#parts.line.mayHaveSent(first.id, Date.parse(first.sentAt) - MAX_CLOCK_LEAD_MS));
  }
}

function isRecent({ askedAtMs }: Question): boolean {
  return Date.now() - askedAtMs < GIVE_UP_AFTER_MS;
}

/** A question of the adapter itself. */
function questionAbout(order: IdentifiedCommand, limitMs: number): IdentifiedCommand {
  const sendBy = new Date(Date.now() + limitMs).toISOString();
  return { ...order, id: order.orderId, command: 'STATUS_REQUEST', sendBy };
}
