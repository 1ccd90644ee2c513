import { causeTasks } from '../../src/console/trading/faults';
import { clockOffsetOf, faultOfError } from '../../src/platform/probe/findings';
import { noticeOf, parseNotices, processName } from '../../src/platform/probe/notices';

test.each([
  ['EMFILE', "EMFILE: too many open files, open '/ca.pem'", 'file_descriptors'],
  ['CERT_HAS_EXPIRED', 'certificate has expired', 'certificate'],
  ['28000', 'connection requires a valid client certificate', 'certificate'],
  ['28000', 'no pg_hba.conf entry for host "10.0.0.1", SSL encryption', 'password'],
  ['08P01', 'SASL authentication failed', 'password'],
  ['08P01', 'no more connections allowed (max_client_conn)', 'connections'],
  ['08P01', 'server login has been failing, try again later (server_login_retry)', 'unreachable'],
  ['ECONNRESET', 'socket disconnected before secure TLS connection was established', 'unreachable'],
  [undefined, 'timeout expired', 'unreachable'],
  ['53200', 'out of memory', 'other'],
])('%s "%s" has the cause %s', (code, message, cause) => {
  const error = Object.assign(new Error(message), { code });
  expect([faultOfError(error).cause, faultOfError(new AggregateError([error])).cause]).toEqual([
    cause,
    cause,
  ]);
});

test('a slow answer is no wrong clock', () => {
  const offsets = [0, 30_000, 39_000, 70_000].map((serverMs) => clockOffsetOf(30_000, serverMs, 40_000));
  expect(offsets).toEqual([30, 0, 0, -30]);
});

test('a notice survives the 63 characters of an application name', () => {
  const clocks = { [processName('a'.repeat(63), `${'pod-'.repeat(14)}x7k2p.example`)]: -1_800_000_000 };
  const notice = noticeOf({ clocks, isDiskFull: false, blockerIds: [] }) ?? '';
  expect(notice).toMatch(/x7k2p$/);
  expect(parseNotices([notice.slice(0, 63), 'tekil console']).clocks).toEqual(clocks);
});

test('the console has a task for each finding', () => {
  const detail = 'lock: a session holds a lock: process 1 (psql); clock: console@a is 30 s behind PostgreSQL';
  expect(causeTasks([{ name: 'probe', isGood: false, detail }])).toMatchObject([
    { title: 'A session holds a lock', about: 'process 1 (psql)' },
    { title: 'A clock is wrong', about: 'console@a is 30 s behind PostgreSQL' },
  ]);
});
