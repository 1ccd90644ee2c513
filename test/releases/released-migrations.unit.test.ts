import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { MIGRATIONS_DIRECTORY, STOPS_PROCESSES } from '../../src/db/migrations';
import { packageRoot } from '../../src/platform/package-root';
import { migrationsOf, STORED_RELEASES } from './stored';

test.each(STORED_RELEASES)('the migrations of release %s are unchanged', (release) => {
  const edited = migrationsOf(release).filter(({ path, sha256 }) => {
    const file = join(packageRoot(), path);
    return !existsSync(file) || createHash('sha256').update(readFileSync(file)).digest('hex') !== sha256;
  });
  // Databases of the release have run them already, so they would differ from new ones. Add a migration instead.
  expect(edited.map(({ path }) => `${path} was edited`)).toEqual([]);
});

test('a migration begins by saying what it is about, or what it stops', () => {
  const files = readdirSync(MIGRATIONS_DIRECTORY).filter((file) => file.endsWith('.sql'));
  const unexplained = files.filter((file) => {
    const text = readFileSync(join(MIGRATIONS_DIRECTORY, file), 'utf8');
    return !(file.endsWith(`${STOPS_PROCESSES}.sql`) ? /^-- Stops \S/ : /^-- \S/).test(text);
  });
  expect(unexplained).toEqual([]);
});

test('each migration has the next number', () => {
  const files = readdirSync(MIGRATIONS_DIRECTORY).filter((file) => file.endsWith('.sql'));
  const numbers = files.map((file) => Number(file.slice(0, 4))).toSorted((a, b) => a - b);
  expect(numbers).toEqual(numbers.map((_, index) => index + 1));
});
