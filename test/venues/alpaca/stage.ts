import { execFile, type ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { inTransaction } from '../../../src/db/transaction';
import { enterPaperAccount } from '../../../src/dev/alpaca';
import { packageRoot } from '../../../src/platform/package-root';
import { readInstrument } from '../../../src/venues/alpaca/instruments';
import { TradingApi } from '../../../src/venues/alpaca/trading-api';
import { schemaOf } from '../../../src/venues/kit/open-journal';
import { DEFAULT_ID_FORMAT, orderId } from '../../../src/venues/kit/order-ids';
import { finalAnswer } from '../../orders/final-answer';
import { startService } from '../../support/service-process';
import { aBody, startSystem } from '../../support/system';
import { waitFor } from '../../support/wait-for';
import type { Fields } from './documents';
import { Front } from './front';
import type { Ledger } from './ledger';

export const ENTRY_DELAY_MS = 1_000;
const ADAPTER = 'dist/src/services/alpaca-adapter.js';
const SETTINGS = {
  QUOTE_SOURCE: 'alpaca',
  QUOTE_MAX_SOURCE_AGE_MS: '60000',
  ALPACA_SYMBOLS: 'SPY,AAPL,WAT,FFIV,GE,HRB,CDW,BAX,BSX,UA,CTAS,BTC/USD,LTC/USD',
  ALPACA_MAX_ENTRY_DELAY_MS: String(ENTRY_DELAY_MS),
  API_MAX_ORDERS_IN_PROGRESS: '100',
  ORDER_ACCEPT_WINDOW_MS: '12000',
  ORDER_SEND_WINDOW_MS: '3000',
  VENUE_ANSWER_TIMEOUT_MS: '3000',
};

/** No order may be sent later after its request. */
export const SEND_WITHIN_MS = Number(SETTINGS.ORDER_ACCEPT_WINDOW_MS) + Number(SETTINGS.ORDER_SEND_WINDOW_MS);

/** Runs `tekil`. Both of Alpaca's addresses are always the front's. */
export function tekil(
  front: Front,
  words: string,
  changes: Fields = {},
  onStart?: (child: ChildProcess) => void,
) {
  const { ALPACA_URL, ALPACA_DATA_URL } = front.env;
  const env = { ...front.env, ...changes, ALPACA_URL, ALPACA_DATA_URL };
  const program = join(packageRoot(), 'dist/src/cli/main.js');
  return new Promise<{ code: number | null; out: string; err: string }>((resolve) => {
    const child = execFile(
      process.execPath,
      [program, ...words.split(' ')],
      { env, timeout: 120_000 },
      (_, out, err) => {
        resolve({ code: child.exitCode, out, err });
      },
    );
    onStart?.(child);
  });
}

export type Stage = Awaited<ReturnType<typeof startStage>>;

/** The whole system before a ledger, with the instruments and the cash of `npm start`, but open at any hour. */
export async function startStage(ledger: Ledger) {
  const front = await new Front(ledger).listen();
  const system = await startSystem({
    services: ['order-api', 'order-worker', 'fill-bridge'],
    env: { ...front.env, ...SETTINGS },
  });
  const { pool } = system.database;
  const client = await system.client('demo');
  const api = new TradingApi(front.settings());
  const defined = await Promise.all(
    SETTINGS.ALPACA_SYMBOLS.split(',').map((symbol) => readInstrument(api, symbol)),
  );
  const paper = { ...(await api.account()), instruments: defined.map(({ tradingHours, ...rest }) => rest) };
  await inTransaction(pool, (connection) => enterPaperAccount(connection, paper, true));
  let [adapter] = await Promise.all([startService(ADAPTER, system.env), system.start('quote-health')]);
  const journal = schemaOf(`${system.topics.prefix}alpaca-adapter`);
  const list = async (name: string, query = '') =>
    (await client.request('GET', `/v1/${name}${query}`)).json[name] as Fields[];
  const byName = async (name: string, key: string, value: string): Promise<Fields> =>
    Object.fromEntries(
      (await list(name)).filter((each) => each[value] !== '0').map((each) => [each[key]!, each[value]!]),
    );

  /** An order that hasn't been submitted yet. */
  const anOrder = (terms: Fields = {}, owner = client) => {
    const body = aBody({
      symbol: 'SPY',
      timeInForce: 'gtc',
      type: 'limitPrice' in terms ? 'limit' : 'market',
      ...terms,
    });
    const { clientOrderId } = body;
    const id = orderId({ accountId: owner.accountId, clientOrderId }, DEFAULT_ID_FORMAT);
    const path = `/v1/orders/${clientOrderId}`;
    const read = async () => (await owner.request('GET', path)).json;
    const stored = async (table: string, column: string) => {
      const text = `select ${column} as value from ${journal}.${table} where order_id = $1 and ${column} is not null order by number`;
      return (await pool.query<{ value: Fields }>(text, [id])).rows.map(({ value }) => value);
    };
    return {
      id,
      read,
      /** Matches its POST. */
      post: new RegExp(`^POST .*${id}`),
      /** Retries like a client, because a busy API turns a part of a burst away. */
      submit: (timeoutMs?: number) => finalAnswer(owner, body, timeoutMs),
      change: (action: string, content?: object) => owner.request('POST', `${path}/${action}`, content),
      reaches: (...statuses: string[]) =>
        waitFor(statuses.join(' or '), async () => {
          const order = await read();
          expect(statuses).toContain(order['status']);
          return order;
        }),
      posts: () => front.calls.filter((call) => call.body?.['client_order_id'] === id).length,
      fills: async () =>
        (await list('fills', `?clientOrderId=${clientOrderId}`))
          .map(({ quantity, price }) => `${quantity} at ${price}`)
          .toSorted(),
      commands: () => stored('commands', 'content'),
      executions: () => stored('reports', 'event'),
    };
  };

  return {
    front,
    system,
    anOrder,
    list,
    adapter: () => adapter,
    positions: () => byName('positions', 'symbol', 'quantity'),
    balances: () => byName('balances', 'currency', 'balance'),
    setAside: async () =>
      (
        await pool.query<Fields>(
          `select fault from ${journal}.reports where fault is not null union all select detail from quarantined_events`,
        )
      ).rows,
    /** Also renews the budget. @param used the requests that other programs make in each minute */
    restart: async (used = 0) => {
      await adapter.stop();
      front.beginPeriod(used);
      adapter = await startService(ADAPTER, system.env);
    },
    stop: async () => {
      await adapter.stop();
      await system.stop();
      front.close();
      await ledger.stop?.();
    },
  };
}
