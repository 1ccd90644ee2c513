import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { packageRoot } from '../../src/platform/package-root';

const aFunction = (result: number, parameters = 'out a integer') =>
  `-- Returns ${result}.
create or replace function figure(${parameters}) language sql as $body$
  select ${result};
$body$;

comment on function figure() is 'It is ${result}';
`;

const HEAD = '-- Up Migration\n\n';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'tekil-functions-'));
  write('migrations/0001_first.sql', HEAD + aFunction(1));
  write('test/releases/0.1.0/stored/migrations.sha256', 'abc  migrations/0001_first.sql\n');
});
afterEach(() => {
  rmSync(folder, { recursive: true });
});

function write(path: string, text: string): void {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), text);
}

/** Edits the function, runs `db:functions`, and returns the second migration. */
function copy(text: string, name = 'second'): string {
  write('migrations/functions/figure.sql', text);
  execFileSync(process.execPath, [join(packageRoot(), 'scripts/copy-functions.mjs'), name], { cwd: folder });
  return readFileSync(join(folder, `migrations/0002_${name}.sql`), 'utf8');
}

test('a second edit of a function replaces its copy, and keeps what is around it', () => {
  const around = (text: string) =>
    `-- A subject.\n\n-- Up Migration\n${text}\n-- It needs the function.\nselect figure();\n`;
  write('migrations/0002_second.sql', around(aFunction(2)));
  expect(copy(aFunction(3))).toBe(around(aFunction(3)));
});

test('a function whose parameters change is dropped first, and only once', () => {
  expect(copy(aFunction(2))).toBe(HEAD + aFunction(2));
  for (const result of [3, 4]) {
    const text = aFunction(result, 'out a integer, out b integer');
    expect(copy(text)).toBe(`${HEAD}drop function if exists figure;\n\n${text}`);
  }
});

test('the name of a released migration gives a new one', () => {
  expect(copy(aFunction(2), 'first')).toBe(HEAD + aFunction(2));
});
