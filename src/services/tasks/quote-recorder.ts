import { gateBoard, type GateBoard } from '../../contracts/quote-gate';
import { listActiveSymbols, storeQuoteMinutes } from '../../db/operators/quote-minutes';
import type { Pool } from '../../db/pool';
import { QuoteMinutes, type Observation, type QuoteMinute } from '../../domain/quote-minutes';
import { settleWithin } from '../../platform/deadline';
import { GateAnswerError, GateInstances } from '../../quotes/client/gate-instances';
import { defineTask } from './task';

const GATE_TIMEOUT_MS = 1_000;
/** Symbols in one question, so that the answer stays below the limit of the gate's clients. */
const SYMBOLS_PER_QUESTION = 50;
const MAX_SYMBOLS = 500;
/** How often the symbols are chosen again. */
const CHOICE_MS = 60_000;
/** Minutes that PostgreSQL could not store yet. */
const MAX_UNSAVED_ROWS = 10 * MAX_SYMBOLS;

/**
 * Stores what the quote gate shows, one row for each minute and symbol. A feed with few symbols is recorded whole, of a larger one
 * only what is traded. Every order-worker does it, and the first one that stores a minute wins.
 */
export const quoteMinutes = defineTask({
  process: 'order-worker',
  pool: 'quote recorder',
  work: 'record quotes',
  pauseMs: 1_000,
  alert: 'ticket',
  create: ({ pool, config }) => {
    const recorder = new QuoteRecorder(pool, config.QUOTE_GATE_URL);
    return () => recorder.record(Date.now());
  },
});

export class QuoteRecorder {
  readonly #pool: Pool;
  readonly #gates: GateInstances;
  readonly #minutes = new QuoteMinutes();
  #symbols: readonly string[] = [];
  #chooseAgainAtMs = 0;
  #unsaved: readonly QuoteMinute[] = [];

  constructor(pool: Pool, gateUrl: string) {
    this.#pool = pool;
    this.#gates = new GateInstances(gateUrl);
  }

  async record(nowMs: number): Promise<void> {
    if (nowMs >= this.#chooseAgainAtMs) {
      this.#symbols = await this.#chooseSymbols();
      this.#chooseAgainAtMs = nowMs + CHOICE_MS;
    }
    const ended = this.#minutes.observe(await this.#observe(this.#symbols), nowMs);
    this.#unsaved = [...this.#unsaved, ...ended].slice(-MAX_UNSAVED_ROWS);
    if (this.#unsaved.length === 0) return;
    await storeQuoteMinutes(this.#pool, this.#unsaved);
    this.#unsaved = [];
  }

  async #chooseSymbols(): Promise<readonly string[]> {
    const active = await listActiveSymbols(this.#pool, MAX_SYMBOLS);
    const board = await this.#ask([]);
    return [...new Set([...active, ...this.#quotedSymbols(board)])].slice(0, MAX_SYMBOLS);
  }

  /** While the gate is away, the symbols stay the same. */
  #quotedSymbols(board: GateBoard | undefined): readonly string[] {
    if (board === undefined) return this.#symbols;
    return board.next === null ? board.symbols.map(({ symbol }) => symbol) : [];
  }

  async #observe(symbols: readonly string[]): Promise<Observation[]> {
    const observations: Observation[] = [];
    for (let start = 0; start < symbols.length; start += SYMBOLS_PER_QUESTION) {
      const asked = symbols.slice(start, start + SYMBOLS_PER_QUESTION);
      const board = await this.#ask(asked);
      observations.push(
        ...(board === undefined
          ? asked.map((symbol) => ({ symbol, bid: null, ask: null, code: 'GATE_UNAVAILABLE' as const }))
          : board.symbols.map(({ symbol, bid, ask, code = null }) => ({ symbol, bid, ask, code }))),
      );
    }
    return observations;
  }

  /**
   * Asks the instances of the gate one after the other. Returns undefined if none can be reached.
   * @param symbols empty for the first ones that have quotes
   * @throws {GateAnswerError} if one has answered something else, which says nothing about the quotes
   */
  async #ask(symbols: readonly string[]): Promise<GateBoard | undefined> {
    const query = new URLSearchParams({ limit: String(SYMBOLS_PER_QUESTION) });
    for (const symbol of symbols) query.append('symbol', symbol);
    for (const instance of this.#gates.list()) {
      try {
        const answer = instance.get(`/v1/symbols?${query.toString()}`, []);
        return gateBoard.parse(
          await settleWithin(answer, GATE_TIMEOUT_MS, () => {
            throw new Error(`${instance.label} did not answer in time`);
          }),
        );
      } catch (error) {
        if (error instanceof GateAnswerError) throw error;
      }
    }
    return undefined;
  }
}
