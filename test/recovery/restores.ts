import { randomUUID } from 'node:crypto';
import { Client } from 'pg';
import type { PublishedEvent } from '../../src/contracts/published';
import { serverAddress } from '../support/environment';
import type { TestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

export interface Backup {
  /** Replaces the database under its name, while its users keep running. */
  readonly restore: () => Promise<void>;
  readonly drop: () => Promise<void>;
}

/** Copies a test database within its server. */
export async function backUp({ url, pool }: TestDatabase): Promise<Backup> {
  const name = new URL(url).pathname.slice(1);
  const copy = `tekil_backup_${randomUUID().replaceAll('-', '')}`;
  const run = async (...statements: string[]): Promise<void> => {
    const client = new Client({ connectionString: serverAddress('DATABASE_URL') });
    // If the server crashes, the statement fails too.
    client.on('error', () => undefined);
    await client.connect();
    try {
      for (const statement of statements) await client.query(statement);
    } finally {
      await client.end();
    }
  };
  await run(
    `alter database ${name} allow_connections false`,
    `select pg_terminate_backend(pid) from pg_stat_activity where datname = '${name}'`,
    `create database ${copy} template ${name} strategy file_copy`,
    `alter database ${name} allow_connections true`,
  );
  return {
    restore: async () => {
      await run(
        `drop database ${name} with (force)`,
        `create database ${name} template ${copy} strategy file_copy`,
      );
      await waitFor('the restored database', () => pool.query('select'));
    },
    drop: () => run(`drop database ${copy}`),
  };
}

/** The events that a consumer processes who ignores one whose number isn't above the last one of its order. */
function consume<E extends PublishedEvent>(events: readonly E[]): E[] {
  const last = new Map<string, number>();
  return events.filter(({ accountId, clientOrderId, number }) => {
    const order = `${accountId} ${clientOrderId}`;
    if (number <= (last.get(order) ?? 0)) return false;
    last.set(order, number);
    return true;
  });
}

/** The quantity that such a consumer counts. */
export function filledBy(events: readonly PublishedEvent[]): number {
  const fills = consume(events).filter(({ type }) => type === 'FILL');
  return fills.reduce((sum, { detail }) => sum + Number(detail['quantity']), 0);
}
