/**
 * Compaction removes records from a batch, but keeps its range of offsets. kafkajs continues after the last record that it has
 * seen, so it fetches an emptied batch forever. Now such a batch ends with a control record, which kafkajs reads past without
 * delivering it. https://github.com/tulios/kafkajs/issues/1072
 */
import type decodeBatch from 'kafkajs/src/protocol/recordBatch/v0/decoder';

/** Wraps the function with which kafkajs decodes a batch. */
export function markBatchEnds(decode: typeof decodeBatch): typeof decodeBatch {
  return async (decoder) => {
    const batch = await decode(decoder);
    const offset = String(BigInt(batch.firstOffset) + BigInt(batch.lastOffsetDelta));
    if (batch.records.at(-1)?.offset === offset) return batch;
    return { ...batch, records: [...batch.records, { offset, key: null, isControlRecord: true }] };
  };
}
