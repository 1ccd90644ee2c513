import type { CommandParts } from '../../../src/venues/alpaca/commands';
import { createFeeReader } from '../../../src/venues/alpaca/fees';

const BEGAN_AT = '2026-01-01T00:00:00Z';
const NOW = '2026-12-31T00:00:00Z';

/** Alpaca has two pages with a fee each. */
function setup(readAt?: string) {
  const asked: string[] = [];
  const saved: string[] = [];
  const reportMovements = jest.fn<Promise<void>, [unknown[]]>(() => Promise.resolve());
  const activities = ({ after }: { after: string }, token?: string) => {
    asked.push(after);
    const fee = { id: token ?? 'first', activity_type: 'FEE', net_amount: '-1' };
    return Promise.resolve({ activities: [fee], next: token === undefined ? 'second' : undefined });
  };
  const parts = {
    accountId: 'acme',
    api: { activities },
    kit: { reportMovements },
  } as unknown as CommandParts;
  const save = (at: string) => {
    saved.push(at);
    return Promise.resolve();
  };
  const readPage = createFeeReader(parts, { beganAt: BEGAN_AT, readAt, save }, () => Date.parse(NOW));
  return { readPage, asked, saved, reportMovements };
}

test('after a complete pass, fees are read from 30 days before it, and each is reported once', async () => {
  const { readPage, asked, saved, reportMovements } = setup();
  for (const isLast of [false, true, false, true, false]) expect(await readPage()).toBe(isLast);
  expect(asked.slice(0, 3)).toEqual([BEGAN_AT, BEGAN_AT, '2026-12-01T00:00:00Z']);
  expect(saved).toEqual([NOW, NOW]);
  expect(reportMovements.mock.calls.flat(2)).toHaveLength(2);
});

test('a pass whose fees are not all stored is not complete', async () => {
  const { readPage, saved, reportMovements } = setup();
  await readPage();
  reportMovements.mockRejectedValueOnce(new Error('no database'));
  await expect(readPage()).rejects.toThrow('no database');
  expect(saved).toEqual([]);
  await readPage();
  expect(reportMovements.mock.lastCall).toMatchObject([[{ movementId: 'second' }]]);
});

test.each([
  ['months ago', '2026-05-31T00:00:00Z', '2026-05-01T00:00:00Z'],
  ["in the journal's first days", '2026-01-05T00:00:00Z', BEGAN_AT],
  ['in the future', '2030-01-01T00:00:00Z', BEGAN_AT],
])('a start misses no fee if the last pass was %s', async (_, readAt, after) => {
  const { readPage, asked } = setup(readAt);
  await readPage();
  expect(asked).toEqual([after]);
});
