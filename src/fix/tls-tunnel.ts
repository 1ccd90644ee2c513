import { once } from 'node:events';
import { createServer, isIP, type AddressInfo, type Socket } from 'node:net';
import { addAbortSignal } from 'node:stream';
import { connect, type ConnectionOptions, type TLSSocket } from 'node:tls';
import type { Logger } from '../platform/logger';

export interface Tunnel {
  /** The local address that leads to the server. */
  readonly address: { readonly host: string; readonly port: number };
  readonly close: () => Promise<void>;
}

/**
 * Opens a local port whose connections go to the venue with TLS. So the certificates are configured as for every other
 * connection of Tekil, and no key file has to be converted for Java.
 */
export function openTlsTunnel(
  venue: ConnectionOptions & { readonly host: string; readonly port: number },
  logger: Logger,
): Promise<Tunnel> {
  return openTunnel(
    () => connectWithTls(venue),
    (error) => {
      logger.warn({ err: error }, 'the TLS connection to the venue failed');
    },
  );
}

export function connectWithTls(server: ConnectionOptions & { readonly host: string }): TLSSocket {
  // TLS names hosts, never addresses.
  const servername = isIP(server.host) === 0 ? { servername: server.host } : {};
  return connect({ ...server, ...servername });
}

/**
 * Opens a local port, and joins each of its connections with a remote one.
 * @param connectRemote its signal aborts when the local connection has ended
 */
export async function openTunnel(
  connectRemote: (local: Socket, signal: AbortSignal) => Socket | Promise<Socket>,
  onFailure: (error: unknown) => void,
): Promise<Tunnel> {
  const join = async (local: Socket, signal: AbortSignal): Promise<void> => {
    const remote = addAbortSignal(signal, await connectRemote(local, signal));
    local.setNoDelay(true).pipe(remote.setNoDelay(true)).pipe(local);
    await once(remote, 'close');
  };
  const server = createServer((local) => {
    const ended = new AbortController();
    // `close` follows.
    local.on('error', () => undefined);
    local.on('close', () => {
      ended.abort();
    });
    void join(local, ended.signal)
      .catch((error: unknown) => {
        if (!ended.signal.aborted) onFailure(error);
      })
      .finally(() => local.destroy());
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject).listen(0, '127.0.0.1', resolve);
  });
  const { port } = server.address() as AddressInfo;
  return {
    address: { host: '127.0.0.1', port },
    close: () =>
      new Promise((resolve) => {
        server.close(() => {
          resolve();
        });
      }),
  };
}
