import { subscribe } from 'node:diagnostics_channel';
import { pollUntil } from '../../src/platform/repeat';
import type { Sent } from '../cluster/traffic';
import { waitFor } from '../support/wait-for';
import { idAtVenue } from '../torture/checker/judge';
import type { Installation } from './installation';

const ORDER_INTERVAL_MS = 4_000;
/** Keeps the retries of a long outage from overloading the machine. */
const MAX_UNANSWERED = 10;
const TRADING_LIMITS = { timeoutMs: 120_000, intervalMs: 500 };
const FILL_TIMEOUT_MS = 5_000;

const TERMS = { symbol: 'EURUSD', side: 'buy', quantity: '9' } as const;
const MARKET = { type: 'market', timeInForce: 'gtc' } as const;
/** The venue reaches none of these prices by itself. */
const RESTING = { type: 'limit', limitPrice: '1', timeInForce: 'gtc' } as const;
const EXITS = { stopLoss: { stopPrice: '0.9' }, takeProfit: { limitPrice: '1.3' } };

type Accounts = Installation['accounts'];

/** The clients of the installation. They repeat each request until it has an answer. */
export class Clients {
  readonly requests: Sent[] = [];
  /** The requests that got a 500, also if a retry has succeeded. */
  readonly internalErrors: string[] = [];
  readonly #installation: Installation;
  readonly #trader: Accounts[number];
  readonly #unused: Accounts;
  #timer: NodeJS.Timeout | undefined;

  constructor(installation: Installation) {
    const [trader, ...others] = installation.accounts;
    this.#installation = installation;
    this.#trader = trader!;
    this.#unused = others;
    subscribe('undici:request:headers', (message) => {
      const { request, response } = message as {
        request: { path: string };
        response: { statusCode: number };
      };
      if (response.statusCode === 500) this.internalErrors.push(request.path);
    });
  }

  /** Sends market orders at a steady rate. */
  resume(): void {
    this.pause();
    this.#timer = setInterval(() => {
      const unanswered = this.requests.filter(({ answer }) => answer === undefined);
      if (unanswered.length < MAX_UNANSWERED) this.#sendOrder();
    }, ORDER_INTERVAL_MS);
  }

  pause(): void {
    clearInterval(this.#timer);
  }

  /** Waits until the client sees a new order filled promptly. */
  async awaitTrading(): Promise<void> {
    const filled = await pollUntil(async () => {
      const id = this.#sendOrder();
      const findFilled = async () => {
        const order = await this.#trader.tekil
          .order(id, { timeoutMs: FILL_TIMEOUT_MS })
          .catch(() => undefined);
        return order?.status === 'FILLED' ? order : undefined;
      };
      return pollUntil(findFilled, { ...TRADING_LIMITS, timeoutMs: FILL_TIMEOUT_MS });
    }, TRADING_LIMITS);
    if (filled === undefined)
      throw new Error(`no order fills; the last answer is ${this.requests.at(-1)?.answer}`);
  }

  /**
   * Places a bracket that waits for its entry, and one with a position. `moveMarket` fills that entry and this stop at the venue, once.
   * `close` waits for the new position's stop, and fills it.
   */
  async openBrackets() {
    const [waiting, open] = await Promise.all([this.#openBracket(), this.#openBracket()]);
    const { exchange } = this.#installation.venue;
    exchange.act(await this.#awaitLive(open, 'entry'), 'fill');
    const [entry, stop] = [await this.#awaitLive(waiting, 'entry'), await this.#awaitLive(open, 'sl')];
    await this.#awaitLive(open, 'tp');
    return {
      moveMarket: (): void => {
        for (const id of [entry, stop]) exchange.act(id, 'fill');
      },
      close: async (): Promise<void> => {
        exchange.act(await this.#awaitLive(waiting, 'sl'), 'fill');
      },
    };
  }

  /** Opens a margin account that is sound at the real price, and due for a close-out a tenth below it. */
  async buyOnMargin(): Promise<void> {
    const { account, tekil } = this.#unused.shift()!;
    for (const command of [
      `transfer --transfer-id ${account} --kind DEPOSIT --currency USD --amount 100`,
      'trading set --margin USD --close-out on',
    ]) {
      const { isOk, output } = await this.#installation.tekil(
        `${command} --account ${account} --reason drill`,
      );
      if (!isOk) throw new Error(output);
    }
    const order = { clientOrderId: 'margin', ...TERMS, ...MARKET, quantity: '1000' };
    await this.#note({ kind: 'market', order: `${account}/margin` }, tekil.submit(order));
    await waitFor('the position on margin', async () => (await tekil.order('margin'))?.status === 'FILLED');
  }

  /** Makes order-api write a line to its log. */
  async askForUnknownOrder(): Promise<void> {
    await this.#trader.tekil.order('unknown', { timeoutMs: FILL_TIMEOUT_MS });
  }

  async #openBracket(): Promise<string> {
    const { account, tekil } = this.#unused.shift()!;
    const sent: Sent = { kind: 'bracket', order: `${account}/g:entry:1` };
    await this.#note(sent, tekil.submitGroup({ groupId: 'g', ...TERMS, entry: RESTING, ...EXITS }));
    if (sent.answer !== 'accepted') throw new Error(`a bracket got ${sent.answer} before the incident`);
    return account;
  }

  /** Returns the venue's id of the group's order in this role, once that rests there with the whole quantity. */
  async #awaitLive(account: string, role: string): Promise<string> {
    const { sql, venue } = this.#installation;
    const live = await pollUntil(async () => {
      const names = await sql(`select account_id || '/' || client_order_id from orders
        where account_id = '${account}' and client_order_id like 'g:${role}:%' and status = 'NEW'`);
      const ids = names.map(idAtVenue);
      return venue.exchange.ledger.orders.find(
        ({ id, status, quantity }) => ids.includes(id) && status === 'LIVE' && quantity === TERMS.quantity,
      );
    }, TRADING_LIMITS);
    if (live === undefined) throw new Error(`the bracket of ${account} has no ${role} at the venue`);
    return live.id;
  }

  #sendOrder(): string {
    const { account, tekil } = this.#trader;
    const clientOrderId = `order-${this.requests.length}`;
    const call = tekil.submit({ clientOrderId, ...TERMS, ...MARKET });
    void this.#note({ kind: 'market', order: `${account}/${clientOrderId}` }, call);
    return clientOrderId;
  }

  async #note(sent: Sent, call: Promise<{ readonly refusal?: { readonly code: string } | undefined }>) {
    this.requests.push(sent);
    sent.answer = await call.then(({ refusal }) => refusal?.code ?? 'accepted', String);
  }
}
