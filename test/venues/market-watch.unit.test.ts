import { MarketWatch, type Market } from '../../src/venues/simulated/market-watch';

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

test('resting orders share one look at the quote, which ends with the last of them', async () => {
  const quote = { bid: 1, ask: 2 };
  const lastQuote = jest.fn(() => quote);
  const watch = new MarketWatch(lastQuote);
  const cancellation = new AbortController();
  const sellAt = (limit: string, { signal } = new AbortController()) =>
    watch.waitForPrice('EURUSD', ({ bid }: Market) => (bid.gte(limit) ? bid : undefined), signal);
  const prices = Promise.all([sellAt('1.5'), sellAt('1.6'), sellAt('9', cancellation)]);
  jest.advanceTimersToNextTimer();
  expect(lastQuote).toHaveBeenCalledTimes(1);

  quote.bid = 1.75;
  cancellation.abort();
  jest.advanceTimersToNextTimer();
  expect((await prices).map((price) => price?.toFixed())).toEqual(['1.75', '1.75', undefined]);
  expect(jest.getTimerCount()).toBe(0);
});
