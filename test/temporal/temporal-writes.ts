import { join } from 'node:path';
import { createFilesOf } from '../../src/dev/data-directory';

/** The types of Node.js that Tekil compiles with lack this module. */
interface Sqlite {
  readonly DatabaseSync: new (file: string) => {
    isOpen: boolean;
    exec: (sql: string) => void;
    close: () => void;
  };
}

/** Holds the write lock of a development server's database, so that it can only read. Returns a function that releases the lock. */
export function blockTemporalWrites(dataDir: string): () => void {
  const { DatabaseSync } = process.getBuiltinModule('node:sqlite') as Sqlite;
  const database = new DatabaseSync(join(createFilesOf(dataDir, 'temporal').folder, 'temporal.db'));
  database.exec('pragma busy_timeout = 30000; begin immediate');
  return () => {
    if (database.isOpen) database.close();
  };
}
