import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { entriesOf, findEntries, groupBySubject, type ApiDocument } from '../../src/console/manual/reference';
import { packageRoot } from '../../src/platform/package-root';

const api = JSON.parse(readFileSync(join(packageRoot(), 'docs', 'openapi.json'), 'utf8')) as ApiDocument;
const grouped = groupBySubject(api);
const entries = entriesOf(grouped);

test('each operation has a subject in src/console/manual/reference.ts, and no subject is empty', () => {
  const subjects = new Set(grouped.tags.map(({ name }) => name));
  expect(entries.filter(({ subject }) => !subjects.has(subject))).toEqual([]);
  expect(new Set(entries.map(({ subject }) => subject))).toEqual(subjects);
});

test('the document keeps the tags and the version that generated clients are named after', () => {
  const tags = new Set(entriesOf(api).map(({ subject }) => subject));
  expect([...tags]).toEqual(['Orders', 'Positions', 'Money', 'Market', 'Access', 'Operator']);
  expect(api.info).toMatchObject({ title: 'Tekil', version: '1.0.0' });
});

test.each([
  ['/v1/positions/{symbol}/close', ['closePosition']],
  ['POST /v1/operator/api-keys', ['createApiKey', 'revokeApiKey']],
  ['deposit', ['transferMoney', 'transferMoneyDryRun']],
  ['GETOWNAPIKEY', ['getOwnApiKey']],
  ['  closed   reopen ', ['reopenAccount']],
  ['reconciliation preview', ['previewStatement']],
  ['.*', []],
])('a search for "%s" finds %j', (query, ids) => {
  expect(findEntries(entries, query).map(({ operationId }) => operationId)).toEqual(ids);
});

test('an empty search finds every operation of the document', () => {
  expect(findEntries(entries, '')).toHaveLength(entriesOf(api).length);
});
