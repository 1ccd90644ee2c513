import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { readPaperAccount } from '../../../src/dev/alpaca';
import { silentLogger } from '../../../src/platform/logger';
import { createMetrics } from '../../../src/platform/metrics';
import { CancelTurns } from '../../../src/venues/alpaca/cancel-turns';
import { sendCommand } from '../../../src/venues/alpaca/commands';
import { AlpacaHttp } from '../../../src/venues/alpaca/http';
import { openAlpacaFeed, readQuotes } from '../../../src/venues/alpaca/quotes';
import { TradingApi } from '../../../src/venues/alpaca/trading-api';
import { NotSentError, type VenueReport } from '../../../src/venues/kit';
import { fakeClock } from '../../quotes/fake-clock';
import { testWithRecordings } from '../../support/recordings';
import { aCommand, anIdentifiedCommand } from '../venue-commands';
import { ASSET, NEW_ORDER, NO_MONEY, NOT_FOUND, WRONG_KEYS } from './answers';
import { faultOf, recorded, recordedQuotes, type Fields, type Reply } from './documents';
import { Front, SECRET } from './front';
import { isOpen, ok, OwnLedger } from './ledger';
import { tekil } from './stage';

const UNKNOWN_ORDER = 'cancel_order/raises_an_exception_when_order_id_is_invalid';
const ANOTHER_ORDER = {
  id: '1',
  client_order_id: 'theirs',
  symbol: 'SPY',
  side: 'buy',
  created_at: '2026-03-14T09:00:00Z',
};

let ledger: OwnLedger;
let front: Front;
let api: TradingApi;

beforeEach(async () => {
  ledger = new OwnLedger();
  front = await new Front(ledger).listen();
  api = new TradingApi(front.settings());
  await ledger.setPrice('BTC/USD', '500.25');
});
afterEach(() => {
  front.close();
  expect(front.faults).toEqual([]);
});

describe('the recorded answers', () => {
  testWithRecordings.each([
    ['401', WRONG_KEYS],
    ['buying_power', NO_MONEY],
    [UNKNOWN_ORDER, NOT_FOUND],
  ])('have the refusal of the imitation for %s', (name, { status, body }) => {
    const message = expect.stringContaining(body.message) as string;
    expect(recorded(name)).toEqual({ status, body: { ...body, message } });
  });

  testWithRecordings('have the asset and the new order of the imitation', () => {
    expect(recorded('an_Asset')).toMatchObject(ok(ASSET));
    expect(recorded('places_a_new_Order')).toMatchObject(ok(NEW_ORDER));
  });

  testWithRecordings('are read as a new and as an unknown order', async () => {
    front.next(/^POST/, () => recorded('places_a_new_Order'));
    expect(await api.place('MY_ORDER_ID', aCommand())).toMatchObject({ outcome: 'taken' });
    front.next(/^GET/, () => recorded(UNKNOWN_ORDER));
    expect(await api.find('ours')).toBeUndefined();
  });
});

