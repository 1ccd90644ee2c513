import { setTimeout as sleep } from 'node:timers/promises';
import type { VenueInstrument } from '../../contracts/instrument-names';
import { TIMES_IN_FORCE } from '../../domain/order';
import { VENUE_ORDER_TYPES } from '../../domain/venue-command';
import { coalesced } from '../../platform/limiter';
import type { Logger } from '../../platform/logger';
import {
  NotSentError,
  openReplacements,
  orderStateOf,
  startVenueAdapter,
  type Backlog,
  type IdentifiedCommand,
  type NamedOrder,
  type OrderHistory,
  type RecordingKit,
  type StartedAdapter,
  type VenueAdapterOptions,
} from '../kit';
import { translateWithChecks, type CheckContext, type CheckedTranslation } from './check-answer';
import { FixLine, type LineEvents, type LineOptions } from './fix-line';
import { isoTime, type FixMessage } from '../../fix/fix-message';
import { REJECTIONS, type Translation } from './incoming';
import { Lanes, type LaneWork } from './lanes';
import { OrderFates } from './order-fates';
import { messageOf, UnsupportedCommandError } from './outgoing';
import { venueOrderIdOf } from './report-fields';
import { isSuperseded } from './resends';
import type { FixSettings } from './fix-settings';
import { dayId, nameOf } from './trades';
import { priorityOf } from './turns';

/** The options of the kit that follow from the settings. */
type Declared =
  | 'ids'
  | 'orderTypes'
  | 'timesInForce'
  | 'remembersEndedOrders'
  | 'refusesRepeatedIds'
  | 'takesStatusRequests'
  | 'reportsFees';

export interface FixAdapterOptions extends Omit<VenueAdapterOptions, 'send' | Declared>, LineOptions {
  /** From `openEngineDatabase`. Default: `databaseUrl`. */
  readonly engineDatabaseUrl?: string;
  readonly logger: Logger;
  /** Called if the venue states another filled quantity than it has reported in trades. */
  readonly onDifferingTotal?: () => void;
}

/** ExecutionReport, OrderCancelReject, Reject, BusinessMessageReject and TradeCaptureReport. */
const ABOUT_ORDERS: ReadonlySet<string | undefined> = new Set(['8', '9', '3', 'j', 'AE']);
const SEQUENCE_RESET = '4';
const NOT_RECEIVED = 'the FIX line broke before the venue received it';
const UNUSED_ANSWER = 'the venue has refused a check of an open order, or repeated an old answer';
const NO_HISTORY: OrderHistory = { commands: [], executions: [] };
const RETRY_INTERVAL_MS = 500;

interface SymbolAtVenue {
  readonly symbol: string;
  readonly instrument?: VenueInstrument | null;
}

/** Starts an adapter for a venue that speaks FIX. Resolves when its journal is open; the line may come up later. */
export async function startFixAdapter(options: FixAdapterOptions): Promise<FixAdapter> {
  const { settings } = options;
  const session: { adapter?: FixAdapter } = {};
  const kit = await startVenueAdapter({
    ...options,
    ids: settings.orderIds,
    orderTypes: VENUE_ORDER_TYPES.filter((type) => type in settings.orderTypes),
    timesInForce: TIMES_IN_FORCE.filter((time) => time in settings.timesInForce),
    remembersEndedOrders: settings.remembersOrders,
    takesStatusRequests: settings.statusRequests,
    reportsFees: true,
    refusesRepeatedIds: settings.refusesRepeatedIds,
    send: (command) => {
      if (session.adapter === undefined) throw new NotSentError('the FIX session has not begun');
      return session.adapter.send(command);
    },
  });
  // Only now, because another process may still have had the journal, and with it the session.
  session.adapter = new FixAdapter(kit, options);
  return session.adapter;
}

/** Translates between the kit, which stores and publishes, and the FIX line. */
export class FixAdapter {
  readonly line: FixLine;
  readonly #options: FixAdapterOptions;
  readonly #kit: RecordingKit;
  readonly #settings: FixSettings;
  readonly #logger: Logger;
  readonly #fates: OrderFates;
  readonly #lanes = new Lanes();
  /** The engine reads ahead while this process is suspended. A standby may have stored those messages, and later ones, since. */
  readonly #requireLock = coalesced(() => this.checks.journal());
  readonly #stopping = new AbortController();

