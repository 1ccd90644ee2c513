// runs: every-landing, waiting
import { createKafka } from '../../src/kafka/client';
import { silentLogger } from '../../src/platform/logger';
import { aGroupId, createAdapterStage, forgetfulVenue, type AdapterStage } from './kit-adapters';
import { createEmptyDatabase } from '../support/test-database';
import { aCommand, anIdentifiedCommand } from './venue-commands';
import { waitFor } from '../support/wait-for';

let stage: AdapterStage;
beforeEach(async () => {
  stage = await createAdapterStage();
});
afterEach(() => stage.close());

const order = aCommand();
const { clientOrderId } = order;
const question = { ...order, command: 'STATUS_REQUEST' } as const;
const cancel = { ...order, command: 'CANCEL' } as const;
/** The kit's default, in the place of the stage's. */
const exclusive = undefined;
/** Such an adapter would act on "unknown order" at once. */
const RELIABLE = { refusesRepeatedIds: true, remembersEndedOrders: true, maxEntryDelayMs: 0 };

async function anotherDatabase(): Promise<string> {
  const database = await createEmptyDatabase();
  stage.atEnd(() => database.drop());
  return database.url;
}

async function startReader(groupId: string, clientId: string) {
  const kafka = createKafka(
    { brokers: stage.topics.brokers, clientId, requestTimeoutMs: 10_000 },
    silentLogger(),
  );
  const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 100 });
  stage.atEnd(() => consumer.disconnect());
  await consumer.connect();
  await consumer.subscribe({ topics: [stage.topics.names.venueCommands], fromBeginning: true });
  await consumer.run({ eachMessage: () => Promise.resolve() });
  return consumer;
}

describe('an exclusive adapter', () => {
  test('refuses to start beside another, which goes on, and later leaves its orders alone', async () => {
    const first = await stage.start();
    const options = { exclusive, groupId: aGroupId(), databaseUrl: await anotherDatabase() };
    await expect(stage.start(options)).rejects.toThrow(
      `another venue adapter (consumer group ${stage.topics.prefix}${first.groupId}) takes the commands`,
    );
    await stage.publish(order);
    await first.catchUp();
    await first.stop();
    const second = await stage.start(options);
    await second.catchUp();
    expect([first.sent.length, first.fatal, second.sent]).toEqual([1, [], []]);
  });

  test('refuses to start beside one that only Kafka shows, as on another PostgreSQL server', async () => {
    let isHidden = false;
    const first = await stage.start({ onReceived: () => (isHidden = true) });
    // The trigger runs in the session that holds the adapter's locks.
    await stage.database.pool.query(`
      create function hide() returns trigger language plpgsql as $$ begin perform pg_advisory_unlock_all(); return new; end $$;
      create trigger hide before insert on ${first.schema}.commands for each row execute function hide()`);
    await stage.publish(order);
    await waitFor('the locks to be gone', () => isHidden);
    await expect(stage.start({ exclusive })).rejects.toThrow(first.groupId);
  });

  test('is the only one to trade if two start at once', async () => {
    const starts = await Promise.allSettled([stage.start({ exclusive }), stage.start({ exclusive })]);
    expect(starts.map(({ status }) => status).toSorted()).toEqual(['fulfilled', 'rejected']);
  });

  test('works beside a reader, an adapter of another topic and its standby, which then takes over', async () => {
    const reader = aGroupId();
    await startReader(reader, reader);
    const elsewhere = await createAdapterStage();
    stage.atEnd(elsewhere.close);
    await elsewhere.start({ exclusive, databaseUrl: stage.database.url });
    const first = await stage.start({ exclusive });
    const starting = stage.start({ exclusive, groupId: first.groupId });
    await first.catchUp();
    await first.stop();
    await stage.publish(order);
    const standby = await starting;
    await standby.catchUp();
    expect(standby.sentFor(order)).toEqual(['NEW_ORDER']);
  });

  test('that returns leaves alone what another adapter has taken meanwhile', async () => {
    const first = await stage.start({ exclusive });
    await first.stop();
    const between = await stage.start({ exclusive });
    await stage.publish(order);
    await between.catchUp();
    await between.stop();
    const waiting = aCommand({ clientOrderId: 'waiting' });
    await stage.publish(waiting);
    const again = await stage.start({ exclusive, groupId: first.groupId });
    await again.catchUp();
    expect(again.sent).toMatchObject([waiting]);
  });
});

