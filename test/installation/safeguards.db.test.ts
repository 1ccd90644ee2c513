import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Client, Pool } from 'pg';
import { loadConfig } from '../../src/config/config';
import { listMarkets, listSessions, readTermFacts } from '../../src/db/operators/safety-facts';
import { importInstruments } from '../../src/db/trading/instruments';
import { judgeSessions, judgeTemporalVersion } from '../../src/domain/safety/deployment';
import type { Finding } from '../../src/domain/safety/finding';
import { judgeQuotes, judgeVenue, type VenueFacts } from '../../src/domain/safety/market';
import { judgeTerms } from '../../src/domain/safety/terms';
import { judgeInstallation, judgeSettings } from '../../src/services/shared/safeguards';
import { readStatus } from '../../src/services/shared/status';
import { CHECK_TIMEOUT_MS } from '../../src/services/shared/system-checks';
import { INSTRUMENTS } from '../margin/market';
import { aClient, pool, succeed } from '../plans/plan-desk';
import { TESTER } from '../support/author';
import { freeTestPort } from '../support/ports';

const textsOf = (findings: readonly Finding[]): string[] =>
  findings.map(({ state, name, detail }) => `${state} ${name}: ${detail}`);
const matching = (...patterns: RegExp[]): unknown[] =>
  patterns.map((each) => expect.stringMatching(each) as unknown);
const linesOf = async (subject: string): Promise<string[]> =>
  textsOf(judgeTerms(await readTermFacts(pool)).filter(({ name }) => name === subject));

const EURUSD = {
  ...INSTRUMENTS[0]!,
  marginRate: '0.005',
  stopOrders: 'stop',
  tradingHours: 'Mon 00:00-Mon 00:00',
  timeZone: 'UTC',
} as const;

