import { registerMargin } from '../../src/cli/margin';
import { Tekil } from '../../src/client/tekil';
import { streamedEvent } from '../../src/contracts/event-stream';
import { marginEvent, type AccountMargin } from '../../src/contracts/margin';
import { judgeLevels } from '../../src/db/margin/levels';
import { importInstruments } from '../../src/db/trading/instruments';
import { anInstrument, FundedAccount, openMarket, PROFIT } from '../money/funded-account';
import { TESTER } from '../support/author';
import { startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';
import { runTekil } from '../support/run-tekil';
import { createTestDatabase } from '../support/test-database';

let api: HttpApi;
let url: string;
let observer: HttpClient;
beforeAll(async () => {
  const database = await createTestDatabase();
  ({ url } = database);
  api = await startHttpApi({}, database);
  observer = await api.client('desk', 'observer');
  await openMarket(api.pool);
  await importInstruments(api.pool, [anInstrument('NQ', PROFIT), anInstrument('UNRATED', PROFIT)], TESTER);
  await api.pool.query(
    `update instrument_terms set margin_rate = 0.05, maintenance_rate = 0.025 where symbol in ('ES', 'NQ')`,
  );
});
beforeEach(async () => {
  await api.pool.query(
    'delete from trading_rules; delete from margin_levels; delete from commission_schedules',
  );
  for (const [symbol, price] of [
    ['ES', 5_000],
    ['NQ', 100],
    ['ACME', 110],
  ] as const)
    await sample(symbol, price);
});
afterAll(() => api.stop());

/** Stores a price without a spread. Null is one behind a closed gate. */
async function sample(symbol: string, price: number | null): Promise<void> {
  await api.pool.query('delete from margin_prices where symbol = $1', [symbol]);
  await api.pool.query(
    `insert into margin_prices (symbol, price, bid, ask, sampled_at, good_until, band_until)
     select $1, $2, $2, $2, now(), now() + '1 h', now() + '1 h' where $2::numeric is not null`,
    [symbol, price],
  );
}

const judge = () => judgeLevels(api.deps.pool);

async function fall(price: number): Promise<void> {
  await sample('ES', price);
  await judge();
}

async function setup(deposit: string, holds?: readonly [symbol: string, quantity: string, price: string]) {
  const account = await FundedAccount.open(api.deps.pool);
  const { accountId } = account;
  await account.transfer('DEPOSIT', deposit);
  if (holds !== undefined) await account.trade(...holds);
  const client = await api.client(accountId, 'read');
  const tekil = new Tekil({ url: `http://127.0.0.1:${api.port}`, apiKey: client.key });
  const cost = async (query: string) =>
    (await observer.get(`/v1/operator/order-cost?accountId=${accountId}&${query}`)).json;
  return { account, accountId, client, tekil, cost };
}

async function setupMargin(...terms: Parameters<typeof setup>) {
  const parts = await setup(...terms);
  await api.pool.query(
    `insert into trading_rules (account_id, symbol, state, margin_currency, close_out, reason, changed_by)
     values ($1, '', 'ACTIVE', 'USD', true, 'a test', 'tester')`,
    [parts.accountId],
  );
  return parts;
}

const charge = (accountId: string, percent: string, currency?: string) =>
  api.pool.query(
    `insert into commission_schedules (account_id, symbol, per_unit, percent, minimum, currency, decimals, reason, changed_by)
     values ($1, '', 2, $2, 5, $3::text, case when $3::text is not null then 2 end, 'a test', 'tester')`,
    [accountId, percent, currency],
  );

async function list(query = '') {
  const { json } = await observer.get(`/v1/operator/margin?${query}`);
  return json as { accounts: AccountMargin[]; nextCursor: string | null };
}

describe('GET /v1/margin', () => {
  test('has the figures of a margin account, and an open order only adds to the used margin', async () => {
    const { account, tekil } = await setupMargin('30000', ['ES', '1', '5000']);
    await sample('ES', 4_900);
    await account.accepted({ symbol: 'ES', side: 'buy', quantity: '1' });
    expect(await tekil.margin()).toEqual({
      currency: 'USD',
      equity: '25000',
      initialMargin: '12250',
      maintenanceMargin: '6125',
      usedMargin: '24500',
      available: '500',
      level: 'OK',
      closeOut: true,
    });
  });

  test('is UNKNOWN at once without the price of a held symbol, and says what it lacks', async () => {
    const { tekil } = await setupMargin('30000', ['ES', '1', '5000']);
    await sample('ES', null);
    expect(await tekil.margin()).toMatchObject({
      equity: null,
      available: null,
      level: 'UNKNOWN',
      missing: 'a good price of ES',
    });
  });

  test('keeps its level without the price of an open order, but not with incomplete books', async () => {
    const { account, tekil } = await setupMargin('12000', ['NQ', '1', '100']);
    await account.accepted({ symbol: 'NQ', side: 'buy', quantity: '1' });
    await sample('ES', 100);
    await account.accepted({ symbol: 'ES', side: 'buy', quantity: '1' });
    await sample('ES', null);
    const figures = { equity: '12000', usedMargin: null, missing: 'a good price of ES' };
    expect(await tekil.margin()).toMatchObject({ ...figures, level: 'OK' });
    await api.pool.query('update event_publication set recovery_from = now()');
    await judge();
    await api.pool.query('update event_publication set recovery_from = null');
    expect(await tekil.margin()).toMatchObject({ ...figures, level: 'UNKNOWN' });
  });

  test('has only the equity of a cash account, and nothing of an account without money', async () => {
    const { tekil } = await setup('1000', ['ACME', '2', '100']);
    const none = { initialMargin: null, maintenanceMargin: null, usedMargin: null, available: null };
    const plain = { ...none, level: null, closeOut: false };
    expect(await tekil.margin()).toEqual({ ...plain, currency: 'USD', equity: '1020' });
    const { json } = await (await api.client('newcomer')).get('/v1/margin');
    expect(json).toEqual({ ...plain, currency: null, equity: null, missing: 'a balance' });
  });
});

test('a change of the level is an event of the latest accepted order, in its timeline and in the stream', async () => {
  const { account, client, tekil } = await setupMargin('15000', ['ES', '1', '5000']);
  const { clientOrderId } = (await account.accepted({ symbol: 'NQ', quantity: '1' })).request;
  await account.refused({ symbol: 'ES', side: 'buy', quantity: '9' });
  await sample('ES', 4_900);
  await judge();
  const figures = { currency: 'USD', equity: '10000', initialMargin: '12250', maintenanceMargin: '6125' };
  const event = {
    sequence: 2,
    type: 'MARGIN_CHANGED',
    detail: { level: 'MARGIN_CALL', previousLevel: 'OK', ...figures },
  };
  expect((await client.get(`/v1/orders/${clientOrderId}/events`)).json).toMatchObject({
    events: [{ type: 'ACCEPTED' }, event],
  });
  let streamed: unknown;
  for await (const each of tekil.events({ after: 0 })) {
    streamed = each;
    if (each.type === event.type) break;
  }
  expect(streamedEvent.parse(streamed)).toMatchObject({ ...event, clientOrderId });
});

test('an account without an order gets its margin call in the stream of levels, which continues after a number', async () => {
  const other = await setupMargin('15000', ['ES', '1', '5000']);
  const { accountId, tekil } = await setupMargin('15000');
  await api.pool.query(
    `insert into positions (account_id, symbol, quantity, average_price) values ($1, 'ES', 1, 5000)`,
    [accountId],
  );
  await fall(4_900);
  const events = [];
  for await (const each of tekil.marginEvents({ after: 0 })) {
    if (events.push(marginEvent.parse(each)) === 2) break;
    await fall(5_000);
  }
  expect(events).toMatchObject([
    { accountId, detail: { level: 'MARGIN_CALL', previousLevel: 'OK', equity: '10000' } },
    { accountId, detail: { level: 'OK' } },
  ]);
  await fall(4_800);
  const desk = new Tekil({ url: `http://127.0.0.1:${api.port}`, apiKey: observer.key });
  const closed = [];
  for await (const each of desk.marginEvents({ after: events[1]!.number, allAccounts: true })) {
    expect(each.number).toBeGreaterThan(events[1]!.number);
    if (each.detail.level === 'CLOSE_OUT' && closed.push(each.accountId) === 2) break;
  }
  expect(closed.toSorted()).toEqual([accountId, other.accountId].toSorted());
});

test('the overview has margin only with a margin account, and counts each troubled one once', async () => {
  const warnings = async () => (await observer.get('/v1/operator/overview')).json['margin'];
  expect(await warnings()).toBeUndefined();
  const owing = await setupMargin('1');
  expect(await warnings()).toEqual([]);
  await owing.account.report('-3');
  const below = await setupMargin('4000', ['ES', '1', '5000']);
  const unknown = await setupMargin('30000', ['NQ', '1', '100']);
  await sample('NQ', null);
  await fall(4_900);
  const oldestAt = expect.any(String) as string;
  expect(await warnings()).toEqual([
    { kind: 'CLOSE_OUT', count: 1, accountIds: [below.accountId], oldestAt },
    { kind: 'NEGATIVE', count: 1, accountIds: [owing.accountId], oldestAt: null },
    { kind: 'UNKNOWN', count: 1, accountIds: [unknown.accountId], oldestAt },
  ]);
});

describe('GET /v1/operator/margin', () => {
  test('lists margin accounts worst first, in pages, and those that owe money', async () => {
    const flat = await setupMargin('5');
    const fine = await setupMargin('30000', ['ES', '1', '5000']);
    const called = await setupMargin('15000', ['ES', '1', '5000']);
    const unknown = await setupMargin('30000', ['NQ', '1', '100']);
    const owing = await setupMargin('4000', ['ES', '1', '5000']);
    const cash = await setup('7');
    await sample('NQ', null);
    await fall(4_900);
    await api.pool.query(`update margin_levels set obstacle = 'trading is halted' where level = 'CLOSE_OUT'`);
    const first = await list('limit=3');
    const second = await list(`limit=3&cursor=${first.nextCursor}`);
    expect([...first.accounts, ...second.accounts]).toMatchObject([
      { accountId: owing.accountId, level: 'CLOSE_OUT', equity: '-1000', obstacle: 'trading is halted' },
      { accountId: unknown.accountId, level: 'UNKNOWN' },
      { accountId: called.accountId, level: 'MARGIN_CALL' },
      { accountId: fine.accountId, level: 'OK' },
      { accountId: flat.accountId, level: 'OK' },
    ]);
    expect(second.nextCursor).toBeNull();
    expect((await list('equity=negative')).accounts).toEqual([first.accounts[0]]);
    expect((await list(`accountId=${cash.accountId}`)).accounts).toMatchObject([
      { equity: '7', level: null },
    ]);
    expect(await owing.tekil.margin()).not.toHaveProperty('obstacle');
    expect((await owing.client.get('/v1/operator/margin')).json).toMatchObject({ code: 'OPERATOR_ONLY' });

    const { out } = await runTekil(registerMargin, ['margin', '--negative', '--database-url', url]);
    expect(out.split('\n')).toEqual([
      'accountId,level,currency,equity,initialMargin,maintenanceMargin,usedMargin,available,closeOut,missing,obstacle',
      `${owing.accountId},CLOSE_OUT,USD,-1000,12250,6125,12250,-13250,on,,trading is halted`,
    ]);
  });

  test.each(['cursor=YQ', 'equity=low', 'accountId=a%20b'])('names the field of %s', async (query) => {
    expect(await list(query)).toMatchObject({ errors: [{ field: query.split('=')[0] }] });
  });
});

describe('GET /v1/operator/order-cost', () => {
  test('requires what a refusal names, and nothing for what a position offsets', async () => {
    const { account, cost } = await setupMargin('30000', ['ES', '1', '5000']);
    const refusal = await account.refused({ symbol: 'ES', side: 'sell', quantity: '4' });
    expect(refusal).toMatchObject({ required: '25000', available: '17500' });
    expect(await cost('symbol=ES&side=sell&quantity=4')).toEqual({
      margin: { currency: 'USD', required: '25000', available: '17500' },
      commission: null,
    });
    await sample('ES', null);
    expect(await cost('symbol=ES&side=sell&quantity=1')).toMatchObject({ margin: { required: '0' } });
  });

  test('adds the commission, and guesses no price', async () => {
    const { accountId, cost } = await setupMargin('30000');
    await charge(accountId, '0.01');
    expect(await cost('symbol=ES&side=buy&quantity=2&price=4000')).toEqual({
      margin: { currency: 'USD', required: '25044', available: '30000' },
      commission: { currency: 'USD', amount: '44' },
    });
    expect(await cost('symbol=ES&side=buy&quantity=2')).toMatchObject({
      margin: { required: null, missing: 'the price of the order' },
      commission: { amount: null },
    });
  });

  test.each([
    ['UNRATED', 'the margin rate of UNRATED'],
    ['NQ', 'a good price of NQ'],
    ['ES', 'an instrument that pairs CHF with USD'],
  ])('says what an order in %s lacks', async (symbol, missing) => {
    const { accountId, cost } = await setupMargin('30000');
    await charge(accountId, '0', 'CHF');
    await sample('NQ', null);
    expect(await cost(`symbol=${symbol}&side=buy&quantity=1`)).toEqual({
      margin: { currency: 'USD', required: null, available: '30000', missing },
      commission: { currency: 'CHF', amount: '5' },
    });
  });

  test('has nothing for an account that uses neither', async () => {
    const { cost } = await setup('1');
    expect(await cost('symbol=ACME&side=buy&quantity=1')).toEqual({ margin: null, commission: null });
  });
});
