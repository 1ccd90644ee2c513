import { randomUUID } from 'node:crypto';
import { KEYED_ROUTES } from '../../src/client/result-members';

const KEYED = KEYED_ROUTES.map((route) => new RegExp(`^${route.replaceAll(/\{\w+\}/g, '[^/]+')}(\\?|$)`));

/** The header with a new key, if the operation requires one. A test that wants none overrides it with an empty one. */
export function newKeyFor(method: string, path: string): Record<string, string> {
  const isKeyed = KEYED.some((route) => route.test(`${method.toUpperCase()} ${path}`));
  return isKeyed ? { 'idempotency-key': randomUUID() } : {};
}
