import type { Execution, ExecutionType, ReportedStatus } from '../../src/domain/execution';
import { aReport } from './order-model';

/** Chooses from 0 to below `choices`. */
export type Chance = (choices: number) => number;

interface Terms {
  readonly quantity: string;
  readonly limitPrice: string;
}

/** A venue that works an order "buy 10 limit 1.08" and reports what it does. */
export class RandomVenue {
  readonly messages: Execution[] = [];
  readonly sent: Terms[] = [];
  #total = 10;
  #end: 'CANCELLED' | 'EXPIRED' | 'REJECTED' | undefined;
  #answered = 0;
  readonly #fills = new Map<string, number>();

  /** The quantity that it may still fill. */
  get live(): number {
    const filled = [...this.#fills.values()].reduce((sum, each) => sum + each, 0);
    return this.#end === undefined ? Math.max(this.#total - filled, 0) : 0;
  }

  act(chance: Chance): void {
    const acts: readonly (() => void)[] = [
      this.#report.bind(this, 'NEW', {}),
      this.#fill.bind(this, chance),
      this.#fill.bind(this, chance),
      this.#answerReplacement.bind(this, chance),
      this.#answerReplacement.bind(this, chance),
      this.#amend.bind(this, 'BUST', chance),
      this.#amend.bind(this, 'CORRECT', chance),
      this.#finish.bind(this, chance(2) === 0 ? 'CANCELLED' : 'EXPIRED'),
      this.#rejectDuplicate.bind(this),
      this.#report.bind(this, 'CANCEL_REJECTED', { attempt: 1 }),
      this.#answerStatus.bind(this),
    ];
    acts[chance(acts.length)]!();
  }

  #report(type: ExecutionType, details: Partial<Execution> = {}): void {
    const number = this.messages.length;
    const executedAt = `2026-03-14T09:26:${10 + number}Z`;
    const venueOrderId = `V${this.#answered}`;
    this.messages.push(aReport(type, { executionId: `E${number}`, executedAt, venueOrderId, ...details }));
  }

  #fill(chance: Chance): void {
    if (this.live === 0) return;
    const quantity = 1 + chance(this.live);
    this.#fills.set(`E${this.messages.length}`, quantity);
    this.#report('FILL', { quantity: String(quantity), price: `1.0${chance(9)}` });
  }

  /** Tekil has sent a replacement with all terms of the order. The venue may not answer it. */
  #answerReplacement(chance: Chance): void {
    const quantity = 1 + chance(20);
    this.sent.push({ quantity: String(quantity), limitPrice: `1.1${1 + chance(9)}` });
    const attempt = this.sent.length;
    const answer =
      this.live === 0
        ? 'REPLACE_REJECTED'
        : (['REPLACED', 'REPLACE_REJECTED', undefined] as const)[chance(3)];
    if (answer === 'REPLACED') [this.#total, this.#answered] = [quantity, attempt];
    if (answer !== undefined) this.#report(answer, { attempt });
  }

  #amend(type: 'BUST' | 'CORRECT', chance: Chance): void {
    const ids = [...this.#fills.keys()];
    if (ids.length === 0) return;
    const refExecutionId = ids[chance(ids.length)]!;
    // Venues also use the id of a fill for its bust.
    const executionId = chance(2) === 0 ? refExecutionId : `E${this.messages.length}`;
    if (this.messages.some((each) => each.type === type && each.executionId === executionId)) return;
    const quantity = type === 'BUST' ? 0 : 1 + chance(10);
    const isBusted = this.#fills.get(refExecutionId) === 0;
    if (!isBusted) this.#fills.set(refExecutionId, quantity);
    const terms = type === 'BUST' ? {} : { quantity: String(quantity), price: '1.08' };
    this.#report(type, { executionId, refExecutionId, ...terms });
  }

  #finish(end: 'CANCELLED' | 'EXPIRED'): void {
    if (this.#end !== undefined) return;
    this.#end = end;
    this.#report(end, { reason: `it was ${end}` });
  }

  /** It rejects a duplicate of an order that it has acknowledged or traded. */
  #rejectDuplicate(): void {
    if (this.messages.some(({ type }) => type === 'NEW' || type === 'FILL')) this.#report('REJECTED');
  }

  #answerStatus(): void {
    // It doesn't know the order, and will never work it.
    if (this.messages.length === 0) this.#end = 'REJECTED';
    const orderStatus: ReportedStatus = this.#end ?? (this.live > 0 ? 'LIVE' : 'FILLED');
    this.#report('STATUS', { attempt: this.messages.length + 1, orderStatus });
  }
}

/** All messages in any order of arrival, some of them repeatedly, one by one or in batches. */
export function arrivalsOf({ messages }: RandomVenue, chance: Chance): Execution[][] {
  const batches: Execution[][] = [];
  const left = [...messages];
  while (left.length > 0) {
    const batch = Array.from(
      { length: 1 + chance(Math.min(left.length, 4)) },
      () => left.splice(chance(left.length), 1)[0]!,
    );
    const repeated = messages[chance(messages.length)]!;
    if (chance(3) === 0 && !left.includes(repeated)) batch.push(repeated);
    batches.push(batch);
  }
  return batches;
}
