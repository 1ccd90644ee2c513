import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../src/platform/package-root';

const DOMAIN = join(packageRoot(), 'src', 'domain');
const FILES = readdirSync(DOMAIN, { recursive: true, encoding: 'utf8' }).filter((file) =>
  file.endsWith('.ts'),
);

// The linter forbids Date.now() and Math.random() there; it has no rule for a Date without arguments.
test.each(FILES)('src/domain/%s takes the time as an argument', (file) => {
  expect(readFileSync(join(DOMAIN, file), 'utf8')).not.toMatch(/new Date\(\s*\)|new Date\b(?!\()/);
});
