import Decoder from 'kafkajs/src/protocol/decoder';
import decodeBatch from 'kafkajs/src/protocol/recordBatch/v0/decoder';
import { limitBatches } from '../../src/kafka/internals/record-batches';
import { readableFields } from '../../src/kafka/parse-execution';

test('a field of a malformed message is left out if it is too long for the index of the quarantine', () => {
  expect(readableFields({ source: 'SIM', executionId: 'x'.repeat(10_000) })).toEqual({ source: 'SIM' });
});

const HEADER_BYTES = 61;

test.each([
  ['no records', 0],
  ['millions of records', 5_000_000],
])('a damaged batch whose header states %s claims only its first offset', async (_, count) => {
  // The checksum stays 0, which is wrong. https://kafka.apache.org/documentation/#recordbatch
  const batch = Buffer.alloc(HEADER_BYTES);
  batch.writeBigInt64BE(1_000n, 0);
  batch.writeInt32BE(HEADER_BYTES - 12, 8);
  batch.writeInt8(2, 16);
  batch.writeInt32BE(count - 1, 23);
  batch.writeInt32BE(count, 57);
  const { records } = await limitBatches(decodeBatch)(new Decoder(batch));
  expect(records).toMatchObject([{ offset: '1000', value: null }]);
});
