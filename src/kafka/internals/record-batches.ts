import * as zlib from 'node:zlib';
import { KafkaJSError } from 'kafkajs';
import type { FetchedRecord } from 'kafkajs/src/broker';
import Decoder from 'kafkajs/src/protocol/decoder';
import crc32C from 'kafkajs/src/protocol/recordBatch/crc32C';
import encodeRecord from 'kafkajs/src/protocol/recordBatch/record/v0';
import { decompressBound, decompressFrame } from 'lz4js';
import { uncompress } from 'snappyjs';

/**
 * Limits what a compressed batch may take in memory. A few kilobytes on a topic can expand to gigabytes, and kafkajs would
 * end the process. It also supports gzip only, and verifies no checksum. Nor does a broker when it sends a batch from its disk.
 */

/** Far more than producers put into one batch: librdkafka at most 1 MB by default, the Java client 16 KB. */
const MAX_BATCH_BYTES = 134_217_728;
/** kafkajs passes the records of a batch as arguments of one call, and more of them would exceed the stack. */
const MAX_BATCH_RECORDS = 65_536;
/** After this, the rest of a fetch response is left for the next request. */
const MAX_RESPONSE_BYTES = 67_108_864;
/** Memory that a record takes besides its content. */
const RECORD_BYTES = 512;

/** Where the fields of a batch are: https://kafka.apache.org/documentation/#recordbatch */
const FIELDS = {
  length: 8,
  checksum: 17,
  attributes: 21,
  lastOffsetDelta: 23,
  recordCount: 57,
  records: 61,
} as const;
const FIRST_COUNTED_BYTE = 12;
const CODEC_BITS = 0x07;

type Decompress = (records: Buffer, maxBytes: number) => Uint8Array;

/** By their numbers in the attributes of a batch. */
const CODECS: readonly (Decompress | undefined)[] = [
  undefined,
  (records, maxOutputLength) => zlib.gunzipSync(records, { maxOutputLength }),
  decompressSnappy,
  decompressLz4,
  decompressZstandard,
];

type DecodeBatch = (decoder: Decoder) => Promise<{ readonly records: readonly FetchedRecord[] }>;

/** Why a batch could not be read, by the message that stands for it. */
const faults = new WeakMap<object, string>();

/** The reason if this message stands for a whole batch that could not be read. */
export function batchFaultOf(message: object): string | undefined {
  return faults.get(message);
}

/** Wraps the function with which kafkajs decodes a batch. */
export function limitBatches(decode: DecodeBatch): DecodeBatch {
  const spentBytes = new WeakMap<ArrayBufferLike, number>();
  return async (decoder) => {
    const rest = decoder.buffer.subarray(decoder.offset);
    const length = FIRST_COUNTED_BYTE + rest.readInt32BE(FIELDS.length);
    // The broker cuts the last batch of a response. kafkajs knows how to handle that.
    if (length > rest.length) return decode(decoder);
    const batch = rest.subarray(0, length);
    const response = decoder.buffer.buffer;
    const spent = spentBytes.get(response) ?? 0;
    if (spent > MAX_RESPONSE_BYTES) throw new PartialResponseError();
    decoder.forward(length);
    if (crc32C(batch.subarray(FIELDS.attributes)) !== batch.readUInt32BE(FIELDS.checksum))
      return decodeStandIn(decode, cautiousHeader(batch), 'its checksum (CRC-32C) is wrong');
    try {
      const plain = decompressed(batch);
      spentBytes.set(response, spent + plain.length + RECORD_BYTES * plain.readInt32BE(FIELDS.recordCount));
      return await decode(new Decoder(plain));
    } catch (error) {
      if (error instanceof UnsupportedCodecError) throw error;
      return decodeStandIn(decode, batch, error instanceof Error ? error.message : String(error));
    }
  };
}

async function decodeStandIn(decode: DecodeBatch, batch: Buffer, reason: string): ReturnType<DecodeBatch> {
  const { records } = await decode(new Decoder(standInFor(batch)));
  const firstOffset = batch.readBigInt64BE(0);
  const lastOffset = firstOffset + BigInt(batch.readInt32BE(FIELDS.lastOffsetDelta));
  const fault = `the batch with the offsets ${firstOffset} to ${lastOffset} can't be read: ${reason}`;
  for (const record of records) faults.set(record, fault);
  return { records };
}

