import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { createFilesOf } from './data-directory';
import { ManagedProcess, type RunningServer } from './managed-process';
import { fixExecutor } from './programs/fix-engine';
import { java } from './programs/java';
import { provide } from './programs/program';
import type { Terminal } from './waiting';

export interface FixVenueOptions {
  readonly dataDir: string;
  readonly terminal?: Terminal | undefined;
  readonly port: number;
}

export interface FixVenue extends RunningServer {
  /** FIX_SETTINGS_FILE for this venue. */
  readonly settingsFile: string;
}

const STOP_TIMEOUT_MS = 2_000;
const JVM_FLAGS = ['-Xmx128m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-Duser.timezone=UTC'];

/**
 * Starts the example executor of QuickFIX/J, unchanged. It fills market orders at 1.0845 at once, and limit orders if their price
 * is as good. It can't cancel, replace or say what became of an order.
 */
export async function startFixVenue({ dataDir, port, terminal }: FixVenueOptions): Promise<FixVenue> {
  const [{ path }, jars] = await Promise.all([provide(java), provide(fixExecutor)]);
  const files = createFilesOf(dataDir, 'fix-venue');
  const configuration = join(files.folder, 'executor.cfg');
  writeFileSync(configuration, executorSettings(files.folder, port));
  const settingsFile = join(files.folder, 'fix.json');
  const session = {
    profile: 'executor',
    host: '127.0.0.1',
    port,
    senderCompId: 'TEKIL',
    reconnectSeconds: 1,
  };
  writeFileSync(settingsFile, `${JSON.stringify(session, null, 2)}\n`);
  const server = await ManagedProcess.start({
    name: 'the FIX venue',
    command: path,
    args: [...JVM_FLAGS, '-cp', join(jars, '*'), 'quickfix.examples.executor.Executor', configuration],
    env: { PATH: '/usr/bin:/bin' },
    logFile: files.log,
    log: 'new',
    pidFile: files.pid,
    // It runs until somebody presses Enter.
    keepInputOpen: true,
    stopSignal: 'SIGTERM',
    stopTimeoutMs: STOP_TIMEOUT_MS,
    terminal,
  });
  await server.waitUntilReady(async () => {
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'connect');
    socket.destroy();
  });
  return { settingsFile, stop: () => server.stop(), kill: () => server.kill() };
}

function executorSettings(folder: string, port: number): string {
  return `[default]
ConnectionType=acceptor
FileStorePath=${join(folder, 'sessions')}
NonStopSession=Y
HeartBtInt=30
SenderCompID=EXEC
TargetCompID=TEKIL
UseDataDictionary=Y
ValidOrderTypes=1,2,F
DefaultMarketPrice=1.0845
AlwaysFillLimitOrders=N

[session]
BeginString=FIX.4.4
SocketAcceptAddress=127.0.0.1
SocketAcceptPort=${port}
`;
}
