import { runProcess } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';

afterEach(() => jest.restoreAllMocks());

test.each([
  ['20.19.0', [[expect.stringContaining('Node.js 20.19.0 no longer gets security fixes')]]],
  ['22.0.0', []],
  ['24.21.0', []],
])('a process starts on Node.js %s, and says once if that is too old', (node, warnings) => {
  const { versions } = process;
  const logger = silentLogger();
  const warn = jest.spyOn(logger, 'warn');
  const start = jest.fn(() => Promise.resolve());
  jest.spyOn(process, 'on').mockReturnThis();
  Object.defineProperty(process, 'versions', { value: { ...versions, node } });
  void runProcess(logger, start);
  Object.defineProperty(process, 'versions', { value: versions });
  expect(warn.mock.calls).toEqual(warnings);
  expect(start).toHaveBeenCalled();
});
