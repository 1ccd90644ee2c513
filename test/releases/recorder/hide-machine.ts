import { execFileSync } from 'node:child_process';

/** What the processes of a release have written about the machine, in stack traces and in the names of workers. */
export interface Machine {
  readonly host: string;
  readonly folders: readonly string[];
}

/**
 * Temporal stores Protocol Buffers, which record the length of each text, so a replacement has the same length. A worker's name
 * is `PID@HOST`, and the server's own workers poll the queue `HOST:UUID`. The vacuum removes the old values from the file.
 */
const HIDE = String.raw`
import os, re, sqlite3, sys
file, host, *folders = sys.argv[1:]
host, *folders = [re.escape(os.fsencode(name)) for name in [host, *sorted(folders, key=len, reverse=True)]]
names = re.compile(b'|'.join([b'(?<=@)' + host, host + b'(?=:[0-9a-f]{8}-)', *[each + b'(?=/)' for each in folders]]))
def hide(value):
    if isinstance(value, str): return hide(value.encode()).decode()
    return names.sub(lambda found: b'x' * len(found[0]), value) if isinstance(value, bytes) else value
database = sqlite3.connect(file)
database.create_function('hide', 1, hide)
for table, in database.execute("select name from sqlite_master where type = 'table'").fetchall():
    for column in database.execute(f'pragma table_info("{table}")').fetchall():
        name = f'"{column[1]}"'
        if database.execute(f'select 1 from "{table}" where {name} is not hide({name})').fetchone():
            database.execute(f'update "{table}" set {name} = hide({name}) where {name} is not hide({name})')
database.commit()
database.executescript('pragma journal_mode=delete; vacuum;')`;

const TIMEOUT_MS = 120_000;

/** Overwrites the machine's name and folders in the database of a stopped development server, and compacts it. */
export function hideMachine(databaseFile: string, { host, folders }: Machine): void {
  execFileSync('python3', ['-c', HIDE, databaseFile, host, ...folders], { timeout: TIMEOUT_MS });
}

/** @throws {Error} if a text file of a record names the machine. Tests compare these files exactly, so none is rewritten. */
export function requireHidden(name: string, text: string, { host, folders }: Machine): void {
  const found = [`@${host}`, ...folders.map((folder) => `${folder}/`)].find((each) => text.includes(each));
  if (found !== undefined) throw new Error(`${name} contains "${found}", which belongs to this machine`);
}