  constructor(kit: RecordingKit, options: FixAdapterOptions) {
    this.#options = options;
    this.#kit = kit;
    this.#settings = options.settings;
    this.#logger = options.logger;
    const store = { databaseUrl: options.engineDatabaseUrl ?? options.databaseUrl, schema: kit.schema };
    const events: LineEvents = {
      onUp: (sessionStartMs, hasPaused) => {
        void this.#fates.recover(sessionStartMs, hasPaused, this.#stopping.signal);
      },
      onDown: () => {
        void this.#fates.disconnected();
      },
      onMessage: (message) => this.#receive(message, Date.now()),
      onRefused: (reject) => {
        this.#untilStored(() => this.#handleRefused(reject)).catch(() => undefined);
      },
      onMissing: (message) => {
        // It only rejects when the adapter stops, and then the next one finds out.
        this.#untilStored(() => this.#handleMissing(message)).catch(() => undefined);
      },
    };
    this.line = new FixLine(options, store, events, options.logger);
    const transmit = (question: IdentifiedCommand) => this.#transmit(question);
    this.#fates = new OrderFates({ ...options, kit, line: this.line, transmit });
  }

  get checks(): StartedAdapter['checks'] {
    return this.#kit.checks;
  }

  /** What waits for Kafka, and what was set aside. */
  backlog(): Promise<Backlog> {
    return this.#kit.backlog();
  }

  movementWaitSeconds(): Promise<number> {
    return this.#kit.movementWaitSeconds();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.line.stop();
    await this.#kit.stop();
  }

  /** Sends a command to the venue. @throws {NotSentError} if it certainly wasn't sent */
  async send(command: IdentifiedCommand): Promise<void> {
    const { id, command: name } = command;
    if (name === 'STATUS_REQUEST') return this.#fates.ask(command);
    this.line.requireUp();
    if (name === 'NEW_ORDER' && !this.#fates.isRecovered)
      throw new NotSentError('the open orders are being checked');
    try {
      await this.#transmit(command);
    } catch (error) {
      if (!(error instanceof UnsupportedCommandError)) throw error;
      await this.#kit.report([{ id, type: REJECTIONS[name], reason: error.message }]);
    }
  }

  /** @throws {NotSentError | UnsupportedCommandError} */
  async #transmit(command: IdentifiedCommand): Promise<void> {
    const { orderId, sendBy } = command;
    const isNew = command.command === 'NEW_ORDER';
    const history = isNew ? NO_HISTORY : await this.#kit.historyOf(orderId);
    const now = new Date().toISOString();
    const named = [...history.commands, command].findLast(({ instrument }) => instrument !== undefined);
    const message = messageOf(command, history, this.#instrumentOf(named ?? command), this.#settings, now);
    if (command.command !== 'STATUS_REQUEST') this.#fates.sending(command);
    try {
      const sent = await this.line.send(message, sendBy, priorityOf(command), orderId);
      if (command.command !== 'STATUS_REQUEST') this.#kit.recordSent(command.id, sent.readable);
    } catch (error) {
      if (isNew && error instanceof NotSentError) this.#fates.settled(orderId);
      throw error;
    }
  }

  /** Repeats what PostgreSQL has refused. A message counts as received only when this resolves. */
  async #untilStored<T>(work: () => Promise<T>): Promise<T> {
    for (;;) {
      this.#stopping.signal.throwIfAborted();
      try {
        return await work();
      } catch (error) {
        this.#logger.warn({ err: error }, 'a message of the venue could not be stored yet');
        await this.#pause();
      }
    }
  }

  /** Stores a message after the earlier ones of its order. One without an id of ours may depend on any earlier message. */
  #receive(message: FixMessage, receivedAtMs: number): Promise<void> {
    const prepare = async (): Promise<LaneWork> => {
      const refused = await this.#findRefused(message, receivedAtMs);
      const [order] = await Promise.all([
        this.#kit.findOrder(this.#idsOf(message, refused)),
        this.#requireLock(),
      ]);
      const store = (): Promise<void> =>
        order === undefined
          ? this.#receiveUnnamed(message, refused, receivedAtMs)
          : this.#receiveAbout(order, message, refused, receivedAtMs);
      return { lane: order?.orderId, run: () => this.#untilStored(store) };
    };
    return this.#lanes.add(this.#untilStored(prepare));
  }

