import { newId, repeatFor, send, type Connection, type Message } from './connection';
import type { RequestOptions, Schemas } from './operations';
import { Outcome, type Answer, type NoAnswer } from './outcome';
import { KEYED_ROUTES } from './result-members';

/** Their 202 says that a restore could still undo the change, so they are repeated until the 200. */
const EXIT_CHANGES = [
  'POST /v1/order-groups/{groupId}/exits',
  'POST /v1/operator/order-groups/{accountId}/{groupId}/exits',
];

const ROUTES_WITH_OWN_ID = [
  ...EXIT_CHANGES,
  'POST /v1/operator/accounts',
  'POST /v1/operator/transfers',
  'POST /v1/operator/charges',
  'POST /v1/order-groups',
  'POST /v1/positions/{symbol}/close',
  'POST /v1/operator/positions/{accountId}/{symbol}/close',
];

interface Call extends RequestOptions {
  readonly timeoutMs: number;
  /** The order that the request is about. */
  readonly clientOrderId?: string | undefined;
  /** Like `idempotencyKey`, if no attempt with that key has been answered. */
  readonly unansweredKey?: string | undefined;
  /** Stops further attempts. One that is under way still gets its answer. */
  readonly signal?: AbortSignal;
  /** Gets each answer that isn't final. `isRefused` is true while nothing was done for certain. */
  readonly onRetry?: (answer: Answer | NoAnswer, isRefused: boolean) => void;
}

/** Sends a request until its outcome is known, or the time is over. */
export async function call<T>(
  connection: Connection,
  message: Message,
  { timeoutMs, onNotes, clientOrderId, idempotencyKey = '', unansweredKey, signal, onRetry }: Call,
): Promise<Outcome<T>> {
  const route = `${message.method} ${message.path}`;
  const isKeyed = KEYED_ROUTES.includes(route);
  const outcome = new Outcome<T>(clientOrderId, isKeyed || ROUTES_WITH_OWN_ID.includes(route));
  const ownsKey = idempotencyKey === '';
  if (isKeyed) outcome.idempotencyKey = ownsKey ? (unansweredKey ?? newId()) : idempotencyKey;
  else if (!ownsKey && message.method !== 'GET') outcome.idempotencyKey = idempotencyKey;
  const take = (answer: Answer | NoAnswer): number | undefined => {
    const isPending = EXIT_CHANGES.includes(route) && 'status' in answer && answer.status === 202;
    const waitMs = outcome.take(isPending ? { ...answer, body: { outcome: 'pending' } } : answer);
    if (waitMs !== undefined) onRetry?.(answer, outcome.isRefused);
    return waitMs;
  };
  const attempt = async (leftMs: number): Promise<number | undefined> => {
    const endsAtMs = performance.now() + leftMs;
    const answer = await send(withKey(connection, outcome.idempotencyKey), message, leftMs);
    const keyId = ownsKey ? issuedKeyOf(answer) : undefined;
    if (keyId === undefined) {
      if ('notes' in answer) onNotes?.(answer.notes);
      return take(answer);
    }
    // Nobody else has sent this request, so nobody has that secret. The next attempt asks for another one.
    if (await revoke(connection, keyId, endsAtMs - performance.now())) outcome.idempotencyKey = newId();
    return take({ cause: `the answer with the secret of the API key ${keyId} was lost` });
  };
  await repeatFor(timeoutMs, attempt, () => outcome.isRefused && message.method !== 'GET', signal);
  return outcome;
}

/** The key replaces one in the headers of all requests, which would make each later change a retry. */
export function withKey(connection: Connection, key = ''): Connection {
  if (key === '') return connection;
  const others = Object.entries(connection.headers).filter(
    ([name]) => name.toLowerCase() !== 'idempotency-key',
  );
  // A header can't have every character.
  const value = key.replaceAll(/[^ -~]/g, (character) => `%${character.charCodeAt(0)};`);
  return { ...connection, headers: { ...Object.fromEntries(others), 'idempotency-key': value } };
}

/** The API key that an earlier attempt has created. */
function issuedKeyOf(answer: Answer | NoAnswer): string | undefined {
  return 'status' in answer && answer.status === 409 ? (answer.body as Schemas['Problem']).keyId : undefined;
}

/** Returns true if the key is certainly void. A restore may have lost it. */
async function revoke(connection: Connection, keyId: string, timeoutMs: number): Promise<boolean> {
  const message = {
    method: 'POST',
    path: '/v1/operator/api-keys/{keyId}/revoke',
    params: { path: { keyId } },
    body: { reason: 'its secret was never shown' },
  };
  const answer = await send(connection, message, timeoutMs);
  if ('cause' in answer) return false;
  return answer.status === 200 || (answer.body as Schemas['Problem']).code === 'API_KEY_NOT_FOUND';
}
