import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { loadStandaloneConfig } from '../../../src/config/config';
import { ZERO, type Decimal } from '../../../src/domain/decimal';
import { readAlpacaSettings } from '../../../src/venues/alpaca/settings';
import { OUTSIDE } from '../../support/outside';
import { freeTestPort } from '../../support/ports';
import { ASSET, NOT_FOUND, WRONG_KEYS } from './answers';
import { faultOf, type Call, type Fields, type Reply } from './documents';
import { isOpen, ok, signed, type Ledger } from './ledger';

/** `lost` breaks the connection. */
type Outcome = Reply | 'lost';
type Handler = (pass: () => Promise<Reply>, call: Call) => Outcome | Promise<Outcome>;

export const SECRET = 'a-secret-of-the-tests';
/** Nothing else may reach a ledger: alpaca-mock would pass a request for assets on to Alpaca. */
export const LEDGER_PATHS =
  /^\/v2\/(account|account\/activities|orders|orders\/[\da-f-]{36}|orders:by_client_order_id)$/;
const COIN = { min_order_size: '0.0001', min_trade_increment: '0.000000001', price_increment: '1' };
const LIMIT = 200;
export const PERIOD_MS = 60_000;

/** Stands in for both of Alpaca's addresses. It checks each request, counts the limit, and causes faults. */
export class Front {
  /** The requests of the trading API. */
  readonly calls: Call[] = [];
  /** Requests that were invalid, or beyond the limit. */
  readonly faults: string[] = [];
  /** Changes to the quotes of symbols. */
  readonly quotes = new Map<string, object>();
  /** The ids of the activities that aren't listed yet. */
  readonly delayed = new Set<string>();
  /** The most orders that have arrived in one period. */
  mostOrders = 0;
  readonly ledger: Ledger;
  readonly #handlers = new Map<RegExp, Handler>();
  #period = { used: 0, endsAt: 0, usedByOthers: 0, orders: 0 };
  #port = 0;
  readonly #server = createServer((request, response) => {
    this.#serve(request).then(
      (outcome) => {
        if (outcome === 'lost') return response.destroy();
        const { status, headers, body } = outcome;
        // Without kept connections, a closed port refuses the very next request.
        return response
          .writeHead(status, { connection: 'close', ...headers })
          .end(typeof body === 'string' ? body : JSON.stringify(body));
      },
      (error: unknown) => {
        this.faults.push(String(error));
        response.destroy();
      },
    );
  });

  constructor(ledger: Ledger) {
    this.ledger = ledger;
  }

  get env() {
    const url = `http://127.0.0.1:${this.#port}`;
    return {
      ALPACA_URL: url,
      ALPACA_DATA_URL: url,
      ALPACA_KEY_ID: 'a-key-of-the-tests',
      ALPACA_SECRET_KEY: SECRET,
    };
  }

  get periodEndsMs(): number {
    return this.#period.endsAt * 1000;
  }

  settings(changes: Fields = {}) {
    return readAlpacaSettings(loadStandaloneConfig({ ...this.env, ...changes }));
  }

  async listen(): Promise<this> {
    this.#port ||= await freeTestPort();
    await once(this.#server.listen(this.#port, '127.0.0.1'), 'listening');
    return this;
  }

  close(): void {
    this.#server.close();
  }

  /** Handles the next request whose method, path, query and body match. */
  next(pattern: RegExp, handler: Handler): void {
    this.#handlers.set(pattern, handler);
  }

  /** @param used the requests that other programs make in this period, and in each later one */
  beginPeriod(used = 0): void {
    this.#period = {
      used,
      endsAt: Math.floor((Date.now() + PERIOD_MS) / 1000),
      usedByOthers: used,
      orders: 0,
    };
  }

  async read<T = Fields[]>(path: string, query: Fields = {}): Promise<T> {
    return (await this.ledger.answer({ method: 'GET', path, query, body: undefined })).body as T;
  }

  /** A purchase of a coin brings less than its quantity. */
  async positions(): Promise<Fields[]> {
    const held = new Map<string, Decimal>();
    for (const fill of await this.read('/v2/account/activities', { activity_types: 'FILL' })) {
      const { symbol = '', side } = fill;
      const kept = symbol.includes('/') && side === 'buy' ? '0.9975' : '1';
      held.set(symbol, (held.get(symbol) ?? ZERO).plus(signed(fill).times(kept)));
    }
    return [...held]
      .filter(([, qty]) => !qty.eq(ZERO))
      .map(([symbol, qty]) => ({ symbol: symbol.replace('/', ''), qty: qty.toFixed() }));
  }

  async #serve(request: IncomingMessage): Promise<Outcome> {
    const { pathname: path, searchParams } = new URL(request.url!, this.env.ALPACA_URL);
    const content = await text(request);
    const body = content === '' ? undefined : (JSON.parse(content) as Fields);
    const call = { method: request.method!, path, query: Object.fromEntries(searchParams), body };
    const line = `${call.method} ${request.url} ${content}`;
    // Alpaca's documents are kept with the recordings.
    const fault = OUTSIDE.recordings.isPresent() ? faultOf(call) : undefined;
    if (fault !== undefined) this.faults.push(`${line}: ${fault}`);
    const { 'apca-api-key-id': keyId, 'apca-api-secret-key': secret } = request.headers;
    if (keyId !== this.env.ALPACA_KEY_ID || secret !== SECRET) return WRONG_KEYS;
    const headers = path.includes('quotes') ? {} : this.#count(call);
    const pass = async () => ({ ...(await this.#answer(call)), headers });
    const found = [...this.#handlers].find(([pattern]) => pattern.test(line));
    if (found === undefined) return pass();
    this.#handlers.delete(found[0]);
    return found[1](pass, call);
  }

  #count(call: Call): Fields {
    this.calls.push(call);
    if (Date.now() >= this.periodEndsMs) this.beginPeriod(this.#period.usedByOthers);
    if (call.method === 'POST') this.mostOrders = Math.max(this.mostOrders, (this.#period.orders += 1));
    const left = LIMIT - (this.#period.used += 1);
    if (left < 0) this.faults.push(`${call.method} ${call.path} would get a 429`);
    return { 'x-ratelimit-remaining': String(left), 'x-ratelimit-reset': String(this.#period.endsAt) };
  }

  async #answer(call: Call): Promise<Reply> {
    const { path, query } = call;
    if (LEDGER_PATHS.test(path)) return this.#passOn(call);
    if (path === '/v2/positions') return ok(await this.positions());
    if (path.startsWith('/v2/assets/')) {
      const symbol = decodeURIComponent(path.split('/')[3]!);
      const asset = { ...ASSET, symbol, ...(symbol.includes('/') ? COIN : {}) };
      return symbol === 'NONE' ? NOT_FOUND : ok(asset);
    }
    const quote = (symbol: string) => ({
      bp: 500,
      ap: 500.25,
      t: new Date().toISOString(),
      ...this.quotes.get(symbol),
    });
    return ok({
      quotes: Object.fromEntries(query['symbols']!.split(',').map((symbol) => [symbol, quote(symbol)])),
    });
  }

  async #passOn(call: Call): Promise<Reply> {
    const reply = await this.ledger.answer(call);
    if (call.path.endsWith('activities'))
      return ok((reply.body as Fields[]).filter(({ id }) => !this.delayed.has(id!)));
    // Neither ledger ends an ioc order by itself.
    const order = reply.body as Fields;
    if (call.body?.['time_in_force'] === 'ioc' && isOpen(order))
      await this.ledger.answer({
        method: 'DELETE',
        path: `/v2/orders/${order['id']}`,
        query: {},
        body: undefined,
      });
    return reply;
  }
}
