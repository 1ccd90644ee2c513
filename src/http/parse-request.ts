import { isUtf8 } from 'node:buffer';
import type { Request } from 'express';
import { z } from 'zod';
import { ERROR_CODES, type ErrorCode } from '../contracts/error-codes';
import { fieldFaults, type FieldFault } from '../contracts/fields';
import { FieldRefusedError } from '../db/known-names';
import { ProblemError } from './responses';

/** @throws {ProblemError} UNSUPPORTED_MEDIA_TYPE, MALFORMED_JSON or INVALID_REQUEST */
export function parseBody<T>(schema: z.ZodType<T>, request: Request): T {
  return parseValue(schema, parseStrictJson(bodyOf(request)));
}

const NO_PARAMETERS = z.strictObject({});

/**
 * Unknown parameters are refused, because a mistyped filter would return too much.
 * @throws {ProblemError} INVALID_REQUEST
 */
export function parseQuery<T>(schema: z.ZodType<T> | undefined, request: Request): T | undefined {
  if (schema !== undefined) return parseValue(schema, request.query);
  if (request.url.includes('?')) parseValue(NO_PARAMETERS, request.query);
  return undefined;
}

/**
 * Nothing has an id that doesn't fit its schema. So an operation that has a 404 answers with it, and any other refuses the request.
 * @param errors those of the operation
 * @throws {ProblemError}
 */
export function checkPath(
  schema: z.ZodType | undefined,
  request: Request,
  errors: readonly ErrorCode[] = [],
): void {
  const error = schema?.safeParse(request.params).error;
  if (error === undefined) return;
  const refusal = invalidRequest(fieldFaults(error));
  const notFound = errors.find((code) => ERROR_CODES[code].status === 404);
  throw notFound === undefined ? refusal : new ProblemError(notFound, refusal.message);
}

/** @throws {ProblemError} INVALID_REQUEST if the work finds a name that doesn't exist, or refuses another member */
export async function refusingUnknownNames<T>(work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    if (!(error instanceof FieldRefusedError)) throw error;
    throw invalidRequest([{ field: error.field, message: error.message }]);
  }
}

export function invalidRequest(errors: readonly FieldFault[], facts: object = {}): ProblemError {
  const detail = errors.map(({ field, message }) => `${field} ${message}`).join('; ');
  return new ProblemError('INVALID_REQUEST', detail, { facts: { errors, ...facts } });
}

/** @throws {ProblemError} INVALID_REQUEST */
export function parseValue<T>(schema: z.ZodType<T>, value: unknown): T {
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  const { issues } = parsed.error;
  const needless = needlessNulls(schema, value, issues);
  throw invalidRequest(
    issues.flatMap((issue) =>
      needless.includes(issue)
        ? [{ field: issue.path.join('.'), message: 'must not be null: leave it out' }]
        : faultsOf(issue),
    ),
  );
}

/** Many libraries write null for a member without a value. Returns the issues that leaving such members out resolves. */
function needlessNulls(
  schema: z.ZodType,
  value: unknown,
  issues: readonly z.core.$ZodIssue[],
): z.core.$ZodIssue[] {
  const memberAt = (path: readonly PropertyKey[]): unknown =>
    path.reduce<unknown>((outer, key) => Reflect.get(new Object(outer), key), value);
  const nulls = issues.filter(({ path }) => path.length > 0 && memberAt(path) === null);
  if (nulls.length === 0) return [];
  const without: unknown = JSON.parse(JSON.stringify(value, (_, member: unknown) => member ?? undefined));
  const left = new Set(schema.safeParse(without).error?.issues.map(({ path }) => path.join('.')));
  return nulls.filter(({ path }) => !left.has(path.join('.')));
}

function faultsOf(issue: z.core.$ZodIssue): FieldFault[] {
  // Zod reports unknown fields as one issue of the object that contains them.
  if (issue.code === 'unrecognized_keys') {
    return issue.keys.map((key) => ({
      field: [...issue.path, key].map(String).join('.'),
      message: 'is not a known field or parameter',
    }));
  }
  const isObject = issue.code === 'invalid_type' && issue.expected === 'object';
  return fieldFaults(new z.ZodError([isObject ? { ...issue, message: 'must be a JSON object' } : issue]));
}

const JSON_TYPE = /^application\/json[ \t]*(?:;|$)/i;
const CHARSET = /;[ \t]*charset[ \t]*=[ \t]*"?([^"; \t]*)/i;

function bodyOf(request: Request): Buffer {
  const contentType = request.headers['content-type'] ?? '';
  const charset = CHARSET.exec(contentType)?.[1] ?? 'utf-8';
  if (!JSON_TYPE.test(contentType) || charset.toLowerCase() !== 'utf-8') {
    const detail = 'the Content-Type must be application/json, and its charset, if any, UTF-8';
    throw new ProblemError('UNSUPPORTED_MEDIA_TYPE', detail);
  }
  const body: unknown = request.body;
  if (Buffer.isBuffer(body) && body.length > 0) return body;
  throw malformed('is empty');
}

export const MAX_DEPTH = 8;

/**
 * Parses JSON, but unlike `JSON.parse` refuses duplicate keys: another program might use the other value.
 * @throws {ProblemError} MALFORMED_JSON
 */
export function parseStrictJson(bytes: Buffer): unknown {
  // Decoding would replace invalid bytes with U+FFFD.
  if (!isUtf8(bytes)) throw malformed('is not valid UTF-8');
  const text = bytes.toString('utf8');
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw malformed(`is not valid JSON: ${error instanceof Error ? error.message : String(error)}`);
  }
  checkKeysAndDepth(text);
  return value;
}

const QUOTE = 0x22;
const COLON = 0x3a;
const OPEN_BRACKET = 0x5b;
const CLOSE_BRACKET = 0x5d;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;

/** Scans a text that is known to be valid JSON. */
function checkKeysAndDepth(text: string): void {
  // The keys of each object that encloses the current position. The set of an array stays empty.
  const enclosing: Set<string>[] = [];
  let lastString = '';
  for (let at = 0; at < text.length; at += 1) {
    switch (text.charCodeAt(at)) {
      case QUOTE: {
        const end = endOfString(text, at);
        lastString = text.slice(at, end);
        at = end - 1;
        break;
      }
      case COLON:
        addKey(enclosing.at(-1), lastString);
        break;
      case OPEN_BRACE:
      case OPEN_BRACKET:
        enclosing.push(new Set());
        if (enclosing.length > MAX_DEPTH) throw malformed(`is nested deeper than ${MAX_DEPTH} levels`);
        break;
      case CLOSE_BRACE:
      case CLOSE_BRACKET:
        enclosing.pop();
    }
  }
}

/** The index after the closing quote of the string that begins at `start`. */
function endOfString(text: string, start: number): number {
  let end = text.indexOf('"', start + 1);
  while (isEscaped(text, end)) end = text.indexOf('"', end + 1);
  return end + 1;
}

function isEscaped(text: string, at: number): boolean {
  let backslashes = 0;
  while (text[at - 1 - backslashes] === '\\') backslashes += 1;
  return backslashes % 2 === 1;
}

function addKey(keys: Set<string> | undefined, quoted: string): void {
  // "a" and "\u0061" are the same key.
  const key = quoted.includes('\\') ? (JSON.parse(quoted) as string) : quoted.slice(1, -1);
  if (keys?.has(key) === true) throw malformed(`has the duplicate key ${JSON.stringify(key)}`);
  keys?.add(key);
}

function malformed(fault: string): ProblemError {
  return new ProblemError('MALFORMED_JSON', `the request body ${fault}`);
}