describe('the requests', () => {
  testWithRecordings.each([
    ['GET', '/v2/order', {}, undefined],
    ['GET', '/v2/orders', { status: 'any' }, undefined],
    ['GET', '/v2/orders', { state: 'all' }, undefined],
    ['GET', '/v2/orders:by_client_order_id', {}, undefined],
    ['DELETE', '/v2/orders/ours', {}, undefined],
    ['POST', '/v2/orders', {}, { type: 'market', time_in_force: 'gtd' }],
    ['POST', '/v2/orders', {}, { type: 'market', time_in_force: 'gtc', quantity: '1' }],
  ])('would be invalid as %s %s %j %j', (method, path, query, body) => {
    expect(faultOf({ method, path, query, body })).toBeDefined();
  });

  test.each<[string, () => Reply | 'lost']>([
    ['does not accept the keys (401)', () => WRONG_KEYS],
    ['does not accept the keys (403)', () => ({ status: 403, body: { message: 'forbidden.' } })],
    ['too many requests (429)', () => ({ status: 429, body: { code: 42_910_000, message: 'slow down' } })],
    ['(200) is not JSON', () => ok('<html>')],
    ['(307) is not JSON', () => ({ status: 307, headers: { location: '/v2/orders' } })],
    ['answered with 404', () => ({ status: 404, body: { code: 404, message: `no route for ${SECRET}` } })],
    ['another order than ours', () => ok({ ...NEW_ORDER, ...ANOTHER_ORDER })],
    ['cannot be read: id', () => ok({})],
    ['broke before its answer', () => 'lost'],
  ])('leave the outcome of an order unknown, with "%s"', async (sentence, reply) => {
    front.next(/^POST/, reply);
    const error = await api.place('ours', aCommand()).catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({
      name: 'AlpacaError',
      message: expect.stringContaining(sentence) as string,
    });
    expect(inspect(error)).not.toContain(SECRET);
    expect(front.calls).toHaveLength(1);
  });

  test('take only the exact 404 for an unknown order', async () => {
    front.next(/^GET/, () => ({ status: 404, body: { code: 40_410_000, message: 'endpoint not found' } }));
    await expect(api.find('ours')).rejects.toThrow('endpoint not found');
    expect(await api.find('ours')).toBeUndefined();
  });

  test('make the adapter unready after 10 s of failures, until one succeeds', async () => {
    const beforeMs = performance.now();
    front.next(/^GET/, () => 'lost');
    await expect(api.account()).rejects.toThrow();
    await api.http.check(beforeMs + 9_999);
    await expect(api.http.check(performance.now() + 10_000)).rejects.toThrow('broke');
    await api.account();
    await api.http.check(Infinity);
  });

  testWithRecordings('read the recorded orders beside one that cannot be read', async () => {
    front.next(/^GET/, () => ok([{ legs: [] }, ...(recorded('Array_of_Order').body as Fields[])]));
    expect((await api.list('all')).size).toBe(5);
  });

  test('read the fills of all pages in their sequence, up to the total of the order', async () => {
    await api.place('ours', aCommand({ quantity: '150' }));
    for (let count = 0; count < 150; count += 1) ledger.fill(ledger.orders[0]!, { qty: '1', price: '2' });
    const fills = await api.fillsOf({ ...(await api.find('ours'))!, filled_qty: '120' });
    expect(fills.map((fill) => fill.cum_qty)).toEqual(
      Array.from({ length: 120 }, (_, index) => String(index + 1)),
    );
  });
});

describe('a cancel', () => {
  async function setup(status: string) {
    const command = { ...anIdentifiedCommand(), command: 'CANCEL' } as const;
    await api.place(command.orderId, aCommand());
    const order = Object.assign(ledger.orders[0]!, { status });
    const reports: VenueReport[] = [];
    const kit = {
      historyOf: () => Promise.resolve({ executions: [{ venueOrderId: order['id'] }] }),
      report: (more: VenueReport[]) => Promise.resolve(reports.push(...more)),
    };
    return { reports, send: () => sendCommand(command, { api, kit, turns: new CancelTurns() } as never) };
  }

  test.each<[RegExp, Reply | 'lost']>([
    [/^DELETE/, { status: 503, body: '<html>' }],
    [/^DELETE/, { status: 500, body: { code: 50_010_000, message: 'internal error' } }],
    [/^DELETE/, { status: 429 }],
    [/^DELETE/, 'lost'],
    [/^GET/, { status: 503 }],
  ])('is repeated if %s gets %j', async (request, reply) => {
    const { reports, send } = await setup('pending_cancel');
    front.next(request, () => reply);
    await expect(send()).rejects.toThrow(NotSentError);
    expect(reports).toEqual([]);
  });

  test.each([
    ['pending_cancel', []],
    ['canceled', []],
    ['filled', ['CANCEL_REJECTED']],
    ['replaced', ['CANCEL_REJECTED']],
  ])('that is refused for an order that is %s reports %j', async (status, types) => {
    const { reports, send } = await setup(status);
    await send();
    expect(reports.map(({ type }) => type)).toEqual(types);
  });
});

describe('a starting adapter', () => {
  test('waits while Alpaca is down, and ends if it refuses the keys', async () => {
    front.next(/account/, () => ({ status: 503 }));
    front.next(/account/, () => 'lost');
    front.next(/account/, () => WRONG_KEYS);
    const { code, out } = await tekil(front, 'run alpaca-adapter', process.env as Fields);
    expect([code, front.calls.length]).toEqual([1, 3]);
    expect(out).toMatch(/waiting for a server.*does not accept the keys/s);
  });
});

