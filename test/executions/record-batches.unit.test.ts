// runs: system
import * as zlib from 'node:zlib';
import type { KafkaMessage } from 'kafkajs';
import Decoder from 'kafkajs/src/protocol/decoder';
import crc32C from 'kafkajs/src/protocol/recordBatch/crc32C';
import encodeRecord from 'kafkajs/src/protocol/recordBatch/record/v0';
import decodeBatch from 'kafkajs/src/protocol/recordBatch/v0/decoder';
import { compress as compressLz4 } from 'lz4js';
import { compress as compressSnappy } from 'snappyjs';
import { quarantineRowOf } from '../../src/kafka/consumed-executions';
import { batchFaultOf, limitBatches } from '../../src/kafka/internals/record-batches';

const HEADER_BYTES = 61;
const FIRST_OFFSET = 1_000n;
const decode = limitBatches(decodeBatch);

interface BatchOptions {
  readonly codec?: number;
  readonly count?: number;
  readonly lastOffsetDelta?: number;
}

/** A batch as a broker sends it. https://kafka.apache.org/documentation/#recordbatch */
function aBatch(
  records: Uint8Array,
  { codec = 0, count = 2, lastOffsetDelta = 1 }: BatchOptions = {},
): Buffer {
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeBigInt64BE(FIRST_OFFSET, 0);
  header.writeInt32BE(HEADER_BYTES - 12 + records.length, 8);
  header.writeInt8(2, 16);
  header.writeInt16BE(codec, 21);
  header.writeInt32BE(lastOffsetDelta, 23);
  header.writeInt32BE(count, 57);
  const batch = Buffer.concat([header, records]);
  batch.writeUInt32BE(crc32C(batch.subarray(21)), 17);
  return batch;
}

const twoRecords = (value: Buffer): Buffer =>
  Buffer.concat([0, 1].map((offsetDelta) => encodeRecord({ offsetDelta, key: null, value }).buffer));

async function read(batch: Buffer) {
  const { records } = await decode(new Decoder(batch));
  return records;
}

async function faultOf(batch: Buffer): Promise<string | undefined> {
  const records = await read(batch);
  expect(records).toMatchObject([{ offset: '1001', value: null }]);
  return batchFaultOf(records[0]!);
}

const CODECS: readonly (readonly [string, number, (records: Buffer) => Uint8Array])[] = [
  ['gzip', 1, (records) => zlib.gzipSync(records)],
  ['Snappy', 2, (records) => compressSnappy(records)],
  ['LZ4', 3, (records) => compressLz4(records)],
  ['Zstandard', 4, (records) => zlib.zstdCompressSync(records)],
];

describe.each(CODECS)('a batch compressed with %s', (_name, codec, compress) => {
  test('is read', async () => {
    const value = Buffer.from('some text, '.repeat(1_000));
    expect(await read(aBatch(compress(twoRecords(value)), { codec }))).toMatchObject([
      { offset: '1000', value },
      { offset: '1001', value },
    ]);
  });

  test('is replaced by an empty message if it is too large', async () => {
    const bomb = compress(Buffer.alloc(140_000_000));
    expect(await faultOf(aBatch(bomb, { codec }))).toMatch(
      /^the batch with the offsets 1000 to 1001 can't be read: .*(too big|larger than|more than)/,
    );
  });

  test('is replaced by an empty message if it is damaged', async () => {
    const damaged = Buffer.from('this is not compressed data');
    expect(await faultOf(aBatch(damaged, { codec }))).toContain("can't be read");
  });
});

test('a batch with any changed bit from its checksum on is one visible empty message within its own offsets', async () => {
  const sound = aBatch(twoRecords(Buffer.from('{"quantity":"10"}')));
  for (let bit = 17 * 8; bit < sound.length * 8; bit += 1) {
    const damaged = Buffer.from(sound);
    damaged.writeUInt8(sound.readUInt8(bit >> 3) ^ (1 << (bit % 8)), bit >> 3);
    const records = await read(damaged);
    expect(records).toMatchObject([
      { offset: expect.stringMatching(/^100[01]$/) as string, value: null, isControlRecord: false },
    ]);
    expect(batchFaultOf(records[0]!)).toContain('its checksum (CRC-32C) is wrong');
  }
});

test('two unreadable batches are quarantined separately, and each of them once', async () => {
  const [message] = (await read(aBatch(Buffer.from('no gzip'), { codec: 1 }))) as unknown as [KafkaMessage];
  const parsed = { kind: 'malformed', fault: '', fields: {} } as const;
  const rows = [0, 1, 0].map((partition) => quarantineRowOf({ topic: 't', partition, message, parsed }));
  expect(new Set(rows.map(({ contentHash }) => contentHash)).size).toBe(2);
});

test('a batch with more messages than kafkajs can handle is replaced by an empty message', async () => {
  expect(await faultOf(aBatch(Buffer.alloc(0), { count: 65_537 }))).toContain('it has 65537 messages');
});

test('a batch in an unknown codec stops the consumer instead of being skipped', async () => {
  await expect(read(aBatch(Buffer.alloc(9), { codec: 7 }))).rejects.toThrow('Kafka codec 7 is not supported');
});

test('the rest of a response is left for the next request if its batches get too large', async () => {
  const batch = aBatch(zlib.gzipSync(twoRecords(Buffer.alloc(40_000_000))), { codec: 1 });
  const response = new Decoder(Buffer.concat([batch, batch]));
  expect((await decode(response)).records).toHaveLength(2);
  await expect(decode(response)).rejects.toMatchObject({ name: 'KafkaJSPartialMessageError' });
});
