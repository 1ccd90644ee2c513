import { crc32 } from 'node:zlib';
import { fromBufferPromise, type Entry, type ZipFile } from 'yauzl';

/** A file in a ZIP archive. It is unpacked piece by piece, at each call of `bytes`. */
export interface ZipPart {
  /** The unpacked size in bytes. `bytes` throws as soon as there are more. */
  readonly size: number;
  readonly bytes: () => AsyncIterable<Uint8Array>;
}

const MAX_PARTS = 20_000;

/** Lists the files of an archive by their paths in lower case. @throws if it is damaged */
export async function zipParts(archive: Buffer): Promise<Map<string, ZipPart>> {
  const zip = await fromBufferPromise(archive);
  if (zip.entryCount > MAX_PARTS) throw new Error('it has too many parts');
  const parts = new Map<string, ZipPart>();
  for await (const entry of zip.eachEntry())
    parts.set(entry.fileName.toLowerCase(), {
      size: entry.uncompressedSize,
      bytes: () => unpack(zip, entry),
    });
  return parts;
}

/** yauzl checks the size, but not the checksum. */
async function* unpack(zip: ZipFile, entry: Entry): AsyncGenerator<Uint8Array> {
  let checksum = 0;
  for await (const bytes of (await zip.openReadStreamPromise(entry)) as AsyncIterable<Uint8Array>) {
    checksum = crc32(bytes, checksum);
    yield bytes;
  }
  if (checksum !== entry.crc32) throw new Error('it is damaged');
}
