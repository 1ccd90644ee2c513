import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { z } from 'zod';
import { streamedEvent } from '../contracts/event-stream';
import { executionEvent, TYPE_DEPENDENT_FIELDS } from '../contracts/execution-event';
import { movementEvent } from '../contracts/movement-event';
import { checkAnswer, checkCommand } from '../contracts/order-check';
import { setAsideReport } from '../contracts/set-aside-report';
import {
  submitGroupInput,
  submitGroupResult,
  submitOrderInput,
  submitOrderResult,
} from '../contracts/submissions';
import { venueCommand } from '../contracts/venue-command';
import { homeFolder } from '../dev/home';
import { EXECUTION_TYPES } from '../domain/execution';
import { printOne, type OutputOptions } from './output';

type JsonSchema = Readonly<Record<string, unknown>>;

export const SCHEMA_DIRECTORY = join('docs', 'schemas');

/** Generates the JSON Schemas of the topics and the public workflows from their zod schemas, by file name. */
export function generateSchemas(): Readonly<Record<string, JsonSchema>> {
  return {
    'check-answer.schema.json': flatSchema(checkAnswer),
    'check-command.schema.json': flatSchema(checkCommand),
    'execution-event.schema.json': { ...flatSchema(executionEvent), allOf: typeRules() },
    'movement-event.schema.json': flatSchema(movementEvent),
    'order-event.schema.json': flatSchema(streamedEvent),
    'set-aside-report.schema.json': flatSchema(setAsideReport),
    'submit-order-group-input.schema.json': wholeSchema('SubmitOrderGroupInput', submitGroupInput),
    'submit-order-group-result.schema.json': wholeSchema('SubmitOrderGroupResult', submitGroupResult),
    'submit-order-input.schema.json': wholeSchema('SubmitOrderInput', submitOrderInput),
    'submit-order-result.schema.json': wholeSchema('SubmitOrderResult', submitOrderResult),
    'venue-command.schema.json': flatSchema(venueCommand),
  };
}

/** `tekil schemas` */
export function registerSchemas(program: Command): void {
  program
    .command('schemas')
    .option('--json', 'print them instead, by file name, and write nothing')
    .action((options: OutputOptions) => {
      printOne(options, generateSchemas(), (schemas) => {
        const directory = join(homeFolder(), SCHEMA_DIRECTORY);
        mkdirSync(directory, { recursive: true });
        for (const [name, schema] of Object.entries(schemas))
          writeFileSync(join(directory, name), `${JSON.stringify(schema, null, 2)}\n`);
        return Object.keys(schemas).map((name) => `wrote ${join(SCHEMA_DIRECTORY, name)}`);
      });
    });
}

/** Describes what a producer may send, with the definition at the top level instead of behind a `$ref`. */
function flatSchema(contract: z.ZodType): JsonSchema {
  const { $schema, $defs = {} } = z.toJSONSchema(contract, { io: 'input' });
  const [[title, definition] = ['', {}]] = Object.entries($defs);
  return { $schema, title, ...definition };
}

/** Describes a contract that has no id itself, and may refer to others. */
function wholeSchema(title: string, contract: z.ZodType): JsonSchema {
  const { $schema, ...definition } = z.toJSONSchema(contract, { io: 'input' });
  return { $schema, title, ...definition };
}

/** States which fields each type requires and forbids. The zod schema checks this in code, which can't be converted. */
function typeRules(): JsonSchema[] {
  return EXECUTION_TYPES.map((type) => {
    const required = TYPE_DEPENDENT_FIELDS.filter(
      ({ types, isOptional }) => types.includes(type) && isOptional !== true,
    );
    const forbidden = TYPE_DEPENDENT_FIELDS.filter(({ types }) => !types.includes(type));
    return {
      if: { properties: { type: { const: type } } },
      then: {
        required: required.map(({ field }) => field),
        properties: Object.fromEntries(forbidden.map(({ field }) => [field, false])),
      },
    };
  });
}
