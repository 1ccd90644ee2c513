import { call } from '../../client/call';
import type { Connection, Message } from '../../client/connection';
import type { RequestOptions, Schemas } from '../../client/operations';
import type { Answer, Answered, NoAnswer } from '../../client/outcome';
import { isLiftedNote } from '../../domain/lifted-states';
import { reasonInDetail } from '../../domain/outage-detail';
import { problemText } from '../format/words';

/** A request that changes something. Only a `Sender` sends it. */
export interface Change<T> extends RequestOptions {
  readonly message: Message;
  readonly timeoutMs: number;
  /** Only holds the type of the answer. */
  readonly output?: T;
}

interface Exchange<T> {
  readonly answer: Answered<'data', T>;
  /** True if it is the stored answer to an earlier request. */
  readonly replayed: boolean;
  /** True if that may have been an attempt of this sender. */
  readonly mayHaveArrived: boolean;
}

/** These refusals say nothing about an earlier attempt. */
const NOT_EXAMINED = [401, 403, 429, 503];

/** Crockford's base 32, whose characters can't be mistaken for each other. */
const CHARACTERS = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';

function randomText(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(4));
  return Array.from(bytes, (byte) => CHARACTERS.charAt(byte % CHARACTERS.length)).join('');
}

/** A request may have arrived, and later answers have not shown what has come of it. */
export class UnsettledError extends Error {
  override readonly name = 'UnsettledError';
}

/** Sends the requests of one filled-in form. A request that it sends again is a retry, and does nothing twice. */
export class Sender {
  /** The id of the order, group, close or adjustment that the form creates. */
  readonly id = `desk-${randomText()}-${randomText()}`;
  /** Aborted when the dialog is closed. An attempt that is under way still gets its answer. */
  readonly signal: AbortSignal;
  readonly #connection: Connection;
  readonly #onRetry: (cause: string) => void;
  /** The idempotency keys, by their requests. */
  readonly #keys = new Map<string, string | undefined>();
  readonly #unanswered = new Set<string>();
  readonly #accepted = new Set<string>();

  constructor(connection: Connection, signal: AbortSignal, onRetry: (cause: string) => void) {
    this.#connection = connection;
    this.signal = signal;
    this.#onRetry = onRetry;
  }

  /** True if a request may have arrived, and no answer has shown it. */
  get isInDoubt(): boolean {
    return this.#unanswered.size > 0;
  }

  /** @throws {OutcomeUnknownError | UnsettledError} */
  async send<T>(change: Change<T>): Promise<Answered<'data', T>> {
    return (await this.exchange(change)).answer;
  }

  /** Like `send`, and also says whether the answer is the stored one of an earlier request. */
  async exchange<T>({ message, ...options }: Change<T>): Promise<Exchange<T>> {
    if (this.signal.aborted) throw new Error('the dialog was closed before this was sent');
    const request = JSON.stringify(message);
    const lifted: string[] = [];
    const outcome = await call<T>(this.#connection, message, {
      ...options,
      signal: this.signal,
      unansweredKey: isKillSwitch(message) ? undefined : this.#keys.get(request),
      onNotes: (notes) => {
        lifted.push(...notes.filter(isLiftedNote));
        if (lifted.length === 0) options.onNotes?.(notes);
      },
      onRetry: (answer, isRefused) => {
        if (!isRefused) this.#unanswered.add(request);
        this.#onRetry(causeOf(answer));
      },
    });
    this.#keys.set(request, outcome.idempotencyKey);
    const answer = outcome.result();
    const { refusal } = answer;
    const mayHaveArrived = this.#unanswered.has(request) || this.#accepted.has(request);
    if (refusal === undefined) this.#accepted.add(request);
    else if (mayHaveArrived && NOT_EXAMINED.includes(refusal.status))
      throw new UnsettledError(problemText(refusal));
    this.#unanswered.delete(request);
    // The dialog stays open with this text, so the operator can halt again.
    if (lifted.length > 0) throw new Error(lifted[0]);
    return { answer, replayed: outcome.replayed, mayHaveArrived };
  }
}

/** Each press counts, because somebody may have resumed trading since the last one. */
function isKillSwitch({ path, body }: Message): boolean {
  return path === '/v1/operator/cancel-all' || (body as { state?: string } | undefined)?.state === 'HALTED';
}

function causeOf(answer: Answer | NoAnswer): string {
  if ('cause' in answer) return 'there was no answer';
  if (answer.status < 400) return 'Tekil is still working on it';
  const problem = answer.body as Schemas['Problem'];
  return reasonInDetail(problem.detail) ?? problemText(problem);
}
