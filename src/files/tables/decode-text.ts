import { getBOMEncoding, TextDecoder } from '@exodus/bytes/encoding.js';

/** A file can't be read. The message says what is wrong with it. */
export class TableError extends Error {
  override readonly name = 'TableError';
}

type Decoder = InstanceType<typeof TextDecoder>;

/**
 * Decodes a file piece by piece. All its line ends become `\n`.
 * @param encoding of a file without a byte-order mark; the default is UTF-8
 * @throws {TableError} if the bytes are not text in this encoding
 */
export async function* decodeText(
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  encoding = 'utf-8',
): AsyncGenerator<string> {
  let decoder: Decoder | undefined;
  // A pair of \r and \n may be cut in two.
  let held = '';
  for await (const bytes of chunks) {
    decoder ??= new TextDecoder(getBOMEncoding(bytes) ?? encoding, { fatal: true });
    const text = held + decodePart(decoder, bytes);
    held = text.endsWith('\r') ? '\r' : '';
    yield withPlainLineEnds(text.slice(0, text.length - held.length));
  }
  yield withPlainLineEnds(held + (decoder === undefined ? '' : decodePart(decoder, undefined)));
}

function withPlainLineEnds(text: string): string {
  return text.includes('\r') ? text.replaceAll('\r\n', '\n').replaceAll('\r', '\n') : text;
}

/** @param bytes undefined at the end of the file */
function decodePart(decoder: Decoder, bytes: Uint8Array | undefined): string {
  try {
    const text = decoder.decode(bytes, { stream: bytes !== undefined });
    if (text.includes('\0')) throw new Error('PostgreSQL cannot store U+0000');
    return text;
  } catch (cause) {
    throw new TableError(
      `is not text in ${decoder.encoding.toUpperCase()}. Save the file as UTF-8, or name its encoding, e.g. encoding=windows-1252 or encoding=utf-16le`,
      { cause },
    );
  }
}
