import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { generateSchemas, SCHEMA_DIRECTORY } from '../../src/cli/schemas';
import { packageRoot } from '../../src/platform/package-root';

const directory = join(packageRoot(), SCHEMA_DIRECTORY);

describe('the committed JSON Schemas', () => {
  test.each(Object.entries(generateSchemas()))('%s matches its zod schema', (name, schema) => {
    const committed: unknown = JSON.parse(readFileSync(join(directory, name), 'utf8'));
    expect(committed).toEqual(JSON.parse(JSON.stringify(schema)));
  });

  test('are complete', () => {
    expect(readdirSync(directory).toSorted()).toEqual(Object.keys(generateSchemas()).toSorted());
  });

  test('state the required and forbidden fields of each type', () => {
    const rules = generateSchemas()['execution-event.schema.json']?.['allOf'];
    expect(rules).toContainEqual({
      if: { properties: { type: { const: 'BUST' } } },
      then: {
        required: ['refExecutionId'],
        properties: {
          ...{ quantity: false, price: false, attempt: false, orderStatus: false },
          cumulativeQuantity: false,
        },
      },
    });
    expect(rules).toContainEqual({
      if: { properties: { type: { const: 'FILL' } } },
      then: {
        required: ['quantity', 'price'],
        properties: { refExecutionId: false, attempt: false, orderStatus: false, cumulativeQuantity: false },
      },
    });
  });
});

describe('the pages about the topics', () => {
  const pages = {
    'execution-event.schema.json': 'executions.md',
    'order-event.schema.json': 'events.md',
    'venue-command.schema.json': 'venue-commands.md',
  };

  test.each(Object.entries(pages))('%s: docs/%s mentions every field and value', (name, page) => {
    const text = readFileSync(join(packageRoot(), 'docs', page), 'utf8');
    const { properties } = generateSchemas()[name] as { properties: Record<string, { enum?: string[] }> };
    const words = Object.entries(properties).flatMap(([field, { enum: values = [] }]) => [field, ...values]);
    expect(words.filter((word) => !text.includes(`\`${word}\``))).toEqual([]);
  });
});
