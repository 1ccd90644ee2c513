/**
 * kafkajs takes the broker's list of aborted transactions for sorted, and begins at most one of them with each message. With
 * several producers, it delivers aborted messages. Now it gets answers in which they are already hidden, by the rule of
 * Kafka's own consumer.
 */
import Broker, { type AbortedTransaction, type FetchedRecord } from 'kafkajs/src/broker';

/** The key of a control record is a version and a type: https://kafka.apache.org/documentation/#controlbatch */
const CONTROL_TYPE = { position: 2, abort: 0 } as const;

const { fetch: fetchRecords } = Broker.prototype;
Broker.prototype.fetch = async function (request) {
  const answer = await fetchRecords.call(this, request);
  for (const partition of answer.responses.flatMap(({ partitions }) => partitions)) {
    partition.messages = hideAborted(partition.messages, partition.abortedTransactions ?? []);
    partition.abortedTransactions = [];
  }
  return answer;
};

/** Turns the messages of aborted transactions into control records, which kafkajs reads past without delivering them. */
function hideAborted(
  records: readonly FetchedRecord[],
  transactions: readonly AbortedTransaction[],
): readonly FetchedRecord[] {
  if (transactions.length === 0) return records;
  const ahead = transactions.toSorted((a, b) => Number(BigInt(b.firstOffset) - BigInt(a.firstOffset)));
  const abortingProducers = new Set<string>();
  return records.map((record) => {
    for (let next = ahead.at(-1); next !== undefined && hasBegun(next, record); next = ahead.at(-1)) {
      abortingProducers.add(next.producerId);
      ahead.pop();
    }
    if (record.batchContext?.inTransaction !== true) return record;
    const { producerId } = record.batchContext;
    if (isAbortMarker(record)) abortingProducers.delete(producerId);
    return abortingProducers.has(producerId) ? { ...record, isControlRecord: true } : record;
  });
}

function hasBegun({ firstOffset }: AbortedTransaction, { offset }: FetchedRecord): boolean {
  return BigInt(firstOffset) <= BigInt(offset);
}

function isAbortMarker({ isControlRecord, key }: FetchedRecord): boolean {
  return isControlRecord === true && key?.readInt16BE(CONTROL_TYPE.position) === CONTROL_TYPE.abort;
}
