import type { AcceptOrderCommand, Sender } from '../../src/contracts/order-messages';
import { storeOrder, type Refusal } from '../../src/db/orders/accept-order';
import { storeReplacement } from '../../src/db/orders/replacements';
import type { Pool } from '../../src/db/pool';
import type { OrderKey, ReplaceRequest } from '../../src/domain/order';
import type { GateVerdict } from '../../src/domain/quote-gate';
import { AnswerBoard, type AnswerExpectation } from '../../src/http/orders/answer-board';
import type { ClosedRun, OrderWorkflows } from '../../src/temporal/interfaces';
import { aVerdict } from './quote-source';

type Run = Awaited<ReturnType<OrderWorkflows['start']>>;

class CountingBoard extends AnswerBoard {
  /** The number of requests that wait for an answer now. */
  waiting = 0;

  override expect(key: OrderKey): AnswerExpectation {
    const { answer, release } = super.expect(key);
    this.waiting += 1;
    return {
      answer,
      release: () => {
        this.waiting -= 1;
        release();
      },
    };
  }
}

/** Replaces Temporal in tests of the HTTP API. By default, starting an order accepts it in the database at once. */
export class FakeOrderWorkflows implements OrderWorkflows {
  readonly answers = new CountingBoard();
  readonly starts: AcceptOrderCommand[] = [];
  readonly cancels: { readonly key: OrderKey; readonly attempt: number }[] = [];
  onStart: (command: AcceptOrderCommand) => Promise<Run> = (command) => this.acceptHere(command);
  onCancel: (key: OrderKey) => Promise<'requested' | 'closed'> = () => Promise.resolve('requested');
  acceptBy: string | undefined;
  result: ClosedRun['result'];
  /** The verdict of the quote gate on replacements; undefined if it doesn't answer. */
  gate: GateVerdict | undefined = aVerdict('EURUSD');
  readonly #pool: Pool;

  constructor(pool: Pool) {
    this.#pool = pool;
  }

  /** Accepts the order as a worker in the same process does, which announces the answer. */
  async acceptHere(command: AcceptOrderCommand, refusal?: Refusal): Promise<Run> {
    const { answer } = await this.accept(command, refusal);
    if (answer !== undefined) this.answers.announce(command.request, answer);
    return 'here';
  }

  /** Accepts the order as a worker in another process does. */
  accept(command: AcceptOrderCommand, refusal?: Refusal): ReturnType<typeof storeOrder> {
    return storeOrder(this.#pool, command, refusal === undefined ? {} : { refusal });
  }

  start(command: AcceptOrderCommand): Promise<Run> {
    this.starts.push(command);
    return this.onStart(command);
  }

  resume(): Promise<'started'> {
    return Promise.resolve('started');
  }

  findClosedRun(): Promise<ClosedRun | undefined> {
    return Promise.resolve({ acceptBy: this.acceptBy, result: this.result });
  }

  requestCancel(key: OrderKey, attempt: number): Promise<'requested' | 'closed'> {
    this.cancels.push({ key, attempt });
    return this.onCancel(key);
  }

  /** Stores the replacement as the order's workflow does. */
  async requestReplacement(
    { accountId, clientOrderId }: OrderKey,
    request: ReplaceRequest,
    sentBy?: Sender,
  ): Promise<'requested' | 'closed'> {
    await storeReplacement(
      this.#pool,
      { accountId, clientOrderId, ...request, ...(sentBy && { sentBy }) },
      this.gate,
    );
    return 'requested';
  }
}