test('adapters that divide the orders both get every command, also after a restart', async () => {
  const only =
    (symbol: string): typeof forgetfulVenue =>
    (command, report) =>
      command.symbol === symbol ? forgetfulVenue(command, report) : Promise.resolve();
  const [euro, pound] = await Promise.all([
    stage.start({ send: only('EURUSD') }),
    stage.start({ send: only('GBPUSD') }),
  ]);
  await pound.stop();
  await stage.publish(order, aCommand({ clientOrderId: 'pound', symbol: 'GBPUSD' }));
  await euro.catchUp();
  await (await stage.start({ groupId: pound.groupId, send: only('GBPUSD') })).catchUp();
  expect(stage.published({ type: 'NEW' })).toMatchObject([
    { source: euro.groupId, symbol: 'EURUSD' },
    { source: pound.groupId, symbol: 'GBPUSD' },
  ]);
});

test('an adapter keeps the group without a prefix in which it has read, and another installation stays out of it', async () => {
  const groupId = aGroupId();
  const earlier = await startReader(groupId, groupId);
  await stage.publish(order);
  await stage.awaitCommit(groupId);
  await earlier.disconnect();
  const staging = await createAdapterStage();
  stage.atEnd(staging.close);
  const adapters = [await stage.start({ groupId, exclusive }), await staging.start({ groupId, exclusive })];
  for (const adapter of adapters) await adapter.catchUp();
  expect(adapters).toMatchObject([{ schema: groupId, sent: [] }, { schema: groupId }]);
  const { groups } = await stage.topics.admin.listGroups();
  expect(
    groups
      .map((group) => group.groupId)
      .filter((name) => name.endsWith(groupId))
      .toSorted(),
  ).toEqual([groupId, `${staging.topics.prefix}${groupId}`].toSorted());
});

describe('a new adapter', () => {
  test('sends the orders that came before it if only a reader has seen them', async () => {
    const reader = aGroupId();
    await startReader(reader, 'audit');
    await stage.publish(order);
    await stage.awaitCommit(reader);
    const adapter = await stage.start({ exclusive });
    await adapter.catchUp();
    expect(adapter.sentFor(order)).toEqual(['NEW_ORDER']);
  });

  test.each(['by its journal', 'by its offsets', 'after the topic has forgotten it'])(
    'leaves an order of its predecessor alone, recognised %s, until its own venue reports it',
    async (how) => {
      const first = await stage.start(
        how === 'by its offsets' ? { databaseUrl: await anotherDatabase() } : {},
      );
      await stage.publish(order, question);
      await first.catchUp();
      await first.stop();
      const { admin, names } = stage.topics;
      if (how !== 'by its offsets') await admin.deleteGroups([`${stage.topics.prefix}${first.groupId}`]);
      if (how.startsWith('after'))
        await admin.deleteTopicRecords({
          topic: names.venueCommands,
          partitions: [{ partition: 0, offset: '-1' }],
        });
      const second = await stage.start(RELIABLE);
      await second.catchUp();
      expect(second.sent).toEqual([]);

      await stage.publish(cancel, { ...question, attempt: 2 });
      await second.catchUp();
      expect(second.sentFor(order)).toEqual(['STATUS_REQUEST']);
      expect(stage.published({ clientOrderId, source: second.groupId })).toEqual([]);
      expect(await second.openOrders()).toEqual([]);

      await second.report([{ id: anIdentifiedCommand().id, type: 'STATUS', orderStatus: 'LIVE' }]);
      await stage.publish({ ...cancel, attempt: 2 });
      await stage.awaitPublished({ clientOrderId, source: second.groupId, type: 'CANCELLED' });
    },
  );
});
