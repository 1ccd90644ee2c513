import { readPage } from '../support/documentation';

const schema = readPage('test/support/schema.sql');

/** The rows of the table under a heading. A cell is the list of its names in backticks. */
function rowsUnder(heading: string): string[][][] {
  const section = readPage('ARCHITECTURE.md').split(`\n## ${heading}\n`)[1]!.split('\n#')[0]!;
  const namesIn = (cell: string): string[] => [...cell.matchAll(/`([^`]+)`/g)].map(([, name = '']) => name);
  return section.match(/(?<=^\|).*/gm)!.map((row) => row.split('|').map(namesIn));
}

describe('ARCHITECTURE.md', () => {
  test('lists exactly the trigger functions of the schema, with their tables', () => {
    const triggers = [...schema.matchAll(/^CREATE .*TRIGGER .* ON public\.(\w+) .* FUNCTION (\w+)/gm)].map(
      ([, table, name]) => `${name} on ${table}`,
    );
    const listed = rowsUnder('Triggers').flatMap(([names = [], tables = []]) =>
      tables.map((table) => `${names[0]} on ${table}`),
    );
    expect(triggers).toHaveLength(schema.match(/^CREATE .*TRIGGER /gm)!.length);
    expect(new Set(listed)).toEqual(new Set(triggers));
  });
});
