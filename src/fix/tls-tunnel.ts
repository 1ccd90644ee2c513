import { createServer, isIP, type AddressInfo } from 'node:net';
import { connect, type ConnectionOptions } from 'node:tls';
import type { Logger } from '../platform/logger';

export interface TlsTunnel {
  /** The local address that leads to the venue. */
  readonly address: { readonly host: string; readonly port: number };
  readonly close: () => Promise<void>;
}

/**
 * Opens a local port whose connections go to the venue with TLS. So the certificates are configured as for every other
 * connection of Tekil, and no key file has to be converted for Java.
 */
export async function openTlsTunnel(
  venue: ConnectionOptions & { readonly host: string; readonly port: number },
  logger: Logger,
): Promise<TlsTunnel> {
  // TLS names hosts, never addresses.
  const servername = isIP(venue.host) === 0 ? { servername: venue.host } : {};
  const server = createServer((local) => {
    const remote = connect({ ...venue, ...servername }).setNoDelay(true);
    remote.on('error', (error) => {
      logger.warn({ err: error }, 'the TLS connection to the venue failed');
      local.destroy();
    });
    local.on('error', () => remote.destroy());
    local.on('close', () => remote.destroy());
    remote.on('close', () => local.destroy());
    local.setNoDelay(true).pipe(remote).pipe(local);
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
