import * as fc from 'fast-check';
import { pathOf } from '../../src/client/operations';
import { findHits, rankHits, type ReadList } from '../../src/console/frame/hits';
import { foreignIdField, groupIdField, clientOrderIdField } from '../../src/contracts/fields';
import { ID_PAGES, idsInPath, pagePath, type IdPage } from '../../src/domain/console-paths';
import { ACCOUNT_ID, SYMBOL } from '../../src/domain/order';
import { api, BRACKET, OCO, setup } from '../order-groups/played-venues';
import type { HttpClient } from '../support/http-api';
import { anAcceptedOrder, anExecutionOf, applyTo } from '../support/orders';

/** Every id that the API accepts opens its page, and is the first hit of the console's search. */

const PIECES = [
  '%',
  '%41',
  '%2F',
  '%2e',
  '%25',
  '/',
  '\\',
  '?',
  '#',
  '.',
  '..',
  ':',
  '+',
  '&',
  '=',
  '$&',
  '~',
  '"',
  'a',
  'A',
];
const awkward = fc
  .array(fc.constantFrom(...PIECES), { minLength: 1, maxLength: 4 })
  .map((all) => all.join(''));
const idsOf = (field: { safeParse: (text: string) => { success: boolean } }, any: fc.Arbitrary<string>) =>
  fc.oneof(awkward, any).filter((id) => field.safeParse(id).success);
const ascii = fc.stringMatching(/^[!-~]{1,128}$/, { size: 'large' });
const IDS = {
  accountId: fc.stringMatching(ACCOUNT_ID),
  clientOrderId: idsOf(clientOrderIdField, ascii),
  groupId: idsOf(groupIdField, ascii),
  symbol: fc.stringMatching(SYMBOL),
  executionId: idsOf(foreignIdField, fc.string({ unit: 'binary', minLength: 1 })),
};

/** What the browser makes of a link, also after a reload. */
const inBrowser = (path: string): URL => new URL(path, 'https://console.example');

let desk: HttpClient;
beforeAll(async () => {
  desk = await api.client('desk', 'observer');
});

async function read(route: string, params: object): Promise<Readonly<Record<string, unknown>>> {
  const { pathname, search } = inBrowser(pathOf(`/v1/operator/${route}`, { params }));
  const { status, json } = await desk.get(pathname + search);
  expect([route, params, status]).toEqual([route, params, 200]);
  return json;
}

async function firstHit(text: string, symbols: readonly string[] = []): Promise<string> {
  const found = await findHits(text, ((list, query) => read(list, { query })) as ReadList);
  return rankHits(text, found, symbols)[0]?.path ?? 'nothing';
}

/** Reads what the page of the first hit reads. */
async function openFirstHit(text: string, page: IdPage, route: string) {
  return read(route, { path: idsInPath(page, inBrowser(await firstHit(text)).pathname) });
}

test('each page reads the ids that its link was made of, and no other page takes that link', async () => {
  const others = {
    executionRef: fc.constant('q1'),
    day: fc.constant('2026-03-14'),
    currency: fc.constant('USD'),
  };
  await fc.assert(
    fc.property(fc.record({ ...IDS, ...others }), (ids) => {
      for (const page of Object.values(ID_PAGES)) {
        const { pathname } = inBrowser(pagePath(page, ids));
        expect(Object.values(ID_PAGES).filter((each) => idsInPath(each, pathname))).toEqual([page]);
        expect({ ...ids }).toMatchObject(idsInPath(page, pathname)!);
      }
    }),
    { numRuns: 500 },
  );
});

test.each(['/orders/acme/50%off', '/orders/acme/%E0%A4', '/orders/acme', '/orders/acme/a/b'])(
  '%s is the path of no order',
  (path) => {
    expect(idsInPath(ID_PAGES.order, path)).toBeUndefined();
  },
);

const ORDER_ROUTE = 'orders/{accountId}/{clientOrderId}';

