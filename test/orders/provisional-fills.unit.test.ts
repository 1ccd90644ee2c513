import { contentIdOf, matchByContent, provisionalIdOf } from '../../src/domain/content-matching';
import { ZERO } from '../../src/domain/decimal';
import { replaceProvisional, type OrderFill } from '../../src/domain/provisional-fills';

const AT = '2026-03-14T10:00:00Z';
const CONTENT_KEY = '0123456789abcdef';

const aFill = (change: Partial<OrderFill> = {}): OrderFill => ({
  source: 'SIM',
  executionId: 'E1',
  executedAt: AT,
  quantity: '4',
  price: '1.1',
  ...change,
});

const aProvisional = (ordinal: number, change: Partial<OrderFill> = {}): OrderFill => {
  const contentId = contentIdOf({ contentKey: CONTENT_KEY, ordinal });
  return aFill({ executionId: provisionalIdOf(contentId, String(ordinal), 'second'), ...change });
};

describe('a fill that the venue reports late', () => {
  test.each([
    ['quantity', { quantity: '6' }],
    ['price', { price: '1.2' }],
  ])('replaces the equal provisional fill, and not one with another %s', (_, change) => {
    const equal = aProvisional(2);
    expect(replaceProvisional([aProvisional(1, change), equal], [aFill()], ZERO)).toMatchObject([
      { type: 'BUST', refExecutionId: equal.executionId },
    ]);
  });

  test.each([
    ['2026-03-14T09:59:58Z', 1],
    ['2026-03-14T09:59:57.999Z', 0],
  ])('with the time %s replaces %i provisional fills of 10:00:00', (executedAt, count) => {
    expect(replaceProvisional([aProvisional(1)], [aFill({ executedAt })], ZERO)).toHaveLength(count);
  });
});

test.each([
  ['a trade', 'a fill two seconds before it', true, { beforeMs: 2_000, isElsewhere: false }],
  ['a trade', 'an earlier fill', false, { beforeMs: 2_001, isElsewhere: false }],
  ['a trade', 'a fill of another statement', false, { beforeMs: 0, isElsewhere: true }],
  ['a cancellation', 'a fill of another statement', true, { beforeMs: 86_400_000, isElsewhere: true }],
])('%s without an execution id matches %s: %s', (kind, _, isMatched, { beforeMs, isElsewhere }) => {
  const isCancellation = kind === 'a cancellation';
  const atMs = Date.parse(AT);
  const traded = {
    content: 'EURUSD buy 4 1.1',
    accountId: 'acme',
    clientOrderId: null,
    busted: isCancellation,
  };
  const trade = {
    ...traded,
    atMs,
    precision: 'second',
    isCancellation,
    contentKey: CONTENT_KEY,
    ordinal: 1,
  } as const;
  const fill = { ...traded, atMs: atMs - beforeMs, executionId: 'E1', venueOrderId: null, isElsewhere };
  expect(matchByContent([trade], [fill]).has(trade)).toBe(isMatched);
});
