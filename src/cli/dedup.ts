import type { Command } from 'commander';
import { firstRow, type Pool } from '../db/pool';
import { findDedupLayout } from '../db/retention/dedup-layout';
import { listPartitions } from '../db/retention/dedup-partitions';
import { jsonOption, printOne, type ReadOptions } from './output';
import { databaseUrlOption, withPool } from './shared';

/** `tekil dedup status` */
export function registerDedup(program: Command): void {
  program
    .command('dedup')
    .command('status')
    .description('show the layout, the size and the oldest row of the dedup table')
    .addOption(databaseUrlOption())
    .addOption(jsonOption())
    .action(({ databaseUrl, json }: ReadOptions) =>
      withPool('dedup', databaseUrl, async (pool) => {
        printOne({ json }, await readStatus(pool), describeStatus);
      }),
    );
}

async function readStatus(pool: Pool) {
  const layout = await findDedupLayout(pool);
  if (layout === undefined) throw new Error('there is no dedup table: run "tekil migrate"');
  const oldest = await firstRow<{ time: string | null }>(pool, {
    text: `
      select to_char(min(processed_at) at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"') as "time"
      from processed_events`,
  });
  const size = await (layout === 'plain' ? measureTable(pool) : measurePartitions(pool));
  return { layout, oldestProcessedAt: oldest?.time ?? null, ...size };
}

async function measureTable(pool: Pool) {
  const row = await firstRow<{ rows: number; bytes: string }>(pool, {
    text: `
      select greatest(reltuples, 0)::float8 as "rows", pg_total_relation_size(oid)::text as "bytes"
      from pg_class where oid = 'processed_events'::regclass`,
  });
  return { estimatedRows: row?.rows ?? 0, bytes: row?.bytes ?? '0' };
}

async function measurePartitions(pool: Pool) {
  const partitions = await listPartitions(pool);
  return { estimatedRows: partitions.reduce((sum, { estimatedRows }) => sum + estimatedRows, 0), partitions };
}

function describeStatus(status: Awaited<ReturnType<typeof readStatus>>): string {
  const head = [
    `layout: ${status.layout}`,
    `oldest row processed: ${status.oldestProcessedAt ?? 'none'}`,
    `rows: about ${status.estimatedRows}`,
  ].join('\n');
  if ('bytes' in status) return `${head}, ${status.bytes} bytes`;
  const lines = status.partitions.map(({ name, from, to, estimatedRows, bytes }) => {
    const days = from === null || to === null ? 'all other days' : `${from} to ${to}`;
    return `  ${name}  ${days}  about ${estimatedRows} rows  ${bytes} bytes`;
  });
  return [`${head} in ${lines.length} partitions`, ...lines].join('\n');
}
