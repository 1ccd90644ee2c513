import type { AnyInput, Schemas } from './operations';
import type { Answer } from './outcome';

/** Mistakes in a call that the server can't see, and that no compiler catches in JavaScript. */

export function isMissing(parameter: unknown): boolean {
  return parameter === undefined || parameter === null;
}

/** Refuses a request that lacks a parameter of its path. It would be sent as "undefined", which is a valid id. */
export function refuseMissingParameters(path: string, { params }: AnyInput): Answer | undefined {
  const errors = Array.from(path.matchAll(/\{(\w+)\}/g), ([, name = '']) => name)
    .filter((name) => isMissing(params?.path?.[name]))
    .map((field) => ({ field, message: `is required; request() takes it as params.path.${field}` }));
  if (errors.length === 0) return undefined;
  const body: Schemas['Problem'] = {
    type: '/docs/errors#invalid_request',
    title: 'A field or query parameter is missing or not valid',
    status: 400,
    code: 'INVALID_REQUEST',
    detail: errors.map(({ field, message }) => `${field} ${message}`).join('; '),
    errors,
  };
  return { status: body.status, retryAfter: undefined, replayed: false, body };
}
