// Prints src/client/result-members.ts. `npm run openapi` calls it.
import { readFileSync } from 'node:fs';

/** Enough to tell a result from a gateway's JSON, and few enough that the servers of all releases send them. */
const MEMBERS = 2;

const { paths, components } = JSON.parse(readFileSync('docs/openapi.json', 'utf8'));

function linesOf(route, { responses }) {
  return Object.entries(responses).flatMap(([status, { content }]) => {
    const schema = content?.['application/json']?.schema;
    if (schema === undefined) return [];
    const { required } = components.schemas[schema.$ref?.split('/').at(-1)] ?? schema;
    // A list can get pages in a later release.
    const members = required.slice(0, MEMBERS).filter((name) => name !== 'nextCursor');
    return `  '${route} ${status}': ['${members.join("', '")}'],`;
  });
}

const routes = Object.entries(paths).flatMap(([path, operations]) =>
  Object.entries(operations).map(([method, operation]) => [`${method.toUpperCase()} ${path}`, operation]),
);
const lines = routes.flatMap(([route, operation]) => linesOf(route, operation));
const keyed = routes
  .filter(([, operation]) => operation['x-retry'] === 'key')
  .map(([route]) => `  '${route}',`);

console.log(`// Written by "npm run openapi". Do not edit.

/** Members that the result of an operation always has, by method, path and status. */
export const RESULT_MEMBERS: Readonly<Record<string, readonly string[]>> = {
${lines.toSorted().join('\n')}
};

/** The operations that take an idempotency key. */
export const KEYED_ROUTES: readonly string[] = [
${keyed.toSorted().join('\n')}
];`);
