import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import type { KafkaMessage } from 'kafkajs';
import { batchFaultOf } from '../kafka/internals/record-batches';
import { createLimiter } from '../platform/limiter';
import type { Logger } from '../platform/logger';
import { packageRoot } from '../platform/package-root';
import type { PackedMessage, WorkerAnswer, WorkerSettings } from './decoder-worker';
import { unreadable, type Translation } from './translation';

export interface DecoderSettings extends WorkerSettings {
  /** Time limit for one message. */
  readonly timeoutMs: number;
}

/** The translations of the first messages of a list. */
export interface Turn {
  readonly translations: readonly Translation[];
  /** The reason if the decoder has failed at the next message. */
  readonly failure?: string;
}

type Message = Pick<KafkaMessage, 'key' | 'value' | 'headers'>;

const LOAD_TIMEOUT_MS = 60_000;
const MAX_HEAP_MB = 512;

/** Runs a firm's decoder, one message at a time. It has a thread of its own, because nothing else can end a busy loop. */
export class DecoderThread {
  readonly #settings: DecoderSettings;
  readonly #logger: Logger;
  readonly #inSequence = createLimiter(1);
  #worker: Worker | undefined;
  #onAnswer: ((answer: WorkerAnswer) => void) | undefined;
  #isClosed = false;

  constructor(settings: DecoderSettings, logger: Logger) {
    this.#settings = settings;
    this.#logger = logger;
  }

  /** @throws {Error} if the module is no decoder */
  async start(): Promise<void> {
    const failure = await this.#inSequence(() => this.#load());
    if (failure !== undefined) throw new Error(failure);
  }

  /**
   * Translates at least the first message, or says why it can't. Never rejects.
   * @param decide returns the translation of a message that the decoder must not get
   */
  async translate<M extends Message>(
    messages: readonly M[],
    decide?: (message: M) => Translation | undefined,
  ): Promise<Turn> {
    const decided: Translation[] = [];
    const open: PackedMessage[] = [];
    for (const message of messages) {
      const translation = decide?.(message) ?? brokenBatch(message);
      const others = translation === undefined ? decided : open;
      if (others.length > 0) break;
      if (translation === undefined) open.push(pack(message));
      else decided.push(translation);
    }
    return open.length === 0 ? { translations: decided } : this.#inSequence(() => this.#decode(open));
  }

  close(): void {
    this.#isClosed = true;
    this.#end('it was stopped');
  }

  async #decode(messages: readonly PackedMessage[]): Promise<Turn> {
    const failure = await this.#load();
    if (failure !== undefined) return { translations: [], failure };
    this.#worker?.postMessage(messages);
    const turn = await this.#collect(this.#settings.timeoutMs);
    // A thread that ends after its last message has failed at none.
    return turn.translations.length === messages.length ? { translations: turn.translations } : turn;
  }

  /** Starts a thread unless one runs. Returns the reason if that fails. */
  async #load(): Promise<string | undefined> {
    if (this.#isClosed) return 'it was stopped';
    if (this.#worker !== undefined) return undefined;
    this.#worker = this.#spawn();
    const { failure } = await this.#collect(LOAD_TIMEOUT_MS);
    if (failure === undefined) return undefined;
    this.#end(failure);
    return `the decoder ${this.#settings.path} cannot be loaded: ${failure}`;
  }

  #spawn(): Worker {
    const worker = new Worker(join(packageRoot(), 'dist', 'src', 'fill-relay', 'decoder-worker.js'), {
      workerData: this.#settings,
      resourceLimits: { maxOldGenerationSizeMb: MAX_HEAP_MB },
      stdout: true,
    });
    // Standard output has the log, or a command's JSON.
    worker.stdout.on('data', (chunk: Buffer) => process.stderr.write(chunk));
    worker.on('message', (answer: WorkerAnswer) => {
      if (this.#worker === worker) this.#onAnswer?.(answer);
    });
    let uncaught: string | undefined;
    worker.on('error', (error) => {
      uncaught = String(error);
      this.#logger.warn({ err: error }, 'the thread of the decoder has ended');
    });
    // Unlike `error`, this event comes after all answers.
    worker.on('exit', (code) => {
      if (this.#worker === worker) this.#end(uncaught ?? `it has exited with code ${code}`);
    });
    return worker;
  }

  /** Collects answers until the thread is done, fails, or is silent for too long. */
  #collect(timeoutMs: number): Promise<Turn> {
    return new Promise((resolve) => {
      const translations: Translation[] = [];
      const timer = setTimeout(() => {
        this.#end(`it did not answer within ${timeoutMs} ms`);
      }, timeoutMs);
      this.#onAnswer = (answer) => {
        if (answer !== 'done' && 'unread' in answer) {
          translations.push(answer);
          timer.refresh();
          return;
        }
        clearTimeout(timer);
        this.#onAnswer = undefined;
        resolve(answer === 'done' ? { translations } : { translations, ...answer });
      };
    });
  }

  #end(failure: string): void {
    // A thread in a blocking system call ends only after it, so nothing waits for this.
    void this.#worker?.terminate();
    this.#worker = undefined;
    this.#onAnswer?.({ failure });
  }
}

/** A decoder would take the message that stands for an unreadable batch for a tombstone, and might skip it. */
function brokenBatch(message: Message): Translation | undefined {
  const fault = batchFaultOf(message);
  return fault === undefined ? undefined : unreadable(fault);
}

function pack({ key, value, headers = {} }: Message): PackedMessage {
  return {
    key: base64Of(key),
    value: base64Of(value),
    headers: Object.entries(headers).map(([name, values]) => [name, base64Of([values].flat().at(-1))]),
  };
}

function base64Of(bytes: unknown): string | null {
  return Buffer.isBuffer(bytes) ? bytes.toString('base64') : null;
}
