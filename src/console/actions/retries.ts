import { call } from '../../client/call';
import type { Connection, Message } from '../../client/connection';
import type { RequestOptions } from '../../client/operations';
import type { Answered } from '../../client/outcome';
import { isLiftedNote } from '../../domain/lifted-states';

/** The idempotency keys of the changes without an answer, by their requests. */
const unanswered = new Map<string, string | undefined>();

/** Makes whatever is sent next a new request. */
export function forgetKeys(): void {
  unanswered.clear();
}

/** Sends a change. If it gets no answer, the same change is its retry. @throws {OutcomeUnknownError} */
export async function sendChange<T>(
  connection: Connection,
  message: Message,
  options: RequestOptions & { readonly timeoutMs: number },
): Promise<Answered<'data', T>> {
  const request = JSON.stringify(message);
  const unansweredKey = isKillSwitch(message) ? undefined : unanswered.get(request);
  unanswered.set(request, unansweredKey);
  const lifted: string[] = [];
  const onNotes = (notes: readonly string[]): void => {
    lifted.push(...notes.filter(isLiftedNote));
    if (lifted.length === 0) options.onNotes?.(notes);
  };
  const outcome = await call<T>(connection, message, { ...options, onNotes, unansweredKey });
  if (unanswered.has(request)) unanswered.set(request, outcome.idempotencyKey);
  const answer = outcome.result();
  // A refusal such as RATE_LIMITED says nothing about an earlier attempt.
  if (answer.refusal === undefined || unansweredKey === undefined) unanswered.delete(request);
  // The dialog stays open with this text, so the operator can halt again.
  if (lifted.length > 0) throw new Error(lifted[0]);
  return answer;
}

/** Each press counts, because somebody may have resumed trading since the last one. */
function isKillSwitch({ path, body }: Message): boolean {
  return path === '/v1/operator/cancel-all' || (body as { state?: string } | undefined)?.state === 'HALTED';
}
