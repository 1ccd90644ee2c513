import { submitTogether } from './batch';
import { call, withKey } from './call';
import { repeatUntilEnd, type CloseAnswer } from './close-end';
import { newId, requireValid, type Connection } from './connection';
import { streamEvents, type EventOptions } from './event-stream';
import { isMissing } from './misuse';
import type {
  AnyInput,
  CallOptions,
  ErrorCode,
  Method,
  NewOrder,
  Output,
  PathOf,
  RequestOptions,
  Rest,
  Schemas,
  StrictOrder,
} from './operations';
import { readUntilEnd, StillOpenError } from './order-end';
import { dataOf, named, OutcomeUnknownError, RefusalError, type Answered, type Outcome } from './outcome';
import { streamQuotes, type QuoteOptions } from './quote-stream';
import { Reads } from './reads';
import type { EventType, GroupEventType, TypedEvent } from './typed-events';

export { OutcomeUnknownError, RefusalError, StillOpenError };
export type {
  Answered,
  CallOptions,
  ErrorCode,
  EventOptions,
  EventType,
  GroupEventType,
  Method,
  NewOrder,
  PathOf,
  QuoteOptions,
  Rest,
  Schemas,
  StrictOrder,
  TypedEvent,
};

export interface TekilOptions extends Pick<CallOptions, 'timeoutMs'> {
  /** The address of the API, such as `https://tekil.example.com`. In a browser, the default is the page's own server. */
  readonly url?: string;
  readonly apiKey?: string;
  /** Further headers of each request. */
  readonly headers?: Readonly<Record<string, string>>;
}

type OrderAnswer = Answered<'order', Schemas['Order']>;
type AccountAnswer = Answered<'account', Schemas['AccountState']>;
type GroupAnswer = Answered<'group', Schemas['OrderGroup']>;

/** The outcome of a submitted order. */
export type Submitted = OrderAnswer & {
  /** True if this is the stored answer to an earlier request. Read the order to see what has happened since. */
  readonly replayed: boolean;
};

/** The outcome of one of several orders: exactly one of `order`, `refusal` and `unknown` is set. */
export type BatchResult =
  | (Submitted & { readonly unknown?: undefined })
  | (Partial<Record<keyof Submitted, undefined>> & { readonly unknown: OutcomeUnknownError });

/** A change of an order. Without a `replaceId`, it gets a new one. */
export type Replacement = Omit<Schemas['ReplaceRequest'], 'replaceId'> & { readonly replaceId?: string };

/** A change of a group's exits. Without a `changeId`, it gets a new one. */
export type ExitChange = Omit<Schemas['ExitChangeRequest'], 'changeId'> & { readonly changeId?: string };

const DEFAULT_TIMEOUT_MS = 30_000;
const TRANSFERS = '/v1/operator/transfers';
const CHARGES = '/v1/operator/charges';

/**
 * Calls the API of Tekil. A request is repeated, always with the same content, until its outcome is known. What Tekil
 * refuses to do is returned as `refusal`.
 */
export class Tekil extends Reads {
  readonly #connection: Connection;
  readonly #timeoutMs: number;

