// runs: every-landing, waiting
import type { ActivityDependencies } from '../../activities';
import { sendToVenue } from '../../activities/order-lifecycle';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { findSubmission } from '../../src/db/orders/submissions';
import { findResumableOrder } from '../../src/db/orders/resumable-orders';
import { applyRuleChange, listTradingRules } from '../../src/db/trading/trading-rules';
import { registerVenues } from '../../src/db/venues/register-venues';
import { changeVenue, listVenues } from '../../src/db/venues/venues';
import type { Route } from '../../src/domain/venue';
import { createAcknowledgedProducer } from '../../src/kafka/producers';
import { venueTopics } from '../../src/kafka/topics';
import { createVenueCommandProducer } from '../../src/kafka/venue-commands';
import { createMetrics } from '../../src/platform/metrics';
import { recover } from '../../src/recovery/recovery';
import type { Recovery } from '../../src/recovery/recovery-parts';
import { aMessage } from '../support/execution-events';
import { aRoutedAccount } from '../venues/routed-account';
import { backUp } from './restores';
import { confirmAll, database, lifecycle, lose, makeBackup, parts, pool, topics, waiting } from './stores';

const VENUES = ['main', 'b'];
const topicsOf = (venue: string) => venueTopics(topics.prefix, venue);

async function setup() {
  await topics.admin.createTopics({ topics: Object.values(topicsOf('b')).map((topic) => ({ topic })) });
  const options = { topicOf: (venue: string) => topicsOf(venue).venueCommands, timeoutMs: 20_000 };
  const producer = createVenueCommandProducer(topics.kafka, options, createMetrics());
  lifecycle.started('producer', () => producer.close());
  const deps: Partial<ActivityDependencies> = {
    findInstruments: () => Promise.resolve({}),
    findTerms: () => Promise.resolve(undefined),
    publishCommand: (...all) => producer.publish(...all),
  };
  const recovery: Recovery = {
    ...parts,
    commandTopics: new Map(VENUES.map((venue) => [venue, options.topicOf(venue)])),
    executionFeeds: VENUES.map((venue) => ({ venue, topic: topicsOf(venue).executions, groupId: 'unused' })),
  };
  const send = ({ request, sendBy }: AcceptOrderCommand, route: Route) =>
    sendToVenue(deps as ActivityDependencies, {
      command: 'NEW_ORDER',
      attempt: 1,
      sendBy,
      ...request,
      route,
    });
  return { recovery, send };
}

async function answerTo({ request }: AcceptOrderCommand): Promise<unknown> {
  const { requestHash, body } = (await findSubmission(pool, request)).answer!;
  return { requestHash, body, route: (await findResumableOrder(pool, request))?.route };
}

test('orders come back with their first answers, at a venue that neither the backup nor Temporal knows', async () => {
  const { recovery, send } = await setup();
  const restore = await makeBackup();
  const account = await aRoutedAccount(pool);
  const { order, fill } = await account.trade('b', 40);
  const orders = [order, await account.accepted({}), await account.accepted({ side: 'sell' })];
  await send(order, { venue: 'b', routedBy: 'request' });
  await send(orders[1]!, { venue: 'main', routedBy: 'rule' });
  await send(orders[2]!, { venue: 'b', routedBy: 'position' });
  const producer = createAcknowledgedProducer(topics.kafka, 20_000);
  await producer.send(topicsOf('b').executions, [aMessage(fill)]);
  await producer.close();
  const answers = await Promise.all(orders.map(answerTo));
  await restore();
  await expect(recover(parts)).rejects.toThrow('VENUES must contain b');
  await registerVenues(pool, ['b']);
  expect(await recover(recovery)).toEqual([]);
  expect(await Promise.all(orders.map(answerTo))).toEqual(answers);
  expect(await account.held()).toEqual(['0', '40']);
});

test('an order that only its command remembers stays at its venue, so that a retry cannot send it to another', async () => {
  const { recovery, send } = await setup();
  const account = await aRoutedAccount(pool);
  const backup = await backUp(database);
  lifecycle.started('backup', backup.drop);
  const order = await account.accepted({});
  const route = { venue: 'b', routedBy: 'failover' } as const;
  await send(order, route);
  await backup.restore();
  expect(await recover(recovery)).toEqual([]);
  expect(await answerTo(order)).toMatchObject({ requestHash: order.requestHash, route });
});

test('an order on the topics of two venues is left for a person', async () => {
  const { recovery, send } = await setup();
  const account = await aRoutedAccount(pool);
  const restore = await makeBackup();
  const order = await account.accepted({});
  for (const venue of VENUES) await send(order, { venue, routedBy: 'rule' });
  await restore();
  expect(await recover(recovery)).toEqual([expect.stringContaining('it is at main, but was also sent to b')]);
});

test('what has restricted a venue is in force again, and what has allowed more waits for an operator', async () => {
  const list = (...venues: string[]) => applyRuleChange(pool, { venues, reason: 'fees' }, 'ann');
  const terms = async () => [
    ...(await listVenues(pool)).map(
      ({ state, stateReason, stopOrders }) => `${state} ${stateReason} ${stopOrders}`,
    ),
    (await listTradingRules(pool))[0]?.venues?.join(),
  ];
  await registerVenues(pool, ['b', 'c']);
  await list('main', 'b');
  await changeVenue(pool, 'c', { state: 'HALTED', reason: 'new' }, 'ann');
  await lose(async () => {
    await changeVenue(pool, 'main', { state: 'HALTED', reason: 'default' }, 'ann');
    await changeVenue(pool, 'main', { stopOrders: false, reason: 'another reason' }, 'ann');
    await changeVenue(pool, 'c', { state: 'ACTIVE', stopOrders: true, reason: 'tested' }, 'ann');
    await list('c', 'b');
  });
  expect(await terms()).toEqual(['HALTED default false', 'ACTIVE null false', 'HALTED new false', 'b']);
  expect(await waiting()).toEqual([
    expect.stringMatching(/^change venue c: .*ACTIVE/),
    expect.stringContaining('venues c,b'),
  ]);
  await confirmAll();
  expect(await terms()).toEqual(['HALTED default false', 'ACTIVE null false', 'ACTIVE tested true', 'c,b']);
});
