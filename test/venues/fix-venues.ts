import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { createInterface } from 'node:readline';
import { filesOf } from '../../src/dev/data-directory';
import { startFixVenue } from '../../src/dev/fix-venue';
import type { Downloader } from '../../src/dev/programs/downloads';
import {
  provideCompiled,
  provideFixEngine,
  withCompiler,
  type FixEngineProgram,
} from '../../src/dev/programs/fix-engine';
import { packageRoot } from '../../src/platform/package-root';
import { FixMessage } from '../../src/fix/fix-message';
import { freeTestPort } from '../support/ports';
import { waitFor } from '../support/wait-for';

const QUIETLY = { say: () => undefined };
const PHILADELPHIA = 'com.paritytrading.philadelphia:philadelphia-core:2.0.0';

/** The engine of fix-adapter. The first call in a checkout downloads it. */
export function fixEngine(): Promise<FixEngineProgram> {
  return provideFixEngine(QUIETLY);
}

export interface Executor {
  readonly port: number;
  /** The settings of a session with it. */
  readonly session: object;
  /** Contains every message. */
  readonly logFile: string;
  readonly stop: () => Promise<void>;
}

/** Starts the example executor of QuickFIX/J, like `npm start -- --venue fix`. */
export async function startExecutor(): Promise<Executor> {
  const dataDir = mkdtempSync(join(tmpdir(), 'tekil-executor-'));
  const port = await freeTestPort();
  const venue = await startFixVenue({ dataDir, port });
  return {
    port,
    session: { profile: 'executor', targetCompId: 'EXEC' },
    logFile: filesOf(dataDir, 'fix-venue').log,
    stop: async () => {
      await venue.kill();
      rmSync(dataDir, { recursive: true, force: true });
    },
  };
}

/** A venue whose behaviour the test decides. Its FIX session runs on another engine than the adapter's. */
export interface StandIn {
  readonly port: number;
  /** Every message about orders that has arrived. */
  readonly received: readonly FixMessage[];
  readonly logons: readonly FixMessage[];
  /** Sends a message with fields such as `11=A|150=0`. */
  readonly send: (type: string, fields: string) => void;
  /** Breaks the connection without a word. */
  readonly cut: () => void;
  /** Leaves out a sequence number. */
  readonly skip: () => void;
  /** Stops to answer, and keeps the connection. */
  readonly freeze: () => void;
  readonly stop: () => Promise<void>;
}

export function standInProgram(downloader: Downloader = QUIETLY): Promise<FixEngineProgram> {
  const sources = [withCompiler('philadelphia-2.0.0', 4, [PHILADELPHIA])];
  const libraries = { name: 'Philadelphia', remedy: 'it can only be downloaded', sources };
  const source = join(packageRoot(), 'test', 'support', 'fix');
  return provideCompiled('test-venue', source, libraries, downloader);
}

/** @param numbers what happens to the sequence numbers when the connection is lost */
export async function startStandIn(
  numbers: 'keep' | 'restart',
  answer: (message: FixMessage) => void,
  version = 'FIX.4.4',
  password = '',
): Promise<StandIn> {
  const { java, folder } = await standInProgram();
  const flags = ['-Xmx128m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-Duser.timezone=UTC'];
  const classpath = [folder, join(folder, '*')].join(delimiter);
  const child = spawn(java, [...flags, '-cp', classpath, 'TestVenue', version, numbers, password], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const received: FixMessage[] = [];
  const logons: FixMessage[] = [];
  let port = 0;
  const write = (...fields: readonly string[]): void => {
    child.stdin.write(`${fields.join('\t')}\n`);
  };
  const send: StandIn['send'] = (type, fields) => {
    write('send', type, fields.replaceAll('|', '\u0001'));
  };
  createInterface({ input: child.stdout }).on('line', (line) => {
    const [kind, text = ''] = line.split('\t');
    if (kind === 'listening') port = Number(text);
    if (kind === 'logon') logons.push(new FixMessage(text));
    if (kind === 'in') {
      const message = new FixMessage(text);
      received.push(message);
      answer(message);
    }
  });
  await waitFor('the venue to listen', () => port > 0);
  return {
    port,
    received,
    logons,
    send,
    cut: () => {
      write('cut');
    },
    skip: () => {
      write('skip');
    },
    freeze: () => {
      write('freeze');
    },
    stop: async () => {
      const ended = once(child, 'exit');
      child.kill('SIGKILL');
      await ended;
    },
  };
}
