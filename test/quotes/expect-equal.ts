import { isDeepStrictEqual } from 'node:util';

/** `expect(actual).toEqual(expected)` for tests that compare very often. It only calls Jest if the values differ. */
export function expectEqual<T>(actual: T, expected: T): void {
  if (!isDeepStrictEqual(actual, expected)) expect(actual).toEqual(expected);
}
