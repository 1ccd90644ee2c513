import type { Request, Response } from 'express';
import { z } from 'zod';
import { KeyReusedError, Once } from '../db/once';
import { AlreadyIssuedError } from '../db/operators/issue-once';
import { holderOf, operatorOf } from './authentication';
import { addNotes } from './notes';
import { parseBody } from './parse-request';
import { ProblemError } from './responses';

/**
 * Why an operation is safe to retry.
 * - `key`: it takes an `Idempotency-Key`, and its handler makes the change through `once`.
 * - `id`: its body has an id that is used only once.
 * - `harmless`: it decides nothing, or nothing that a later request could take back.
 */
export type Retry = 'key' | 'id' | 'harmless';

export const KEY_HEADER = z.object({
  'Idempotency-Key': z.string().optional().meta({
    description:
      'A new text for each change, such as a UUID. A retry with the same key changes nothing, and gets the first result.',
  }),
});

/** Runs the handler of an operation that takes a key, and marks its answer if the request is a retry. */
export async function handleOnce<Result>(
  route: string,
  request: Request,
  response: Response,
  handle: (once: Once) => Result | Promise<Result>,
): Promise<Result> {
  const once = onceOf(route, request, response);
  try {
    const result = await handle(once);
    if (once.replayed !== undefined && !response.headersSent) {
      response.setHeader('Idempotency-Replayed', 'true');
      addNotes(response, once.notes);
    }
    return result;
  } catch (error) {
    throw problemOf(error);
  }
}

function onceOf(route: string, request: Request, response: Response): Once {
  const key = request.get('idempotency-key') ?? '';
  if (key === '') return new Once();
  return new Once({
    key,
    sender: holderOf(response).accountId,
    target: route.replaceAll(/\{(\w+)\}/g, (_, name: string) =>
      encodeURIComponent(String(request.params[name])),
    ),
    // Without the defaults of the schema, which a later release may add to.
    content: [request.query, parseBody(z.unknown(), request)],
    by: operatorOf(response),
  });
}

/** The titles of these codes speak of orders and executions. */
function problemOf(error: unknown): unknown {
  if (error instanceof KeyReusedError) {
    const facts = { title: 'The Idempotency-Key was already used for a different request' };
    return new ProblemError('IDEMPOTENCY_KEY_REUSED', `the Idempotency-Key ${error.message}`, { facts });
  }
  if (error instanceof AlreadyIssuedError) {
    const facts = { title: 'The API key was created before', keyId: error.keyId };
    return new ProblemError('ALREADY_DECIDED', error.message, { facts });
  }
  return error;
}
