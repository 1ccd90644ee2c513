import { createWriteStream, mkdirSync } from 'node:fs';
import { join } from 'node:path';

/** One line of the run's log. `order` is `account/clientOrderId`, if the line is about an order. */
export interface LogLine {
  readonly at: string;
  readonly what: 'fault' | 'answer' | 'process';
  readonly order?: string;
  readonly text: string;
}

/** Keeps what happened during a run, in memory and in a file. */
export class RunLog {
  readonly lines: LogLine[] = [];
  readonly file: string;
  readonly #stream;

  constructor(folder: string) {
    mkdirSync(folder, { recursive: true });
    this.file = join(folder, 'run.jsonl');
    this.#stream = createWriteStream(this.file);
  }

  write(what: LogLine['what'], text: string, order?: string): void {
    const line = { at: new Date().toISOString(), what, ...(order === undefined ? {} : { order }), text };
    this.lines.push(line);
    if (this.#stream.writable) this.#stream.write(`${JSON.stringify(line)}\n`);
  }

  async close(): Promise<void> {
    await new Promise((resolve) => this.#stream.end(resolve));
  }
}
