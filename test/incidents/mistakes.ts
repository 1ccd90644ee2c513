import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { createKafka } from '../../src/kafka/client';
import { withAdmin } from '../../src/kafka/connections';
import { silentLogger } from '../../src/platform/logger';
import type { ProcessName } from '../cluster/installation';
import { waitFor } from '../support/wait-for';
import { idAtVenue } from '../torture/checker/judge';
import { readTopic } from '../torture/checker/evidence';
import type { Incidents, Stage } from './incident';
import { aPort, startFeed } from './installation';
import { launch, type Env } from './service';

const REMEDY = /tekil installation pin/;
/** The margin account fails at this price. */
const PRICE_OF_COPY = 0.95;
/** Long enough for a copy to value its accounts, and to send its closing orders and cancels. */
const QUIET_MS = 15_000;

/** Starts a process of another installation on the drill's servers. Returns its log when `path` answers or it has ended. */
async function startOther(
  { folder, env, processes, undo }: Stage,
  name: ProcessName,
  changes: Env,
  path?: string,
) {
  const ADMIN_PORT = await aPort();
  const LOG_FILE = join(folder, `other-${name}.${ADMIN_PORT}.log`);
  const settings = { ...env, ...changes, ADMIN_PORT, LOG_FILE };
  const started = await launch(name, processes[name].root, settings, path).catch(() => undefined);
  undo(() => started?.stop());
  return readFileSync(LOG_FILE, 'utf8');
}

/** Creates a database, and returns the settings of an installation that has it and a task queue of its own. */
async function createDatabase({ sql, postgres }: Stage, name: string) {
  await sql(`create database ${name} owner tekil_owner`);
  const url = postgres.urlOf('tekil_owner', name);
  return {
    DATABASE_URL: url,
    VENUE_DATABASE_URL: url,
    TEMPORAL_TASK_QUEUE: name,
    TEMPORAL_SCHEDULE_PREFIX: name,
  };
}

/** In a quiet minute, a dump is started with a feed of its own, but with production's Kafka settings. */
async function startCopy(stage: Stage): Promise<void> {
  const { postgres, folder, clients, venue, tekil, undo, expectText } = stage;
  clients.pause();
  const { feed, settings } = await startFeed(PRICE_OF_COPY);
  undo(() => feed.close());
  const copy = { ...(await createDatabase(stage, 'copied')), ...settings };
  await startOther(stage, 'quote-health', copy);
  const dump = join(folder, 'data', 'dump');
  await postgres.run('pg_dump', '--format=custom', `--file=${dump}`, postgres.url);
  await postgres.run('pg_restore', `--dbname=${postgres.url.replace(/tekil$/, 'copied')}`, dump);
  const before = JSON.stringify(venue.exchange.ledger.orders);
  expectText('order-worker', await startOther(stage, 'order-worker', copy), REMEDY);
  // It waits for confirmations that must never come.
  void tekil('trading cancel-all --reason staging', copy);
  const quiet = sleep(QUIET_MS);
  for (const name of ['fill-bridge', 'adapter'] as const)
    expectText(name, await startOther(stage, name, copy), REMEDY);
  for (const command of ['bootstrap', 'recover'])
    expectText(command, (await tekil(command, copy)).output, REMEDY);
  await quiet;
  if (JSON.stringify(venue.exchange.ledger.orders) !== before)
    throw new Error('the copy has acted at the venue');
  clients.resume();
}

/** The consumer group is reset to the end while it has fills to read. */
async function skipFills({ processes, env, moveMarket, venue }: Stage): Promise<void> {
  const { supervised } = processes['fill-bridge'];
  const [brokers, topic] = [[env.KAFKA_BROKERS], 'executions'];
  await supervised.stop();
  const live = venue.exchange.ledger.orders.filter(({ status }) => status === 'LIVE');
  moveMarket();
  const filled = live.filter(({ status }) => status === 'FILLED').map(({ id }) => id);
  // Otherwise a check of open orders would find the fills.
  for (const id of filled) venue.exchange.silence(id, 'answers');
  await waitFor('the fills to reach Kafka', async () => {
    const fills = (await readTopic(brokers, topic)).filter(({ type }) => type === 'FILL');
    const ids = new Set(
      fills.map(({ accountId, clientOrderId }) => idAtVenue(`${accountId}/${clientOrderId}`)),
    );
    return filled.every((id) => ids.has(id));
  });
  const kafka = createKafka({ brokers, clientId: 'operator', requestTimeoutMs: 5_000 }, silentLogger());
  await withAdmin(kafka, async (admin) => {
    const partitions = await admin.fetchTopicOffsets(topic);
    await admin.setOffsets({ groupId: 'tekil-fill-bridge', topic, partitions });
  });
  await supervised.start();
}

/** Incidents that an operator causes. */
export const MISTAKES: Incidents = {
  'recover-without-rights': {
    cause: async ({ tekil, expectText }) => {
      expectText('tekil recover', (await tekil('recover')).output, /owner/);
    },
    pages: 'nobody',
  },

  'skipped-fills': { cause: skipFills, pages: 'nobody' },

  'copied-database': { prepare: ({ clients }) => clients.buyOnMargin(), cause: startCopy, pages: 'nobody' },

  /** A laptop has production's Kafka and Temporal, but no tunnel to PostgreSQL. */
  'stray-without-database': {
    cause: async (stage) => {
      const DATABASE_URL = `postgres://tekil@127.0.0.1:${await aPort()}/tekil`;
      for (const name of ['order-worker', 'fill-bridge'] as const)
        stage.expectText(
          name,
          await startOther(stage, name, { DATABASE_URL }, '/healthz'),
          /joins no consumer group/,
        );
    },
    pages: 'nobody',
  },

  'shared-consumer-group': {
    cause: async (stage) => {
      // The group's id begins with this prefix already, so it is that of the installation without one.
      const other = { ...(await createDatabase(stage, 'staging')), KAFKA_TOPIC_PREFIX: 'tekil-' };
      const { output } = await stage.tekil('bootstrap', other);
      stage.expectText('its bootstrap', output, /tekil-fill-bridge/);
      await stage.tekil('bootstrap --take-over', other);
      await startOther(stage, 'fill-bridge', other);
    },
    pages: /tekil-executions/,
  },

  'shared-task-queue': {
    cause: async (stage) => {
      const { tekil, postgres, undo, expectText } = stage;
      const own = await createDatabase(stage, 'rehearsal');
      const other = { ...own, KAFKA_TOPIC_PREFIX: 'rehearsal.', TEMPORAL_TASK_QUEUE: 'tekil-orders' };
      expectText('its bootstrap', (await tekil('bootstrap', other)).output, /task queue/);
      await tekil('bootstrap --take-over', other);
      // The runbook asks for this, because the other worker may have taken executions.
      undo(() => tekil('recover', { DATABASE_URL: postgres.urlOf('tekil_owner') }));
      await startOther(stage, 'order-worker', other);
    },
    pages: /rehearsal/,
  },
};