  constructor({ url = '', apiKey, headers = {}, timeoutMs = DEFAULT_TIMEOUT_MS }: TekilOptions = {}) {
    super();
    const authorization = apiKey === undefined ? {} : { authorization: `Bearer ${apiKey}` };
    this.#connection = { url: url.replace(/\/+$/, ''), headers: { ...headers, ...authorization } };
    this.#timeoutMs = timeoutMs;
    requireValid(this.#connection);
  }

  /** Returns a client that acts for an opened account. @throws {Error} unless the key is a backend's */
  forAccount(accountId: string): Tekil {
    // In a header, a missing id would become "undefined", which is a valid id.
    if (typeof accountId !== 'string' || accountId === '')
      throw new TypeError('accountId must be the id of an opened account, as a string');
    const { url, headers } = this.#connection;
    const all = new Headers(headers);
    // The server refuses the header from any other key, so the mistake shows before the first request.
    if (!/^bearer +tb_/i.test(all.get('authorization') ?? ''))
      throw new Error('forAccount needs a key that was created with "tekil api-key create --backend"');
    return new Tekil({
      url,
      headers: { ...headers, 'tekil-account': accountId },
      timeoutMs: this.#timeoutMs,
    });
  }

  /** Opens an account, once for its id. @throws {OutcomeUnknownError} */
  async openAccount(
    body: Schemas['AccountOpening'],
    options?: CallOptions,
  ): Promise<AccountAnswer & { readonly replayed: boolean }> {
    const outcome = await this.#call('POST', '/v1/operator/accounts', { body }, options);
    return { ...named('account', outcome.result()), replayed: outcome.replayed };
  }

  /** Closes an empty account. @throws {OutcomeUnknownError} */
  async closeAccount(accountId: string, reason: string, options?: RequestOptions): Promise<AccountAnswer> {
    const input = { params: { path: { accountId } }, body: { reason } };
    const answer = await this.request('POST', '/v1/operator/accounts/{accountId}/close', input, options);
    return named('account', answer);
  }

  /** Reopens a closed account, with an operator's key. @throws {OutcomeUnknownError} */
  async reopenAccount(accountId: string, reason: string, options?: RequestOptions): Promise<AccountAnswer> {
    const input = { params: { path: { accountId } }, body: { reason } };
    const answer = await this.request('POST', '/v1/operator/accounts/{accountId}/reopen', input, options);
    return named('account', answer);
  }

  /** @throws {OutcomeUnknownError} */
  async submit(order: NewOrder, options?: CallOptions): Promise<Submitted> {
    const body = withId(order, options);
    return submittedOf(await this.#call('POST', '/v1/orders', { body }, options, body.clientOrderId));
  }

  /**
   * Submits up to 100 orders together. The answers are in the order of the orders. `unknown` is the error that `submit`
   * would throw.
   */
  async submitAll(
    orders: readonly NewOrder[],
    { timeoutMs = this.#timeoutMs, idempotencyKey }: CallOptions = {},
  ): Promise<readonly (Submitted | { readonly unknown: OutcomeUnknownError })[]> {
    const connection = withKey(this.#connection, idempotencyKey);
    const outcomes = await submitTogether(
      connection,
      orders.map((order) => withId(order)),
      timeoutMs,
    );
    return outcomes.map((outcome) => {
      try {
        return submittedOf(outcome);
      } catch (unknown) {
        return { unknown: unknown as OutcomeUnknownError };
      }
    });
  }

  /** `submitAll` with exact types: one result for each order, which can be destructured. */
  async submitBatch<const Orders extends readonly StrictOrder[]>(
    orders: Orders,
    options?: CallOptions,
  ): Promise<{ readonly [Index in keyof Orders]: BatchResult }> {
    return (await this.submitAll(orders, options)) as { readonly [Index in keyof Orders]: BatchResult };
  }

  /** Asks the venue to cancel an order. It is cancelled when its `status` says so. @throws {OutcomeUnknownError} */
  async cancel(clientOrderId: string, options?: CallOptions): Promise<OrderAnswer> {
    const params = { path: { clientOrderId } };
    const path = '/v1/orders/{clientOrderId}/cancel';
    const outcome = await this.#call('POST', path, { params }, options, clientOrderId);
    return named('order', outcome.result());
  }

  /**
   * Asks the venues to cancel all open orders of the account, or those of a symbol or a side. To see the progress, call it again with
   * the `cancelId` of the answer: that cancels no later order.
   * @throws {OutcomeUnknownError}
   */
  async cancelAll(
    filter: Partial<Schemas['MassCancelRequest']> = {},
    options?: CallOptions,
  ): Promise<Answered<'progress', Schemas['MassCancel']>> {
    const body = { ...filter, cancelId: filter.cancelId ?? idOf(options) };
    const outcome = await this.#call('POST', '/v1/cancel-all', { body }, options);
    return named('progress', outcome.result());
  }

  /**
   * Asks the venue to change the quantity, the limit price or both. The order has them when its `replacement` is
   * confirmed.
   * @throws {OutcomeUnknownError}
   */
  async replace(
    clientOrderId: string,
    change: Replacement,
    options?: CallOptions,
  ): Promise<Answered<'replacement', Schemas['Replacement']>> {
    const input = {
      params: { path: { clientOrderId } },
      body: { ...change, replaceId: change.replaceId ?? idOf(options) },
    };
    const path = '/v1/orders/{clientOrderId}/replace';
    const outcome = await this.#call('POST', path, input, options, clientOrderId);
    return named('replacement', outcome.result());
  }

  /**
   * Reads an order; undefined if it doesn't exist. Waits for one that is still being accepted or refused.
   * @throws {RefusalError | OutcomeUnknownError}
   */
  async order(clientOrderId: string, options?: CallOptions): Promise<Schemas['Order'] | undefined> {
    if (isMissing(clientOrderId)) return undefined;
    const answer = await this.#readOrder(clientOrderId, options);
    return answer.refusal?.code === 'ORDER_NOT_FOUND' ? undefined : dataOf(answer);
  }

  /**
   * Waits until an order is `FILLED`, `CANCELLED`, `REJECTED`, `EXPIRED` or `REFUSED`, and returns it.
   * @throws {StillOpenError | RefusalError | OutcomeUnknownError}
   */
  waitForEnd(
    clientOrderId: string,
    { timeoutMs = this.#timeoutMs }: CallOptions = {},
  ): Promise<Schemas['Order']> {
    const read = async (leftMs: number) =>
      dataOf(await this.#readOrder(clientOrderId, { timeoutMs: leftMs }));
    return readUntilEnd(read, timeoutMs);
  }

  /**
   * Closes a position or a part of it, once for its `closeId`, and waits for the end. If the time is over first, the close is returned as
   * `OPEN` and goes on: call it again with the same request.
   * @throws {OutcomeUnknownError}
   */
  closePosition(
    symbol: string,
    body: Schemas['PositionCloseRequest'],
    { timeoutMs = this.#timeoutMs, ...options }: CallOptions = {},
  ): Promise<CloseAnswer> {
    const input = { params: { path: { symbol } }, body };
    const send = (leftMs: number) =>
      this.request('POST', '/v1/positions/{symbol}/close', input, { ...options, timeoutMs: leftMs });
    return repeatUntilEnd(send, timeoutMs);
  }

  /** Submits a bracket or a TWAP. To learn an unknown outcome, send it again with the same `groupId`. @throws {OutcomeUnknownError} */
  async submitGroup(
    body: Schemas['OrderGroupRequest'],
    options?: CallOptions,
  ): Promise<GroupAnswer & { readonly replayed: boolean }> {
    const outcome = await this.#call('POST', '/v1/order-groups', { body }, options);
    return { ...named('group', outcome.result()), replayed: outcome.replayed };
  }

  /**
   * Adds, moves or removes (null) the stop loss and the take profit of a group, once for its `changeId`. The group's `exitChanges` says
   * when the venue has done it.
   * @throws {OutcomeUnknownError}
   */
  async changeExits(
    groupId: string,
    change: ExitChange,
    options?: CallOptions,
  ): Promise<Answered<'change', Schemas['ExitChange']>> {
    const input = {
      params: { path: { groupId } },
      body: { ...change, changeId: change.changeId ?? idOf(options) },
    };
    return named('change', await this.request('POST', '/v1/order-groups/{groupId}/exits', input, options));
  }

  /** Cancels a group and its open orders. Its position stays, without exits. @throws {OutcomeUnknownError} */
  async cancelGroup(groupId: string, options?: CallOptions): Promise<GroupAnswer> {
    const params = { path: { groupId } };
    const answer = await this.request('POST', '/v1/order-groups/{groupId}/cancel', { params }, options);
    return named('group', answer);
  }

  /**
   * Yields the quotes of up to 100 symbols: at once, and then as they change. While the connection is lost, they have no prices and
   * the code `STALE_QUOTE`.
   * @throws {Error} like `events`
   */
  quotes(symbols: readonly string[], options: QuoteOptions = {}): AsyncIterable<Schemas['Quote']> {
    return streamQuotes(this.#connection, symbols, options, this.#timeoutMs);
  }

  /**
   * Like `events`, for the entries of balances. They have their own numbers.
   * @throws {RefusalError} with `problem.resumeAfter` if a restore has lost the events above that number
   */
  moneyEvents(options: EventOptions = {}): AsyncIterable<Schemas['MoneyEvent']> {
    return streamEvents(this.#connection, options, this.#timeoutMs, 'money/events');
  }

  /** Like `events`, for the statements that become final. They have their own numbers. Send each once by its `statementId`. */
  dayEvents(options: EventOptions = {}): AsyncIterable<Schemas['DayEvent']> {
    return streamEvents(this.#connection, options, this.#timeoutMs, 'day-events');
  }

  /** Like `events`, for the changes of the margin level. They need no order, and have their own numbers. */
  marginEvents(options: EventOptions = {}): AsyncIterable<Schemas['MarginEvent']> {
    return streamEvents(this.#connection, options, this.#timeoutMs, 'margin/events');
  }

  /**
   * Yields the events of all orders of the account, or of all accounts, as they happen, also after a lost connection: none is
   * missing and none comes twice.
   * @throws {Error} RefusalError if Tekil refuses; another one if a proxy damages an event twice, or blocks the stream for
   * `timeoutMs` before it has ever reached Tekil
   */
  events(options: EventOptions = {}): AsyncIterable<Schemas['StreamedEvent']> {
    return streamEvents(this.#connection, options, this.#timeoutMs);
  }

  /**
   * Deposits, withdraws, transfers or corrects money, with a key that may. Take the `transferId` from your own record of the payment,
   * so that it survives a crash of your program.
   * @throws {OutcomeUnknownError}
   */
  async transfer(
    body: Schemas['TransferRequest'],
    options?: CallOptions,
  ): Promise<Answered<'transfer', Schemas['Transfer']> & { readonly replayed: boolean }> {
    const outcome = await this.#call('POST', TRANSFERS, { body }, options);
    return { ...named('transfer', outcome.result()), replayed: outcome.replayed };
  }

  /** Books a fee or a credit between the firm and an account, once for its `chargeId`. @throws {OutcomeUnknownError} */
  async charge(
    body: Schemas['ChargeRequest'],
    options?: CallOptions,
  ): Promise<Answered<'charge', Schemas['Charge']> & { readonly replayed: boolean }> {
    const outcome = await this.#call('POST', CHARGES, { body }, options);
    return { ...named('charge', outcome.result()), replayed: outcome.replayed };
  }

  /** `events` with exact types: comparing `type` narrows `detail`, and a misspelt type doesn't compile. */
  typedEvents(options: EventOptions = {}): AsyncIterable<TypedEvent> {
    return this.events(options) as AsyncIterable<TypedEvent>;
  }

  /** Calls any operation of the OpenAPI document. @throws {OutcomeUnknownError} */
  async request<M extends Method, P extends PathOf<M>>(
    method: M,
    path: P,
    ...[input, options]: Rest<M, P>
  ): Promise<Answered<'data', Output<M, P>>> {
    return (await this.#call(method, path, input, options)).result();
  }

  async #readOrder(
    clientOrderId: string,
    options?: CallOptions,
  ): Promise<Answered<'data', Schemas['Order']>> {
    const input = { params: { path: { clientOrderId } } };
    return (await this.#call('GET', '/v1/orders/{clientOrderId}', input, options, clientOrderId)).result();
  }

  #call<M extends Method, P extends PathOf<M>>(
    method: M,
    path: P,
    input: AnyInput = {},
    { timeoutMs = this.#timeoutMs, ...options }: RequestOptions = {},
    clientOrderId?: string,
  ): Promise<Outcome<Output<M, P>>> {
    return call(this.#connection, { ...input, method, path }, { ...options, timeoutMs, clientOrderId });
  }
}

/** Returns `code` with a type that also has the codes of venues and money, such as `INSUFFICIENT_FUNDS`. */
export function codeOf(refusal: Schemas['Problem']): ErrorCode {
  return refusal.code;
}

/** The id of a request that has none of its own. */
function idOf({ idempotencyKey = '' }: CallOptions = {}): string {
  return idempotencyKey === '' ? newId() : idempotencyKey;
}

function withId(order: NewOrder, options?: CallOptions): Schemas['OrderRequest'] {
  return { ...order, clientOrderId: order.clientOrderId ?? idOf(options) };
}

function submittedOf(outcome: Outcome<Schemas['Order']>): Submitted {
  return { ...named('order', outcome.result()), replayed: outcome.replayed };
}
