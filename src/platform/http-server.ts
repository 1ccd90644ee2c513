import * as http from 'node:http';
import * as https from 'node:https';
import type { AddressInfo } from 'node:net';

/** A client that takes longer to send its request, or only its headers, is disconnected. So is one that sends nothing. */
const RECEIVE_TIMEOUTS = {
  requestTimeout: 10_000,
  headersTimeout: 5_000,
  connectionsCheckingInterval: 1_000,
};
/** Connections that the kernel holds until they are accepted. A client beyond that only tries again after 1, 3 and 7 s. */
const BACKLOG = 4_096;
const CLOSE_TIMEOUT_MS = 8_000;
const IDLE_CHECK_INTERVAL_MS = 50;

/** A running server. */
export interface Listening {
  readonly port: number;
  /** Refuses new connections and waits for the responses in progress. Closes all connections after a time limit. */
  readonly close: () => Promise<void>;
}

/** A certificate and its private key, as PEM text. */
export interface Certificate {
  readonly cert: string;
  readonly key: string;
}

export function certificateOf(cert: string | undefined, key: string | undefined): Certificate | undefined {
  return cert === undefined || key === undefined ? undefined : { cert, key };
}

/** Creates a server for HTTPS if it has a certificate, otherwise for HTTP. */
export function createServer(
  options: http.ServerOptions,
  certificate: Certificate | undefined,
  listener: http.RequestListener,
): http.Server | https.Server {
  const settings = { ...RECEIVE_TIMEOUTS, ...options };
  if (certificate === undefined) return http.createServer(settings, listener);
  return https.createServer({ ...settings, ...certificate }, listener);
}

/** Starts listening. Port 0 picks a free port. @throws if the address can't be bound */
export async function serve(
  server: http.Server | https.Server,
  address: { readonly host: string; readonly port: number },
  closeTimeoutMs = CLOSE_TIMEOUT_MS,
): Promise<Listening> {
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(address.port, address.host, BACKLOG, () => {
      server.off('error', reject);
      resolve();
    });
  });
  return { port: (server.address() as AddressInfo).port, close: () => close(server, closeTimeoutMs) };
}

/**
 * `server.close()` ends only the connections that are idle at that moment. A kept-alive connection that becomes idle
 * later would keep the server open, so idle connections are closed repeatedly.
 */
async function close(server: http.Server | https.Server, closeTimeoutMs: number): Promise<void> {
  const idleCheck = setInterval(() => {
    server.closeIdleConnections();
  }, IDLE_CHECK_INTERVAL_MS);
  const timeout = setTimeout(() => {
    server.closeAllConnections();
  }, closeTimeoutMs);
  try {
    await new Promise<void>((resolve, reject) => {
      server.close((error) => {
        if (error === undefined) resolve();
        else reject(error);
      });
    });
  } finally {
    clearInterval(idleCheck);
    clearTimeout(timeout);
  }
}
