/**
 * Adapts the OpenAPI document to the programs that generate clients from it. No rule changes a value, its JSON type, or what a
 * request may contain. test/drills/generated-clients runs the generators.
 */

export interface JsonSchema {
  [keyword: string]: unknown;
  enum?: unknown[];
  minimum?: number;
  maximum?: number;
  properties?: Record<string, JsonSchema>;
  additionalProperties?: JsonSchema | boolean;
  items?: JsonSchema;
  anyOf?: JsonSchema[];
  oneOf?: JsonSchema[];
}

type Schemas = Record<string, JsonSchema>;

interface Body {
  readonly content: Record<string, { readonly schema: JsonSchema }>;
}

interface Operation {
  readonly operationId: string;
  readonly parameters?: { readonly name: string; readonly schema: JsonSchema }[];
  readonly requestBody?: Body;
  readonly responses: Record<string, Body>;
}

interface Document {
  readonly paths: Record<string, Record<string, Operation>>;
  readonly components: { readonly schemas: Schemas };
}

/** A schema, and the name that openapi-python-client would give its class. */
type Named = readonly [name: string, schema: JsonSchema];

const REFERENCE = '#/components/schemas/';
const INT32_LIMIT = 2 ** 31;

export function forGenerators<T extends object>(given: T): T {
  // Unlike a clone, this copy shares no schema between two places.
  const document = JSON.parse(JSON.stringify(given)) as T & Document;
  const { schemas } = document.components;
  nameAlternatives(schemas);
  const operations = Object.values(document.paths).flatMap((path) => Object.values(path));
  const requests = operations.flatMap(requestSchemas);
  const sent = reachableFrom(requests, schemas);
  const components = Object.entries(schemas);
  const inline = [...components.flatMap(partsOf), ...requests, ...operations.flatMap(answerSchemas)].flatMap(
    withParts,
  );
  separateNames(inline, Object.keys(schemas));
  for (const [, schema] of [...components, ...inline]) {
    nameConstants(schema);
    widenInteger(schema);
    // A later release may add a field to any answer. No option lets a Java client accept one if the schema forbids it.
    if (!sent.has(schema) && schema.additionalProperties === false) delete schema.additionalProperties;
  }
  return document;
}

/** Makes each object of a named union a component. openapi-python-client fails on the objects inside an unnamed one. */
function nameAlternatives(schemas: Schemas): void {
  for (const [union, { anyOf, oneOf }] of Object.entries(schemas)) {
    const alternatives = anyOf ?? oneOf ?? [];
    for (const [index, alternative] of alternatives.entries()) {
      if (alternative.properties === undefined) continue;
      const name = `${union}Case${index + 1}`;
      schemas[name] = alternative;
      alternatives[index] = { $ref: REFERENCE + name };
    }
  }
}

/** The field `terms` of `Plan` and a component `PlanTerms` would be two classes of one name. A title renames the first. */
function separateNames(inline: readonly Named[], components: readonly string[]): void {
  const taken = new Set(components);
  for (const [name, schema] of inline) {
    if (schema['type'] !== 'object' && schema.enum === undefined) continue;
    if (taken.has(name)) schema['title'] = `${name}Value`;
    taken.add(name);
  }
}

/** Generators write a constant in capitals, so `OPEN` and `open` would be the same one. The second becomes `OPEN_2`. */
function nameConstants(schema: JsonSchema): void {
  const names = (schema.enum ?? []).map((value) =>
    String(value)
      .replaceAll(/(?<=[a-z])(?=[A-Z])|\b\W+\b/g, '_')
      .toUpperCase(),
  );
  if (new Set(names).size === names.length) return;
  schema['x-enum-varnames'] = names.map((name, index) => {
    const earlier = names.slice(0, index).filter((other) => other === name).length;
    return earlier === 0 ? name : `${name}_${earlier + 1}`;
  });
}

/** Without a format, a Java client reads an integer into 32 bits, whatever its limits are. */
function widenInteger(schema: JsonSchema): void {
  const { type, minimum = 0, maximum = 0 } = schema;
  if (type === 'integer' && (maximum >= INT32_LIMIT || minimum < -INT32_LIMIT)) schema['format'] = 'int64';
}

function requestSchemas({ operationId, parameters = [], requestBody }: Operation): Named[] {
  return [
    ...parameters.map(({ name, schema }): Named => [className(operationId, name), schema]),
    ...bodySchemas(className(operationId, 'body'), requestBody),
  ];
}

function answerSchemas({ operationId, responses }: Operation): Named[] {
  return Object.entries(responses).flatMap(([status, body]) =>
    bodySchemas(className(operationId, 'response', status), body),
  );
}

function bodySchemas(name: string, body: Body | undefined): Named[] {
  return Object.values(body?.content ?? {}).map(({ schema }) => [name, schema]);
}

function partsOf([name, { properties = {}, items, additionalProperties, anyOf, oneOf }]: Named): Named[] {
  const alternatives = (anyOf ?? oneOf ?? []).map((each, index) => [`type${index}`, each] as const);
  const contents = Object.entries({ item: items, additionalProperty: additionalProperties });
  return [...Object.entries(properties), ...contents, ...alternatives].flatMap(([part, schema]): Named[] =>
    typeof schema === 'object' ? [[className(name, part), schema]] : [],
  );
}

function withParts(named: Named): Named[] {
  return [named, ...partsOf(named).flatMap(withParts)];
}

function reachableFrom(roots: readonly Named[], schemas: Schemas): ReadonlySet<JsonSchema> {
  const found = new Set(roots.map(([, schema]) => schema));
  // The loop also visits what it adds, and each schema only once.
  for (const schema of found) {
    const { $ref: reference } = schema;
    const target = typeof reference === 'string' ? schemas[reference.slice(REFERENCE.length)] : undefined;
    if (target !== undefined) found.add(target);
    for (const [, part] of partsOf(['', schema])) found.add(part);
  }
  return found;
}

function className(...words: readonly string[]): string {
  return words.map((word) => word.charAt(0).toUpperCase() + word.slice(1)).join('');
}