test('an order is found by its id and by that of its fill', async () => {
  const drawn = await fc.sample(fc.tuple(IDS.clientOrderId, IDS.executionId), 25);
  const longest = [
    ['x'.repeat(128), 'é'.repeat(256)],
    ['padded', ' E 1 '],
  ] as const;
  for (const [index, [clientOrderId, text]] of [...longest, ...drawn].entries()) {
    const order = await anAcceptedOrder(api.pool, { clientOrderId });
    const { accountId } = order.request;
    const expected = { order: { accountId, clientOrderId } };
    expect(await openFirstHit(clientOrderId, ID_PAGES.order, ORDER_ROUTE)).toMatchObject(expected);
    // The prefix keeps it apart from the ids of the orders.
    const executionId = index < longest.length ? text : `é${index}${text}`;
    await applyTo(api.pool, order, anExecutionOf(order, 'FILL', { executionId, quantity: '1' }));
    expect(await openFirstHit(executionId, ID_PAGES.order, ORDER_ROUTE)).toMatchObject(expected);
  }
});

test('a quarantined or unmatched report is found by its execution id', async () => {
  const order = await anAcceptedOrder(api.pool);
  const unknown = { ...order, request: { ...order.request, clientOrderId: 'unknown' } };
  await applyTo(api.pool, order, anExecutionOf(order, 'FILL', { executionId: 'E%1', symbol: 'OTHER' }));
  await applyTo(api.pool, unknown, anExecutionOf(unknown, 'FILL', { executionId: 'E%2' }));
  for (const [executionId, reason] of Object.entries({ 'E%1': 'wrong_order', 'E%2': 'parked' })) {
    const report = await openFirstHit(executionId, ID_PAGES.decision, 'executions/{executionRef}');
    expect(report).toMatchObject({ executionId, reason });
  }
});

test('a group is found by its id, before its own orders', async () => {
  for (const groupId of new Set((await fc.sample(IDS.groupId, 10)).map((id) => `g${id}`.slice(0, 60)))) {
    const { post } = await setup();
    expect((await post('/v1/order-groups', { ...BRACKET, groupId })).status).toBe(201);
    const group = await openFirstHit(groupId, ID_PAGES.group, 'order-groups/{accountId}/{groupId}');
    expect(group).toMatchObject({ groupId });
  }
});

test('an exact id comes first, however many others contain it or differ only in case', async () => {
  await anAcceptedOrder(api.pool, { accountId: 'zeta', clientOrderId: 'ord-1' });
  await anAcceptedOrder(api.pool, { accountId: 'zeta', clientOrderId: 'ORD-1' });
  await api.client('zeta');
  const symbols = ['ZZ.X'];
  for (let n = 0; n < 10; n += 1) {
    await anAcceptedOrder(api.pool, { accountId: 'zeta', clientOrderId: `ord-1${n}` });
    await api.client(`a${n}-zeta-ord-1`);
    symbols.unshift(`A${n}ZZX`);
  }
  expect(await firstHit(' ord-1 ')).toBe('/orders/zeta/ord-1');
  expect(await firstHit('ORD-1')).toBe('/orders/zeta/ORD-1');
  expect(await firstHit('zeta')).toBe('/accounts/zeta');
  expect(await firstHit('ZZ.X', symbols)).toBe('/orders?symbol=ZZ.X');
});

test('an account that has only orders exists, and one that has nothing does not', async () => {
  await anAcceptedOrder(api.pool, { accountId: 'keyless' });
  expect(await firstHit('keyless')).toBe('/accounts/keyless');
  expect(await read('accounts', { query: { accountId: 'nosuch' } })).toEqual({ accounts: [] });
});

test('the count of the listed orders says how many of them are stops that protect a position', async () => {
  const { client, post, hold, settle } = await setup();
  await hold(100);
  expect((await post('/v1/order-groups', OCO)).status).toBe(201);
  await settle();
  const count = (query: object) => read('order-count', { query: { accountId: client.accountId, ...query } });
  expect(await count({})).toMatchObject({ protectiveStops: 1 });
  expect(await count({ symbol: 'OTHER' })).not.toHaveProperty('protectiveStops');
});
