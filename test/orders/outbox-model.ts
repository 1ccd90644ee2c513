import { beginRecovery } from '../../src/db/books';
import { endHandOvers, forgetSettled, takeHandOvers } from '../../src/db/hand-overs';
import { findOrder } from '../../src/db/orders/orders';
import {
  claimCommands,
  claimForWorkflow,
  isCancelWaiting,
  markFailed,
  markPublished,
  settleForWorkflow,
  type Lane,
} from '../../src/db/orders/outbox';
import { storeCommands } from '../../src/db/orders/planned-commands';
import type { ExecutionType } from '../../src/domain/execution';
import type { CommandName } from '../../src/domain/venue-command';
import { seeded } from '../support/seeded';
import { Order, pool } from './neighbours';

/**
 * Random cancels, orders and replacements on the real outbox, with publishers that fail, freeze and die. The adapter is the worst that
 * still detects duplicates: it forgets a cancel, so an order or a replacement behind one is live. What must hold:
 *
 * 1. No order is sent twice: all copies of a command are the same, and one that counts as unsent has never left.
 * 2. No cancel overtakes its order or a replacement.
 * 3. A cancel reaches the venue without Temporal, during a recovery, and while another account's partition is down.
 * 4. A killed publisher loses nothing.
 * 5. Lateness adds no work: what Kafka is known to have is never claimed again, and no row remains.
 */

const MINUTE_MS = 60_000;
const WINDOW_MS = 60 * MINUTE_MS;
const RULES = { sendableMs: WINDOW_MS, timeoutMs: 2 * MINUTE_MS };
const LIMITS = { sendWindowMs: WINDOW_MS, answerTimeoutMs: WINDOW_MS };
const STEPS = 60;
const MAX_ORDERS = 4;

interface Command {
  readonly of: Traded;
  readonly command: CommandName;
  readonly attempt: number;
  /** By the model's clock. */
  readonly sendByMs: number;
  isPlanned: boolean;
  hasArrived?: true;
  isKnownPublished?: true;
  isUnsent?: true;
}

interface Traded {
  readonly order: Order;
  readonly isPlanned: boolean;
  readonly commands: Command[];
  isLive: boolean;
  isHandedOver: boolean;
}

/** A publication that has begun. Its process is frozen until the model chooses it. */
interface Flight {
  readonly sent: Command;
  readonly record: (outcome: 'published' | 'unpublished' | 'in doubt') => Promise<void>;
}

const unrecorded = () => Promise.resolve();
const lastOf = ({ commands }: Traded, name: CommandName) =>
  commands.findLast(({ command }) => command === name);

class Walk {
  readonly log: string[] = [];
  readonly #random: () => number;
  readonly #orders: Traded[] = [];
  readonly #flights: Flight[] = [];
  readonly #reports: [Traded, ExecutionType, { attempt?: number }][] = [];
  #passedMs = 0;
  #isRecovering = false;

  constructor(seed: number) {
    this.#random = seeded(seed);
  }

  async step(): Promise<void> {
    const order = this.#pick(this.#orders);
    if (order === undefined) return this.#place();
    const often = [
      () => this.#claim('plans'),
      () => this.#claim('cancels'),
      () => this.#end(),
      () => this.#book(),
    ];
    const actions = [
      ...[...often, ...often],
      () => this.#place(),
      () => this.#place(),
      () => this.#replace(order),
      () => this.#replace(order),
      () => this.#cancelSome(),
      () => this.#sendFromWorkflow(order),
      () => this.#sendFromWorkflow(this.#pick(this.#flights)?.sent.of ?? order),
      () => this.#handOver(),
      () => this.#pass(this.#random() < 0.1 ? WINDOW_MS : 3 * MINUTE_MS),
      () => this.#random() < 0.08 && this.#recover(),
    ];
    await this.#pick(actions)!();
  }

