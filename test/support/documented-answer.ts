import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { problemBody } from '../../src/contracts/error-codes';
import { SUBJECTS } from '../../src/http/api';
import type { Operation } from '../../src/http/operation';
import { hasPath } from '../../src/http/router';
import { packageRoot } from '../../src/platform/package-root';
import type { HttpAnswer } from './http-api';

interface DocumentedOperation {
  readonly responses: Readonly<Record<string, DocumentedResponse>>;
}

interface DocumentedResponse {
  readonly headers: Readonly<Record<string, unknown>>;
  readonly content: Readonly<Record<string, { readonly schema: DocumentedSchema }>>;
}

/** The part of a problem's schema that lists its codes. */
interface DocumentedSchema {
  readonly properties?: { readonly code: { readonly enum: readonly string[] } };
}

/** Reading it takes less time than creating it again. test/repository/openapi.unit checks that it is up to date. */
const document = JSON.parse(readFileSync(join(packageRoot(), 'docs', 'openapi.json'), 'utf8')) as {
  readonly paths: Readonly<Record<string, Readonly<Record<string, DocumentedOperation>>>>;
};

const OPERATIONS = SUBJECTS.flatMap((subject) => Object.values(subject));

/** Checks the status, content type, body, error code and headers of an answer against the OpenAPI document. */
export function expectDocumented(method: string, path: string, answer: HttpAnswer): void {
  expect(answer.headers['x-request-id']).toMatch(/^[A-Za-z0-9._-]{1,64}$/);
  expect(answer.headers['cache-control']).toBe('no-store');
  if (answer.status >= 400) problemBody.parse(answer.json);
  const [pathname = ''] = path.split('?');
  const operation = OPERATIONS.find(
    (each) => each.method === method.toLowerCase() && hasPath(each, pathname),
  );
  // Unknown paths and methods aren't documented.
  if (operation !== undefined) expectAnswerOf(operation, answer);
}

function expectAnswerOf(operation: Operation<never>, answer: HttpAnswer): void {
  const response = document.paths[operation.path]![operation.method]!.responses[String(answer.status)];
  const type = String(answer.headers['content-type']);
  const schema = response?.content[type]?.schema;
  if (response === undefined || schema === undefined) {
    throw new Error(`the document of ${operation.route} lacks ${answer.status} ${answer.body}`);
  }
  if (answer.status >= 400) {
    expect(schema.properties?.code.enum).toContain(answer.json['code']);
  } else if (!type.startsWith('text/')) {
    const { answer: usual, otherAnswer: other = usual } = operation;
    (other.status === answer.status ? other : usual).schema.parse(answer.json);
  }
  const documented = Object.keys(response.headers).map((name) => name.toLowerCase());
  const sent = ['location', 'idempotency-replayed', 'retry-after'].filter((name) => name in answer.headers);
  expect(documented).toEqual(expect.arrayContaining(sent));
}
