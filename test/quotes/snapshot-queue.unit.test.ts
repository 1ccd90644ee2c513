import { silentLogger } from '../../src/platform/logger';
import { SnapshotQueue, type SnapshotOutcome } from '../../src/quotes/binance/snapshot-queue';

const HOUR_MS = 3_600_000;

afterEach(() => {
  jest.useRealTimers();
  jest.restoreAllMocks();
});

/** Asks for the snapshots of some symbols. The server refuses first, and then answers. Returns the times of the requests. */
async function requestTimes(symbols: string[], minIntervalMs: number, refusals: ResponseInit[]) {
  jest.useFakeTimers({ now: 0 });
  const timesMs: number[] = [];
  jest.spyOn(globalThis, 'fetch').mockImplementation(() => {
    timesMs.push(Date.now());
    return Promise.resolve(new Response('{"lastUpdateId":1,"bids":[],"asks":[]}', refusals.shift()));
  });
  const needed = new Set(symbols);
  const outcomes: SnapshotOutcome[] = [];
  const queue = new SnapshotQueue(
    { urlOf: (symbol) => `http://127.0.0.1/${symbol}`, timeoutMs: HOUR_MS, minIntervalMs },
    {
      isNeeded: (symbol) => needed.has(symbol),
      loaded: (symbol) => void needed.delete(symbol),
      finished: (outcome) => void outcomes.push(outcome),
    },
    silentLogger(),
  );
  for (const symbol of symbols) queue.request(symbol);
  await jest.runAllTimersAsync();
  await queue.close();
  return { timesMs, outcomes };
}

test.each([
  ['a ban of three days is waited for, because each request would prolong it', 418, 72 * HOUR_MS],
  ['no snapshot is requested before Retry-After is over', 429, 1_000],
])('%s', async (_, status, waitMs) => {
  const refusal = { status, headers: { 'retry-after': String(waitMs / 1_000) } };
  expect(await requestTimes(['BTCUSDT'], 1, [refusal])).toEqual({
    timesMs: [0, waitMs],
    outcomes: ['rate_limited', 'loaded'],
  });
});

test('the pause doubles with each failure', async () => {
  const failures = Array.from({ length: 6 }, () => ({ status: 500 }));
  expect((await requestTimes(['BTCUSDT'], 5, failures)).timesMs).toEqual([0, 10, 30, 70, 150, 310, 630]);
});

test('snapshots are requested one after the other, at a limited rate', async () => {
  const symbols = ['BTCUSDT', 'ETHUSDT', 'BNBUSDT', 'XRPUSDT'];
  expect((await requestTimes(symbols, 300, [])).timesMs).toEqual([0, 300, 600, 900]);
});
