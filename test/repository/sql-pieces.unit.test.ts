import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../src/platform/package-root';

/** An alias before a piece qualifies only its first column. `public.` before a table's name is a schema. */
const ALIAS_BEFORE_PIECE = /(?<!\bpublic)\.\$\{[A-Z][A-Z_\d]*\}/;

test('no statement puts an alias before a piece of SQL', () => {
  const folder = join(packageRoot(), 'src/db');
  const places = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts'))
    .flatMap((file) =>
      readFileSync(join(folder, file), 'utf8')
        .split('\n')
        .flatMap((line, index) => (ALIAS_BEFORE_PIECE.test(line) ? [`${file}:${index + 1}`] : [])),
    );
  expect(places).toEqual([]);
});
