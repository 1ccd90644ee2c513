/** Replaces the function with which kafkajs decodes a batch. kafkajs looks it up at its first fetch. */
import decodeBatch from 'kafkajs/src/protocol/recordBatch/v0/decoder';
import { markBatchEnds } from './compacted-batches';
import { limitBatches } from './record-batches';

const batchDecoder = require.cache[require.resolve('kafkajs/src/protocol/recordBatch/v0/decoder')];
if (batchDecoder === undefined) throw new Error('kafkajs has no module that decodes batches');
batchDecoder.exports = limitBatches(markBatchEnds(decodeBatch));
