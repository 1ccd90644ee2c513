import { createReadStream } from 'node:fs';
import { readdir, readFile, stat } from 'node:fs/promises';
import { extname, join } from 'node:path';
import { heartbeat } from '@temporalio/activity';
import type { ImportedFiles } from '../src/contracts/maintenance';
import { StatementError } from '../src/files/statements/statement-file';
import { describeUsage } from '../src/files/statements/statement-usage';
import {
  statementFormat,
  type ImportedStatementBody,
  type StatementFormat,
} from '../src/contracts/statements';
import { recheckDifferences } from '../src/db/reconciliation/compare-statements';
import { importStatementFile } from '../src/db/reconciliation/import-statement-file';
import { findImportTimes } from '../src/db/reconciliation/statements';
import type { Pool } from '../src/db/pool';
import type { Metrics } from '../src/platform/metrics';
import { activityFailure, runNamed } from './failures';

export interface StatementDependencies {
  readonly pool: Pool;
  readonly metrics: Metrics;
  /** Has a folder for each source; undefined if statements aren't read from files. */
  readonly statementsDirectory?: string | undefined;
}

const FORMAT_FILE = 'format.json';
const EXTENSIONS: ReadonlySet<string> = new Set(['.csv', '.jsonl', '.tsv', '.xlsx']);
/** A file that was changed later may still be incomplete. */
const MIN_AGE_MS = 60_000;
/** The result must fit into a workflow's history. */
const MAX_NOTES = 200;

/** Imports the statements that are new or have changed since their import, and compares the open differences again. */
export async function importStatements({
  pool,
  metrics,
  statementsDirectory: directory,
}: StatementDependencies): Promise<ImportedFiles> {
  const imported: string[] = [];
  const notes: string[] = [];
  const refused: ImportedFiles['refused'][number][] = [];
  for (const source of directory === undefined ? [] : await foldersIn(directory)) {
    const folder = join(directory ?? '', source);
    const importTimes = await runNamed('listing statements', () => findImportTimes(pool, source));
    for (const name of await changedFiles(folder, importTimes)) {
      const file = `${source}/${name}`;
      try {
        const format = await formatOf(folder);
        const bytes = (): AsyncIterable<Uint8Array> => readAlive(join(folder, name));
        const read = await importStatementFile(pool, {
          source,
          name,
          file: bytes,
          format,
          importedBy: 'schedule',
        });
        imported.push(file);
        notes.push(...notesOf(file, read));
      } catch (error) {
        if (!(error instanceof StatementError)) throw activityFailure(error, `importing ${file}`);
        refused.push({ file, reason: error.message });
      }
      heartbeat({ imported: imported.length, refused: refused.length });
    }
  }
  await runNamed('comparing open differences', () => recheckDifferences(pool));
  metrics.refusedStatements.set(refused.length);
  return { imported, refused, ...(notes.length === 0 ? {} : { notes: notes.slice(0, MAX_NOTES) }) };
}

function notesOf(file: string, { usage, notes = [] }: ImportedStatementBody): string[] {
  return [...notes, ...describeUsage(usage)].map((line) => `${file}: ${line.trim()}`);
}

/** A large file takes longer than Temporal waits for a sign of life. */
async function* readAlive(path: string): AsyncGenerator<Uint8Array> {
  for await (const bytes of createReadStream(path) as AsyncIterable<Uint8Array>) {
    heartbeat({ reading: path });
    yield bytes;
  }
}

async function foldersIn(directory: string): Promise<string[]> {
  const entries = await readdir(directory, { withFileTypes: true });
  return entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
}

/** Lists the files that are complete and new or changed, by name, because that usually contains the day. */
async function changedFiles(folder: string, importTimes: ReadonlyMap<string, number>): Promise<string[]> {
  const names = (await readdir(folder))
    .filter((name) => EXTENSIONS.has(extname(name).toLowerCase()))
    .toSorted();
  const changed: string[] = [];
  for (const name of names) {
    const { mtimeMs } = await stat(join(folder, name));
    const isComplete = mtimeMs < Date.now() - MIN_AGE_MS;
    if (isComplete && mtimeMs > (importTimes.get(name) ?? 0)) changed.push(name);
  }
  return changed;
}

/** @throws {StatementError} */
async function formatOf(folder: string): Promise<StatementFormat> {
  const bytes = await readFile(join(folder, FORMAT_FILE)).catch(() => Buffer.from('{}'));
  try {
    return statementFormat.parse(JSON.parse(new TextDecoder().decode(bytes)));
  } catch (error) {
    throw new StatementError(`${FORMAT_FILE} ${error instanceof Error ? error.message : String(error)}`);
  }
}
