import { readFile } from 'node:fs/promises';
import { text } from 'node:stream/consumers';
import { zipParts } from '../../files/tables/zip-parts';

export interface RecordedQuote {
  /** Milliseconds since midnight. */
  readonly atMs: number;
  readonly bid: number;
  readonly ask: number;
}

/** A recording that cannot be used. */
export class RecordingError extends Error {
  override readonly name = 'RecordingError';
}

const ROW = /^(\d{1,8}),(\d+(?:\.\d+)?),(\d+(?:\.\d+)?)$/;

/**
 * Reads one day of quotes: a zip archive with one file of rows `milliseconds since midnight,bid,ask`, oldest first.
 * @throws {RecordingError} with the path and the reason
 */
export async function readRecordedQuotes(path: string): Promise<readonly RecordedQuote[]> {
  try {
    return parseRows(await unzipSingleFile(await readFile(path)));
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new RecordingError(`${path} cannot be replayed: ${reason}`, { cause: error });
  }
}

function parseRows(rows: string): RecordedQuote[] {
  const quotes: RecordedQuote[] = [];
  let previousMs = 0;
  for (const [index, row] of rows.split(/\r?\n/).entries()) {
    if (row === '') continue;
    const [, atMs, bid, ask] = ROW.exec(row) ?? [];
    if (atMs === undefined) throw new RecordingError(`row ${index + 1} is not "millisecond,bid,ask"`);
    if (Number(atMs) < previousMs) throw new RecordingError(`row ${index + 1} is older than the row before`);
    previousMs = Number(atMs);
    quotes.push({ atMs: previousMs, bid: Number(bid), ask: Number(ask) });
  }
  if (quotes.length === 0) throw new RecordingError('it has no rows');
  return quotes;
}

/** A recorded day of one symbol has a few megabytes. */
const MAX_UNPACKED_MIB = 256;

async function unzipSingleFile(archive: Buffer): Promise<string> {
  const parts = await zipParts(archive);
  const [part] = parts.values();
  if (part === undefined || parts.size > 1)
    throw new RecordingError(`it contains ${parts.size} files instead of one`);
  if (part.size > MAX_UNPACKED_MIB * 1_048_576)
    throw new RecordingError(`its file has more than ${MAX_UNPACKED_MIB} MiB`);
  return text(part.bytes());
}
