import { readdirSync, readFileSync } from 'node:fs';
import { isOfKindThat } from '../../src/db/orders/group-kinds';

test('SQL functions and triggers, which cannot read KINDS, know the same kinds with exits', () => {
  const functions = readdirSync('migrations/functions').map((name) =>
    readFileSync(`migrations/functions/${name}`, 'utf8'),
  );
  const triggers = readFileSync('test/support/schema.sql', 'utf8').match(/^CREATE TRIGGER.*/gm) ?? [];
  const tests = [...functions, ...triggers].join().match(/request \?\| '[^']*'/g) ?? [];
  expect([...new Set(tests)].map((text) => `${text}::text[]`)).toEqual([isOfKindThat('request', 'hasExits')]);
});