describe('the stored terms', () => {
  test('need a default plan and terms for each account, and unlimited credit is a note', async () => {
    const { accountId } = await aClient();
    expect(await linesOf('accounts')).toEqual(
      matching(/^UNSAFE.*no default plan/, new RegExp(`^UNSAFE.*${accountId}; run .*--existing`)),
    );
    await succeed('plan default', { plan: 'retail', existing: 'retail' });
    expect(await linesOf('accounts')).toEqual([]);
    await succeed('plan default', { plan: 'unchecked' });
    await aClient();
    expect(await linesOf('accounts')).toEqual(
      matching(/^note.*credit to new accounts and 1 of the existing/),
    );
  });

  test("are unsafe with an earlier release's missing close-out, until the remedy has turned it off or on", async () => {
    const [own, member, deviant] = [await aClient(), await aClient('pro'), await aClient('retail')];
    await succeed('trading set', { accountId: own.accountId, margin: 'USD' });
    expect(await linesOf('close-out')).toEqual([]);
    await pool.query(`update plans set terms = terms || '{"closeOut": false}' where name = 'pro'`);
    await pool.query('update trading_rules set close_out = null where account_id = any ($1)', [
      [own.accountId, member.accountId],
    ]);
    expect(await linesOf('close-out')).toEqual(
      matching(/^UNSAFE.*: pro; run "tekil plan set/, new RegExp(`^UNSAFE.*: ${own.accountId}; run`)),
    );
    await succeed('plan set', { plan: 'pro', closeOut: 'off' });
    for (const { accountId } of [own, deviant]) await succeed('trading set', { accountId, closeOut: 'off' });
    const accounts = [own.accountId, deviant.accountId];
    expect(await linesOf('close-out')).toEqual(
      matching(/^note.*plans: pro$/, new RegExp(`^note.*accounts: ((${accounts.join('|')})(, |$)){2}`)),
    );
  });

  test('need instruments with a rate and hours for margin, and a limit without instruments', async () => {
    const holder = await aClient('retail', '10000');
    await holder.trade('EURUSD', '1000', '1.1');
    await pool.query(`delete from instruments where symbol <> 'EURUSD'`);
    await importInstruments(pool, [{ ...INSTRUMENTS[0]!, marginRate: '0.005', stopOrders: null }], TESTER);
    expect(await linesOf('instruments')).toEqual(
      matching(/^UNSAFE.*EURUSD.*tradingHours/, /^note.*stopOrders/),
    );
    await importInstruments(pool, [EURUSD], TESTER);
    expect(await linesOf('instruments')).toEqual([]);
    expect(await listMarkets(pool)).toEqual([{ symbol: 'EURUSD', isOpen: true }]);
    expect(await linesOf('limits')).toEqual(matching(/^note.*maxQuantity/));

    await pool.query('update instrument_terms set margin_rate = null, maintenance_rate = null');
    expect(await linesOf('instruments')).toEqual(
      matching(/^UNSAFE.*none has a marginRate/, /^UNSAFE.*hold EURUSD/),
    );
    await pool.query(
      'update positions set quantity = 0, average_price = null; update instruments set is_sample = true',
    );
    expect(await linesOf('instruments')).toEqual(matching(/^UNSAFE.*there are none/));
    expect(await linesOf('limits')).toEqual(matching(/^UNSAFE.*size of an order/));
    await succeed('trading set', { maxOrderValue: '1000000', state: 'HALTED' });
    expect(await linesOf('limits')).toEqual(['note limits: all trading is HALTED']);
  });
});

test('a process that connects as the owner is unsafe, and so is the simulated venue, but a command is not', async () => {
  const clients = ['order-api', 'venue adapter simulated_venue', 'venue adapter lock', 'status'].map(
    (name) =>
      new Client({ connectionString: pool.options.connectionString, application_name: `tekil ${name}` }),
  );
  try {
    await Promise.all(clients.map((client) => client.connect()));
    expect(textsOf(judgeSessions(await listSessions(pool)))).toEqual(
      matching(/^UNSAFE.*books: order-api, venue adapter simulated_venue; /, /^UNSAFE.*makes up fills/),
    );
  } finally {
    await Promise.all(clients.map((client) => client.end()));
  }
  expect(judgeSessions([{ program: 'venue adapter fix_adapter', isOwner: false }])).toEqual([]);
});

test("journals that don't answer fail the adapter's line, and hide no other", async () => {
  const closed = `127.0.0.1:${await freeTestPort()}`;
  const config = loadConfig({
    DATABASE_URL: pool.options.connectionString,
    KAFKA_BROKERS: closed,
    TEMPORAL_ADDRESS: closed,
    QUOTE_GATE_URL: `http://${closed}`,
  });
  const journals = new Pool({ connectionString: `postgres://${closed}/tekil` });
  const lines = await judgeInstallation(config, pool, journals);
  await journals.end();
  expect(lines.filter(({ name }) => name === 'adapter')).toEqual([
    { state: 'FAILED', name: 'adapter', detail: expect.stringContaining('VENUE_DATABASE_URL') as string },
  ]);
  expect(lines.map(({ name }) => name)).toContain('checks');
});

test('a patient status finds the simulated feed behind a slow gate', async () => {
  const feeds = [{ feed: 'simulated', session: null, lost: '0', lines: [] }];
  const board = JSON.stringify({ feeds, symbols: [], matching: 0, next: null });
  const gate = createServer((_, response) => setTimeout(() => response.end(board), CHECK_TIMEOUT_MS + 200));
  await once(gate.listen(0, '127.0.0.1'), 'listening');
  const closed = `127.0.0.1:${await freeTestPort()}`;
  const config = loadConfig({
    DATABASE_URL: pool.options.connectionString,
    KAFKA_BROKERS: closed,
    TEMPORAL_ADDRESS: closed,
    QUOTE_GATE_URL: `http://127.0.0.1:${(gate.address() as AddressInfo).port}`,
  });
  const lines = await readStatus(config, 0, 20).finally(() => gate.close());
  expect(lines.filter(({ name }) => name === 'quotes')).toMatchObject([{ state: 'UNSAFE' }]);
});

test.each<[Record<string, string>, RegExp[]]>([
  [{}, []],
  [{ DATABASE_URL: 'postgres://%2Frun%2Fpostgresql/tekil' }, []],
  [{ DATABASE_URL: 'postgres://db/tekil' }, [/^UNSAFE.* DATABASE_URL.*sslmode=verify-full/]],
  [{ DATABASE_URL: 'postgres://127.0.0.1.example.com/tekil' }, [/^UNSAFE/]],
  [{ DATABASE_URL: 'postgres://db/tekil?sslmode=verify-full' }, []],
  [{ DATABASE_URL: 'postgres://db/tekil?sslmode=disable' }, [/^note/]],
  [{ VENUE_DATABASE_URL: 'postgres://db/tekil?sslmode=no-verify' }, [/^note.*VENUE_DATABASE_URL/]],
  [{ KAFKA_BROKERS: '127.0.0.1:9092,kafka:9092' }, [/^UNSAFE.*KAFKA_TLS=on/]],
  [{ KAFKA_BROKERS: 'kafka:9092', KAFKA_TLS: 'on' }, []],
  [{ KAFKA_BROKERS: 'kafka:9092', KAFKA_TLS: 'off' }, [/^note/]],
  [{ TEMPORAL_ADDRESS: 'temporal:7233' }, [/^UNSAFE.*TEMPORAL_TLS=on/]],
  [{ API_HOST: '0.0.0.0', CONSOLE_HOST: '::' }, [/^UNSAFE.*API_TLS_CERT/, /^UNSAFE.*CONSOLE_TLS_CERT/]],
  [{ API_HOST: '0.0.0.0', CONSOLE_HOST: '::', API_TRUSTED_PROXIES: '10.0.0.0/8' }, []],
  [{ QUOTE_GATE_URL: 'https://a:8090,http://b:8090' }, [/^note.*QUOTE_GATE_URL/]],
])('traffic with the settings %j is judged as %p', (changes, patterns) => {
  const env: Record<string, string> = {
    DATABASE_URL: 'postgres://localhost/tekil',
    KAFKA_BROKERS: '127.0.0.1:9092',
    TEMPORAL_ADDRESS: 'localhost:7233',
    ...changes,
  };
  expect(textsOf(judgeSettings(loadConfig(env), (name) => env[name]))).toEqual(matching(...patterns));
});

test.each<[Partial<VenueFacts>, RegExp[]]>([
  [{}, []],
  [{ health: 'unknown' }, [/^UNSAFE.*run fix-adapter.*VENUE_HEALTH_URLS/]],
  [{ health: 'unknown', isReported: true }, [/^note.*VENUE_HEALTH_URLS/]],
  [{ stopOrders: false }, [/^note.*--stop-orders/]],
  [{ checks: undefined }, [/^UNSAFE.*not checked/]],
  [{ checks: undefined, hasChecksOff: true }, [/^note.*VENUE_CHECKS/]],
  [{ checks: { fromRecords: true } }, [/^note.*only compared/]],
])('a venue with %j is judged as %p', (changes, patterns) => {
  const venue: VenueFacts = {
    name: 'main',
    health: 'up',
    stopOrders: true,
    checks: { fromRecords: false },
    hasChecksOff: false,
    hasHealthUrl: false,
    isReported: false,
  };
  expect(textsOf(judgeVenue({ ...venue, ...changes }))).toEqual(matching(...patterns));
});

test('the simulated feed is unsafe even while it is silent, and so is an open market without a quote', () => {
  const markets = ['A', 'B', 'C'].map((symbol) => ({ symbol, isOpen: symbol !== 'C' }));
  const judge = (feed: string, ...symbols: string[]): string[] =>
    textsOf(judgeQuotes(markets, { feeds: [{ feed }], symbols: symbols.map((symbol) => ({ symbol })) }));
  expect(judge('simulated')).toEqual(matching(/^UNSAFE.*QUOTE_SOURCE/));
  expect(judge('fix', 'A')).toEqual(matching(/^UNSAFE.*none for B;/));
  expect(judge('fix', 'A', 'B')).toEqual([]);
});

test('a Temporal that ignores priorities is unsafe', () => {
  const versions = ['1.9.2', '1.30.6', '1.31.0', '1.100.0', '2.0.0', ''];
  expect(versions.filter((version) => judgeTemporalVersion(version).length > 0)).toEqual(['1.9.2', '1.30.6']);
});
