import type { KafkaMessage } from 'kafkajs';
import type { ExecutionEvent } from '../../src/contracts/execution-event';
import type { VenueCommand } from '../../src/contracts/venue-command';
import type { ReportedStatus } from '../../src/domain/execution';

export interface LedgerOrder {
  /** With the present terms. */
  terms: VenueCommand;
  status: ReportedStatus;
  filled: number;
  readonly reports: ExecutionEvent[];
}

/** A venue that acts only when a test tells it to, and keeps a ledger of its own. It ignores or rejects some requests. */
export class LedgerVenue {
  readonly orders = new Map<string, LedgerOrder>();
  readonly position = { quantity: 0, averagePrice: 0, realisedProfit: 0 };
  readonly #commands: readonly KafkaMessage[];
  readonly #random: () => number;
  readonly #seen = new Set<string>();
  #nowMs = 0;

  /** @param commands grows with the topic */
  constructor(commands: readonly KafkaMessage[], random: () => number) {
    this.#commands = commands;
    this.#random = random;
  }

  /** Carries out the commands that have arrived, each once, and returns its reports. */
  answer(): ExecutionEvent[] {
    return this.#commands.flatMap(({ value }) => {
      const command = JSON.parse(String(value)) as VenueCommand;
      const id = `${command.clientOrderId} ${command.command} ${command.attempt}`;
      if (this.#seen.has(id)) return [];
      this.#seen.add(id);
      return this.#carryOut(command);
    });
  }

  fill(order: LedgerOrder, quantity: number, price: number): ExecutionEvent {
    order.filled += quantity;
    if (order.filled === Number(order.terms.quantity)) order.status = 'FILLED';
    this.#trade(order.terms.side === 'buy' ? quantity : -quantity, price);
    return this.#report(order, 'FILL', { quantity: String(quantity), price: String(price) });
  }

  #trade(quantity: number, price: number): void {
    const { position } = this;
    const held = position.quantity;
    const closed = held * quantity < 0 ? Math.sign(held) * Math.min(Math.abs(held), Math.abs(quantity)) : 0;
    const cost = (held - closed) * position.averagePrice + (quantity + closed) * price;
    position.realisedProfit += (price - position.averagePrice) * closed;
    position.quantity += quantity;
    position.averagePrice = position.quantity === 0 ? 0 : cost / position.quantity;
  }

  #carryOut(command: VenueCommand): ExecutionEvent[] {
    const { clientOrderId, attempt } = command;
    if (command.command === 'NEW_ORDER')
      this.orders.set(clientOrderId, { terms: command, status: 'LIVE', filled: 0, reports: [] });
    const order = this.orders.get(clientOrderId);
    if (order === undefined) return [];
    if (command.command === 'NEW_ORDER') return [this.#report(order, 'NEW')];
    if (command.command === 'STATUS_REQUEST') {
      const repeated = order.reports.filter(({ type }) => type !== 'STATUS');
      return [...repeated, this.#report(order, 'STATUS', { attempt, orderStatus: order.status })];
    }
    return this.#change(order, command);
  }

  #change(order: LedgerOrder, command: VenueCommand): ExecutionEvent[] {
    const { attempt } = command;
    const mood = this.#random();
    if (mood < 0.2) return [];
    const isRefused = mood < 0.4 || order.status !== 'LIVE';
    if (command.command === 'CANCEL') {
      if (isRefused) return [this.#report(order, 'CANCEL_REJECTED', { attempt })];
      order.status = 'CANCELLED';
      return [this.#report(order, 'CANCELLED')];
    }
    if (isRefused || Number(command.quantity) <= order.filled)
      return [this.#report(order, 'REPLACE_REJECTED', { attempt })];
    order.terms = command;
    return [this.#report(order, 'REPLACED', { attempt })];
  }

  #report(
    order: LedgerOrder,
    type: ExecutionEvent['type'],
    more: Partial<ExecutionEvent> = {},
  ): ExecutionEvent {
    const { accountId, clientOrderId, symbol, side } = order.terms;
    this.#nowMs = Math.max(this.#nowMs + 1, Date.now());
    const report = {
      ...{ source: 'LEDGER', type, executionId: `${clientOrderId}-${order.reports.length}` },
      ...{ accountId, clientOrderId, symbol, side, executedAt: new Date(this.#nowMs).toISOString(), ...more },
    };
    order.reports.push(report);
    return report;
  }
}
