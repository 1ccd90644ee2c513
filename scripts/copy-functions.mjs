// `npm run db:functions -- NAME`: appends the functions that were edited in migrations/functions to the migration NAME, which is
// created unless it is the latest one.
import { appendFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';

const sqlFilesIn = (folder) =>
  readdirSync(folder)
    .filter((file) => file.endsWith('.sql'))
    .sort();
const read = (file) => readFileSync(`migrations/${file}`, 'utf8');

/** The last definition of a function in a text, from its parameters to the end of its body. */
function definitionOf(name, text) {
  const pattern = new RegExp(
    String.raw`^create (?:or replace )?function ${name}(\(.*?(\$\w*\$).*?\2)`,
    'gms',
  );
  return [...text.matchAll(pattern)].at(-1)?.[1];
}

function findOrCreateMigration(name, latest) {
  if (latest.slice(5) === `${name}.sql`) return `migrations/${latest}`;
  const file = `migrations/${String(Number(latest.slice(0, 4)) + 1).padStart(4, '0')}_${name}.sql`;
  writeFileSync(file, '-- Up Migration\n');
  return file;
}

const [name = ''] = process.argv.slice(2);
if (!/^[a-z][a-z_]*$/.test(name)) {
  console.error('Name the migration in lower case, such as: npm run db:functions -- stricter_limits');
  process.exit(1);
}
const migrations = sqlFilesIn('migrations');
const migrated = migrations.map(read).join('\n');
const edited = sqlFilesIn('migrations/functions')
  .map((file) => ({ name: file.replace('.sql', ''), text: read(`functions/${file}`) }))
  .filter((each) => definitionOf(each.name, each.text) !== definitionOf(each.name, migrated));

if (edited.length === 0) {
  console.log('The migrations have the current text of every function.');
} else {
  const file = findOrCreateMigration(name, migrations.at(-1));
  appendFileSync(file, edited.map(({ text }) => `\n${text}`).join(''));
  console.log(`${file}: ${edited.map((each) => each.name).join(', ')}`);
}
