import {
  newLedger,
  PATIENT_WINDOW_MS,
  planStep,
  withAcceptance,
  withCancelRequest,
  withGivenUp,
  withPublication,
  withRecordedCancel,
  withReplacement,
  type CommandLedger,
  type CommandStep,
} from '../../src/domain/command-ledger';
import { withExecutions, withRefusedCancel } from '../../src/domain/ledger-reports';
import { commandRules, type CommandRules } from '../../src/domain/command-rules';
import { decimal, ZERO } from '../../src/domain/decimal';
import {
  TOO_LATE,
  type Execution,
  type ExecutionType,
  type ReportedStatus,
} from '../../src/domain/execution';
import { isAcknowledged, isTerminal, type OrderRequest, type OrderStatus } from '../../src/domain/order';
import {
  advanceOrder,
  beginCancel,
  giveUpCommand,
  refusedCancelOf,
  type OrderProgress,
} from '../../src/domain/order-progress';
import { type CommandName } from '../../src/domain/venue-command';

/** Decides what happens next: returns a number from 0 to below `choices`. */
export type Chance = (choices: number) => number;

interface SentCommand {
  readonly command: CommandName;
  readonly attempt: number;
  readonly sendByMs: number;
}

type Report = [type: ExecutionType, details: Pick<Execution, 'attempt' | 'orderStatus' | 'reason'>];

/** What can happen to a published command: its acknowledgement is lost, with or without the command, or it is refused. */
const OUTCOMES = ['acknowledged', 'acknowledged', 'acknowledged', 'unconfirmed', 'lost', 'refused'] as const;
const SEND_BY_MS = 25_000;
const EXPIRES_MS = 100_000;
/** Longer than any command may wait. */
const OUTAGE_MS = 3_700_000;
const RULES = { sendWindowMs: 15_000, answerTimeoutMs: 30_000, receivedMs: 0 };
const REQUEST = { accountId: 'acme', clientOrderId: 'order-1', symbol: 'EURUSD', side: 'buy' } as const;

export type OrderKind = Pick<OrderRequest, 'type' | 'timeInForce'>;

const NEW_ORDER: OrderProgress = {
  status: 'PENDING_NEW',
  reports: {},
  quantity: decimal('10'),
  limitPrice: null,
  stopPrice: null,
  requestedQuantity: null,
  cumulativeQuantity: ZERO,
  cumulativeCost: ZERO,
  overfilled: false,
  attention: [],
  unansweredCancels: 0,
  venueOrderId: null,
  cancelAttempt: 0,
  isCancelPending: false,
  cancelRejections: 0,
  endReason: null,
};

/**
 * A simple model of everything around the ledger of one order: Kafka, a venue with its adapter, the database, and a
 * client. Each step checks what must never happen.
 */
export class LedgerModel {
  nowMs = 0;
  order = NEW_ORDER;
  /** The venue's own view; undefined until it knows the order. */
  venue: ReportedStatus | undefined;
  readonly log: string[] = [];
  ledger: CommandLedger;
  readonly #rules: CommandRules;
  readonly #chance: Chance;
  readonly #expires: boolean;
  /** When the task `expiries` cancels the order. */
  #cancelAtMs: number;
  /** True if the venue ends the order by itself. It only says so when it is asked. */
  readonly #endsAtVenue: boolean;
  /** The status that the workflow has last read. */
  #status: OrderStatus = 'PENDING_NEW';
  /** Commands on the topic that the venue adapter hasn't read. */
  readonly #topic: SentCommand[] = [];
  readonly #acted = new Set<string>();
  /** Reports of the venue that are still on their way. They overtake each other. */
  readonly #delayed: Execution[] = [];
  #reports = 0;
  /** What the workflow was told. Temporal tells it again after a reset. */
  readonly #signalled: Execution[] = [];
  #replacements = 0;
  #published: { readonly attempt: number; readonly answerByMs: number } | undefined;
  /** True as soon as a NEW_ORDER may be on the topic. */
  #mayBeOut = false;
  #isCalm = false;

