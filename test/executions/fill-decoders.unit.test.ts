import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { loadKafkaConfig } from '../../src/config/config';
import { DecoderThread } from '../../src/fill-relay/decoder-thread';
import { parseExactJson } from '../../src/fill-relay/fill-decoder';
import { translate } from '../../src/fill-relay/translation';
import { silentLogger } from '../../src/platform/logger';
import { packageRoot } from '../../src/platform/package-root';
import { readRelaySettings } from '../../src/services/shared/relay-settings';
import { LATEST_RELEASE, offeredFile } from '../releases/records';
import { readPage } from '../support/documentation';
import { anEvent } from '../support/execution-events';
import { waitFor } from '../support/wait-for';
import { aTrade, tradeId } from './firm-trades';

const FAULTY = 'test/executions/faulty-decoder.mjs';
const folder = mkdtempSync(join(tmpdir(), 'tekil-decoders-'));
const threads: DecoderThread[] = [];
afterEach(() => {
  for (const thread of threads.splice(0)) thread.close();
});
afterAll(() => {
  rmSync(folder, { recursive: true });
});

function aThread(file: string, timeoutMs = 60_000) {
  const thread = new DecoderThread(
    { path: resolve(packageRoot(), file), source: 'DESK', timeoutMs },
    silentLogger(),
  );
  threads.push(thread);
  return thread;
}

