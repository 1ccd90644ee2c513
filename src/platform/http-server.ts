import { once } from 'node:events';
import * as http from 'node:http';
import * as https from 'node:https';
import * as net from 'node:net';
import { promisify } from 'node:util';

/** A client that takes longer to send its request, or only its headers, is disconnected. So is one that sends nothing. */
const RECEIVE_TIMEOUTS = {
  requestTimeout: 10_000,
  headersTimeout: 5_000,
  connectionsCheckingInterval: 1_000,
};
/** Connections that the kernel holds until they are accepted. A client beyond that only tries again after 1, 3 and 7 s. */
const BACKLOG = 4_096;
/**
 * Node.js accepts one connection of each listening socket in a turn of its event loop, and a busy process has only 30 turns a second.
 * Linux spreads a port's new connections over several sockets.
 */
const SOCKETS_FOR_BURSTS = process.platform === 'linux' ? 32 : 1;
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

interface Address {
  readonly host: string;
  readonly port: number;
}

/** Starts listening. Port 0 picks a free port. @throws if the address can't be bound */
export async function serve(
  server: http.Server | https.Server,
  { host, port: wanted }: Address,
  closeTimeoutMs = CLOSE_TIMEOUT_MS,
): Promise<Listening> {
  const port = await listen(server, { host, port: wanted });
  return { port, close: () => close(server, [server], closeTimeoutMs) };
}

/** Like `serve`, for a server to which a thousand clients may connect while it is busy. */
export async function serveBursts(
  server: http.Server | https.Server,
  { host, port: wanted }: Address,
): Promise<Listening> {
  // Sockets that share their port would also share it with another process.
  const alone = net.createServer((socket) => socket.destroy());
  const port = await listen(alone, { host, port: wanted });
  await stopListening(alone);
  // The options that `server` gives to its own connections.
  const options = { allowHalfOpen: !(server instanceof https.Server), noDelay: true };
  const further = Array.from({ length: SOCKETS_FOR_BURSTS - 1 }, () =>
    net.createServer(options, (socket) => server.emit('connection', socket)),
  );
  const listeners = [server, ...further];
  for (const listener of listeners) await listen(listener, { host, port, reusePort: further.length > 0 });
  return { port, close: () => close(server, listeners, CLOSE_TIMEOUT_MS) };
}

/** Returns the port. */
async function listen(listener: net.Server, options: net.ListenOptions): Promise<number> {
  await once(listener.listen({ ...options, backlog: BACKLOG }), 'listening');
  return (listener.address() as net.AddressInfo).port;
}

/** Waits until the connections that it has accepted are closed. */
function stopListening(listener: net.Server): Promise<void> {
  return promisify(listener.close.bind(listener))();
}

/**
 * `server.close()` ends only the connections that are idle at that moment. A kept-alive connection that becomes idle
 * later would keep the server open, so idle connections are closed repeatedly.
 */
async function close(
  server: http.Server | https.Server,
  listeners: readonly net.Server[],
  closeTimeoutMs: number,
): Promise<void> {
  const idleCheck = setInterval(() => {
    server.closeIdleConnections();
  }, IDLE_CHECK_INTERVAL_MS);
  const timeout = setTimeout(() => {
    server.closeAllConnections();
  }, closeTimeoutMs);
  try {
    await Promise.all(listeners.map(stopListening));
  } finally {
    clearInterval(idleCheck);
    clearTimeout(timeout);
  }
}
