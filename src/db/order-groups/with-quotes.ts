import type { GateVerdict } from '../../domain/quote-gate';
import type { Pool, PoolClient } from '../pool';
import { inTransaction } from '../transaction';

/** Rejects if the gate doesn't answer in time. */
export type AskGate = (symbol: string) => Promise<GateVerdict>;

/** Returns the verdict of the quote gate, or undefined if it didn't answer. */
export type VerdictOf = (symbol: string) => GateVerdict | undefined;

class VerdictNeeded extends Error {
  readonly symbol: string;

  constructor(symbol: string) {
    super(`the verdict on ${symbol} is needed`);
    this.symbol = symbol;
  }
}

/** A symbol, and one for each currency that its limits can have. */
const MAX_SYMBOLS = 8;

/**
 * Runs a transaction that may need the quote gate. When it first needs a verdict, it is rolled back, and repeated after the gate was
 * asked. So no lock waits for the gate, and work that needs no quote doesn't depend on it.
 * @param needed symbols that are certainly needed
 */
export async function withQuotes<T>(
  pool: Pool,
  askGate: AskGate,
  work: (connection: PoolClient, verdictOf: VerdictOf) => Promise<T>,
  needed: readonly string[] = [],
  maxSymbols = MAX_SYMBOLS,
): Promise<T> {
  const verdicts = new Map<string, GateVerdict | undefined>();
  const ask = async (symbol: string): Promise<void> => {
    verdicts.set(symbol, await askGate(symbol).catch(() => undefined));
  };
  const verdictOf: VerdictOf = (symbol) => {
    if (!verdicts.has(symbol)) throw new VerdictNeeded(symbol);
    return verdicts.get(symbol);
  };
  await Promise.all(needed.map(ask));
  for (;;) {
    try {
      return await inTransaction(pool, (connection) => work(connection, verdictOf), { readsByKey: true });
    } catch (error) {
      if (!(error instanceof VerdictNeeded) || verdicts.size >= maxSymbols) throw error;
      await ask(error.symbol);
    }
  }
}