/** The damage may be in the header. It must neither hide the batch as a marker, nor claim the offsets of later batches. */
function cautiousHeader(batch: Buffer): Buffer {
  const header = Buffer.from(batch.subarray(0, FIELDS.records));
  const delta = Math.min(
    header.readUInt32BE(FIELDS.lastOffsetDelta),
    header.readUInt32BE(FIELDS.recordCount) - 1,
  );
  header.writeInt32BE(delta >= 0 && delta < MAX_BATCH_RECORDS ? delta : 0, FIELDS.lastOffsetDelta);
  header.writeInt16BE(0, FIELDS.attributes);
  return header;
}

/** The name tells kafkajs to use what it has decoded and to fetch the rest again. */
class PartialResponseError extends KafkaJSError {
  override readonly name = 'KafkaJSPartialMessageError';

  constructor() {
    super('the rest of the response is fetched again');
  }
}

class UnsupportedCodecError extends Error {
  override readonly name = 'UnsupportedCodecError';
}

/** Returns the batch without compression. @throws if it is too large or not valid */
function decompressed(batch: Buffer): Buffer {
  const records = batch.readInt32BE(FIELDS.recordCount);
  if (records > MAX_BATCH_RECORDS) {
    throw new Error(`it has ${records} messages; the maximum is ${MAX_BATCH_RECORDS}`);
  }
  const codec = batch.readInt16BE(FIELDS.attributes) & CODEC_BITS;
  if (codec === 0) return batch;
  const decompress = CODECS[codec];
  if (decompress === undefined) throw new UnsupportedCodecError(`Kafka codec ${codec} is not supported`);
  return plainBatch(batch, decompress(batch.subarray(FIELDS.records), MAX_BATCH_BYTES));
}

/** A batch with the same header and one empty record, which has the offset of the last one. */
function standInFor(batch: Buffer): Buffer {
  const offsetDelta = batch.readInt32BE(FIELDS.lastOffsetDelta);
  const plain = plainBatch(batch, encodeRecord({ offsetDelta, key: null, value: null }).buffer);
  plain.writeInt32BE(1, FIELDS.recordCount);
  return plain;
}

function plainBatch(batch: Buffer, records: Uint8Array): Buffer {
  const plain = Buffer.concat([batch.subarray(0, FIELDS.records), records]);
  plain.writeInt32BE(plain.length - FIRST_COUNTED_BYTE, FIELDS.length);
  plain.writeInt16BE(batch.readInt16BE(FIELDS.attributes) & ~CODEC_BITS, FIELDS.attributes);
  return plain;
}

/** The Java client divides the data into blocks: a header of 16 bytes, then the length of each block and its content. */
const SNAPPY_JAVA_MAGIC = Buffer.from('\x82SNAPPY\0', 'latin1');
const SNAPPY_JAVA_HEADER_BYTES = 16;

function decompressSnappy(records: Buffer, maxBytes: number): Uint8Array {
  if (!records.subarray(0, SNAPPY_JAVA_MAGIC.length).equals(SNAPPY_JAVA_MAGIC))
    return uncompress(records, maxBytes);
  const blocks: Uint8Array[] = [];
  let left = maxBytes;
  for (let start = SNAPPY_JAVA_HEADER_BYTES; start < records.length;) {
    const end = start + 4 + records.readUInt32BE(start);
    const block = uncompress(records.subarray(start + 4, end), left);
    blocks.push(block);
    left -= block.length;
    start = end;
  }
  return Buffer.concat(blocks);
}

function decompressLz4(records: Buffer, maxBytes: number): Uint8Array {
  const target = Buffer.allocUnsafe(Math.min(decompressBound(records), maxBytes));
  // It writes nothing behind the end of the target, but it counts what it would have written.
  const length = decompressFrame(records, target);
  if (length > target.length) throw new Error(`it has more than ${maxBytes} bytes`);
  return target.subarray(0, length);
}

function decompressZstandard(records: Buffer, maxOutputLength: number): Uint8Array {
  return zlib.zstdDecompressSync(records, { maxOutputLength });
}
