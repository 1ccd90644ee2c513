import { connect, createServer, type AddressInfo, type Socket } from 'node:net';

/** Forwards TCP connections to a server and can disturb them. */
export interface Relay {
  readonly port: number;
  /** Closes all connections, like a firewall that restarts. */
  cut(): void;
  /** Delivers nothing for a while, in both directions, and doesn't tell either end. Then closes the connections. */
  stall(ms: number): Promise<void>;
  close(): Promise<void>;
}

export async function startRelay(targetPort: number): Promise<Relay> {
  const sockets = new Set<Socket>();
  let isStalled = false;
  const keep = (socket: Socket): Socket => {
    sockets.add(socket);
    return socket.on('error', () => socket.destroy()).on('close', () => sockets.delete(socket));
  };
  const server = createServer({ noDelay: true }, (client) => {
    const target = keep(connect({ port: targetPort, host: '127.0.0.1', noDelay: true }));
    keep(client);
    client.on('close', () => target.destroy()).pipe(target);
    target.on('close', () => client.destroy()).pipe(client);
    if (isStalled) for (const socket of [client, target]) socket.pause();
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const cut = (): void => {
    for (const socket of sockets) socket.destroy();
  };
  return {
    port: (server.address() as AddressInfo).port,
    cut,
    stall: async (ms) => {
      isStalled = true;
      for (const socket of sockets) socket.pause();
      await new Promise((resolve) => setTimeout(resolve, ms));
      isStalled = false;
      cut();
    },
    close: async () => {
      cut();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}
