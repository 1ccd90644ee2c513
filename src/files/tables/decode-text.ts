/** A file can't be read. The message says what is wrong with it. */
export class TableError extends Error {
  override readonly name = 'TableError';
}

type Decoder = InstanceType<typeof TextDecoder>;

/** Enough bytes to recognise an encoding without a byte-order mark. */
const SAMPLE_BYTES = 200;
const MARKS = [
  { encoding: 'utf-8', bytes: [0xef, 0xbb, 0xbf] },
  { encoding: 'utf-16le', bytes: [0xff, 0xfe] },
  { encoding: 'utf-16be', bytes: [0xfe, 0xff] },
];

/** The encoding that a file's first bytes show; undefined if it can only be UTF-8 or an old code page. */
export function markedEncoding(bytes: Uint8Array): string | undefined {
  const marked = MARKS.find((mark) => mark.bytes.every((byte, index) => bytes[index] === byte));
  if (marked !== undefined) return marked.encoding;
  // In UTF-16, every second byte of plain text is zero.
  const zeros = (parity: number): number =>
    bytes.subarray(0, SAMPLE_BYTES).filter((byte, index) => byte === 0 && index % 2 === parity).length;
  if (zeros(1) > zeros(0) * 4 && zeros(1) > 1) return 'utf-16le';
  return zeros(0) > zeros(1) * 4 && zeros(0) > 1 ? 'utf-16be' : undefined;
}

/**
 * Decodes a file piece by piece. All its line ends become `\n`.
 * @param encoding of a file that doesn't show its own; the default is UTF-8
 * @throws {TableError} if the bytes are not text in this encoding
 */
export async function* decodeText(
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  encoding = 'utf-8',
): AsyncGenerator<string> {
  let decoder: Decoder | undefined;
  let lines = 1;
  // A pair of \r and \n may be cut in two.
  let held = '';
  for await (const bytes of chunks) {
    decoder ??= new TextDecoder(markedEncoding(bytes) ?? encoding, { fatal: true });
    const text = held + decodePart(decoder, bytes, lines);
    held = text.endsWith('\r') ? '\r' : '';
    const part = withPlainLineEnds(text.slice(0, text.length - held.length));
    lines += part.split('\n').length - 1;
    yield part;
  }
  yield withPlainLineEnds(held + (decoder === undefined ? '' : decodePart(decoder, undefined, lines)));
}

function withPlainLineEnds(text: string): string {
  return text.includes('\r') ? text.replaceAll('\r\n', '\n').replaceAll('\r', '\n') : text;
}

/** @param bytes undefined at the end of the file */
function decodePart(decoder: Decoder, bytes: Uint8Array | undefined, line: number): string {
  try {
    return decoder.decode(bytes, { stream: bytes !== undefined });
  } catch (cause) {
    const readable = new TextDecoder(decoder.encoding).decode(bytes).split('\uFFFD')[0] ?? '';
    const at = line + withPlainLineEnds(readable).split('\n').length - 1;
    throw new TableError(
      `line ${at}: is not text in ${decoder.encoding.toUpperCase()}. Save the file as UTF-8, or name its encoding, e.g. encoding=windows-1252`,
      { cause },
    );
  }
}
