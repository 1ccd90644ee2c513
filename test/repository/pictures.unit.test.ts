import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { isTerminal, LIVE_STATUSES, ORDER_STATUSES } from '../../src/domain/order';
import { packageRoot } from '../../src/platform/package-root';
import { documentationPages, readPage } from '../support/documentation';

const manual = documentationPages().map(readPage).join('\n');
const pictures = readdirSync(join(packageRoot(), 'docs/images'), { recursive: true })
  .map(String)
  .filter((file) => file.includes('.'));
const schema = readPage('test/support/schema.sql');

function labelsOf(picture: string, kind: string): string[] {
  const labels = readPage(`docs/images/${picture}`).match(new RegExp(`(?<=class="${kind}">)[^<]+`, 'g'));
  return (labels ?? []).toSorted();
}

function columnsOf(table: string): string[] {
  const definition = schema.split(`create table ${table} (\n`)[1]?.split('\n);')[0] ?? '';
  return definition.match(/(?<=^ {2})\w+/gm) ?? [];
}

describe('the pictures of the manual', () => {
  test('are each on a page', () => {
    expect(pictures.filter((file) => !manual.includes(`images/${file})`))).toEqual([]);
  });

  test('need no Mermaid, which the console does not draw', () => {
    expect(documentationPages().filter((page) => readPage(page).includes('```mermaid'))).toEqual([]);
  });

  test.each(pictures.filter((file) => file.endsWith('.svg')))('%s has a dark form of each colour', (file) => {
    const text = readPage(`docs/images/${file}`);
    const colours = text.match(/(fill|stroke)="#\w+"/g) ?? [];
    expect(colours.filter((colour) => !text.includes(`[${colour.replaceAll('"', "'")}]`))).toEqual([]);
  });

  test('show each status of an order as open or ended', () => {
    expect(labelsOf('order-statuses.svg', 'open')).toEqual(LIVE_STATUSES.toSorted());
    expect(labelsOf('order-statuses.svg', 'ended')).toEqual(ORDER_STATUSES.filter(isTerminal).toSorted());
  });

  test('show only tables that exist', () => {
    const tables = labelsOf('core-tables.svg', 'table');
    expect(tables).toContain('orders');
    expect(tables.filter((table) => columnsOf(table).length === 0)).toEqual([]);
  });

  const joins = [...readPage('docs/images/core-tables.svg').matchAll(/data-joins="(\w+) (\w+)">(\w+)/g)];
  test.each(joins.map((match) => match.slice(1)))('join %s and %s by %s, which both have', (a, b, column) => {
    for (const table of [a, b])
      expect(columnsOf(table)).toEqual(expect.arrayContaining(['account_id', column]));
  });
});
