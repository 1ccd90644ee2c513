import { randomUUID } from 'node:crypto';
import { warnOfIgnoredKey } from '../../src/client/misuse';

afterEach(() => jest.restoreAllMocks());

test.each([
  ['POST', 'k-1', 1],
  ['POST', '', 0],
  ['GET', 'k-1', 0],
])('two %s requests with the ignored key "%s" cause %i warnings', (method, idempotencyKey, count) => {
  const warn = jest.spyOn(console, 'warn').mockImplementation(() => undefined);
  const route = `${method} /${randomUUID()}`;
  warnOfIgnoredKey(route, { idempotencyKey });
  warnOfIgnoredKey(route, { idempotencyKey });
  expect(warn).toHaveBeenCalledTimes(count);
});
