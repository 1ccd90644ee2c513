import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gateVerdict } from '../../src/contracts/quote-gate';
import { GATE_CODES } from '../../src/domain/quote-gate';
import type { Listening } from '../../src/platform/http-server';
import { silentLogger } from '../../src/platform/logger';
import { packageRoot } from '../../src/platform/package-root';
import { startGateServer } from '../../src/quotes/gate/gate-server';
import { aClosedVerdict, anUnknownVerdict, aVerdict, FakeQuotes } from '../support/quote-source';

const read = (name: string): string => readFileSync(join(packageRoot(), 'docs', name), 'utf8');
const page = read('quote-gate.md');
const examples = [...page.matchAll(/```http\nGET (\S+)\n```\n\n```json\n(.*?)```/gs)].map(
  ([, path = '', body = '']) => [path, body] as const,
);

/** The values that all verdicts in the examples share. */
const COMMON = {
  feed: 'fx',
  session: '4F1C09AA31',
  lost: '3',
  decidedAt: '2026-03-14T09:26:53.589Z',
} as const;
const LOSS = 'messages were lost or a new session began, and no full price has arrived since';
const quotes = new FakeQuotes(
  aVerdict('EURUSD', { ...COMMON, lastSequence: '48211' }),
  aClosedVerdict('GBPUSD', 'SUSPECT_QUOTE', LOSS, {
    ...COMMON,
    lastSequence: '48190',
    sourceAgeMs: 310,
    suspect: true,
    suspectSince: '2026-03-14T09:26:53.301Z',
    bid: 1.271,
    ask: 1.2712,
  }),
);
quotes.feedHealth = [
  {
    feed: COMMON.feed,
    session: COMMON.session,
    lost: COMMON.lost,
    lines: [
      { line: 'A', silenceMs: 12, alive: true },
      { line: 'B', silenceMs: 61_000, alive: false },
    ],
  },
];

describe('docs/quote-gate.md', () => {
  let server: Listening;
  beforeAll(async () => {
    const source = {
      symbols: quotes.symbols,
      feeds: quotes.feeds,
      look: (symbol: string) =>
        symbol === 'XAUUSD' ? anUnknownVerdict(symbol, COMMON) : quotes.look(symbol),
    };
    server = await startGateServer({ host: '127.0.0.1', port: 0 }, source, silentLogger());
  });
  afterAll(async () => {
    await server.close();
  });

  test('has an example of each kind of request', () => {
    const paths = examples.map(([path]) => path.replace(/[?].*|\/EURUSD/, ''));
    expect(paths).toEqual(['/v1/gate', '/v1/gate', '/v1/symbols']);
  });

  test.each(examples)('shows the real answer to GET %s', async (path, body) => {
    const response = await fetch(`http://127.0.0.1:${server.port}${path}`);
    expect(await response.json()).toEqual(JSON.parse(body));
  });

  test('explains exactly the members of a verdict', () => {
    const table = page.split('### Evidence')[1]?.split('\n## ')[0] ?? '';
    const rows = [...table.matchAll(/^\| (`[^|]+`)\s+\|/gm)];
    const members = rows.flatMap(([, cell = '']) => [...cell.matchAll(/`(\w+)`/g)].map(([, name]) => name));
    expect(members).toEqual(Object.keys(gateVerdict.shape));
  });

  test.each([
    ['quote-gate.md', '## When the gate closes'],
    ['operations.md', '### Orders are refused with a quote code'],
  ])('links to %s, which explains exactly the codes', (file, heading) => {
    const table = read(file).split(`${heading}\n`)[1]?.split(/^##/m)[0] ?? '';
    const codes = [...table.matchAll(/^\| `([A-Z_]+)`/gm)].map(([, code]) => code);
    expect(codes.toSorted()).toEqual(GATE_CODES.toSorted());
  });
});
