import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { createFilesOf } from '../../src/dev/data-directory';

/** Holds the write lock of a development server's database, so that it can only read. Returns a function that releases the lock. */
export function blockTemporalWrites(dataDir: string): () => void {
  const database = new DatabaseSync(join(createFilesOf(dataDir, 'temporal').folder, 'temporal.db'));
  database.exec('pragma busy_timeout = 30000; begin immediate');
  return () => {
    if (database.isOpen) database.close();
  };
}
