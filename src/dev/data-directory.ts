import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { createIgnoredFolder } from './home';
import {
  deleteRecord,
  endsWithin,
  findRecordedProcess,
  recordProcess,
  stopRecordedProcess,
} from './process-record';

/** The paths of one program below the data directory. */
export interface ProgramFiles {
  /** The program's own data. */
  readonly folder: string;
  readonly log: string;
  /** Records the running process, see process-record.ts. */
  readonly pid: string;
}

const SERVERS: ReadonlySet<string> = new Set(['postgres', 'temporal', 'kafka']);
const LEFTOVER_STOP_TIMEOUT_MS = 5_000;

/** How long a start whose terminal was closed may take to notice it. */
const NOTICE_TIMEOUT_MS = 3_000;
/** How long it may then take to stop. */
const OWNER_STOP_TIMEOUT_MS = 12_000;

export function filesOf(dataDir: string, program: string): ProgramFiles {
  const root = resolve(dataDir);
  return {
    folder: join(root, program),
    log: join(root, 'logs', `${program}.log`),
    pid: join(root, 'pids', `${program}.json`),
  };
}

/** Like `filesOf`, and creates the folder. */
export function createFilesOf(dataDir: string, program: string): ProgramFiles {
  const files = filesOf(dataDir, program);
  // PostgreSQL may run as another user, and protects its files itself.
  mkdirSync(files.folder, { recursive: true, mode: program === 'postgres' ? 0o755 : 0o700 });
  return files;
}

/** The exclusive use of a data directory by this process. */
export interface DataDirectoryClaim {
  /** Tells a start that waits for the directory that it will be free soon. */
  readonly announceStop: () => void;
  readonly release: () => void;
}

/**
 * Claims the data directory for this process and stops all programs left over from a start that was killed.
 * @throws {Error} if another process uses the directory and isn't stopping.
 */
export async function claimDataDirectory(dataDir: string): Promise<DataDirectoryClaim> {
  createIgnoredFolder(dataDir);
  const ownerFile = join(dataDir, 'owner.json');
  const stoppingFile = join(dataDir, 'stopping.json');
  const owner = findRecordedProcess(ownerFile);
  if (owner !== undefined && owner.pid !== process.pid) {
    const isFree =
      (await endsWithin(owner, NOTICE_TIMEOUT_MS)) ||
      (findRecordedProcess(stoppingFile) !== undefined && (await endsWithin(owner, OWNER_STOP_TIMEOUT_MS)));
    if (!isFree) {
      throw new Error(
        `Tekil is already running here (process ${owner.pid}). Stop it with Ctrl-C in its terminal.`,
      );
    }
  }
  recordProcess(ownerFile, process.pid);
  deleteRecord(stoppingFile);
  await stopLeftovers(dataDir);
  return {
    announceStop: () => {
      recordProcess(stoppingFile, process.pid);
    },
    release: () => {
      deleteRecord(ownerFile);
      deleteRecord(stoppingFile);
    },
  };
}

/** Returns true if a running process has claimed the directory. */
export function isClaimed(dataDir: string): boolean {
  return findRecordedProcess(join(dataDir, 'owner.json')) !== undefined;
}

/**
 * Stops all programs that a killed start left running. Tekil's processes stop before the servers, because they need
 * the servers to shut down cleanly: a Kafka consumer that doesn't leave its group delays the next one by 30 seconds.
 */
export async function stopLeftovers(dataDir: string): Promise<void> {
  const folder = join(resolve(dataDir), 'pids');
  if (!existsSync(folder)) return;
  const programs = readdirSync(folder).map((file) => basename(file, '.json'));
  const stop = (chosen: readonly string[]): Promise<unknown> =>
    Promise.all(
      chosen.map((name) =>
        stopRecordedProcess(filesOf(dataDir, name).pid, 'SIGINT', LEFTOVER_STOP_TIMEOUT_MS),
      ),
    );
  await stop(programs.filter((name) => !SERVERS.has(name)));
  await stop(programs.filter((name) => SERVERS.has(name)));
}