  constructor({ type, timeInForce }: OrderKind, chance: Chance) {
    this.#chance = chance;
    this.#expires = timeInForce === 'day';
    this.#cancelAtMs = timeInForce === 'gtd' ? EXPIRES_MS : Infinity;
    this.#endsAtVenue = type === 'market' || ['day', 'ioc', 'fok'].includes(timeInForce);
    this.#rules = commandRules({ ...REQUEST, quantity: '10', type, timeInForce }, RULES);
    this.ledger = this.#newLedger();
  }

  get isOver(): boolean {
    return isTerminal(this.order.status);
  }

  /** One step of the workflow, or something that happens while it waits. Returns false if there is nothing to wait for. */
  next(): boolean {
    if (this.#cancelAtMs <= this.nowMs) {
      this.#cancelAtMs = Infinity;
      this.requestCancel();
    }
    const answerByMs = this.#answerByMs ?? Infinity;
    if (answerByMs <= this.nowMs) this.ledger = withCancelRequest(this.ledger, this.order.cancelAttempt);
    const { ledger, step } = planStep(this.ledger, this.#status, this.#rules, this.nowMs);
    this.ledger = ledger;
    this.log.push(`${this.nowMs} ${JSON.stringify(step)}`);
    if (step.do !== 'wait') this.#perform(step);
    else if (!this.#isCalm) this.#surprise(step.untilMs);
    else if (this.#delayed.length > 0) this.#deliverOne();
    else if (this.#topic.length > 0) this.#readCommand();
    else
      return this.#waitUntil(
        Math.min(step.untilMs ?? Infinity, this.#cancelAtMs, answerByMs > this.nowMs ? answerByMs : Infinity),
      );
    return true;
  }

  #waitUntil(untilMs: number): boolean {
    if (untilMs === Infinity) return false;
    this.nowMs = Math.max(this.nowMs, untilMs);
    return true;
  }

  /** From now on, Kafka works and the venue answers and honours everything. */
  calmDown(): void {
    this.#isCalm = true;
  }

  /** The venue ends the order, and its report is lost. */
  endSilently(): void {
    this.venue = 'EXPIRED';
  }

  /** After an outage, the adapter is back before the workflow, and finds a command that is too late. */
  readLate(): void {
    this.nowMs += OUTAGE_MS;
    this.#readCommand();
  }

  /** The database records the cancel. That of an acknowledged order is published without the workflow. */
  requestCancel(): void {
    const { cancelAttempt, isCancelPending, status } = this.order;
    if (!isCancelPending) this.order = beginCancel(this.order, cancelAttempt + 1);
    const { cancelAttempt: attempt } = this.order;
    if (!isAcknowledged(status)) this.ledger = withCancelRequest(this.ledger, attempt);
    else if (this.#published?.attempt !== attempt) {
      this.#topic.push({ command: 'CANCEL', attempt, sendByMs: this.nowMs + PATIENT_WINDOW_MS });
      this.#published = { attempt, answerByMs: this.nowMs + RULES.answerTimeoutMs };
    }
  }

  /** The deadline of the pending cancel, if it was published without the workflow. */
  get #answerByMs(): number | undefined {
    const { cancelAttempt, isCancelPending } = this.order;
    return isCancelPending && this.#published?.attempt === cancelAttempt
      ? this.#published.answerByMs
      : undefined;
  }

  #newLedger(): CommandLedger {
    return newLedger({ sendByMs: SEND_BY_MS, ...(this.#expires ? { expiresMs: EXPIRES_MS } : {}) });
  }

  #surprise(untilMs: number | undefined): void {
    const surprises: readonly (() => void)[] = [
      () => (this.nowMs = Math.max(this.nowMs, untilMs ?? this.nowMs + 1_000)),
      () => (this.nowMs += this.#chance(20_000)),
      () => {
        this.requestCancel();
      },
      () => {
        this.#requestReplacement();
      },
      // Continue as new: the ledger crosses a JSON payload.
      () => (this.ledger = JSON.parse(JSON.stringify(this.ledger)) as CommandLedger),
      () => {
        this.#reset();
      },
      () => {
        this.#rejectLate();
      },
      () => {
        if (this.#chance(3) === 0) this.readLate();
      },
      () => {
        this.#deliverOne();
      },
      () => {
        this.#readCommand();
      },
      () => {
        this.#readCommand();
      },
    ];
    surprises[this.#chance(surprises.length)]!();
  }

  #requestReplacement(): void {
    this.#replacements += 1;
    this.ledger = withReplacement(this.ledger, this.#replacements, this.#rules, this.nowMs);
  }

  /** The venue changes its mind after the acknowledgement. */
  #rejectLate(): void {
    if (this.venue !== 'LIVE') return;
    this.venue = 'REJECTED';
    this.#report('REJECTED');
  }

  /** The workflow starts again from its first task. The order's row knows what was done. */
  #reset(): void {
    const { status } = this.order;
    const publication = status === 'PENDING_NEW' ? 'ACK_LOST' : 'PUBLISHED';
    this.#status = status;
    this.ledger = withAcceptance(this.#newLedger(), { status, publication }, this.#rules, this.nowMs);
    this.#apply(this.#signalled);
    if (this.order.cancelAttempt > 0) this.ledger = withCancelRequest(this.ledger, 1);
  }

  #perform(step: Exclude<CommandStep, { readonly do: 'wait' }>): void {
    switch (step.do) {
      case 'publish':
        // The adapter drops the second copy of an order that may have been sent before.
        if (step.command === 'NEW_ORDER' && !step.isDoubtful) {
          expect(isAcknowledged(this.order.status)).toBe(false);
        }
        // A frozen process could publish the order afterwards.
        if (step.command === 'CANCEL') expect(this.ledger.attempts.NEW_ORDER.state).not.toBe('doubtful');
        this.#publish(step);
        return;
      case 'request cancel': {
        if (step.attempt > this.order.cancelAttempt) {
          this.order = beginCancel(this.order, step.attempt);
        }
        const { cancelAttempt: attempt, isCancelPending: isPending } = this.order;
        const published =
          this.#answerByMs === undefined ? {} : { answerBy: new Date(this.#answerByMs).toISOString() };
        this.ledger = withRecordedCancel(this.ledger, { attempt, isPending, ...published }, this.nowMs);
        this.#status = this.order.status;
        return;
      }
      case 'give up':
        this.#giveUp(step.command, step.attempt);
        return;
      case 'end':
        expect(this.#mayBeOut).toBe(false);
        this.order = { ...this.order, status: step.status };
    }
  }

  #giveUp(command: CommandName, given: number): void {
    if (command !== 'REPLACE') this.order = giveUpCommand(this.order, command, given) ?? this.order;
    const { status, cancelAttempt, isCancelPending } = this.order;
    const next = command === 'CANCEL' && isCancelPending ? { nextCancel: cancelAttempt } : {};
    this.ledger = withGivenUp(this.ledger, command, { status, ...next }, this.nowMs);
    this.#status = status;
  }

  #publish({ command, attempt, sendByMs }: Extract<CommandStep, { readonly do: 'publish' }>): void {
    expect(this.nowMs).toBeLessThan(sendByMs);
    const outcome = this.#isCalm ? 'acknowledged' : OUTCOMES[this.#chance(OUTCOMES.length)]!;
    if (outcome === 'refused') this.nowMs += this.#chance(10_000);
    else {
      this.#mayBeOut ||= command === 'NEW_ORDER';
      if (outcome !== 'lost') this.#topic.push({ command, attempt, sendByMs });
      const publication = outcome === 'acknowledged' ? 'PUBLISHED' : 'ACK_LOST';
      this.ledger = withPublication(this.ledger, command, publication, this.#rules, this.nowMs);
      this.nowMs += outcome === 'acknowledged' ? 0 : 1_800;
    }
    if (!this.#isCalm && this.#chance(3) === 0) this.#readCommand();
  }

  /** The venue adapter reads its next command, and acts on each attempt once. */
  #readCommand(): void {
    const next = this.#topic.shift();
    if (next === undefined || this.#acted.has(`${next.command} ${next.attempt}`)) return;
    this.#acted.add(`${next.command} ${next.attempt}`);
    const isLate = this.nowMs > next.sendByMs;
    // A report may be lost. A status request finds out.
    const isReported = this.#isCalm || this.#chance(2) === 0;
    const answer = this.#answer(next, isLate);
    if (answer !== undefined && isReported) this.#report(...answer);
    // A rejection can overtake the answer that the order is live.
    if (next.command === 'STATUS_REQUEST' && !this.#isCalm && this.#chance(3) === 0) this.#rejectLate();
  }

  #answer({ command, attempt }: SentCommand, isLate: boolean): Report | undefined {
    switch (command) {
      case 'NEW_ORDER':
        return this.#answerOrder(isLate);
      case 'CANCEL':
        if (isLate) return ['CANCEL_REJECTED', { attempt, reason: TOO_LATE }];
        return this.#answerCancel() ? ['CANCELLED', {}] : ['CANCEL_REJECTED', { attempt }];
      case 'REPLACE':
        return [isLate || this.venue !== 'LIVE' ? 'REPLACE_REJECTED' : 'REPLACED', { attempt }];
      case 'STATUS_REQUEST':
        this.venue = this.#statusNow();
        return ['STATUS', { attempt, orderStatus: this.venue }];
    }
  }

  #answerOrder(isLate: boolean): Report | undefined {
    if (this.venue !== undefined) return undefined;
    this.venue = isLate ? 'EXPIRED' : 'LIVE';
    return [isLate ? 'EXPIRED' : 'NEW', {}];
  }

  /** Returns false if the venue doesn't cancel the order. */
  #answerCancel(): boolean {
    const isWilling = this.#isCalm || this.#chance(2) === 0;
    if (!isWilling || (this.venue ?? 'LIVE') !== 'LIVE') return false;
    this.venue = 'CANCELLED';
    return true;
  }

  /** The venue doesn't know the order, or has ended it by now. */
  #statusNow(): ReportedStatus {
    const isOver = this.#endsAtVenue && this.nowMs >= EXPIRES_MS;
    const status = this.venue ?? 'REJECTED';
    return status === 'LIVE' && isOver ? 'EXPIRED' : status;
  }

  #report(type: ExecutionType, details: Report[1] = {}): void {
    this.#reports += 1;
    const execution: Execution = {
      source: 'SIM',
      type,
      executionId: `${type}-${details.attempt}`,
      ...REQUEST,
      executedAt: new Date(Date.parse('2026-03-14T09:26:53Z') + this.#reports).toISOString(),
      ...details,
    };
    this.log.push(`${this.nowMs} venue: ${type} ${JSON.stringify(details)}`);
    this.#delayed.push(execution);
    if (this.#isCalm || this.#chance(3) > 0) this.#deliver(this.#delayed.pop()!);
  }

  #deliverOne(): void {
    const [execution] = this.#delayed.splice(this.#chance(Math.max(this.#delayed.length, 1)), 1);
    if (execution !== undefined) this.#deliver(execution);
  }

  #deliver(execution: Execution): void {
    const { type, attempt } = execution;
    this.log.push(`${this.nowMs} arrived: ${type} ${attempt}`);
    this.order = advanceOrder(this.order, execution);
    if (this.isOver) return;
    // The fill-bridge applies most acknowledgements without telling the workflow.
    if (type === 'NEW' && this.order.status === 'NEW' && this.#chance(2) === 0) return;
    this.#signalled.push(execution);
    this.#apply([execution]);
  }

  #apply(executions: readonly Execution[]): void {
    this.#status = this.order.status;
    this.ledger = withExecutions(this.ledger, executions, this.#status, this.#rules, this.nowMs);
    this.ledger = withRefusedCancel(this.ledger, refusedCancelOf(this.order, executions) ?? 0, this.nowMs);
  }
}
