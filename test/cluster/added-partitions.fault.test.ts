// runs: every-landing, waiting
import { createAcknowledgedProducer } from '../../src/kafka/producers';
import { createAdapterStage, type AdapterStage } from '../venues/kit-adapters';
import { aCommand } from '../venues/venue-commands';
import { waitFor } from '../support/wait-for';

let stage: AdapterStage;
beforeAll(async () => {
  stage = await createAdapterStage();
});
afterAll(() => stage.close());

test('a running adapter reads the commands of a partition that was added', async () => {
  const adapter = await stage.start();
  await adapter.catchUp();
  const { admin, kafka, names } = stage.topics;
  const topic = names.venueCommands;
  await admin.createPartitions({ topicPartitions: [{ topic, count: 2 }] });
  await waitFor(
    'the partition',
    async () => (await admin.fetchTopicMetadata({ topics: [topic] })).topics[0]?.partitions.length === 2,
  );
  const producer = createAcknowledgedProducer(kafka, 30_000);
  stage.atEnd(() => producer.close());
  await producer.send(topic, [{ partition: 1, value: JSON.stringify(aCommand()) }]);
  await waitFor('the command', () => adapter.sent.length === 1);
});
