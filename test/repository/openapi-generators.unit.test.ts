import { forGenerators, type JsonSchema } from '../../src/http/openapi-generators';

const reference = (name: string) => ({ $ref: `#/components/schemas/${name}` });
const object = (properties: Record<string, JsonSchema>) => ({
  type: 'object',
  properties,
  additionalProperties: false,
});

/** Adapts a document with one operation, whose body is the component `Sent`. */
function adapt(schemas: Record<string, JsonSchema>, parameter: JsonSchema = {}) {
  const post = {
    operationId: 'act',
    parameters: [{ name: 'status', schema: parameter }],
    requestBody: { content: { 'application/json': { schema: reference('Sent') } } },
    responses: {},
  };
  const { paths, components } = forGenerators({ paths: { '/': { post } }, components: { schemas } });
  return { schemas: components.schemas, parameter: paths['/'].post.parameters[0]!.schema };
}

test.each([
  [
    ['OPEN', 'DONE', 'open'],
    ['OPEN', 'DONE', 'OPEN_2'],
  ],
  [
    ['stopLoss', 'stop-loss', 'STOP_LOSS'],
    ['STOP_LOSS', 'STOP_LOSS_2', 'STOP_LOSS_3'],
  ],
  [['NEW', 'open'], undefined],
  [['.', ','], undefined],
])('the values %j stay, and their constants are named %j', (values, names) => {
  const { schemas, parameter } = adapt({ List: { items: { anyOf: [{ enum: values }] } } }, { enum: values });
  const named = { enum: values, 'x-enum-varnames': names };
  expect(parameter).toEqual(named);
  expect(schemas).toEqual({ List: { items: { anyOf: [named] } } });
});

test('each object of a named union becomes a component', () => {
  const inline = { type: 'object', properties: { id: { type: 'string' } } };
  expect(adapt({ Entry: { anyOf: [reference('Event'), inline, { type: 'null' }] } }).schemas).toEqual({
    Entry: { anyOf: [reference('Event'), reference('EntryCase2'), { type: 'null' }] },
    EntryCase2: inline,
  });
});

test('a field whose class would have the name of a component gets another name', () => {
  const { schemas } = adapt({
    Plan: object({ terms: object({}), rates: object({}) }),
    PlanTerms: object({}),
  });
  const titles = Object.values(schemas['Plan']!.properties!).map(({ title }) => title);
  expect(titles).toEqual(['PlanTermsValue', undefined]);
});

test.each([
  [{ maximum: 2 ** 31 }, 'int64'],
  [{ minimum: -(2 ** 31) - 1 }, 'int64'],
  [{ minimum: -(2 ** 31), maximum: 2 ** 31 - 1 }, undefined],
])('an integer with the limits %j has the format %s', (limits, format) => {
  expect(adapt({}, { type: 'integer', ...limits }).parameter['format']).toBe(format);
});

test('an answer may get further fields, but no part of a request', () => {
  const shared = object({});
  const requests = {
    Sent: object({ shared, parts: { items: reference('Part') } }),
    Part: object({ next: reference('Part') }),
  };
  expect(adapt({ ...requests, Answer: object({ shared }) }).schemas).toEqual({
    ...requests,
    Answer: { type: 'object', properties: { shared: { type: 'object', properties: {} } } },
  });
});
