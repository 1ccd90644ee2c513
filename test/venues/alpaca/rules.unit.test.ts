import { loadStandaloneConfig } from '../../../src/config/config';
import { Budget, type Method } from '../../../src/venues/alpaca/budget';
import { CancelTurns } from '../../../src/venues/alpaca/cancel-turns';
import { Comparison } from '../../../src/venues/alpaca/comparison';
import { OrderWatch } from '../../../src/venues/alpaca/order-watch';
import { readAlpacaSettings } from '../../../src/venues/alpaca/settings';
import type { AlpacaOrder } from '../../../src/venues/alpaca/trading-api';
import type { VenueReport } from '../../../src/venues/kit';
import { anIdentifiedCommand } from '../venue-commands';

// Nothing in this file can make a request.

describe('the settings', () => {
  const keys = { ALPACA_KEY_ID: 'a-key-id', ALPACA_SECRET_KEY: 'a-secret' };

  test.each([
    ['ALPACA_URL', 'https://api.alpaca.markets'],
    ['ALPACA_URL', 'http://paper-api.alpaca.markets'],
    ['ALPACA_URL', 'http://localhost.example'],
    ['ALPACA_DATA_URL', 'https://api.alpaca.markets'],
    ['ALPACA_KEY_ID', undefined],
    ['ALPACA_SECRET_KEY', 'a-secret\nand more'],
    ['ALPACA_SYMBOLS', 'SPY,ETH/BTC'],
    ['ALPACA_MAX_ENTRY_DELAY_MS', ''],
  ])('refuse %s=%j, but only where they are used', (name, value) => {
    const config = loadStandaloneConfig({ ...keys, [name]: value });
    expect(() => readAlpacaSettings(config)).toThrow(new RegExp(`^${name} must (?!.*a-secret).*$`));
  });

  test('take the paper address with /v2', () => {
    const config = loadStandaloneConfig({ ...keys, ALPACA_URL: 'https://paper-api.alpaca.markets/v2' });
    expect(readAlpacaSettings(config).ALPACA_URL).toBe('https://paper-api.alpaca.markets');
  });
});

describe('the budget', () => {
  const drain = (budget: Budget, nowMs: number) =>
    (['POST', 'GET', 'DELETE'] as Method[]).map(
      (method) => Array.from({ length: 200 }).filter(() => budget.take(method, nowMs)).length,
    );
  const after = (...answers: [status: number, left: string][]) => {
    const budget = new Budget();
    const period = { 'x-ratelimit-reset': '20', date: new Date(0).toUTCString() };
    for (const [status, left] of answers) {
      budget.take('DELETE', 0);
      budget.settle({ status, headers: new Headers({ ...period, 'x-ratelimit-remaining': left }) }, 0);
    }
    return budget;
  };

  test('keeps the last of 180 requests a minute for reads, and the very last for cancels', () => {
    const budget = new Budget();
    expect([0, 59_999, 60_000].map((nowMs) => drain(budget, nowMs).join(' '))).toEqual([
      '151 20 9',
      '0 0 0',
      '151 20 9',
    ]);
  });

  test('follows the lowest count that Alpaca has stated', () => {
    expect(drain(after([200, '31'], [200, '50']), 1)).toEqual([2, 20, 9]);
  });

  test('is empty after a 429, until the period ends', () => {
    const budget = after([429, '50']);
    expect([19_999, 20_000].map((nowMs) => budget.take('DELETE', nowMs))).toEqual([false, true]);
  });
});

test('failed cancels are repeated one every 2 s, and all at once when Alpaca is back', () => {
  const turns = new CancelTurns();
  const dueAt = (nowMs: number) => ['A', 'B', 'C', 'new'].filter((id) => turns.isDue(id, nowMs)).join(' ');
  for (const id of ['A', 'B', 'C']) turns.failed(id, 0);
  expect([dueAt(1_999), dueAt(2_000)]).toEqual(['new', 'A new']);
  turns.failed('A', 2_000);
  expect(dueAt(4_000)).toBe('B new');
  turns.answered();
  expect(dueAt(4_000)).toBe('A B C new');
});