function aModule(name: string, text: string) {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const messageOf = (value: string | Buffer) => ({ key: null, value: Buffer.from(value) });

/** The reports of a message, and the faults of those that are set aside. */
async function decode(thread: DecoderThread, value: string | Buffer) {
  const { translations, failure } = await thread.translate([messageOf(value)]);
  if (failure !== undefined) throw new Error(failure);
  const { executions, movements, unread } = translations[0]!;
  const reports = [...executions, ...movements].map((each): unknown => JSON.parse(each.value));
  return [...reports, ...unread.map(({ fault }) => fault)];
}

describe('parseExactJson', () => {
  test.each([
    ['9007199254740993001', '9007199254740993001'],
    ['[1E-8,-1.25e+3,1e-008,0E-8,1.10]', ['0.00000001', '-1250', '0.00000001', '0', '1.10']],
    ['1e999999999', '1e999999999'],
    [
      String.raw`{"1":"\"2\\","a":[true,null,"1E5",{"b":3}]}`,
      { 1: '"2\\', a: [true, null, '1E5', { b: '3' }] },
    ],
  ])('reads %s', (text, expected) => {
    expect(parseExactJson(Buffer.from(text))).toEqual(expected);
  });

  test.each(['', '01', '1.', '{1:2}', '"1', null, Buffer.from([34, 255, 34])])('refuses %j', (value) => {
    expect(parseExactJson(value)).toBeUndefined();
  });
});

describe("a decoder's result", () => {
  const { source, ...fill } = anEvent();

  test.each([
    undefined,
    {},
    { executions: [] },
    { executions: [null] },
    { executions: fill },
    { fills: [fill] },
    { skip: true },
    { skip: 'x', executions: [fill] },
  ])('is set aside if it has no known shape (%#)', (result) => {
    expect(translate(result, source)).toMatchObject({ executions: [], unread: [{}] });
  });

  test.each([
    [{ quantity: 1 }, 'quantity must be a decimal string'],
    [{ executionId: 1n }, 'executionId must be a string'],
    [{ source: 'OTHER' }, 'source must be left out'],
  ])('with %p sets that report aside with its order, and keeps the other', (change, fault) => {
    expect(translate({ executions: [fill, { ...fill, ...change }] }, source)).toMatchObject({
      executions: [{ key: 'order:acme:order-1' }],
      unread: [
        {
          fault: expect.stringContaining(`executions[1]: ${fault}`) as string,
          order: { accountId: 'acme', clientOrderId: 'order-1' },
        },
      ],
    });
  });
});

describe('a decoder', () => {
  test.each([
    ['throws', 'Error: the registry is away', 60_000],
    ['exits', 'it has exited with code 3', 60_000],
    ['crashes', 'Error: nobody catches this', 60_000],
    ['waits', 'it did not answer within 300 ms', 300],
    ['loops', 'it did not answer within 300 ms', 300],
  ])('that %s fails at that message, and works again afterwards', async (fault, failure, timeoutMs) => {
    const thread = aThread(FAULTY, timeoutMs);
    const messages = [aTrade(0), aTrade(1, { fault }), aTrade(2)].map(messageOf);
    // On a busy machine, a turn can end earlier.
    const failed = await waitFor('the failure', async () => {
      const turn = await thread.translate(messages);
      return turn.failure !== undefined && turn.translations.length > 0 && turn;
    });
    expect(failed).toMatchObject({ translations: [{}], failure });
    expect(await waitFor('a fill', () => decode(thread, aTrade(2)))).toMatchObject([
      { executionId: tradeId(2) },
    ]);
  });

  test('gets the key, and the last value of a header', async () => {
    const headers = { desk: [Buffer.from('a'), Buffer.from('b')] };
    const message = { ...messageOf('{"fault":"echoes"}'), key: Buffer.from('k'), headers };
    expect(await aThread(FAULTY).translate([message])).toMatchObject({ translations: [{ skip: 'k b' }] });
  });

  test('may be a CommonJS module, and must have the right export', async () => {
    await aThread(aModule('right.cjs', 'module.exports = { decoder: { decode() {} } };')).start();
    await expect(aThread(aModule('wrong.cjs', '')).start()).rejects.toThrow('must export "decoder"');
  });
});

describe("the manual's decoder", () => {
  const fill = {
    source: 'DESK',
    type: 'FILL',
    executionId: '9007199254740993001',
    accountId: 'acme',
    clientOrderId: 'o-1',
    symbol: 'EURUSD',
    side: 'buy',
    quantity: '0.00000001',
    price: '1.0845',
    executedAt: '2026-03-14T09:26:53.589Z',
  };

  test('for JSON is on its page, reads exactly, and invents no value', async () => {
    expect(readPage('docs/fill-relay.md')).toContain(readPage('docs/examples/json-fills.mjs'));
    const thread = aThread('docs/examples/json-fills.mjs');
    expect(await decode(thread, aTrade(0))).toEqual([fill]);
    expect(await decode(thread, aTrade(0, { ms: null, side: 'X' }))).toEqual([
      expect.stringMatching(/side must .*executedAt must/),
    ]);
  });

  test(`of release ${LATEST_RELEASE} still works`, async () => {
    expect(await decode(aThread(offeredFile('json-fills.mjs')), aTrade(0))).toEqual([fill]);
  });

  const decimal = (scale: number) => ({ type: 'bytes', logicalType: 'decimal', precision: 20, scale });
  /** Each field with its type and its bytes, which the example's library has not written. */
  const FIELDS = [
    [{ name: 'id', type: 'long' }, 'd28f808080808080fa01'],
    [{ name: 'account', type: 'string' }, '0861636d65'],
    [{ name: 'order', type: 'string' }, '066f2d31'],
    [{ name: 'ticker', type: 'string' }, '0c455552555344'],
    [{ name: 'side', type: { type: 'enum', name: 'Side', symbols: ['BUY', 'SELL'] } }, '00'],
    [{ name: 'qty', type: decimal(8) }, '0201'],
    [{ name: 'px', type: decimal(4), default: '\u0000' }, '042a5d'],
    [{ name: 'ms', type: { type: 'long', logicalType: 'timestamp-millis' } }, 'aaa6dcba9d67'],
    [{ name: 'currency', type: 'string' }, '06555344'],
    [{ name: 'fee', type: ['null', decimal(2)], default: null }, ''],
  ] as const;
  const framed = (fee: string) =>
    Buffer.from(`0000000007${FIELDS.map(([, hex]) => hex).join('')}${fee}`, 'hex');

  test('for Avro waits for the registry, and reads fills, fees and rebates exactly', async () => {
    const schema = JSON.stringify({ type: 'record', name: 'Trade', fields: FIELDS.map(([field]) => field) });
    const asked: unknown[] = [];
    const registry = createServer((request, response) => {
      asked.push(request.url);
      response.writeHead(asked.length === 1 ? 503 : 200).end(JSON.stringify({ schema }));
    });
    await once(registry.listen(0, '127.0.0.1'), 'listening');
    try {
      // A thread doesn't see the environment that Jest gives a test.
      const text = `
        process.env.SCHEMA_REGISTRY_URL = 'http://127.0.0.1:${(registry.address() as AddressInfo).port}';
        export { decoder } from ${JSON.stringify(join(packageRoot(), 'docs/examples/avro-fills.mjs'))};`;
      const thread = aThread(aModule('avro.mjs', text));
      await expect(decode(thread, framed('00'))).rejects.toThrow();
      expect(await waitFor('the schema', () => decode(thread, framed('00')))).toEqual([fill]);
      expect(asked.splice(0)).toContain('/schemas/ids/7');
      expect(await decode(thread, framed('02027d'))).toMatchObject([fill, { kind: 'FEE', amount: '-1.25' }]);
      expect(await decode(thread, framed('020283'))).toMatchObject([fill, { kind: 'FEE', amount: '1.25' }]);
      for (const broken of [framed('00').subarray(0, 20), '{}'])
        expect(await decode(thread, broken)).toEqual([expect.stringContaining('could not read it')]);
      expect(asked).toEqual([]);
    } finally {
      registry.close();
    }
  });
});

const RELAY_VARIABLES = {
  KAFKA_BROKERS: 'unused:0',
  KAFKA_TOPIC_PREFIX: '',
  FILL_TOPIC: 'trades',
  FILL_DECODER: FAULTY,
  FILL_SOURCE: 'DESK',
  FILL_START: '2026-03-14T00:00:00Z',
};

test.each([
  [{ FILL_START: undefined }, 'FILL_START: must be an RFC 3339 timestamp'],
  [{ FILL_TOPIC: 'executions' }, "Tekil's own topic"],
  [{ FILL_SOURCE: 'tekil-firm' }, 'FILL_SOURCE: must not be'],
  [{ FILL_SET_ASIDE: '1207' }, 'FILL_SET_ASIDE: must be pairs'],
  [{ EXECUTION_SOURCES: 'A:a' }, 'has no topic for the source DESK'],
])('the relay refuses to start with %p', (change, fault) => {
  const config = loadKafkaConfig({ ...RELAY_VARIABLES, ...change });
  expect(() => readRelaySettings(config)).toThrow(fault);
});

test("a relay with a venue's prefix reports on that venue's topic, in a group of its own", () => {
  const config = loadKafkaConfig({ ...RELAY_VARIABLES, VENUES: 'b', KAFKA_TOPIC_PREFIX: 'b.' });
  expect(readRelaySettings(config)).toMatchObject({
    executionTopic: 'b.executions',
    groupId: 'tekil-fill-relay.trades.b.executions',
  });
});
