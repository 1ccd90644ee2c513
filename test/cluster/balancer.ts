import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { ManagedProcess } from '../../src/dev/managed-process';
import { which } from '../../src/dev/programs/commands';
import { freeTestPort } from '../support/ports';

/** The ports of one process. */
export interface Ports {
  readonly port: number;
  readonly adminPort: number;
}

/** HAProxy in front of order-api, the console and PostgreSQL. */
export interface Balancer {
  readonly apiUrl: string;
  readonly consoleUrl: string;
  readonly databasePort: number;
  /** Leads new connections to this server. Like a change in DNS, it leaves the open ones alone. */
  readonly routeDatabase: (port: number) => Promise<void>;
  readonly stop: () => Promise<void>;
}

const READY_TIMEOUT_MS = 30_000;

export function findHaproxy(): string {
  const path = which('haproxy');
  if (path === undefined) throw new Error('the drill needs haproxy on the PATH (apt: haproxy, in /usr/sbin)');
  return path;
}

function httpSection(name: string, port: number, servers: readonly Ports[]): string {
  return `
listen ${name}
  bind 127.0.0.1:${port}
  mode http
  balance roundrobin
  option redispatch
  option httpchk GET /readyz
  default-server check inter 2s fall 2 rise 1
${servers.map((each) => `  server s${each.port} 127.0.0.1:${each.port} port ${each.adminPort}`).join('\n')}`;
}

export async function startBalancer(
  folder: string,
  apis: readonly Ports[],
  consoles: readonly Ports[],
): Promise<Balancer> {
  const [apiPort, consolePort, databasePort] = await Promise.all([
    freeTestPort(),
    freeTestPort(),
    freeTestPort(),
  ]);
  const socket = join(folder, 'haproxy.sock');
  const file = join(folder, 'haproxy.cfg');
  const config = `
global
  maxconn 400
  stats socket ${socket} mode 600 level admin
defaults
  timeout connect 2s
  timeout client 60s
  timeout server 60s
  timeout tunnel 1h
listen database
  bind 127.0.0.1:${databasePort}
  server primary 127.0.0.1:${await freeTestPort()}
${httpSection('api', apiPort, apis)}
${httpSection('console', consolePort, consoles)}
`;
  writeFileSync(file, config);
  const tell = async (command: string): Promise<void> => {
    await text(connect(socket).end(`${command}\n`));
  };
  const haproxy = await ManagedProcess.start({
    ...{ name: 'HAProxy', command: findHaproxy(), args: ['-db', '-f', file], env: {} },
    ...{ logFile: join(folder, 'haproxy.log'), pidFile: join(folder, 'haproxy.pid') },
    log: 'new',
    stopSignal: 'SIGTERM',
    stopTimeoutMs: READY_TIMEOUT_MS,
  });
  await haproxy.waitUntilReady(() => tell('show info'), READY_TIMEOUT_MS);
  return {
    apiUrl: `http://127.0.0.1:${apiPort}`,
    consoleUrl: `http://127.0.0.1:${consolePort}`,
    databasePort,
    routeDatabase: (port) => tell(`set server database/primary addr 127.0.0.1 port ${port}`),
    stop: () => haproxy.stop(),
  };
}