describe('the quotes', () => {
  test('give a share below a dollar a finer tick', async () => {
    front.quotes.set('LOW', { bp: 0.7312 }).set('ONE', { bp: 1 }).set('QUIET', { bp: 0 });
    const folder = mkdtempSync(join(tmpdir(), 'tekil-alpaca-'));
    const { instruments } = await readPaperAccount({ ...front.env, ALPACA_SYMBOLS: 'LOW,ONE,QUIET' }, folder);
    rmSync(folder, { recursive: true });
    expect(instruments.map(({ tickSize }) => tickSize)).toEqual(['0.0001', '0.01', '0.01']);
  });

  testWithRecordings.each([
    ['TSLA', 792, 792.6, '2021-10-11T23:59:58.020Z'],
    ['BTC/USD', 39_381.18, 39_463.42, '2022-02-25T12:56:22.338Z'],
  ])('of %s are read from the recording', async (symbol, bid, ask, time) => {
    front.next(/quotes/, (_, { path }) => ok(recordedQuotes(path)));
    const { quotes } = await readQuotes(new AlpacaHttp(front.env.ALPACA_DATA_URL, front.settings()), [
      symbol,
    ]);
    expect(quotes.get(symbol)).toEqual({ bid, ask, sourceTimeMs: Date.parse(time) });
  });

  test('are as old as the Date of their answer says', async () => {
    const at = (time: string) => ({ t: `2026-03-14T${time}Z` });
    front.quotes
      .set('BTC/USD', at('02:10:11.936'))
      .set('LTC/USD', at('02:05:49.217'))
      .set('AAPL', { ...at('02:10:19'), ap: 0 });
    for (const path of [/stocks/, /crypto/]) {
      front.next(path, async function dated(pass) {
        front.next(path, dated);
        return { ...(await pass()), headers: { date: 'Sat, 14 Mar 2026 02:10:20 GMT' } };
      });
    }
    const { now, advance } = fakeClock(Date.parse(at('02:10:20.080').t));
    const thresholds = { maxSilenceMs: 3_000, maxSourceAgeMs: 60_000, maxClockOffsetMs: 1_500 };
    const settings = front.settings({ ALPACA_SYMBOLS: 'BTC/USD,LTC/USD,AAPL' });
    const feed = openAlpacaFeed(
      settings,
      { thresholds, maxClockDriftMs: 100, now },
      createMetrics(),
      silentLogger(),
    );
    await feed.waitForData(60_000);
    await feed.close();
    expect(settings.ALPACA_SYMBOLS.map((symbol) => feed.source.look(symbol))).toMatchObject([
      { verdict: 'open', sourceAgeMs: 8_064, feed: 'alpaca-coins' },
      { code: 'STALE_AT_SOURCE' },
      { code: 'NO_QUOTE', ask: 0, feed: 'alpaca-shares' },
    ]);
    advance(3_100);
    expect(feed.source.look('BTC/USD').code).toBe('STALE_QUOTE');
  });
});

describe('tekil alpaca-check', () => {
  test('leaves nothing behind, and records neither keys nor account numbers', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'tekil-alpaca-'));
    const { code, out } = await tekil(front, `alpaca-check --record ${folder}/record.jsonl`);
    const record = readFileSync(`${folder}/record.jsonl`, 'utf8');
    rmSync(folder, { recursive: true });
    expect(out).toMatch(/can be sold \(\d+ ms\): 0.0399 BTC\/USD/);
    expect([code, await front.positions(), ledger.orders.filter((each) => isOpen(each))]).toEqual([
      0,
      [],
      [],
    ]);
    expect(Object.keys(JSON.parse(record.split('\n')[0]!) as object).join(' ')).toBe(
      'name method url request status headers body',
    );
    for (const secret of [SECRET, front.env.ALPACA_KEY_ID, ledger.accountId, 'PA0123456789'])
      expect(record).not.toContain(secret);
  });

  test('fails if an assumption is wrong, and names what is left', async () => {
    front.next(/by_client_order_id/, () => ({ status: 404, body: {} }));
    front.next(/"sell"/, () => NO_MONEY);
    const { code, out } = await tekil(front, 'alpaca-check');
    expect(out).toContain('✗ an unknown id gets "order not found"');
    expect(out).toContain('left over: 0.0399 BTC/USD');
    expect(code).toBe(1);
  });

  test('cancels its order after Ctrl-C', async () => {
    const { code } = await tekil(front, 'alpaca-check', {}, (child) => {
      front.next(/^POST/, async (pass) => {
        child.kill('SIGINT');
        await new Promise((resolve) => child.stderr!.once('data', resolve));
        child.kill('SIGINT');
        return pass();
      });
    });
    expect([code, ledger.orders.map(({ status }) => status)]).toEqual([1, ['canceled']]);
  });
});
