import { setTimeout as sleep } from 'node:timers/promises';
import type { Admin, Kafka } from 'kafkajs';
import type { Pool } from 'pg';
import { withAdmin } from '../../kafka/connections';
import type { Logger } from '../../platform/logger';
import { adapterNameOf, listOtherGroups, type ConsumerGroup } from './consumer-groups';
import { JOURNAL_LOCK_CLASS, STREAM_LOCK_CLASS } from './journal-lock';
import { schemaOf } from './open-journal';

/** The servers of an adapter, and its names on them. */
export interface AdapterPlace {
  readonly kafka: Kafka;
  readonly pool: Pool;
  /** The topic of the commands. */
  readonly topic: string;
  /** The topic with its cluster. */
  readonly stream: string;
  readonly schema: string;
}

/** Another adapter that takes the same commands. */
interface Rival {
  /** The result of `adapterNameOf`. */
  readonly name: string;
  readonly description: string;
  /** False if only Kafka shows it, which it also does for some seconds after the process was killed. */
  readonly isAlive: boolean;
}

/** Longer than the session of a consumer. */
const MAX_WAIT_MS = 15_000;
const POLL_INTERVAL_MS = 1_000;

/**
 * Throws if another adapter takes the same commands. An adapter looks before it announces itself, so that it doesn't disturb the
 * one that is trading, and again afterwards, because two may start at once. Then the one whose name sorts last gives way.
 */
export function refuseRivals(
  place: AdapterPlace,
  stage: 'unannounced' | 'announced',
  logger: Logger,
): Promise<void> {
  const mayLeave = ({ isAlive, name }: Rival): boolean =>
    stage === 'announced' ? name > adapterNameOf(place.schema, place.topic) : !isAlive;
  const giveUpAt = performance.now() + MAX_WAIT_MS;
  return withAdmin(place.kafka, async (admin) => {
    for (;;) {
      const isLastTry = performance.now() > giveUpAt;
      const rivals = await findRivals(admin, place);
      if (rivals.length === 0) return;
      const names = rivals.map(({ description }) => description).join(', ');
      if (isLastTry || !rivals.every((rival) => mayLeave(rival))) {
        throw new Error(
          `another venue adapter (${names}) takes the commands of the topic ${place.topic}, so every order would trade twice. ` +
            'Stop it first. A standby needs the same consumer group and database as the adapter that it replaces',
        );
      }
      logger.info({ adapters: names }, 'another adapter takes the same commands; waiting for it to end');
      await sleep(POLL_INTERVAL_MS);
    }
  });
}

async function findRivals(admin: Admin, place: AdapterPlace): Promise<Rival[]> {
  const groups = await listOtherGroups(admin, place.topic, place.schema);
  const rivals = new Map<string, Rival>();
  for (const { groupId, name } of groups.filter(({ kind }) => kind === 'adapter'))
    rivals.set(name, { name, description: `consumer group ${groupId}`, isAlive: false });
  for (const { schema, database } of await readLockHolders(place, groups)) {
    const name = adapterNameOf(schema, place.topic);
    const group = groups.find((each) => each.name === name);
    const description =
      group === undefined
        ? `journal ${schema} in the database ${database}`
        : `consumer group ${group.groupId}`;
    rivals.set(name, { name, description, isAlive: true });
  }
  return [...rivals.values()];
}

/** A process that holds the lock of another journal on the same PostgreSQL server, and has announced the same stream. */
interface LockHolder {
  readonly schema: string;
  readonly database: string;
}

/** Every role may read pg_locks and the catalog. */
async function readLockHolders(
  { pool, schema, stream }: AdapterPlace,
  groups: readonly ConsumerGroup[],
): Promise<LockHolder[]> {
  const schemas = groups.flatMap(({ groupId, name }) => [schemaOf(groupId), name]);
  const { rows } = await pool.query<LockHolder>({
    text: `
      with locks as materialized (
        select pid, database, classid, objid from pg_locks where locktype = 'advisory' and objsubid = 2 and granted
      ), names as (
        select unnest($5::text[]) as name union select nspname::text from pg_namespace
      )
      select coalesce((select min(name) from names where hashtext(name)::oid = l.objid), 'of unknown name') as schema,
             d.datname as database
      from locks l join pg_database d on d.oid = l.database
      where l.classid = $1::oid and not (d.datname = current_database() and l.objid = hashtext($3::text)::oid)
        and l.pid in (select pid from locks where classid = $2::oid and objid = hashtext($4::text)::oid)`,
    values: [JOURNAL_LOCK_CLASS, STREAM_LOCK_CLASS, schema, stream, schemas],
  });
  return rows;
}
