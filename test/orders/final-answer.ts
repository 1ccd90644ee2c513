import { setTimeout as sleep } from 'node:timers/promises';
import type { ApiAnswer, ApiClient } from '../support/system';
import { waitFor } from '../support/wait-for';

/** Repeats an order request, or one to another path, until its outcome is known, after the pauses that the answers ask for. */
export function finalAnswer(
  client: ApiClient,
  body: Readonly<Record<string, unknown>>,
  timeoutMs?: number,
  path = '/v1/orders',
): Promise<ApiAnswer> {
  const submit = async (): Promise<ApiAnswer | undefined> => {
    const answer = await client.request('POST', path, body);
    const retryAfter = answer.headers.get('retry-after');
    if (retryAfter === null) return answer;
    await sleep(Number(retryAfter) * 1_000);
    return undefined;
  };
  return waitFor('an answer', submit, timeoutMs);
}
