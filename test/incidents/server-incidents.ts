import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createCertificates } from '../support/certificates';
import { blockTemporalWrites } from '../temporal/temporal-writes';
import type { Incidents, Stage } from './incident';
import { connect, PASSWORD } from './servers';

export const endSessionsOf = (user: string): string =>
  `select pg_terminate_backend(pid) from pg_stat_activity where usename = '${user}'`;

const changePassword =
  (user: string) =>
  async ({ sql, undo }: Stage) => {
    await sql(`alter role ${user} password 'another'`, endSessionsOf(user));
    undo(() => sql(`alter role ${user} password '${PASSWORD}'`));
  };

const changeSetting =
  (name: string, value: string) =>
  async ({ sql, undo }: Stage) => {
    await sql(`alter system set ${name} = '${value}'`, 'select pg_reload_conf()');
    undo(() => sql(`alter system reset ${name}`, 'select pg_reload_conf()'));
  };

const stopServer = (name: 'postgres' | 'kafka' | 'temporal') => async (stage: Stage) => {
  await stage[name].stop();
  stage.undo(() => stage[name].restart());
};

/** Leaves a transaction open, and returns the process id of its session. */
async function forgetCommit({ postgres, undo }: Stage, update: string): Promise<number> {
  const session = await connect(postgres.urlOf('tekil_owner'));
  undo(() => session.end());
  await session.query('begin');
  const { rows } = await session.query<{ pid: number }>(`${update} returning pg_backend_pid() as pid`);
  return rows[0]!.pid;
}

/** Imitates a full disk: a row can still be changed in its page, but no table can grow. */
async function refuseNewRows({ sql, undo }: Stage): Promise<void> {
  const onInsert = (body: string): string =>
    `create or replace function public.extend_file() returns trigger language plpgsql as $$ begin ${body}; end $$`;
  const triggers = await sql(`
    select format('create trigger extend_file after insert on %s for each row execute function extend_file()', oid::regclass)
    from pg_class where relkind = 'r' and relnamespace::regnamespace::text in ('public', 'acme_adapter')`);
  await sql(onInsert('return null'), ...triggers);
  await sql(onInsert(`raise disk_full using message = 'could not extend file: No space left on device'`));
  undo(() => sql(onInsert('return null')));
}

/** Incidents of PostgreSQL, Kafka, Temporal, the venue and the quote feed. */
export const SERVER_INCIDENTS: Incidents = {
  password: { cause: changePassword('tekil'), pages: /password/, status: /password/ },

  'adapter-password': { cause: changePassword('tekil_venue'), pages: /VenueDown.*main/ },

  certificate: {
    cause: async ({ postgres: { authorityFile }, sql, undo }) => {
      const right = readFileSync(authorityFile);
      copyFileSync(createCertificates().ca, authorityFile);
      undo(() => {
        writeFileSync(authorityFile, right);
      });
      await sql(endSessionsOf('tekil'));
    },
    pages: /certificate/,
    status: /certificate/,
  },

  'standby-gone': {
    cause: changeSetting('synchronous_standby_names', 'gone'),
    pages: /standby/i,
    status: /standby/,
  },

  'read-only': {
    cause: changeSetting('default_transaction_read_only', 'on'),
    pages: /read.only/i,
    status: /read.only/,
  },

  'full-disk': { cause: refuseNewRows, pages: /disk/i, status: /disk|space/ },

  'no-connections': {
    cause: async ({ sql, undo }) => {
      await sql('alter database tekil connection limit 5', endSessionsOf('tekil'));
      undo(() => sql('alter database tekil connection limit -1'));
    },
    pages: /connections/i,
  },

  'locked-rule': {
    prepare: ({ tekil }) => tekil('trading set --state ACTIVE --max-position 1000000 --reason drill'),
    cause: async (stage) => {
      const pid = await forgetCommit(stage, 'update trading_rules set reason = reason');
      const { output } = await stage.tekil('trading set --state HALTED --reason drill');
      stage.expectText('the halt', output, new RegExp(`\\b${pid}\\b`));
    },
    pages: /psql/,
    status: /psql/,
  },

  'locked-position': {
    cause: (stage) =>
      forgetCommit(stage, `update positions set quantity = quantity where account_id = 'drill'`),
    pages: /psql/,
    status: /psql/,
  },

  'postgres-behind-pgbouncer': {
    prepare: ({ processes, pooledUrl }) =>
      Promise.all(
        (['order-api', 'order-worker', 'fill-bridge'] as const).map((name) =>
          processes[name].restart({ DATABASE_URL: pooledUrl }),
        ),
      ),
    cause: stopServer('postgres'),
    pages: /PostgreSQL.*unreachable/,
    status: /PostgreSQL/,
  },

  'kafka-down': { cause: stopServer('kafka'), pages: /kafka/i, status: /Kafka/ },

  'temporal-down': { cause: stopServer('temporal'), pages: /temporal/i, status: /Temporal/ },

  'temporal-no-writes': {
    cause: ({ folder, undo }) => {
      undo(blockTemporalWrites(join(folder, 'data')));
    },
    pages: /TemporalUnreachable/,
  },

  'temporal-rate-limit': {
    cause: async ({ temporal, undo }) => {
      undo(() => temporal.restart());
      await temporal.restart({ 'frontend.namespaceRPS': 1 });
    },
    pages: /Temporal.*limit|limit.*Temporal/,
  },

  /** A second venue is closed for the night. The first one takes orders, and answers every request with 504. */
  'muted-venue': {
    cause: async ({ monitoring, venue, undo }) => {
      await monitoring.fireMuted({ alertname: 'VenueDown', severity: 'page', venue: 'b' });
      venue.gateway.isAnswering = false;
      undo(() => (venue.gateway.isAnswering = true));
    },
    pages: /OrdersUnacknowledged/,
  },

  'silent-feed': {
    cause: ({ feed, undo }) => {
      feed.setMode('silent');
      undo(() => {
        feed.setMode('ticks');
      });
    },
    pages: /feed/i,
  },
};
