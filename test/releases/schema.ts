import { z } from 'zod';

/** A JSON Schema. */
export type Schema = Readonly<Record<string, unknown>>;
export type Schemas = Readonly<Record<string, Schema>>;

/** Keywords that restrict nothing. */
const TEXTS = new Set(['$schema', 'id', 'title', 'description', 'example', 'examples', 'x-enum-varnames']);
/** Keywords whose value is a schema, or one for each name. */
const NESTED = new Set(['items', 'additionalProperties', 'propertyNames']);

/**
 * Returns the schema without texts and without rules that every program keeps. `additionalProperties: false` is left out,
 * because a field that is no longer known breaks a program whether it is refused or ignored.
 */
export function essence(schema: Schema): Schema {
  const kept = Object.entries(schema).filter(
    ([keyword, value]) =>
      !TEXTS.has(keyword) &&
      !(
        keyword === 'additionalProperties' &&
        (typeof value === 'boolean' || Object.keys(value as Schema).length === 0)
      ) &&
      !(keyword === 'format' && value === 'int64') &&
      Math.abs(Number(value)) !== Number.MAX_SAFE_INTEGER &&
      !(Array.isArray(value) && value.length === 0),
  );
  return Object.fromEntries(kept.map(([keyword, value]) => [keyword, nestedEssence(keyword, value)]));
}

function nestedEssence(keyword: string, value: unknown): unknown {
  if (keyword === 'properties') return essenceOfAll(value as Schemas);
  if (keyword === 'anyOf') return (value as Schema[]).map(essence);
  if (keyword === '$ref') return String(value).replace(/^.*\//, '');
  return NESTED.has(keyword) ? essence(value as Schema) : value;
}

export function essenceOfAll(schemas: Schemas): Schemas {
  return Object.fromEntries(Object.entries(schemas).map(([name, schema]) => [name, essence(schema)]));
}

/** Converts contracts. A contract with a name of its own becomes a definition. */
export function schemasOf(
  contracts: Readonly<Record<string, z.ZodType>>,
  io: 'input' | 'output',
): { readonly schemas: Schemas; readonly definitions: Schemas } {
  const { properties, $defs } = z.toJSONSchema(z.object(contracts), { io, unrepresentable: 'any' });
  return {
    schemas: essenceOfAll(properties as Schemas),
    definitions: essenceOfAll($defs ?? {}),
  };
}
