import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { hideMachine, requireHidden } from './recorder/hide-machine';

/** The machine that the records of 0.6.0 name. */
const MACHINE = { host: 'localhost', folders: ['/opt/tekil'] };
const MEASURE = `import sqlite3, sys
database = sqlite3.connect(sys.argv[1])
for query in ['pragma integrity_check', 'select count(*), sum(length(data)) from history_node']:
    print(database.execute(query).fetchall())`;

test("a record's workflows keep their length, and lose the name and the folders of the machine", () => {
  const folder = mkdtempSync(join(tmpdir(), 'tekil-hidden-'));
  const file = join(folder, 'temporal.db');
  const names = () => new Set(readFileSync(file, 'latin1').match(/localhost|\/opt\/tekil/g));
  const measure = () => execFileSync('python3', ['-c', MEASURE, file], { encoding: 'utf8' });
  try {
    writeFileSync(file, gunzipSync(readFileSync(join(__dirname, '0.6.0', 'stored', 'temporal.db.gz'))));
    const before = measure();
    expect(names().size).toBe(2);
    hideMachine(file, MACHINE);
    expect(names()).toEqual(new Set());
    expect(measure()).toBe(before);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test.each(['at /opt/tekil/src/a.ts', '"identity": "31@localhost"'])('a record with %s is refused', (text) => {
  expect(() => {
    requireHidden('rows.sql', text, MACHINE);
  }).toThrow('rows.sql contains');
});
