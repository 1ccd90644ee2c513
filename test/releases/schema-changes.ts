import { isDeepStrictEqual } from 'node:util';
import type { Schema, Schemas } from './schema';

/**
 * What programs do with the values that a schema describes. What they send must stay valid, so its schema may only get wider.
 * What they read must stay as it was promised, so its schema may only get narrower or get new fields.
 */
export type Use = 'sent' | 'read';

/** A change that breaks a program. */
export interface Change {
  /** The definition that the field belongs to, if it has a name. */
  readonly definition: string;
  /** E.g. `positions[].quantity`; empty for the value itself. */
  readonly field: string;
  readonly what: string;
}

/** A schema with the definitions that its references name. */
export interface Defined {
  readonly schema: Schema;
  readonly definitions: Schemas;
}

type Place = Omit<Change, 'what'>;

/** Schemas of what a list or a map contains. */
const CONTENTS = ['items', 'additionalProperties', 'propertyNames'] as const;
const STRUCTURE = new Set(['type', 'enum', 'const', 'properties', 'required', ...CONTENTS]);
const LOWER_LIMITS = new Set(['minimum', 'exclusiveMinimum', 'minLength', 'minItems']);
const UPPER_LIMITS = new Set(['maximum', 'exclusiveMaximum', 'maxLength', 'maxItems']);
/** A program that doesn't send the field relies on these. */
const MEANINGS = new Set(['default', 'environment']);

/** Returns the changes that break a program which was written for `before`. */
export function breakingChanges(
  before: Defined,
  after: Defined,
  use: Use,
  place: Place = { definition: '', field: '' },
): Change[] {
  const name = before.schema['$ref'];
  const at = typeof name === 'string' ? { definition: name, field: '' } : place;
  const [sent, accepted] = use === 'sent' ? [before, after] : [after, before];
  const known = alternatives(accepted);
  return alternatives(sent).flatMap((each) => {
    const alike = known.filter((other) => isAlike(each, other));
    const compared = alike.map((other) =>
      use === 'sent' ? compareAlike(each, other, use, at) : compareAlike(other, each, use, at),
    );
    const [closest] = compared.toSorted((a, b) => countPlaces(a) - countPlaces(b));
    return closest ?? [{ ...at, what: describeValue(use, typeName(each.schema)) }];
  });
}

/** Several new values of one field don't make an alternative less similar. */
function countPlaces(changes: readonly Change[]): number {
  return new Set(changes.map(({ definition, field }) => `${definition} ${field}`)).size;
}

/** Resolves references, and separates the types that a value may have. */
function alternatives({ schema, definitions }: Defined): Defined[] {
  const { $ref: name, anyOf, ...rest } = schema;
  if (typeof name === 'string') {
    if (definitions[name] === undefined) throw new Error(`the schema ${name} is not defined`);
    return alternatives({ schema: { ...definitions[name], ...rest }, definitions });
  }
  if (Array.isArray(anyOf)) {
    return anyOf.flatMap((each: Schema) => alternatives({ schema: { ...each, ...rest }, definitions }));
  }
  const { type } = rest;
  if (!Array.isArray(type)) return [{ schema: rest, definitions }];
  return type.map((each: string) => ({ schema: { ...rest, type: each }, definitions }));
}

function typeName({ type = 'any' }: Schema): string {
  return type === 'null' ? 'null' : `of type ${String(type)}`;
}

function isAlike({ schema: given }: Defined, { schema: known }: Defined): boolean {
  if (known['type'] === undefined || known['type'] === given['type']) return true;
  return known['type'] === 'number' && given['type'] === 'integer';
}

/** Compares two schemas of the same type. */
function compareAlike(before: Defined, after: Defined, use: Use, at: Place): Change[] {
  const changes = (whats: readonly string[]): Change[] => whats.map((what) => ({ ...at, what }));
  return [
    ...changes(valueChanges(before.schema, after.schema, use)),
    ...changes(ruleChanges(before.schema, after.schema, use)),
    ...fieldChanges(before, after, use, at),
    ...CONTENTS.flatMap((keyword) => {
      const [old, present] = [before.schema[keyword], after.schema[keyword]] as [Schema?, Schema?];
      if (old === undefined && present === undefined) return [];
      return breakingChanges({ ...before, schema: old ?? {} }, { ...after, schema: present ?? {} }, use, {
        ...at,
        field: `${at.field}[]`,
      });
    }),
  ];
}

function valueChanges(before: Schema, after: Schema, use: Use): string[] {
  const [sent, accepted] = (use === 'sent' ? [before, after] : [after, before]).map(valuesOf);
  if (accepted === undefined) return [];
  if (sent === undefined) return [describeValue(use, 'other than ' + accepted.join(', '))];
  return sent
    .filter((value) => !accepted.includes(value))
    .map((value) => describeValue(use, `\`${String(value)}\``));
}

function valuesOf({ enum: values, const: value }: Schema): readonly unknown[] | undefined {
  return Array.isArray(values) ? (values as unknown[]) : value === undefined ? undefined : [value];
}

function describeValue(use: Use, value: string): string {
  return use === 'sent' ? `it may no longer be ${value}` : `it may now be ${value}`;
}

/** Limits may only move in one direction. Nobody can say which of two patterns is wider, so they stay the same. */
function ruleChanges(before: Schema, after: Schema, use: Use): string[] {
  const keywords = new Set([...Object.keys(before), ...Object.keys(after)]);
  return [...keywords].flatMap((keyword) => {
    const [old, present] = [before[keyword], after[keyword]];
    if (STRUCTURE.has(keyword) || isDeepStrictEqual(old, present)) return [];
    const [sent, accepted] = use === 'sent' ? [old, present] : [present, old];
    const isHarmless = MEANINGS.has(keyword)
      ? use === 'read'
      : accepted === undefined ||
        (LOWER_LIMITS.has(keyword) && Number(sent) >= Number(accepted)) ||
        (UPPER_LIMITS.has(keyword) && Number(sent) <= Number(accepted));
    if (isHarmless) return [];
    return [`its ${keyword} was ${textOf(old)} and is now ${textOf(present)}`];
  });
}

function textOf(value: unknown): string {
  return value === undefined ? 'not set' : JSON.stringify(value);
}

function fieldsOf({ schema }: Defined): { readonly fields: Schemas; readonly required: readonly string[] } {
  return {
    fields: (schema['properties'] ?? {}) as Schemas,
    required: (schema['required'] ?? []) as string[],
  };
}

function fieldChanges(before: Defined, after: Defined, use: Use, at: Place): Change[] {
  const [old, present] = [fieldsOf(before), fieldsOf(after)];
  const place = (name: string): Place => ({ ...at, field: at.field === '' ? name : `${at.field}.${name}` });
  const missing = present.required
    .filter((name) => use === 'sent' && !old.required.includes(name))
    .map((name) => ({ ...place(name), what: 'it is now required' }));
  const others = Object.entries(old.fields).flatMap(([name, schema]) => {
    const today = present.fields[name];
    if (today === undefined) return [{ ...place(name), what: 'it is gone' }];
    const isOptional = use === 'read' && old.required.includes(name) && !present.required.includes(name);
    return [
      ...(isOptional ? [{ ...place(name), what: 'it may now be missing' }] : []),
      ...breakingChanges({ ...before, schema }, { ...after, schema: today }, use, place(name)),
    ];
  });
  return [...missing, ...others];
}
