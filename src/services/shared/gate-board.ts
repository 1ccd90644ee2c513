import type { Config } from '../../config/config';
import { gateBoard, type GateBoard } from '../../contracts/quote-gate';

const BOARD_SYMBOLS = 100;
const TIMEOUT_MS = 3_000;

/** Reads the quotes that the gate sees now. Of several instances, the first one is asked. */
export async function readQuotes(config: Pick<Config, 'QUOTE_GATE_URL'>, filter: string): Promise<GateBoard> {
  const [url = ''] = config.QUOTE_GATE_URL.split(',');
  const query = new URLSearchParams({ limit: String(BOARD_SYMBOLS), ...(filter === '' ? {} : { filter }) });
  const response = await fetch(`${url.trim()}/v1/symbols?${query.toString()}`, {
    signal: AbortSignal.timeout(TIMEOUT_MS),
  });
  return gateBoard.parse(await response.json());
}
