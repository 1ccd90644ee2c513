import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { RECORDINGS } from '../../support/outside';

/** Alpaca's OpenAPI documents, and answers that it has given. */

export type Fields = Record<string, string>;

export interface Call {
  readonly method: string;
  readonly path: string;
  readonly query: Fields;
  readonly body: Fields | undefined;
}

export interface Reply {
  readonly status: number;
  /** A text is sent as it is. */
  readonly body?: unknown;
  readonly headers?: Fields;
}

type Schema = z.core.JSONSchema.JSONSchema;

interface Operation {
  readonly parameters?: { name: string; in: string; required?: boolean; schema: Schema }[];
  readonly requestBody?: { content: Record<string, { schema: Schema }> };
}

interface Document {
  readonly paths: Record<string, Operation & Record<string, Operation>>;
}

const read = (file: string) => readFileSync(join(RECORDINGS, 'venues', file), 'utf8');
const linesOf = (file: string) =>
  read(file)
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Reply & Fields);

/** The answer whose name contains this text. */
export function recorded(name: string): Reply {
  const { status, body } = linesOf('alpaca-paper.jsonl').find((line) => line['name']!.includes(name))!;
  return { status, body: JSON.parse(body as string) };
}

export const recordedQuotes = (path: string) =>
  linesOf('alpaca-quotes.jsonl').find((line) => line['path'] === path)!.body;

let documents: Document[] | undefined;

/** Says why a request isn't valid by the documents. Unlike them, it allows no member that they don't name. */
export function faultOf({ method, path, query, body }: Call): string | undefined {
  documents ??= ['trading', 'market-data'].map(
    (name) => JSON.parse(read(`alpaca-${name}.openapi.json`)) as Document,
  );
  for (const document of documents) {
    for (const [template, item] of Object.entries(document.paths)) {
      const match = new RegExp(`^${template.replaceAll(/\{(\w+)\}/g, '(?<$1>[^/]+)')}$`).exec(path);
      const operation = item[method.toLowerCase()];
      if (match === null || operation === undefined) continue;
      const parameters = [item, operation].flatMap((each) => each.parameters ?? []);
      const schema = schemaOf(resolved({ parameters, requestBody: operation.requestBody }, document));
      return schema.safeParse({ parameters: { ...query, ...match.groups }, body }).error?.message;
    }
  }
  return 'no such operation';
}

function schemaOf({ parameters = [], requestBody }: Operation) {
  const members = parameters.map(({ name, required, schema }) => {
    const parse = (text: string) =>
      schema.type === 'array' ? text.split(',') : schema.type === 'integer' ? Number(text) : text;
    const member = z.preprocess(parse, z.fromJSONSchema(schema));
    return [name, required ? member : z.union([z.undefined(), member]).optional()] as const;
  });
  const body = requestBody?.content['application/json']!.schema;
  return z.object({
    parameters: z.strictObject(Object.fromEntries(members)),
    body: body === undefined ? z.undefined() : z.fromJSONSchema({ ...body, additionalProperties: false }),
  });
}

function resolved(part: unknown, document: Document): Operation {
  return JSON.parse(JSON.stringify(part), (_, value: { $ref?: string } | null) => {
    const names = value?.$ref?.split('/').slice(1);
    if (names === undefined) return value;
    return resolved(
      names.reduce<unknown>((parent, name) => (parent as Fields)[name], document),
      document,
    );
  }) as Operation;
}
