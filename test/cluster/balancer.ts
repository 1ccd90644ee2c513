import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { ManagedProcess } from '../../src/dev/managed-process';
import { which } from '../../src/dev/programs/commands';
import { freeTestPort } from '../support/ports';
import type { TemporalMember } from '../temporal/temporal-on-postgres';
import { waitFor } from '../support/wait-for';

/** The ports of one process. */
export interface Ports {
  readonly port: number;
  readonly adminPort: number;
}

/** HAProxy in front of order-api, the console, PostgreSQL and Temporal. */
export interface Balancer {
  readonly apiUrl: string;
  readonly consoleUrl: string;
  readonly databasePort: number;
  /** Leads new connections to this server. Like a change in DNS, it leaves the open ones alone. */
  readonly routeDatabase: (port: number) => Promise<void>;
  /** One for each process of a pair. The first leads to Temporal's first member while that is up, and the second to another. */
  readonly temporalAddresses: readonly string[];
  /** Closes the connections of the first processes to Temporal. Their new ones have the whole time until a ping before them. */
  readonly reconnectTemporal: () => Promise<void>;
  readonly stop: () => Promise<void>;
}

type Member = Pick<TemporalMember, 'address' | 'httpPort'>;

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

/** It leaves the connections to a member that is down open, so Tekil has to notice that by itself. */
function temporalSection(index: number, port: number, members: readonly Member[]): string {
  const servers = members.map(
    ({ address, httpPort }, number) =>
      `  server m${number} ${address} port ${httpPort} ${number === index ? '' : 'backup'}`,
  );
  return `
listen temporal${index}
  bind 127.0.0.1:${port}
  timeout client 1h
  timeout server 1h
  option httpchk GET /api/v1/system-info
  default-server check inter 2s fall 2 rise 1
${servers.join('\n')}`;
}

export async function startBalancer(
  folder: string,
  apis: readonly Ports[],
  consoles: readonly Ports[],
  members: readonly Member[],
): Promise<Balancer> {
  const temporalPorts = [await freeTestPort(), await freeTestPort()];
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
${temporalPorts.map((port, index) => temporalSection(index, port, members)).join('')}
`;
  writeFileSync(file, config);
  const ask = (command: string): Promise<string> => text(connect(socket).end(`${command}\n`));
  const tell = async (command: string): Promise<void> => {
    await ask(command);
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
    temporalAddresses: temporalPorts.map((port) => `127.0.0.1:${port}`),
    reconnectTemporal: async () => {
      await waitFor('the first member', async () => /^temporal0,m0,.*,UP,/m.test(await ask('show stat')));
      await tell(members.map((_, number) => `shutdown sessions server temporal0/m${number}`).join('; '));
    },
    stop: () => haproxy.stop(),
  };
}
