import type { ClientRequest } from 'node:http';
import { gateBoard } from '../../contracts/quote-gate';
import type { GateVerdict } from '../../domain/quote-gate';
import { settleWithin } from '../../platform/deadline';
import { GateUnavailableError, type GateClientOptions } from './gate-client';
import { GateAnswerError, GateInstances, type GateInstance } from './gate-instances';

const SYMBOLS_PER_REQUEST = 50;

/** Returns the state of each symbol, also of one that has no quote. @throws {GateUnavailableError} */
export type QuoteReader = (symbols: readonly string[]) => Promise<ReadonlyMap<string, GateVerdict>>;

/**
 * Reads quotes to display them. Unlike the verdicts for orders, the gate neither logs nor counts these reads, so they raise no
 * alert. `timeoutMs` applies to each instance; the one that answered last is asked first.
 */
export function createQuoteReader({
  url,
  timeoutMs,
}: Pick<GateClientOptions, 'url' | 'timeoutMs'>): QuoteReader {
  const instances = new GateInstances(url);
  let answeredLast: string | undefined;
  const preference = ({ label }: GateInstance): number => (label === answeredLast ? 0 : 1);

  const readFromAny = async (symbols: readonly string[]): Promise<GateVerdict[]> => {
    let cause: unknown;
    for (const instance of instances.list().toSorted((a, b) => preference(a) - preference(b))) {
      try {
        const verdicts = await readBoard(instance, symbols, timeoutMs);
        answeredLast = instance.label;
        return verdicts;
      } catch (error) {
        cause = error;
      }
    }
    throw new GateUnavailableError('the quote gate did not answer', { cause });
  };

  return async (symbols) => {
    const verdicts: GateVerdict[] = [];
    for (let first = 0; first < symbols.length; first += SYMBOLS_PER_REQUEST) {
      verdicts.push(...(await readFromAny(symbols.slice(first, first + SYMBOLS_PER_REQUEST))));
    }
    return new Map(verdicts.map((verdict) => [verdict.symbol, verdict]));
  };
}

async function readBoard(
  instance: GateInstance,
  symbols: readonly string[],
  timeoutMs: number,
): Promise<GateVerdict[]> {
  const query = symbols.map((symbol) => `symbol=${encodeURIComponent(symbol)}`).join('&');
  const sent: ClientRequest[] = [];
  const body = await settleWithin(instance.get(`/v1/symbols?${query}`, sent), timeoutMs, () => {
    const error = new GateAnswerError(`did not answer within ${timeoutMs} ms`);
    for (const request of sent) request.destroy(error);
    throw error;
  });
  return gateBoard.parse(body).symbols;
}
