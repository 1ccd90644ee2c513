import { idOfStep } from '../../src/client/temporal';
import { generateSchemas } from '../../src/cli/schemas';
import { ERROR_CODES, errorDocumentation } from '../../src/contracts/error-codes';
import { gateBoard, gateVerdict, gateVerdicts } from '../../src/contracts/quote-gate';
import {
  submitGroupInput,
  submitGroupResult,
  submitOrderInput,
  submitOrderResult,
} from '../../src/contracts/submissions';
import { topicConfigs } from '../../src/kafka/topics';
import type { Offers } from './offered';
import { essence, schemasOf, type Schema, type Schemas } from './schema';

export function offeredErrors(): Offers {
  const described = Object.entries(ERROR_CODES).map(([code, { status, retry }]) => [
    code,
    `status ${status}, retry ${retry}, ${errorDocumentation(code as keyof typeof ERROR_CODES)}`,
  ]);
  return { known: Object.fromEntries(described) as Record<string, string> };
}

/** The answers of the quote gate. */
export function offeredQuotes(): Offers {
  const { schemas, definitions } = schemasOf(
    {
      'GET /v1/gate/{symbol}': gateVerdict,
      'GET /v1/gate': gateVerdicts,
      'GET /v1/symbols': gateBoard,
      'GET /v1/stream': gateBoard,
    },
    'output',
  );
  return { read: schemas, definitions };
}

/** The public workflows, and the ids that running workflows of callers depend on. */
export function offeredWorkflows(): Offers {
  const inputs = schemasOf({ submitOrder: submitOrderInput, submitOrderGroup: submitGroupInput }, 'input');
  const results = schemasOf(
    { submitOrder: submitOrderResult, submitOrderGroup: submitGroupResult },
    'output',
  );
  return {
    sent: inputs.schemas,
    read: results.schemas,
    definitions: { ...inputs.definitions, ...results.definitions },
    known: {
      'id of a step': idOfStep('rotate-1', 'sell'),
      'hashed id of a step': idOfStep('rotate 1', 'sell'),
    },
  };
}

interface TypeRule {
  readonly if: { readonly properties: { readonly type: { readonly const: string } } };
  readonly then: {
    readonly required: readonly string[];
    readonly properties: Readonly<Record<string, false>>;
  };
}

/** The messages of the topics, and how Tekil creates the topics on three brokers. */
export function offeredTopics(): Offers {
  const { allOf, ...execution } = generateSchemas()['execution-event.schema.json']!;
  const fields = Object.keys(execution['properties'] as Schemas);
  const rules = (allOf as TypeRule[]).map(({ if: { properties }, then }): [string, Schema] => [
    `executions of type ${properties.type.const}`,
    {
      properties: Object.fromEntries(
        fields.filter((name) => !(name in then.properties)).map((name) => [name, {}]),
      ),
      required: then.required,
    },
  ]);
  const read = (file: string): Schema => essence(generateSchemas()[file]!);
  const topics = topicConfigs({ brokers: [], prefix: '', partitions: 6, replicationFactor: 3 });
  return {
    sent: { executions: essence(execution), ...Object.fromEntries(rules) },
    read: {
      'venue-commands': read('venue-command.schema.json'),
      'order-events': read('order-event.schema.json'),
    },
    known: Object.fromEntries(
      topics.map(({ topic, configEntries = [] }) => [
        topic,
        configEntries.map(({ name, value }) => `${name}=${value}`),
      ]),
    ),
  };
}
