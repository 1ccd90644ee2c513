/**
 * kafkajs discards all metadata if one partition has an error, so a partition without a leader would stop all others. Now only the
 * error of a topic counts. Such a partition stays in the list, with the leader -1, so that no key moves to another one.
 */
import metadataRequest from 'kafkajs/src/protocol/requests/metadata';

for (const version of metadataRequest.versions) {
  // Each request of a version refers to the same object.
  const { response } = metadataRequest.protocol({ version })({ topics: [] });
  const { parse } = response;
  response.parse = async (metadata) => {
    const topicMetadata = metadata.topicMetadata.map((topic) => ({ ...topic, partitionMetadata: [] }));
    await parse({ ...metadata, topicMetadata });
    return metadata;
  };
}
