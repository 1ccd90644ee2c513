import type { ClientRequest } from 'node:http';
import { gateVerdict } from '../../contracts/quote-gate';
import type { GateVerdict } from '../../domain/quote-gate';
import { settleWithin } from '../../platform/deadline';
import { GateAnswerError, GateInstances, type GateInstance, type LookUp } from './gate-instances';

/** No instance gave a valid verdict in time. The order must wait: only a verdict can open the gate. */
export class GateUnavailableError extends Error {
  override readonly name = 'GateUnavailableError';
}

export interface GateClient {
  /** @throws {GateUnavailableError} if there is no valid verdict within the deadline; the message says why. */
  readonly askGate: (symbol: string) => Promise<GateVerdict>;
}

export interface GateClientOptions {
  /** One URL, or several separated by commas. A host name may have several addresses. */
  readonly url: string;
  /** Limits one call of `askGate`, however many instances it asks. */
  readonly timeoutMs: number;
  /** Called when another instance than before gave the verdict. */
  readonly onFailover?: (change: Failover) => void;
  /** Replaces the DNS lookup in tests. */
  readonly lookUp?: LookUp;
}

export interface Failover {
  readonly from: string;
  readonly to: string;
  /** Why other instances gave no verdict. Instances that were still silent are not listed. */
  readonly failures: readonly string[];
}

/**
 * Asks the quote gate over HTTP. The instance that answered last is asked first. The next one is asked when an instance
 * fails or has used up its share of the time. The first valid verdict is final, also if it is "closed"; verdicts are
 * never combined. Asking until a gate says "open" would defeat its purpose, so a gate with a bad line of its own refuses orders
 * that the other one would accept.
 * @throws if `url` contains an invalid URL
 */
export function createGateClient(options: GateClientOptions): GateClient {
  const instances = new GateInstances(options.url, options.lookUp);
  let answeredLast: string | undefined;
  const preference = ({ label }: GateInstance): number => (label === answeredLast ? 0 : 1);
  return {
    askGate: async (symbol) => {
      const ordered = instances.list().toSorted((a, b) => preference(a) - preference(b));
      const { verdict, from: to, failures } = await firstVerdict(ordered, symbol, options.timeoutMs);
      const from = ordered[0]?.label ?? to;
      answeredLast = to;
      if (from !== to) options.onFailover?.({ from, to, failures });
      return verdict;
    },
  };
}

interface FirstVerdict {
  readonly verdict: GateVerdict;
  /** The label of the instance that gave it. */
  readonly from: string;
  readonly failures: readonly string[];
}

function firstVerdict(
  instances: readonly GateInstance[],
  symbol: string,
  timeoutMs: number,
): Promise<FirstVerdict> {
  const endsAtMs = performance.now() + timeoutMs;
  const shareMs = timeoutMs / instances.length;
  const waiting = [...instances];
  const failures: string[] = [];
  const sent: ClientRequest[] = [];
  const first = new Promise<FirstVerdict>((resolve, reject) => {
    let nextTurn: NodeJS.Timeout | undefined;
    const askNext = (): void => {
      clearTimeout(nextTurn);
      const instance = waiting.shift();
      if (instance === undefined) return;
      if (waiting.length > 0) nextTurn = setTimeout(askNext, shareMs);
      ask(instance, symbol, instance === instances[0] ? timeoutMs : endsAtMs - performance.now(), sent).then(
        (verdict) => {
          clearTimeout(nextTurn);
          waiting.length = 0;
          resolve({ verdict, from: instance.label, failures: [...failures] });
        },
        (error: unknown) => {
          failures.push(`${instance.label} ${describeFailure(error)}`);
          if (failures.length === instances.length) reject(unavailable(failures, error));
          else askNext();
        },
      );
    };
    askNext();
  });
  // Ends the requests to instances that haven't answered. Without a reason, they would look like closed connections and
  // be sent again.
  return first.finally(() => {
    for (const request of sent) {
      if (!request.destroyed) request.destroy(new Error('the verdict is no longer needed'));
    }
  });
}

async function ask(
  instance: GateInstance,
  symbol: string,
  timeoutMs: number,
  sent: ClientRequest[],
): Promise<GateVerdict> {
  const path = `/v1/gate/${encodeURIComponent(symbol)}`;
  const body = await settleWithin(instance.get(path, sent), timeoutMs, () => {
    throw new GateAnswerError(`did not answer within ${Math.round(timeoutMs)} ms`);
  });
  return checkedVerdict(body, symbol);
}

/** Refuses a verdict for another symbol, "closed" without a code, and "open" without evidence. */
function checkedVerdict(body: unknown, symbol: string): GateVerdict {
  const { success, data, error } = gateVerdict.safeParse(body);
  if (!success) throw new GateAnswerError('sent something that is not a verdict', { cause: error });
  if (data.symbol !== symbol) throw new GateAnswerError(`answered for ${data.symbol}, not for ${symbol}`);
  const isValid = data.verdict === 'open' ? isOpenWithEvidence(data) : data.code !== undefined;
  if (!isValid) throw new GateAnswerError(`answered "${data.verdict}" without valid evidence`);
  return data;
}

function isOpenWithEvidence(verdict: GateVerdict): boolean {
  const { silenceMs, sourceAgeMs, clockOffsetMs, lastSequence, bid, ask } = verdict;
  const evidence = [silenceMs, sourceAgeMs, clockOffsetMs, lastSequence, bid, ask];
  return verdict.code === undefined && !verdict.suspect && !evidence.includes(null);
}

function describeFailure(error: unknown): string {
  if (error instanceof GateAnswerError) return error.message;
  const { code, message } = error as NodeJS.ErrnoException;
  return code === 'ECONNREFUSED' ? 'refused the connection' : `could not be reached: ${message}`;
}

function unavailable(failures: readonly string[], cause: unknown): GateUnavailableError {
  const [first = ''] = failures;
  const message =
    failures.length === 1
      ? `the quote gate at ${first}`
      : `no quote gate gave a verdict: the one at ${failures.join('; the one at ')}`;
  return new GateUnavailableError(message, { cause });
}
