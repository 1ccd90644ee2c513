import type { Config } from '../../config/config';
import { gateBoard, type GateBoard } from '../../contracts/quote-gate';
import { nounFor } from '../../domain/noun-for';
import { unquotedMarkets, type Market } from '../../domain/safety/market';
import { okIf, type CheckResult } from '../../platform/check-result';
import { failureText } from '../../platform/failure-text';

const BOARD_SYMBOLS = 100;
/** The largest page of the gate. It answers orders between two pages. */
const PAGE_SYMBOLS = 200;
const MAX_PAGES = 100;
const TIMEOUT_MS = 3_000;

type GateConfig = Pick<Config, 'QUOTE_GATE_URL'>;

/** Reads the quotes that the gate sees now. Of several instances, the first one is asked. */
export function readQuotes(config: GateConfig, filter: string): Promise<GateBoard> {
  const query = { limit: String(BOARD_SYMBOLS), ...(filter === '' ? {} : { filter }) };
  return readBoard(config, query, AbortSignal.timeout(TIMEOUT_MS));
}

/** Reads all pages, up to a bound. */
export async function readAllQuotes(
  config: GateConfig,
  timeoutMs = TIMEOUT_MS,
): Promise<Omit<GateBoard, 'matching'>> {
  const signal = AbortSignal.timeout(timeoutMs);
  const symbols: GateBoard['symbols'] = [];
  let feeds: GateBoard['feeds'] = [];
  let after: string | null = '';
  for (let page = 0; page < MAX_PAGES && after !== null; page += 1) {
    const board: GateBoard = await readBoard(config, { limit: String(PAGE_SYMBOLS), after }, signal);
    symbols.push(...board.symbols);
    ({ feeds, next: after } = board);
  }
  return { feeds, symbols, next: after };
}

/**
 * Good if the gate has symbols, and is open for all of them. A market that is closed needs no quotes. It is pending while the feed lacks
 * an instrument, because the others can trade.
 */
export async function checkQuotes(
  config: GateConfig,
  listMarkets: () => Promise<readonly Market[]>,
  timeoutMs?: number,
): Promise<CheckResult> {
  const { symbols, next } = await readAllQuotes(config, timeoutMs).catch((cause: unknown) => {
    throw new Error(`${failureText(cause)}; start quote-health, or correct QUOTE_GATE_URL`, { cause });
  });
  const unusable = symbols.filter(({ verdict }) => verdict === 'closed');
  const open = symbols.length - unusable.length;
  const markets = await listMarkets();
  const resting = new Set(markets.filter(({ isOpen }) => !isOpen).map(({ symbol }) => symbol));
  if (open === 0 && markets.length > 0 && resting.size === markets.length)
    return okIf(true, 'all markets are closed', 'Markets closed');
  if (symbols.length === 0)
    return okIf(false, 'no quote has arrived; check the feed of quote-health', 'No quotes');
  const closed = unusable.filter(({ symbol }) => !resting.has(symbol));
  const { length: lacking } = next === null ? unquotedMarkets(markets, symbols) : [];
  const first = next === null ? '' : 'the first ';
  const headline = `Quotes ${open} of ${first}${open + closed.length + lacking}`;
  if (closed.length === 0) {
    const detail = `open for ${first}${open} ${nounFor(open, 'symbol')}`;
    if (lacking === 0) return okIf(true, detail, headline);
    return { state: 'pending', detail: `${detail}; the feed lacks ${lacking} more`, headline };
  }
  const named = closed.slice(0, BOARD_SYMBOLS).map(({ symbol, reason }) => `${symbol} (${reason ?? ''})`);
  const more = closed.length > named.length ? ` and ${closed.length - named.length} more` : '';
  return okIf(false, `closed for ${named.join(', ')}${more}`, headline);
}

async function readBoard(
  config: GateConfig,
  query: Record<string, string>,
  signal: AbortSignal,
): Promise<GateBoard> {
  const [url = ''] = config.QUOTE_GATE_URL.split(',');
  const response = await fetch(`${url.trim()}/v1/symbols?${new URLSearchParams(query).toString()}`, {
    signal,
  });
  return gateBoard.parse(await response.json());
}
