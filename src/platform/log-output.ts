import { write, writeSync } from 'node:fs';

/** Further lines are dropped while this much waits for a slow reader. */
const MAX_WAITING_BYTES = 16 * 1024 * 1024;
const BUSY_PAUSE_MS = 50;
/** A process that ends waits for a slow reader at most this many times. */
const MAX_LAST_PAUSES = 40;
const CHUNK_BYTES = 16 * 1024;

/** Writes lines to a file descriptor, and drops those that it can't write. pino's own stream retries forever if the disk is full. */
export class LogOutput {
  droppedLines = 0;
  readonly #fd: number;
  readonly #waiting: Buffer[] = [];
  #waitingBytes = 0;
  #isWriting = false;

  constructor(fd: number) {
    this.#fd = fd;
  }

  write(line: string): void {
    if (this.#waitingBytes >= MAX_WAITING_BYTES) {
      this.droppedLines += 1;
      return;
    }
    const bytes = Buffer.from(line);
    this.#waiting.push(bytes);
    this.#waitingBytes += bytes.length;
    if (!this.#isWriting) this.#writeNext();
  }

  /** Writes what waits, before the process ends. pino also calls this after a fatal line. */
  flushSync(): void {
    for (let pauses = 0; this.#waiting.length > 0 && pauses < MAX_LAST_PAUSES;) {
      const chunk = this.#takeWaiting();
      try {
        this.#settle(chunk, null, writeSync(this.#fd, chunk));
      } catch (error) {
        this.#settle(chunk, error as Error, 0);
        pauses += 1;
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, BUSY_PAUSE_MS);
      }
    }
  }

  #writeNext(): void {
    this.#isWriting = this.#waiting.length > 0;
    if (!this.#isWriting) return;
    const chunk = this.#takeWaiting();
    write(this.#fd, chunk, (error, written) => {
      this.#settle(chunk, error, error === null ? written : 0);
      if (error === null) this.#writeNext();
      else setTimeout(this.#writeNext.bind(this), BUSY_PAUSE_MS);
    });
  }

  #takeWaiting(): Buffer {
    let bytes = 0;
    const last = this.#waiting.findIndex(({ length }) => (bytes += length) >= CHUNK_BYTES);
    return Buffer.concat(this.#waiting.splice(0, last === -1 ? Infinity : last + 1));
  }

  /** Keeps the unwritten rest of a chunk, unless the error is more than a busy reader. */
  #settle(chunk: Buffer, error: NodeJS.ErrnoException | null, written: number): void {
    const isDropped = error !== null && error.code !== 'EAGAIN' && error.code !== 'EBUSY';
    const done = isDropped ? chunk.length : written;
    if (isDropped) this.droppedLines += chunk.toString().split('\n').length - 1;
    if (done < chunk.length) this.#waiting.unshift(chunk.subarray(done));
    this.#waitingBytes -= done;
  }
}
