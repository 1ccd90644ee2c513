import { lowerCase } from '../../domain/letter-case';
import { roundedPrice, type Instrument } from '../format/figures';
import type { Schemas } from '../api/schemas';
import { durationText } from '../format/times';

/** A price stays on the screen while its feed is silent, so everything that shows one says how old it is. */

type Verdict = Schemas['GateVerdict'];
export type MarketQuote = Pick<Verdict, 'bid' | 'ask' | 'sourceAgeMs' | 'decidedAt' | 'code'>;

const OLD_PRICE_MS = 10_000;

/** When the price of a quote was made, in ms. Undefined if there is none. */
export function priceTimeOf({ sourceAgeMs, decidedAt }: MarketQuote): number | undefined {
  return sourceAgeMs === null ? undefined : Date.parse(decidedAt) - sourceAgeMs;
}

/** How old the oldest price of some quotes is: `14 s ago`. Empty if all of them are fresh. */
export function oldPriceText(quotes: readonly MarketQuote[], nowMs: number): string {
  const ageMs = nowMs - Math.min(nowMs, ...quotes.flatMap((quote) => priceTimeOf(quote) ?? []));
  return ageMs < OLD_PRICE_MS ? '' : `${durationText(ageMs)} ago`;
}

/** The price at which a buy or a sell would trade now, as decimal text. */
export function marketPrice(side: string, quote: MarketQuote | undefined): string | undefined {
  const price = side === 'buy' ? quote?.ask : quote?.bid;
  return price == null ? undefined : String(price);
}

/** The same for people: `1.08451` or `1.08451 (14 s ago)`. */
export function marketText(
  side: string,
  quote: MarketQuote | undefined,
  nowMs: number,
  instrument?: Instrument,
): string | undefined {
  const price = marketPrice(side, quote);
  if (quote === undefined || price === undefined) return undefined;
  const age = oldPriceText([quote], nowMs);
  return `${roundedPrice(price, instrument)}${age === '' ? '' : ` (${age})`}`;
}

/** Adds the instruments that the feed lacks. The gate only lists symbols that have had a quote. */
export function withUnquoted(
  board: Schemas['GateBoard'],
  instruments: readonly string[],
  filter: string,
): Schemas['GateBoard'] {
  const quoted = new Set(board.symbols.map(({ symbol }) => symbol));
  const unquoted = instruments
    .filter((symbol) => lowerCase(symbol).includes(lowerCase(filter)))
    .filter((symbol) => !quoted.has(symbol) && covers(board, symbol))
    .map((symbol) => ({ ...NEVER_QUOTED, symbol }));
  return {
    ...board,
    symbols: [...board.symbols, ...unquoted].toSorted((a, b) => (a.symbol < b.symbol ? -1 : 1)),
    matching: board.matching + unquoted.length,
  };
}

/** True only if it is known that a symbol has no quote. */
export function lacksQuote(board: Schemas['GateBoard'] | undefined, symbol: string): boolean {
  if (board === undefined) return false;
  const quote = board.symbols.find((each) => each.symbol === symbol);
  return quote === undefined ? covers(board, symbol) : quote.code === 'NO_QUOTE';
}

/** A symbol after the last one of the board may be on its next page. */
function covers({ next }: Schemas['GateBoard'], symbol: string): boolean {
  return next === null || symbol < next;
}

const NEVER_QUOTED: Omit<Verdict, 'symbol'> = {
  verdict: 'closed',
  code: 'NO_QUOTE',
  reason: 'the feed has sent none for this instrument',
  ...{
    feed: null,
    session: null,
    lastSequence: null,
    silenceMs: null,
    sourceAgeMs: null,
    clockOffsetMs: null,
  },
  ...{ suspect: false, suspectSince: null, lost: '0', bid: null, ask: null, decidedAt: '' },
};
