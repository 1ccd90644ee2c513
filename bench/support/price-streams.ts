import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { load, table } from './measurements';
import { processorMs } from './processor-time';
import type { Rig } from './rig';

const SYMBOLS = Array.from({ length: 100 }, (_, index) => `S${index}`);
const SYMBOLS_OF_STREAM = 10;
const STALLED_STREAMS = 100;
const STALLED_ROUNDS = 4;
const CONNECTING_AT_ONCE = 16;
const CONNECT_TIMEOUT_MS = 30_000;

export const STREAM_FEED = {
  SIMULATED_FEED_PRICES: ['EURUSD', ...SYMBOLS].map((symbol) => `${symbol}=1.08345`).join(','),
};

type Api = Pick<Rig, 'apiUrl' | 'apiKey' | 'services'>;

/** Measures order-api while its clients read prices, and while they don't. */
export async function measurePriceStreams(rig: Api, count: number, seconds: number): Promise<void> {
  const api = rig.services.get('order-api');
  if (api === undefined) throw new Error('order-api is not running');
  const usedMs = (): number => processorMs({ api: api.pid })['api'] ?? NaN;
  const rows: string[][] = [];
  let quotes = 0;
  const measure = async (name: string): Promise<void> => {
    const [beforeMs, startedAtMs] = [usedMs(), performance.now()];
    quotes = 0;
    await sleep(seconds * 1_000);
    const elapsedMs = performance.now() - startedAtMs;
    const share = (usedMs() - beforeMs) / elapsedMs;
    rows.push([name, share.toFixed(2), ((quotes * 1_000) / elapsedMs).toFixed(0), String(api.memoryMb())]);
  };

  await measure('none');
  const reading = await openStreams(rig, count, SYMBOLS_OF_STREAM);
  for (const stream of reading) {
    stream.setEncoding('latin1').on('data', (text: string) => {
      quotes += text.split('}').length - 1;
    });
  }
  await measure('warm-up');
  await measure(`${count} with ${SYMBOLS_OF_STREAM} symbols each`);
  for (const stream of reading) stream.destroy();
  await measure('none');

  const stalled = await openStreams(rig, Math.min(count, STALLED_STREAMS), SYMBOLS.length);
  for (let round = 1; round <= STALLED_ROUNDS; round += 1)
    await measure(`${stalled.length} with ${SYMBOLS.length} symbols each, unread for ${round * seconds} s`);
  for (const stream of stalled) stream.destroy();
  console.log(table(['price streams', 'cores of order-api', 'quotes read a second', 'MiB'], rows));
}

async function openStreams(
  { apiUrl, apiKey }: Api,
  count: number,
  length: number,
): Promise<IncomingMessage[]> {
  const streams: IncomingMessage[] = [];
  await load(CONNECTING_AT_ONCE, count, async (index) => {
    const symbols = Array.from({ length }, (_, place) => SYMBOLS[(index + place) % SYMBOLS.length]);
    const request = get(`${apiUrl}/v1/quote-stream?symbols=${symbols.join(',')}`, {
      headers: { authorization: `Bearer ${apiKey}` },
    });
    const signal = AbortSignal.timeout(CONNECT_TIMEOUT_MS);
    const [stream] = (await once(request, 'response', { signal })) as [IncomingMessage];
    if (stream.statusCode !== 200) throw new Error(`a stream was answered with ${stream.statusCode}`);
    // order-api cuts off a stalled reader.
    request.on('error', () => undefined);
    streams.push(stream);
  });
  return streams;
}
