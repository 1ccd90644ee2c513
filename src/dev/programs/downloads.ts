import { chmodSync, existsSync, mkdtempSync, readdirSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { createIgnoredFolder, programFolder } from '../home';
import { deleteRecord, findRecordedProcess, recordProcess } from '../process-record';

/** The person who waits for a download. */
export interface Downloader {
  /** Prints what is downloaded. */
  readonly say: (text: string) => void;
  /** Ends the download. */
  readonly signal?: AbortSignal;
}

/** Enough for the largest download at 1 Mbit/s. */
export const DOWNLOAD_TIMEOUT_MS = 2_400_000;
/** The ending of a file beside an incomplete folder. It names the process that fills the folder. */
const UNFINISHED = '.unfinished';
const REMOVE_ALL = { recursive: true, force: true, maxRetries: 3 } as const;

type Fill = (folder: string) => Promise<void>;

/** Returns the folder of a complete download, or undefined. @param name includes the version */
export function findDownload(name: string): string | undefined {
  const folder = join(programFolder(), name);
  return existsSync(folder) ? folder : undefined;
}

/**
 * Returns a folder of the downloaded programs. If it doesn't exist, `fill` fills it first. The folder gets its final
 * name when it is complete, so an interrupted download is repeated, and two at the same time don't collide.
 */
export function downloadOnce(name: string, fill: Fill): Promise<string> {
  return fillOnce(name, fill, renameSync);
}

/**
 * Like `downloadOnce`, for programs that contain their own path and can't be renamed. The final name is a link. It breaks if
 * the user moves the folder, so they are installed again.
 */
export function installOnce(name: string, fill: Fill): Promise<string> {
  return fillOnce(name, fill, (filled, folder) => {
    symlinkSync(filled, `${filled}.link`);
    renameSync(`${filled}.link`, folder);
  });
}

async function fillOnce(
  name: string,
  fill: Fill,
  publish: (filled: string, folder: string) => void,
): Promise<string> {
  const folder = join(programFolder(), name);
  if (existsSync(folder)) return folder;
  createIgnoredFolder(programFolder());
  removeAbandoned();
  const filled = mkdtempSync(`${folder}.`);
  recordProcess(filled + UNFINISHED, process.pid);
  try {
    await fill(filled);
  } catch (error) {
    discard(filled);
    throw error;
  }
  deleteRecord(filled + UNFINISHED);
  // mkdtemp creates folders that only their owner may enter, but others may share them.
  chmodSync(filled, 0o755);
  if (existsSync(folder)) discard(filled);
  else publish(filled, folder);
  return folder;
}

/** Removes the downloads of processes that were killed. */
function removeAbandoned(): void {
  for (const name of readdirSync(programFolder()).filter((each) => each.endsWith(UNFINISHED))) {
    const record = join(programFolder(), name);
    // A record that has gone meanwhile belongs to a download that is complete.
    if (findRecordedProcess(record) === undefined && existsSync(record))
      discard(record.slice(0, -UNFINISHED.length));
  }
}

function discard(folder: string): void {
  rmSync(folder, REMOVE_ALL);
  deleteRecord(folder + UNFINISHED);
}
