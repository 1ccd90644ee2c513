import { spawn } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { serverAddress } from '../support/environment';
import { freeTestPort } from '../support/ports';
import { waitFor } from '../support/wait-for';

/** PgBouncer refuses to run as root. */
const USER = process.getuid?.() === 0 ? ['--user', 'nobody'] : [];

export interface PgBouncer {
  /** Returns the URL of a database through PgBouncer. */
  readonly through: (databaseUrl: string) => string;
  readonly stop: () => Promise<void>;
}

/** Starts PgBouncer with its default settings in front of the test server. */
export async function startPgBouncer(
  poolMode: 'session' | 'transaction',
  serverUrl = serverAddress('DATABASE_URL'),
): Promise<PgBouncer> {
  const { hostname, port, username, password } = new URL(serverUrl);
  const folder = mkdtempSync(join(tmpdir(), 'tekil-pgbouncer-'));
  chmodSync(folder, 0o755);
  const ownPort = await freeTestPort();
  const login = `user=${username}${password === '' ? '' : ` password=${decodeURIComponent(password)}`}`;
  writeFileSync(
    join(folder, 'pgbouncer.ini'),
    `[databases]
* = host=${hostname} port=${port} ${login}
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = ${ownPort}
unix_socket_dir =
auth_type = any
pool_mode = ${poolMode}
default_pool_size = 100
`,
  );
  const child = spawn('pgbouncer', [...USER, join(folder, 'pgbouncer.ini')], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const log: string[] = [];
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => log.push(String(chunk)));
  const ended = new Promise<void>((resolve) => {
    child.once('error', (error) => {
      log.push(String(error));
      resolve();
    });
    child.once('exit', () => {
      resolve();
    });
  });
  const stop = async (): Promise<void> => {
    child.kill('SIGKILL');
    await ended;
    rmSync(folder, { recursive: true });
  };
  try {
    await waitFor('PgBouncer', () => isListening(ownPort), 10_000);
  } catch (error) {
    await stop();
    throw new Error(`PgBouncer did not start:\n${log.join('')}`, { cause: error });
  }
  const through = (databaseUrl: string): string => {
    const url = new URL(databaseUrl);
    url.host = `127.0.0.1:${ownPort}`;
    return url.href;
  };
  return { through, stop };
}

function isListening(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1', () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', () => {
      resolve(false);
    });
  });
}