/** Acknowledged orders with these ids, of which Alpaca lists no fills. */
function setup(ids: string[], orders: Partial<AlpacaOrder>[] = []) {
  const clock = { nowMs: 0 };
  const reports: VenueReport[] = [];
  const requests: string[] = [];
  const all = new Map(orders.map((order) => [order.client_order_id, { filled_qty: '0', ...order }]));
  const answer = (name: string, result: unknown) => {
    requests.push(`${name} ${clock.nowMs / 1000}`);
    return Promise.resolve(result);
  };
  const api = {
    account: () => answer('account', {}),
    list: (status: string) => answer(status, status === 'all' ? all : new Map()),
    find: (id: string) => answer('find', all.get(id)),
    fillsOf: () => answer('fills', []),
  } as never;
  const kit = {
    unfinishedOrders: () => Promise.resolve(ids.map((id) => ({ id }))),
    historyOf: (id: string) =>
      Promise.resolve({
        commands: ids.includes(id) ? [anIdentifiedCommand()] : [],
        executions: [{ type: 'NEW' }],
      }),
    report: (more: VenueReport[]) => Promise.resolve(reports.push(...more)),
  } as never;
  const watch = new OrderWatch(api, kit, new Comparison(api, kit, () => clock.nowMs));
  const pollUpTo = async (seconds: number) => {
    for (; clock.nowMs <= seconds * 1000; clock.nowMs += 1000) await watch.poll(clock.nowMs);
  };
  return { reports, requests, pollUpTo };
}

describe('polling', () => {
  test('asks only for the account while idle, and ignores the orders of others', async () => {
    const { reports, requests, pollUpTo } = setup([], [{ client_order_id: 'other', status: 'canceled' }]);
    await pollUpTo(11);
    expect([requests, reports]).toEqual([['all 0', 'account 1', 'account 6', 'account 11'], []]);
  });

  test('looks for a missing order ever more rarely, and has the kit ask about it', async () => {
    const { reports, requests, pollUpTo } = setup(['A']);
    await pollUpTo(100);
    const secondsOf = (name: string) => requests.flatMap((each) => each.split(`${name} `)[1] ?? []).join(' ');
    expect([secondsOf('find'), secondsOf('all')]).toEqual(['1 2 4 8 16 32 62 92', '0 60']);
    expect(reports[0]).toEqual({ id: 'A', doubt: 'Alpaca no longer finds the order' });
  });

  test('reads many ended orders with one request', async () => {
    const ids = ['A', 'B', 'C', 'D'];
    const { requests, pollUpTo } = setup(
      ids,
      ids.map((id) => ({ client_order_id: id, status: 'expired' })),
    );
    await pollUpTo(1);
    expect(requests).toEqual(['all 0', 'open 1', 'all 1']);
  });

  test('reports a total and an end without their fills only after 30 s, and makes no fill up', async () => {
    const order = { client_order_id: 'A', status: 'canceled', filled_qty: '4', filled_avg_price: '2' };
    const { reports, pollUpTo } = setup(['A'], [order]);
    await pollUpTo(29);
    expect(reports).toEqual([]);
    await pollUpTo(32);
    expect(
      reports.map(({ type = 'a total', cumulativeQuantity }) => `${type} ${cumulativeQuantity}`),
    ).toEqual(['a total 4', 'CANCELLED 4']);
  });

  test.each(['replaced', 'cancelled'])('shows an operator the status %s', async (status) => {
    const { reports, pollUpTo } = setup(['A'], [{ client_order_id: 'A', status }]);
    await pollUpTo(0);
    expect(reports).toMatchObject([
      { fault: `the adapter cannot follow an order with the status ${status}` },
    ]);
  });
});
