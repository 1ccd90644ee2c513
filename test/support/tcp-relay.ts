import { connect, createServer, type AddressInfo, type Socket } from 'node:net';

type Mode = 'on' | 'off' | 'silent';

/** A TCP connection that can break or stand still. */
export interface TcpRelay {
  readonly port: number;
  /** The number of connections so far. */
  readonly connections: () => number;
  /** Breaks all connections. New ones work. */
  readonly cut: () => void;
  /** Lets nothing through on the present connections, and keeps them. */
  readonly freeze: () => void;
  /** Breaks all connections, and decides about new ones: they work, are closed at once, or get no answer. */
  readonly turn: (mode: Mode) => void;
  readonly stop: () => Promise<void>;
}

/** @param firstDelayMs how long each new connection stands still */
export async function startTcpRelay(targetPort: number, firstDelayMs = 0): Promise<TcpRelay> {
  const sockets = new Set<Socket>();
  let mode: Mode = 'on';
  let connections = 0;
  const server = createServer({ noDelay: true }, (near) => {
    connections += 1;
    const far = connect({ port: targetPort, host: '127.0.0.1', noDelay: true });
    for (const [socket, other] of [
      [near, far],
      [far, near],
    ] as const) {
      sockets.add(socket);
      socket.on('error', () => undefined);
      socket.on('close', () => {
        sockets.delete(socket);
        other.destroy();
      });
    }
    const pass = (): void => void near.setNoDelay(true).pipe(far.setNoDelay(true)).pipe(near);
    if (mode === 'on' && firstDelayMs === 0) pass();
    else if (mode === 'on') setTimeout(pass, firstDelayMs);
    if (mode === 'off') near.destroy();
  });
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
  const cut = (): void => {
    for (const socket of sockets) socket.destroy();
  };
  return {
    port: (server.address() as AddressInfo).port,
    connections: () => connections,
    cut,
    freeze: () => {
      for (const socket of sockets) socket.unpipe().pause();
    },
    turn: (next) => {
      mode = next;
      cut();
    },
    stop: async () => {
      cut();
      await new Promise((resolve) => {
        server.close(resolve);
      });
    },
  };
}
