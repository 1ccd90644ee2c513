import { pipeline, Readable } from 'node:stream';
import { crc32, createInflateRaw } from 'node:zlib';
import type { FileBytes } from './table-rows';

/** Unpacks single files of a ZIP archive without holding the archive or a file in memory. */

export interface ZipPart {
  /** The unpacked size in bytes. */
  readonly size: number;
  readonly bytes: () => AsyncIterable<Uint8Array>;
}

interface Entry {
  readonly isDeflated: boolean;
  readonly checksum: number;
  readonly size: number;
  readonly packedSize: number;
  readonly offset: number;
}

const MAX_DIRECTORY_BYTES = 1_048_576;
const PIECE_BYTES = 65_536;
const SIGNATURES = { entry: 'PK\u0001\u0002', end: 'PK\u0005\u0006', end64: 'PK\u0006\u0006' };
/** The value of a size or offset that stands in a ZIP64 record instead. */
const IN_ZIP64 = 0xff_ff_ff_ff;
const ENTRY_BYTES = 46;
const LOCAL_HEADER_BYTES = 30;

/** Lists the files of an archive by their paths in lower case. @throws if it is damaged */
export async function zipParts(file: FileBytes): Promise<Map<string, ZipPart>> {
  const parts = new Map<string, ZipPart>();
  let rest = await readDirectory(file);
  while (rest.toString('latin1', 0, 4) === SIGNATURES.entry) {
    const nameEnd = ENTRY_BYTES + rest.readUInt16LE(28);
    const extraEnd = nameEnd + rest.readUInt16LE(30);
    const entry = entryOf(rest, rest.subarray(nameEnd, extraEnd));
    const path = rest.toString('utf8', ENTRY_BYTES, nameEnd).replaceAll('\\', '/').toLowerCase();
    parts.set(path, { size: entry.size, bytes: () => unpack(file, entry) });
    rest = rest.subarray(extraEnd + rest.readUInt16LE(32));
  }
  return parts;
}

async function readDirectory(file: FileBytes): Promise<Buffer> {
  let length = 0;
  for await (const bytes of file()) length += bytes.length;
  const tailStart = Math.max(0, length - MAX_DIRECTORY_BYTES);
  const tail = await readRange(file, tailStart, length);
  const end = tail.lastIndexOf(SIGNATURES.end);
  if (end === -1) throw new Error('its end is missing');
  const offset = tail.readUInt32LE(end + 16);
  const start =
    offset === IN_ZIP64 ? Number(tail.readBigUInt64LE(tail.lastIndexOf(SIGNATURES.end64) + 48)) : offset;
  if (start < tailStart) throw new Error('it has too many parts');
  return tail.subarray(start - tailStart);
}

function entryOf(header: Buffer, extra: Buffer): Entry {
  let wide = 0;
  while (wide + 4 <= extra.length && extra.readUInt16LE(wide) !== 1) wide += 4 + extra.readUInt16LE(wide + 2);
  // The ZIP64 record has only the values that are marked, in this order.
  const [size = 0, packedSize = 0, offset = 0] = [24, 20, 42].map((at) => {
    if (header.readUInt32LE(at) !== IN_ZIP64) return header.readUInt32LE(at);
    wide += 8;
    return Number(extra.readBigUInt64LE(wide - 4));
  });
  return {
    isDeflated: header.readUInt16LE(10) !== 0,
    checksum: header.readUInt32LE(16),
    size,
    packedSize,
    offset,
  };
}

async function* unpack(file: FileBytes, entry: Entry): AsyncGenerator<Uint8Array> {
  const header = await readRange(file, entry.offset, entry.offset + LOCAL_HEADER_BYTES);
  const start = entry.offset + LOCAL_HEADER_BYTES + header.readUInt16LE(26) + header.readUInt16LE(28);
  const packed = range(file, start, start + entry.packedSize);
  // An error of the pipeline ends the loop below.
  const pieces: AsyncIterable<Uint8Array> = entry.isDeflated
    ? pipeline(Readable.from(packed), createInflateRaw({ chunkSize: PIECE_BYTES }), () => undefined)
    : packed;
  let [size, checksum] = [0, 0];
  for await (const bytes of pieces) {
    size += bytes.length;
    if (size > entry.size) break;
    checksum = crc32(bytes, checksum);
    yield bytes;
  }
  if (size !== entry.size || checksum !== entry.checksum) throw new Error('it is damaged');
}

/** The bytes between two offsets, in small pieces even if the file is a single buffer. */
async function* range(file: FileBytes, start: number, end: number): AsyncGenerator<Uint8Array> {
  let position = 0;
  for await (const bytes of file()) {
    const wanted = bytes.subarray(Math.max(0, start - position), end - position);
    for (let at = 0; at < wanted.length; at += PIECE_BYTES) yield wanted.subarray(at, at + PIECE_BYTES);
    position += bytes.length;
    if (position >= end) return;
  }
}

async function readRange(file: FileBytes, start: number, end: number): Promise<Buffer> {
  const pieces: Uint8Array[] = [];
  for await (const bytes of range(file, start, end)) pieces.push(bytes);
  return Buffer.concat(pieces);
}
