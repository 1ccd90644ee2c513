import { doubling } from '../../src/platform/doubling';

test('a pause doubles up to its maximum', () => {
  const pauses = [0, 1, 2, 3, 100].map((tries) => doubling(tries, 200, 1_000));
  expect(pauses).toEqual([200, 400, 800, 1_000, 1_000]);
});

test('a pause of zero stays zero after any number of tries', () => {
  expect(doubling(5_000, 0, 1_000)).toBe(0);
});
