import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { LOCKS, TURNS } from '../../src/db/locks';
import { packageRoot } from '../../src/platform/package-root';

function filesOf(folder: string): { name: string; text: string }[] {
  return readdirSync(join(packageRoot(), folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.(ts|sql)$/.test(name))
    .map((name) => ({ name, text: readFileSync(join(packageRoot(), folder, name), 'utf8') }));
}

test('one file spells out the advisory locks', () => {
  const spelling = filesOf('src/db').filter(({ text }) => /advisory_xact_lock|hashtextextended/.test(text));
  expect(spelling.map(({ name }) => name)).toEqual(['locks.ts']);
});

test('the SQL functions take only the named locks, in their order', () => {
  const keys = Object.values({ ...TURNS, ...LOCKS }).map((key) =>
    typeof key === 'string' ? key : key('account'),
  );
  const functions = filesOf('migrations/functions').filter(({ text }) => text.includes('advisory_'));
  expect(functions.map(({ name }) => name)).toContain('check_order.sql');
  for (const { name, text } of functions) {
    const taken = new Set([...text.matchAll(/advisory_\w+\((.*)\)/g)].map(([, key]) => key));
    expect([name, ...taken]).toEqual([name, ...keys.filter((key) => taken.has(key))]);
  }
});