  #idsOf(message: FixMessage, refused: FixMessage | undefined): string[] {
    const tags = [Number(this.#settings.orderIdTag), 11, 41, 379];
    return [...tags.map((tag) => message.get(tag)), refused?.get(11)].filter((id) => id !== undefined);
  }

  async #receiveUnnamed(
    message: FixMessage,
    refused: FixMessage | undefined,
    receivedAtMs: number,
  ): Promise<void> {
    if (message.get(35) === SEQUENCE_RESET) return this.#handleReset(message);
    const raw = message.readable;
    const ids = this.#idsOf(message, refused);
    const venueOrderId = venueOrderIdOf(message);
    const order = await this.#kit.findOrder(ids, venueOrderId);
    if (order !== undefined) return this.#receiveAbout(order, message, refused, receivedAtMs);
    if (!ABOUT_ORDERS.has(message.get(35))) {
      this.#logger.info({ message: raw }, 'the venue has sent a message that is not about an order');
      return;
    }
    if (message.get(372) === 'H' && this.#fates.awaitsOnlyChecks) {
      this.#logger.warn({ message: raw }, UNUSED_ANSWER);
      return;
    }
    // Somebody else has sent the order, and the kit sets the message aside. Venues use the id of an ended order again.
    const ended = await this.#kit.findOrder([], venueOrderId);
    if (ended !== undefined && (await this.#isSuperseded(message, ended))) return;
    const doubt = `${nameOf(message)} has the OrderID of the order, but another ClOrdID`;
    await this.#kit.report([{ id: ids[0] ?? '', raw }, ...(ended ? [{ id: ended.id, doubt }] : [])]);
  }

  async #isSuperseded(message: FixMessage, { orderId }: NamedOrder): Promise<boolean> {
    return message.isRepeated && isSuperseded(message.readable, await this.#kit.messagesOf(orderId));
  }

  /** A rejection may name only the number of our message. If the numbers have restarted since, another message has it. */
  async #findRefused(message: FixMessage, receivedAtMs: number): Promise<FixMessage | undefined> {
    const number = message.get(45);
    const sent = number === undefined ? undefined : await this.line.sentMessage(number);
    return Date.parse(isoTime(sent?.get(52)) ?? '') > receivedAtMs ? undefined : sent;
  }

  /** A gap fill usually replaces heartbeats and logons, so it is no reason to call a person if the venue can't be asked. */
  async #handleReset(reset: FixMessage): Promise<void> {
    const isGapFill = reset.get(123) === 'Y';
    if (isGapFill && !this.#settings.statusRequests) return;
    this.#logger.info({ message: reset.readable }, 'the venue has skipped messages');
    const cause = `the venue has skipped to message ${String(reset.get(36))} at ${String(reset.get(52))}`;
    // Only open orders are asked about.
    const fault = `${cause}; a bust, correction or late trade of an ended order may be missing`;
    if (!isGapFill) await this.#kit.report([{ id: '', fault, raw: reset.readable }]);
    await this.#fates.missed(cause);
  }

  /** @param refused our message that the venue rejects with this one */
  async #receiveAbout(
    order: NamedOrder,
    message: FixMessage,
    refused: FixMessage | undefined,
    receivedAtMs: number,
  ): Promise<void> {
    const { id, orderId } = order;
    if (await this.#isSuperseded(message, order)) return;
    const questions = this.#fates.questionsBefore(orderId, receivedAtMs);
    const refusedType = refused?.get(35);
    const { id: askedId, askedAtMs = 0, isCheck } = { ...questions[0] };
    const translation = await this.#translate(message, order, {
      isAsked: refusedType === undefined ? this.#fates.mayBeAsked(id) : refusedType === 'H',
      askedId,
      askedAtMs,
      followsCancel: questions.some((question) => question.id === id && question.followsCancel),
      awaitsCheck: isCheck === true,
    });
    // A repeated answer is older than every question on this connection.
    if (translation.isCheck !== true)
      return this.#apply(message, order, translation, message.isRepeated ? 0 : askedAtMs);
    const [answer] = translation.reports;
    if (answer === undefined) this.#logger.warn({ message: message.readable }, UNUSED_ANSWER);
    else await this.#kit.report([{ ...answer, id: orderId, askedAtMs, isCheck: true }]);
    if (isCheck === true) this.#fates.checked(orderId, receivedAtMs);
  }

  async #apply(
    message: FixMessage,
    { id, orderId }: NamedOrder,
    translation: Translation,
    askedAtMs: number,
  ): Promise<void> {
    const { isAnswer, ask, isCancelled, differingTotal } = translation;
    const all = reportsOf(message, translation);
    await this.#kit.report(
      all.map((report) => ({ id, raw: message.readable, askedAtMs, isCheck: false, ...report })),
    );
    this.#fates.settled(orderId);
    if (isAnswer === true) this.#fates.answered(orderId, ask === undefined);
    if (differingTotal !== undefined) this.#options.onDifferingTotal?.();
    if (ask !== undefined) void this.#fates.askAbout(ask, isCancelled);
  }

  /** The venue has asked for a message again. It may have acted on it all the same, so an order is never repeated. */
  async #handleMissing(message: FixMessage): Promise<void> {
    const id = message.get(11) ?? '';
    const type = message.get(35);
    this.#logger.warn({ id, type }, 'the venue has asked for a message again');
    if (type === 'D' || type === 'H') return this.#fates.askAbout(id);
    const history = await this.#kit.historyOf(id);
    if (openReplacements(history).some((each) => each.id === id))
      return this.#kit.report([{ id, type: 'REPLACE_REJECTED', reason: NOT_RECEIVED }]);
    const cancel = history.commands.findLast(({ command }) => command === 'CANCEL');
    if (cancel?.id !== id || orderStateOf(history).status !== 'LIVE') return;
    await this.#transmit(cancel).catch((error: unknown) => {
      this.#logger.warn({ err: error, id }, 'a cancel could not be repeated; Tekil will send the next one');
    });
  }

  /** The engine has refused a message of the venue, which may have been a trade of any order. */
  async #handleRefused(reject: FixMessage): Promise<void> {
    const fault = `the FIX engine has refused message ${String(reject.get(45))} of the venue; the log has its content`;
    await this.#kit.report([{ id: '', fault, raw: reject.readable }]);
    await this.line.caughtUp();
    await this.#fates.missed(fault);
  }

  async #translate(
    message: FixMessage,
    order: NamedOrder,
    asked: Pick<CheckContext, 'isAsked' | 'askedId' | 'askedAtMs' | 'followsCancel' | 'awaitsCheck'>,
  ): Promise<CheckedTranslation> {
    const { id, orderId, command } = order;
    const history = await this.#kit.historyOf(orderId);
    const { name, unit = '1' } = this.#instrumentOf(order);
    try {
      const { filled: quantity, value } = orderStateOf(history);
      const known = { quantity, value };
      const context = { id, orderId, history, command, name, unit, known, ...asked };
      return translateWithChecks(message, { ...context, hasChecked: this.#fates.hasChecked }, this.#settings);
    } catch (error) {
      // Another try would fail in the same way, and hold up all later messages.
      return { reports: [], fault: `the message can't be translated: ${String(error)}` };
    }
  }

  /** What the settings say comes before the names that Tekil knows. */
  #instrumentOf({ symbol, instrument }: SymbolAtVenue): VenueInstrument {
    const { name = symbol, ...measures } = this.#settings.instruments[symbol] ?? instrument ?? {};
    return { name, ...measures };
  }

  #pause(): Promise<void> {
    return sleep(RETRY_INTERVAL_MS, undefined, { signal: this.#stopping.signal }).catch(() => undefined);
  }
}

/** A message that changes nothing is stored, too. */
function reportsOf(
  message: FixMessage,
  { reports, fault, doubt, isDoubtOfCancel, isAnswer }: Translation,
): Translation['reports'] {
  if ((fault ?? doubt) === undefined && reports.length > 0) return reports;
  // With an id, the kit sets aside only one copy of a report, and one of a day's equal answers.
  const executionId = dayId(message, isAnswer === true ? 'status' : message.get(17));
  return [...reports, { fault, doubt, isDoubtOfCancel, executionId }];
}