  /** Temporal stays down, and so does the partition of the first order. Everything else works again. */
  async calmDown(): Promise<void> {
    const [cutOff, ...others] = this.#orders;
    if (this.#random() < 0.2) await this.#recover();
    for (const each of others) if (this.#random() < 0.5) await this.#cancel(each);
    const owed = others.flatMap(({ commands }) => commands).filter((each) => this.#isOwed(each));
    const frozen = this.#flights.splice(0);
    const work = async (...pauses: number[]): Promise<void> => {
      for (const ms of pauses) {
        await this.#pass(ms);
        for (const lane of ['cancels', 'plans'] as const) {
          await this.#claim(lane);
          for (const { sent, record } of this.#flights.splice(0)) {
            if (sent.of !== cutOff) this.#arrive(sent);
            await record(sent.of === cutOff ? 'unpublished' : 'published');
          }
        }
        while (this.#reports.length > 0) await this.#book();
      }
    };
    await work(3 * MINUTE_MS, 3 * MINUTE_MS, 3 * MINUTE_MS);
    expect(owed.filter(({ hasArrived }) => !hasArrived)).toEqual([]);
    expect(others.filter((each) => each.isLive && lastOf(each, 'CANCEL'))).toEqual([]);
    for (const { sent } of frozen) this.#arrive(sent);
    await work(WINDOW_MS, 3 * MINUTE_MS);
    expect(others.filter((each) => each.isLive && lastOf(each, 'CANCEL'))).toEqual([]);
  }

  /** Temporal is back, and then all orders end. */
  async finish(): Promise<void> {
    await this.#pass(WINDOW_MS);
    await this.#handOver();
    for (const { order, isPlanned, isHandedOver } of this.#orders) {
      const { status } = (await findOrder(pool, order.key))!;
      if (isPlanned && !this.#isRecovering && status !== 'CANCELLED') expect(isHandedOver).toBe(true);
      await order.report('EXPIRED');
    }
    await pool.query(
      `update event_publication set recovery_from = null; update orders set updated_at = accepted_at`,
    );
    for (const lane of ['plans', 'cancels'] as const) {
      await this.#pass(WINDOW_MS);
      expect(await claimCommands(pool, lane, RULES)).toEqual([]);
      await forgetSettled(pool, lane, LIMITS);
    }
    expect((await pool.query('select * from venue_commands')).rows).toEqual([]);
  }

  #isOwed({ of, isPlanned, sendByMs }: Command): boolean {
    return isPlanned && !lastOf(of, 'CANCEL') && sendByMs > this.#nowMs + 15 * MINUTE_MS;
  }

  get #nowMs(): number {
    return Date.now() + this.#passedMs;
  }

  #pick<T>(items: readonly T[]): T | undefined {
    return items[Math.floor(this.#random() * items.length)];
  }

  #note(what: string, { of, command, attempt }: Command): void {
    this.log.push(`${what} ${command} ${attempt} of ${this.#orders.indexOf(of)}`);
  }

  async #pass(ms: number): Promise<void> {
    this.#passedMs += ms;
    if (ms > MINUTE_MS) this.log.push(`${ms / MINUTE_MS} minutes pass`);
    const earlier = ['send_by', 'publish_at', 'published_at', 'answer_by', 'hand_over_at'].map(
      (time) => `${time} = ${time} - $1::interval`,
    );
    await pool.query(
      `with shifted as (update venue_commands set ${earlier.join()}) update orders set accepted_at = accepted_at - $1::interval where id = any ($2)`,
      [`${ms} ms`, this.#orders.map(({ order }) => order.id)],
    );
  }

  #sendBy({ sendByMs }: Command): string {
    return new Date(sendByMs - this.#passedMs).toISOString();
  }

  async #decide(of: Traded, command: 'NEW_ORDER' | 'REPLACE', attempt: number, sendByMs: number) {
    const decided: Command = { of, command, attempt, sendByMs, isPlanned: of.isPlanned };
    of.commands.push(decided);
    this.#note(of.isPlanned ? 'plan' : 'request', decided);
    if (of.isPlanned)
      await storeCommands(pool, [{ orderId: of.order.id, command, attempt, sendBy: this.#sendBy(decided) }]);
    return decided;
  }

  async #place(): Promise<void> {
    if (this.#orders.length === MAX_ORDERS || this.#isRecovering) return;
    const [sendByMs, isPlanned] = [this.#nowMs + WINDOW_MS, this.#random() < 0.6];
    const of: Traded = {
      order: await Order.accepted(),
      isPlanned,
      commands: [],
      isLive: false,
      isHandedOver: false,
    };
    this.#orders.push(of);
    const sent = await this.#decide(of, 'NEW_ORDER', 1, sendByMs);
    if (!isPlanned) this.#flights.push({ sent, record: unrecorded });
    if (this.#random() < 0.4) return;
    // Most orders get to the venue without trouble, so that they can be replaced.
    await this.#claim('plans');
    const [flight] = this.#flights.splice(
      this.#flights.findIndex((each) => each.sent === sent),
      1,
    );
    this.#arrive(sent);
    await flight!.record('published');
    while (this.#reports.length > 0) await this.#book();
  }

  async #replace(of: Traded): Promise<void> {
    const before = (await findOrder(pool, of.order.key))!;
    if (before.status !== 'NEW' || before.replacement?.status === 'PENDING') return;
    if (this.#isRecovering || lastOf(of, 'CANCEL')) return;
    const attempt = (lastOf(of, 'REPLACE')?.attempt ?? 0) + 1;
    await of.order.replace(String(10 - attempt / 4));
    await this.#decide(of, 'REPLACE', attempt, this.#nowMs + WINDOW_MS);
    await (of.isPlanned ? this.#claim('plans') : this.#sendFromWorkflow(of));
  }

  /** It prefers an order whose command is under way. */
  async #cancelSome(): Promise<void> {
    const of =
      this.#pick(this.#flights)?.sent.of ?? (this.#random() < 0.3 ? this.#pick(this.#orders) : undefined);
    if (of !== undefined) await this.#cancel(of);
  }

  async #cancel(of: Traded): Promise<void> {
    await of.order.cancel();
    const { cancelAttempt: attempt } = (await findOrder(pool, of.order.key))!;
    if (lastOf(of, 'CANCEL')) return;
    of.commands.push({ of, command: 'CANCEL', attempt, sendByMs: Infinity, isPlanned: false });
    this.#note('record', of.commands.at(-1)!);
  }

  /** The ledger holds a cancel back while the order is in doubt, and knows nothing else about the outbox. */
  async #sendFromWorkflow(of: Traded): Promise<void> {
    const cancel = lastOf(of, 'CANCEL');
    const sent = this.#random() < 0.5 ? (lastOf(of, 'REPLACE') ?? cancel) : (cancel ?? lastOf(of, 'REPLACE'));
    if (sent === undefined || sent.sendByMs < this.#nowMs || sent.isUnsent || !of.commands[0]!.hasArrived)
      return;
    const key = { ...of.order.key, command: sent.command, attempt: sent.attempt };
    const mayLeave =
      sent === cancel
        ? !(await isCancelWaiting(pool, key))
        : await claimForWorkflow(pool, { ...key, sendBy: this.#sendBy(sent) });
    if (!mayLeave) return;
    this.#note('the workflow begins', sent);
    // From here on, the workflow is responsible for it.
    sent.isPlanned = false;
    delete sent.isKnownPublished;
    this.#flights.push({ sent, record: (outcome) => settleForWorkflow(pool, key, outcome) });
  }

  #find(key: { orderId: string; command: string; attempt: number }): Command {
    const { commands } = this.#orders.find(({ order }) => order.id === key.orderId)!;
    return commands.find(({ command, attempt }) => command === key.command && attempt === key.attempt)!;
  }

  async #claim(lane: Lane): Promise<void> {
    // The short pauses are over, however fast the machine is.
    await this.#pass(10_000);
    const rows = await claimCommands(pool, lane, RULES);
    for (const row of rows.toSorted(
      (a, b) => Number(a.orderId) - Number(b.orderId) || a.attempt - b.attempt,
    )) {
      const sent = this.#find(row);
      this.#note('claim', sent);
      expect([sent.isKnownPublished, sent.isUnsent]).toEqual([undefined, undefined]);
      if (lane === 'plans') expect(row.sendBy).toBe(this.#sendBy(sent));
      if (row.command === 'NEW_ORDER') expect(lastOf(sent.of, 'CANCEL')).toBeUndefined();
      const record: Flight['record'] = async (outcome) => {
        if (outcome !== 'published')
          return markFailed(pool, [{ ...row, isCertain: outcome === 'unpublished', isTopicDown: false }]);
        if (row.command !== 'REPLACE') sent.isKnownPublished = true;
        return markPublished(pool, [row], LIMITS.answerTimeoutMs);
      };
      this.#flights.push({ sent, record });
    }
  }

  /** One publication ends. A message that was given up as in doubt may still be on its way. */
  async #end(): Promise<void> {
    const flight = this.#pick(this.#flights);
    if (flight === undefined) return;
    const { sent, record } = flight;
    this.#flights.splice(this.#flights.indexOf(flight), 1);
    const outcome = this.#pick([
      'published',
      'published',
      'published',
      'unpublished',
      'in doubt',
      'killed',
    ] as const)!;
    this.#note(outcome, sent);
    if (outcome === 'published') this.#arrive(sent);
    else if (outcome !== 'unpublished' && record !== unrecorded)
      this.#flights.push({ sent, record: unrecorded });
    if (outcome !== 'killed') await record(outcome);
  }

  #arrive(sent: Command): void {
    const { of, command, attempt } = sent;
    expect(sent.isUnsent).toBeUndefined();
    if (sent.hasArrived || sent.sendByMs < this.#nowMs) return;
    sent.hasArrived = true;
    this.#note('the venue gets', sent);
    if (command !== 'CANCEL') expect(lastOf(of, 'CANCEL')?.hasArrived).toBeUndefined();
    of.isLive = command !== 'CANCEL';
    if (command === 'REPLACE') this.#reports.push([of, 'REPLACED', { attempt }]);
    else this.#reports.push([of, of.isLive ? 'NEW' : 'CANCELLED', {}]);
  }

  async #book(): Promise<void> {
    const [of, type, details] = this.#reports.shift() ?? [];
    if (type !== undefined) await of!.order.report(type, details);
  }

  async #handOver(): Promise<void> {
    const rows = await takeHandOvers(pool, 'plans', 100, LIMITS);
    for (const row of rows) {
      const sent = this.#find(row);
      this.#note(row.isUnsent ? 'hand over as unsent' : 'hand over', sent);
      sent.of.isHandedOver ||= row.command === 'NEW_ORDER';
      if (!row.isUnsent) continue;
      expect(sent.hasArrived).toBeUndefined();
      sent.isUnsent = true;
    }
    await endHandOvers(pool, rows);
  }

  /** The processes are stopped for it, and it leaves only the cancels in the outbox. */
  async #recover(): Promise<void> {
    this.log.push('a recovery begins');
    this.#isRecovering = true;
    this.#flights.length = 0;
    for (const each of this.#orders.flatMap(({ commands }) => commands)) each.isPlanned = false;
    await beginRecovery(pool);
  }
}

export function testOutbox(seeds: readonly number[]): void {
  test.each(seeds)('the outbox keeps its rules in the walks of seed %i', async (seed) => {
    for (let count = 0; count < 30; count += 1) {
      const walk = new Walk(100 * seed + count);
      try {
        for (let step = 0; step < STEPS; step += 1) await walk.step();
        await walk.calmDown();
        await walk.finish();
      } catch (cause) {
        await pool.query('delete from venue_commands; update event_publication set recovery_from = null');
        throw new Error(`${String(cause).slice(0, 1_000)}\n${walk.log.join('\n')}`, { cause });
      }
    }
  });
}
