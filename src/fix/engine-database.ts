import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { Client } from 'pg';
import type { Logger } from '../platform/logger';
import { connectWithTls, openTunnel } from './tls-tunnel';

export interface EngineDatabase {
  /** A URL that the JDBC driver understands. */
  readonly url: string;
  readonly close: () => Promise<void>;
}

/** The message with which a client asks PostgreSQL for TLS. */
const SSL_REQUEST = Buffer.from('0000000804d2162f', 'hex');
/** As long as the engine's first login, which also loads its driver. */
const STARTUP_TIMEOUT_MS = 30_000;
/** The parameters of a URL that only the tunnel may act on. */
const OF_TUNNEL = /^(?:ssl.*|channelBinding|host|port|user|password)$/;

/**
 * Lets the engine reach the database of a URL. Its JDBC driver reads the parameters for TLS differently than `pg`, and trusts other
 * authorities. So with TLS, the engine gets a local port whose connections are secured as those of `pg` are.
 */
export async function openEngineDatabase(databaseUrl: string, logger: Logger): Promise<EngineDatabase> {
  const { ssl, database = '', user = '', password } = new Client({ connectionString: databaseUrl });
  if (!ssl) return { url: databaseUrl, close: () => Promise.resolve() };
  // A client certificate can be the whole login, so other programs of the machine must not be able to use the port.
  const secretName = randomUUID();
  const { address, close } = await openTunnel(
    async (local, signal) => {
      const startup = await readStartup(local, secretName, database);
      const remote = await connectToPostgres(databaseUrl, signal);
      remote.write(startup);
      return remote;
    },
    (error) => {
      logger.warn({ err: error }, "the FIX engine's TLS connection to the database failed");
    },
  );
  const parameters = [...new URL(databaseUrl).searchParams].filter(([name]) => !OF_TUNNEL.test(name));
  const search = new URLSearchParams([...parameters, ['sslmode', 'disable']]).toString();
  const login = `${encodeURIComponent(user)}:${encodeURIComponent(password ?? '')}`;
  return { url: `postgres://${login}@${address.host}:${address.port}/${secretName}?${search}`, close };
}

/** Reads a client's first message, and replaces the secret name of the database. @throws {Error} if it has another name */
async function readStartup(local: Socket, secretName: string, database: string): Promise<Buffer> {
  const [message] = (await once(local, 'data', { signal: AbortSignal.timeout(STARTUP_TIMEOUT_MS) })) as [
    Buffer,
  ];
  const at = message.indexOf(secretName);
  if (at < 0) throw new Error('another program than the FIX engine has connected to its port');
  const startup = Buffer.concat([
    message.subarray(0, at),
    Buffer.from(database),
    message.subarray(at + secretName.length),
  ]);
  startup.writeInt32BE(startup.length);
  return startup;
}

/** Reads the URL's files each time, as `pg` does, so that certificates can be renewed. */
async function connectToPostgres(databaseUrl: string, signal: AbortSignal): Promise<Socket> {
  const { host, port, ssl } = new Client({ connectionString: databaseUrl });
  const options: ConnectionOptions = typeof ssl === 'object' ? ssl : {};
  const socket = connect({ host, port, signal, noDelay: true, keepAlive: true });
  socket.write(SSL_REQUEST);
  const [answer] = (await once(socket, 'data', { signal })) as [Buffer];
  if (answer.toString() !== 'S') throw new Error('the database does not offer TLS');
  // `pg` hides the key from a spread.
  return connectWithTls({ ...options, key: options.key, socket, host });
}
