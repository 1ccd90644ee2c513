import type { Command } from 'commander';
import { loadTemporalConfig } from '../config/config';
import { createLogger } from '../platform/logger';
import { ensureSchedules } from '../services/shared/bootstrap';
import { readSchedules, type AppliedSchedule, type ScheduleStatus } from '../temporal/schedules';
import { withTemporal } from '../services/shared/temporal-client';
import { cellsIn, jsonOption, printList, tableOption, type OutputOptions } from './output';

/** `tekil schedules apply|show` */
export function registerSchedules(program: Command): void {
  const group = program.command('schedules');
  group
    .command('apply')
    .description('create or update the schedules; a paused schedule stays paused and keeps its note')
    .addOption(tableOption())
    .addOption(jsonOption())
    .action(async (options: OutputOptions) => {
      const applied = await ensureSchedules(loadTemporalConfig(), createLogger('schedules', 'warn'));
      await printList(options, applied, describeApplied, cellsIn(['id', 'outcome', 'paused', 'note']));
    });
  group
    .command('show')
    .description('show the next start and the latest run of each schedule')
    .addOption(tableOption())
    .addOption(jsonOption())
    .action(async (options: OutputOptions) => {
      const config = loadTemporalConfig();
      const schedules = await withTemporal(config, createLogger('schedules', 'warn'), (client) =>
        readSchedules(client, config.TEMPORAL_SCHEDULE_PREFIX),
      );
      await printList(
        options,
        schedules,
        describeStatus,
        cellsIn(['id', 'exists', 'paused', 'next', 'lastWorkflowId', 'lastStatus', 'note']),
      );
    });
}

function describeApplied({ id, outcome, paused, note }: AppliedSchedule): string {
  return `${id}: ${outcome}${paused ? `; still paused (${note})` : ''}`;
}

function describeStatus({
  id,
  exists,
  paused,
  note,
  next,
  lastWorkflowId,
  lastStatus,
}: ScheduleStatus): string {
  if (!exists) return `${id}: does not exist; run "tekil schedules apply"`;
  const start = paused === true ? `paused (${note ?? ''})` : `next start ${next ?? 'unknown'}`;
  const latest =
    lastWorkflowId === undefined ? 'no runs yet' : `latest run ${lastWorkflowId}: ${lastStatus ?? ''}`;
  return `${id}: ${start}; ${latest}`;
}
