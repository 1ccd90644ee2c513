import { numberMoneyEntries } from '../../src/db/money/money-events';
import { bookMovements } from '../../src/db/executions/movements';
import { numberDayEvents } from '../../src/db/reconciliation/day-events';
import { closeDay } from '../../src/db/reconciliation/day-reports';
import { inTransaction } from '../../src/db/transaction';
import { openAccount } from '../../src/db/operators/open-account';
import { numberEvents } from '../../src/db/orders/event-stream';
import { setPlan } from '../../src/db/plans/plans';
import { BACKEND_RIGHTS, type BackendRight } from '../../src/domain/api-key-scopes';
import { tradingDayOf } from '../../src/domain/trading-day';
import { SUBJECTS } from '../../src/http/api';
import type { Operation } from '../../src/http/operation';
import { Market } from '../margin/market';
import { TESTER } from '../support/author';
import { anOrder, startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';
import { newKeyFor } from '../support/idempotency-keys';
import { DEADLINE_RULES } from '../support/orders';
import { aDeposit, publishAtOnce } from '../money/transfers';

const routes = (list: string) => list.split(',').map((route) => route.trim());

const WITHOUT_ACCOUNT = routes(
  'GET /v1/api-key, GET /v1/instruments, GET /v1/quotes/{symbol}, GET /v1/quote-stream',
);

/** Not derived from the declarations, so a new operation fails this test until somebody has allowed it here. */
const ALLOWED: Record<BackendRight, string[]> = {
  trade: WITHOUT_ACCOUNT.concat(
    routes(`
      POST /v1/orders, POST /v1/orders/batch, GET /v1/orders, GET /v1/orders/{clientOrderId}, GET /v1/orders/{clientOrderId}/events,
      POST /v1/orders/{clientOrderId}/cancel, POST /v1/orders/{clientOrderId}/replace, POST /v1/cancel-all,
      POST /v1/order-groups, GET /v1/order-groups, GET /v1/order-groups/{groupId}, POST /v1/order-groups/{groupId}/cancel,
      POST /v1/order-groups/{groupId}/exits,
      GET /v1/positions, GET /v1/positions/{symbol}, GET /v1/positions/{symbol}/venues, GET /v1/positions/{symbol}/history,
      POST /v1/positions/{symbol}/close, GET /v1/fills, GET /v1/profits, GET /v1/unrealised-profits,
      GET /v1/account, GET /v1/balances, GET /v1/balances/{currency}/entries, GET /v1/margin, GET /v1/margin/history,
      GET /v1/limits/{symbol}, GET /v1/order-cost, GET /v1/days/{day}, GET /v1/months/{month},
      GET /v1/events, GET /v1/margin/events, GET /v1/money/events, GET /v1/day-events`),
  ),
  accounts: routes('POST /v1/operator/accounts, POST /v1/operator/accounts/{accountId}/close'),
  payments: routes('POST /v1/operator/transfers'),
  events: routes(
    'GET /v1/operator/events, GET /v1/operator/margin/events, GET /v1/operator/money/events, GET /v1/operator/day-events',
  ),
};

const OPERATIONS = SUBJECTS.flatMap((subject) => Object.values(subject));
const QUERIES: Record<string, string> = {
  '/v1/order-cost': '?symbol=EURUSD&side=buy&quantity=1000',
  '/v1/quote-stream': '?symbols=EURUSD',
};
/** All ids and figures of the other client have these digits. */
const MARK = '7373737';

let api: HttpApi;
let market: Market;
let other: HttpClient;
let client: HttpClient;

/** It has money, a position, an order, a group and a margin call. */
async function aClient(digits: string): Promise<HttpClient> {
  await market.hold({ EURUSD: '1.1' });
  const account = await market.account('10000', { closeOut: false });
  const fee = {
    source: 'SIM',
    movementId: 'fee',
    kind: 'FEE',
    revision: 1,
    currency: 'USD',
    amount: `-0.${digits}`,
  } as const;
  await inTransaction(api.pool, (connection) =>
    bookMovements(connection, [
      { ...fee, accountId: account.accountId, occurredAt: new Date().toISOString() },
    ]),
  );
  await account.trade('EURUSD', '200000', `1.10000${digits}`);
  await openAccount(api.pool, { accountId: account.accountId, existing: true }, TESTER, 0);
  const own = await api.client(account.accountId);
  const group = {
    groupId: `g${digits}`,
    symbol: 'EURUSD',
    side: 'sell',
    quantity: '10000',
    twap: { slices: 2, intervalSeconds: 60 },
  };
  const answers = [
    await own.submit(anOrder({ clientOrderId: `o${digits}`, side: 'sell', quantity: '1000' })),
    await own.call('POST', '/v1/order-groups', {
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(group),
    }),
  ];
  expect(answers).toMatchObject([{ status: 201 }, { status: 201 }]);
  await market.hold({ EURUSD: '1.09' });
  const key = { accountId: account.accountId, day: '2020-01-02' };
  await closeDay(api.pool, key, DEADLINE_RULES.tradingDayEnd, TESTER);
  await Promise.all([numberEvents(api.pool), numberMoneyEntries(api.pool), numberDayEvents(api.pool)]);
  return own;
}

beforeAll(async () => {
  api = await startHttpApi();
  await publishAtOnce(api.pool);
  market = await Market.open(api.pool);
  // Its events come first, so a stream that had them would show them before the client's.
  other = await aClient(MARK);
  client = await aClient('1');
});
afterAll(() => api.stop());

/** Sends a valid request about the client. Of a stream, it reads all up to the client's first event. */
async function send({ route, method, path, body, answer }: Operation<never>, key: string, named?: string) {
  const { accountId } = client;
  const day = tradingDayOf(Date.now(), DEADLINE_RULES.tradingDayEnd);
  const ids: Record<string, string> = {
    accountId,
    day,
    month: day.slice(0, 7),
    symbol: 'EURUSD',
    currency: 'USD',
    clientOrderId: 'o1',
    groupId: 'g1',
  };
  const url = path.replaceAll(/\{(\w+)\}/g, (_, name: string) => ids[name] ?? '1') + (QUERIES[path] ?? '');
  const content = route === ALLOWED.payments[0] ? aDeposit({ accountId, amount: '1' }) : body?.example;
  const response = await fetch(`http://127.0.0.1:${api.port}${url}`, {
    method: method.toUpperCase(),
    headers: {
      authorization: `Bearer ${key}`,
      'content-type': 'application/json',
      'last-event-id': '0',
      ...newKeyFor(method, url),
      ...(named !== undefined && { 'tekil-account': named }),
    },
    body: content === undefined ? null : JSON.stringify(content),
    signal: AbortSignal.timeout(60_000),
  });
  const end = WITHOUT_ACCOUNT.includes(route) ? 'data:' : accountId;
  let text = JSON.stringify([...response.headers]);
  for await (const chunk of response.body!.pipeThrough(new TextDecoderStream())) {
    text += chunk;
    if (answer.isStream === true && text.includes(end)) break;
  }
  return { status: response.status, text };
}

function expectedOf({ route, path }: Operation<never>, rights: BackendRight[], hasHeader: boolean): string {
  const isOperators = path.startsWith('/v1/operator/');
  if (isOperators && hasHeader) return 'wrong header';
  if (!rights.some((right) => ALLOWED[right].includes(route))) return 'refused';
  if (!isOperators && !hasHeader && !WITHOUT_ACCOUNT.includes(route)) return 'wrong header';
  return ALLOWED.events.includes(route) ? 'shows others' : 'served';
}

/** A change may still be refused for what it asks, with 409. */
function outcomeOf({ status, text }: { status: number; text: string }): string {
  if (text.includes(other.accountId) || text.includes(MARK)) return 'shows others';
  // A refusal by the handler would only be about this request's account.
  if (status === 403 && /key can't do this|key with the right/.test(text)) return 'refused';
  if (status === 400 && text.includes('"field":"Tekil-Account"')) return 'wrong header';
  return status < 300 || status === 409 ? 'served' : text;
}

test("a backend's key can do only what its rights name, and sees another client only in the events", async () => {
  expect(OPERATIONS.map(({ route }) => route)).toEqual(expect.arrayContaining(Object.values(ALLOWED).flat()));
  await setPlan(api.pool, { plan: 'retail', funds: 'cash', reason: TESTER.reason }, TESTER.by);
  const readOther = () =>
    Promise.all(
      ['orders', 'order-groups', 'balances'].map(async (list) => (await other.get(`/v1/${list}`)).body),
    );
  const before = await readOther();
  expect(before.filter((text) => text.includes(MARK))).toEqual(before);
  const faults: string[] = [];
  for (const backend of [...BACKEND_RIGHTS.map((right) => [right]), [...BACKEND_RIGHTS]]) {
    const { key } = await api.client('app', 'read', { backend });
    for (const operation of OPERATIONS) {
      for (const named of [undefined, client.accountId]) {
        const outcome = outcomeOf(await send(operation, key, named));
        if (outcome !== expectedOf(operation, backend, named !== undefined))
          faults.push(`${operation.route} with ${backend.join()} for ${named}: ${outcome}`);
      }
    }
  }
  expect(faults).toEqual([]);
  expect(await readOther()).toEqual(before);
});
