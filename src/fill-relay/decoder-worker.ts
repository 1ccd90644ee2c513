/** The program of the thread that runs a firm's decoder. decoder-thread.ts starts it. */
import { pathToFileURL } from 'node:url';
import { parentPort, workerData } from 'node:worker_threads';
import type { FillDecoder, FillMessage } from './fill-decoder';
import { translate, type Translation } from './translation';

export interface WorkerSettings {
  /** The absolute path of the decoder's module. */
  readonly path: string;
  readonly source: string;
}

/** A message in base64. A buffer would take the whole response of the broker with it to the thread. */
export interface PackedMessage {
  readonly key: string | null;
  readonly value: string | null;
  readonly headers: readonly (readonly [string, string | null])[];
}

/** Each translation is sent at once, so that the first one missing shows where the decoder hangs. */
export type WorkerAnswer = Translation | { readonly failure: string } | 'done';

/** No message is begun after this time, so that a slow decoder's results are published and other partitions get a turn. */
const TURN_MS = 250;

const { path, source } = workerData as WorkerSettings;

function answer(content: WorkerAnswer): void {
  parentPort?.postMessage(content);
}

function answerFailure(error: unknown): void {
  const cause = error instanceof Error && error.cause instanceof Error ? ` (${error.cause.message})` : '';
  answer({ failure: `${String(error)}${cause}` });
}

function bytesOf(text: string | null): Buffer | null {
  return text === null ? null : Buffer.from(text, 'base64');
}

function unpack({ key, value, headers }: PackedMessage): FillMessage {
  return {
    key: bytesOf(key),
    value: bytesOf(value),
    headers: Object.fromEntries(headers.map(([name, text]) => [name, bytesOf(text)])),
  };
}

async function takeTurn(decoder: FillDecoder, messages: readonly PackedMessage[]): Promise<void> {
  const endMs = performance.now() + TURN_MS;
  for (const message of messages) {
    answer(translate(await decoder.decode(unpack(message)), source));
    if (performance.now() > endMs) break;
  }
  answer('done');
}

interface DecoderModule {
  readonly decoder?: FillDecoder;
  /** The exports of a CommonJS module. */
  readonly default?: DecoderModule;
}

async function load(): Promise<void> {
  const loaded = (await import(pathToFileURL(path).href)) as DecoderModule;
  const decoder = loaded.decoder ?? loaded.default?.decoder;
  if (typeof decoder?.decode !== 'function')
    throw new Error('it must export "decoder" with a function "decode"');
  parentPort?.on('message', (messages: readonly PackedMessage[]) => {
    takeTurn(decoder, messages).catch(answerFailure);
  });
  answer('done');
}

load().catch(answerFailure);
