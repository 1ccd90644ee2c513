import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  findRecordedProcess,
  isRunning,
  recordProcess,
  stopRecordedProcess,
  type ProcessRecord,
} from '../../src/dev/process-record';

const STOP_TIMEOUT_MS = 2_000;

let folder: string;
let child: ChildProcess | undefined;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'tekil-record-'));
});
afterEach(() => {
  child?.kill('SIGKILL');
  rmSync(folder, { recursive: true, force: true });
});

/** Starts and records a process that ignores the given signal. */
async function setup(ignored?: NodeJS.Signals): Promise<{ readonly file: string; readonly pid: number }> {
  const ignore = ignored === undefined ? '' : `process.on('${ignored}', () => {});`;
  const program = `${ignore} setInterval(() => {}, 1000); console.log('up')`;
  const started = spawn(process.execPath, ['-e', program], { stdio: ['ignore', 'pipe', 'ignore'] });
  child = started;
  await once(started.stdout, 'data');
  const file = join(folder, 'pids', 'child.json');
  const pid = started.pid!;
  recordProcess(file, pid);
  return { file, pid };
}

describe('a process record', () => {
  test('finds the process while it is running', async () => {
    const { file, pid } = await setup();
    expect(findRecordedProcess(file)?.pid).toBe(pid);
    const exited = once(child!, 'exit');
    child?.kill('SIGKILL');
    await exited;
    expect(findRecordedProcess(file)).toBeUndefined();
  });

  test('is used to stop a process left over from an earlier start', async () => {
    const { file } = await setup();
    const record = findRecordedProcess(file)!;
    await stopRecordedProcess(file, 'SIGINT', STOP_TIMEOUT_MS);
    expect(isRunning(record)).toBe(false);
    expect(findRecordedProcess(file)).toBeUndefined();
  });

  test('is used to kill a process that ignores the signal', async () => {
    const { file } = await setup('SIGINT');
    const record = findRecordedProcess(file)!;
    await stopRecordedProcess(file, 'SIGINT', 200);
    expect(isRunning(record)).toBe(false);
  });

  test('does not match another process that has the same pid now', async () => {
    const { file, pid } = await setup();
    const record = JSON.parse(readFileSync(file, 'utf8')) as ProcessRecord;
    writeFileSync(file, JSON.stringify({ pid, startedAt: `${record.startedAt}0` }));
    expect(findRecordedProcess(file)).toBeUndefined();
    await stopRecordedProcess(file, 'SIGKILL', STOP_TIMEOUT_MS);
    expect(isRunning(record)).toBe(true);
  });

  test.each(['', '{"pid":', '[]', '{"pid":0}'])('is ignored if its text is %j', (text) => {
    const file = join(folder, 'invalid.json');
    writeFileSync(file, text);
    expect(findRecordedProcess(file)).toBeUndefined();
  });
});
