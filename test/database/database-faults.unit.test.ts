import { databaseFault } from '../../src/db/errors';

test.each([
  ['an error of PgBouncer', 'unreachable', { code: '08P01' }],
  ["PostgreSQL's own protocol violation", 'permanent', { code: '08P01', routine: 'exec_bind_message' }],
  ['a database that allows no connections', 'unreachable', { code: '55000', routine: 'CheckMyDatabase' }],
  ['another object in the wrong state', 'permanent', { code: '55000', routine: 'currval_oid' }],
])('%s counts as %s', (_, fault, members) => {
  expect(databaseFault(Object.assign(new Error('a test'), members))).toBe(fault);
});
