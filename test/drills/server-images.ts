import { join } from 'node:path';
import { invocationAs, postgresUser } from '../../src/dev/postgres-user';
import { java } from '../../src/dev/programs/java';
import { kafka } from '../../src/dev/programs/kafka';
import { postgres } from '../../src/dev/programs/postgres';
import { provide, provideAll } from '../../src/dev/programs/program';
import { temporal } from '../../src/dev/programs/temporal';
import { SERVER_VERSION, temporalServerPrograms } from '../temporal/temporal-on-postgres';
import { quoted } from './sandbox';

/**
 * The images of the servers are played by the programs that the other tests use. Each is a bash function that does what the image's
 * entry point does, with the service's variables and command. `healthy` is the service's health check.
 */
export const ENTRY_POINTS: Readonly<Record<string, string>> = {
  'postgres:18.6': 'enter_postgres',
  [`temporalio/admin-tools:${SERVER_VERSION}`]: 'env',
  [`temporalio/server:${SERVER_VERSION}`]: 'enter_temporal',
  'apache/kafka:4.3.1': 'enter_kafka',
};

/** Returns the bash that defines the entry points, and the programs that the images contain. @param folder only root may enter it */
export async function serverPrelude(folder: string): Promise<string> {
  await provideAll([postgres(), temporal, temporalServerPrograms, java, kafka], { say: () => undefined });
  const server = await provide(temporalServerPrograms);
  const user = postgresUser()!;
  const asUser = invocationAs(user, 'env', [], [folder]);
  const runJava = quoted(
    (await provide(java)).path,
    '-XX:TieredStopAtLevel=1',
    '-cp',
    join(await provide(kafka), '*'),
  );
  return String.raw`
    export PATH=$PWD/bin:${quoted(await provide(postgres()))}:/usr/bin:/bin HOME=$PWD
    if mkdir bin 2> /dev/null; then
      ln -s ${quoted((await provide(temporal)).path)} bin/temporal
      ln -s ${quoted(server)}/sql bin/temporal-sql-tool
    fi
    nc() { : < /dev/tcp/$2/$3; }
    /opt/kafka/bin/kafka-broker-api-versions.sh() { nc -z $(tr : ' ' <<< $2); }
    as_user() { ${quoted(asUser.command, ...asUser.args)} "$@"; }

    enter_postgres() {
      [ "$1" = postgres ] || exec "$@"
      export PGDATA=$PWD/postgres PGHOST=$PWD/postgres PGUSER=$POSTGRES_USER
      install -d -m 700 -o ${user.uid} $PGDATA
      as_user initdb --no-sync --username $PGUSER
      echo 'host all all all scram-sha-256' >> $PGDATA/pg_hba.conf
      printf '%s\n' "listen_addresses = '*'" "unix_socket_directories = '$PGHOST'" 'fsync = off' >> $PGDATA/postgresql.conf
      as_user pg_ctl start --options "-c listen_addresses=''"
      if healthy; then echo 'the health check passes before the first start has ended'; exit 1; fi
      createdb $POSTGRES_DB
      psql --command "alter role $PGUSER password '$POSTGRES_PASSWORD'"
      for file in docker-entrypoint-initdb.d/*; do psql --set ON_ERROR_STOP=1 --file $file $POSTGRES_DB; done
      as_user pg_ctl stop
      as_user "$@"
    }

    enter_temporal() {
      TEMPORAL_BROADCAST_ADDRESS=$(getent hosts temporal | cut -d ' ' -f 1) ${quoted(server)}/server --allow-no-auth start
    }

    enter_kafka() {
      env | sed -n 's/^KAFKA_\([^=]*\)/\L\1/p' | sed ':a; s/^\([^=]*\)_/\1./; ta' > kafka.properties
      ${runJava} kafka.tools.StorageTool format --cluster-id $CLUSTER_ID --config kafka.properties
      ${runJava} kafka.Kafka kafka.properties
    }`;
}
