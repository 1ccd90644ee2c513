import type { AnyInput, RequestOptions, Schemas } from './operations';
import type { Answer } from './outcome';

/** Mistakes in a call that the server can't see, and that no compiler catches in JavaScript. */

const warnedRoutes = new Set<string>();

/** Warns once for each route. The request is sent all the same, because a program may share its options among calls. */
export function warnOfIgnoredKey(route: string, { idempotencyKey }: RequestOptions): void {
  const key = idempotencyKey ?? '';
  if (key === '' || route.startsWith('GET ') || warnedRoutes.has(route)) return;
  warnedRoutes.add(route);
  // oxlint-disable-next-line no-console -- the only log that both browsers and Node.js have
  console.warn(
    `tekil/client: ${route} ignores the option idempotencyKey. If the request has an id of its own, such as ` +
      'clientOrderId, send the same one with each retry. See docs/retries.md.',
  );
}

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
