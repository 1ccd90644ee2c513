/**
 * A process shows a finding to the others by keeping the probe's connection open, with the finding as its `application_name`.
 * That needs no table or grant, so it works with the role of every adapter.
 */
import { hostname } from 'node:os';
import { isWrongClock } from './findings';

/** An `application_name` has at most 63 characters. */
const MAX_NAME_LENGTH = 39;
const MAX_PROGRAM_LENGTH = 24;
const DISK_FULL = 'tekil disk full';

export interface Notices {
  /** Offsets in seconds, by process. */
  readonly clocks: Readonly<Record<string, number>>;
  readonly isDiskFull: boolean;
  /** The transactions that have blocked Tekil. */
  readonly blockerIds: readonly string[];
}

/** Names a process. The end of a host's name is kept, because pods differ there. */
export function processName(program: string, host = hostname()): string {
  const start = `${program.slice(0, MAX_PROGRAM_LENGTH)}@`;
  return start + host.replace(/\..*/, '').slice(start.length - MAX_NAME_LENGTH);
}

/** Chooses one finding. A lock comes last, because other processes can see it, too. */
export function noticeOf({ clocks, isDiskFull, blockerIds: [blockerId] }: Notices): string | undefined {
  const clock = Object.entries(clocks).find(([, seconds]) => isWrongClock(seconds));
  if (clock !== undefined) return `tekil clock ${Number(clock[1].toPrecision(4))} ${clock[0]}`;
  if (isDiskFull) return DISK_FULL;
  return blockerId === undefined ? undefined : `tekil blocked by ${blockerId}`;
}

export function parseNotices(applicationNames: readonly string[]): Notices {
  const clocks = applicationNames.flatMap((name) => {
    const [, seconds, process] = /^tekil clock (-?\d+(?:\.\d+)?) (.+)$/.exec(name) ?? [];
    return process === undefined ? [] : [[process, Number(seconds)] as const];
  });
  return {
    clocks: Object.fromEntries(clocks),
    isDiskFull: applicationNames.includes(DISK_FULL),
    blockerIds: applicationNames.flatMap((name) => /^tekil blocked by (.+)$/.exec(name)?.[1] ?? []),
  };
}
