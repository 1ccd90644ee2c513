// `npm run db:functions -- NAME`: copies the functions that were edited in migrations/functions to the migration NAME, which is
// created unless it is the latest one and unreleased.
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';

const sqlFilesIn = (folder) =>
  readdirSync(folder)
    .filter((file) => file.endsWith('.sql'))
    .sort();
const read = (file) => readFileSync(`migrations/${file}`, 'utf8');

/** Matches the last copy of a function in a text, with its comments. */
function findCopy(name, text) {
  const above = String.raw`(?:--(?! Up Migration)[^\n]*\n)*`;
  const definition = String.raw`create (?:or replace )?function ${name}(\(.*?(\$\w*\$).*?\2)[^;]*;\n?`;
  const below = String.raw`(?:\s*comment on function ${name}\([^\n]*\n)?`;
  return [...text.matchAll(new RegExp(`^${above}${definition}${below}`, 'gms'))].at(-1);
}

/** The text from a function's parameters to the end of its body. */
const definitionOf = (name, text) => findCopy(name, text)?.[1];

/** A function's parameters and result, which `create or replace` can't change. */
const signatureOf = (name, text) =>
  definitionOf(name, text)
    ?.split(/\blanguage (?:sql|plpgsql)\b/)[0]
    .replaceAll(/\s/g, '');

function isReleased(migration) {
  return readdirSync('test/releases')
    .map((release) => `test/releases/${release}/stored/migrations.sha256`)
    .some((list) => existsSync(list) && readFileSync(list, 'utf8').includes(`migrations/${migration}`));
}

function chooseMigration(name, latest) {
  if (latest.slice(5) === `${name}.sql` && !isReleased(latest)) return latest;
  return `${String(Number(latest.slice(0, 4)) + 1).padStart(4, '0')}_${name}.sql`;
}

/** An earlier copy is replaced where it is, because a trigger below it may need the function. */
function withFunction(migration, { name, text }, earlierMigrations) {
  const before = signatureOf(name, earlierMigrations);
  const isDropped = new RegExp(String.raw`^drop function [^;]*\b${name}\b`, 'm').test(migration);
  const needsDrop = before !== undefined && before !== signatureOf(name, text) && !isDropped;
  const added = needsDrop ? `drop function if exists ${name};\n\n${text}` : text;
  const copy = findCopy(name, migration);
  if (copy === undefined) return `${migration}\n${added}`;
  return migration.slice(0, copy.index) + added + migration.slice(copy.index + copy[0].length);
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
  const file = chooseMigration(name, migrations.at(-1));
  const earlier = migrations
    .filter((each) => each !== file)
    .map(read)
    .join('\n');
  let text = migrations.includes(file) ? read(file) : '-- Up Migration\n';
  for (const each of edited) text = withFunction(text, each, earlier);
  writeFileSync(`migrations/${file}`, text);
  console.log(`migrations/${file}: ${edited.map((each) => each.name).join(', ')}`);
}
