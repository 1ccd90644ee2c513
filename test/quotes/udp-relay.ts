import { createSocket } from 'node:dgram';

const HOST = '127.0.0.1';

/** Sends each datagram to several receivers, like a multicast network. */
export interface UdpRelay {
  readonly port: number;
  /** Stops or resumes sending to one receiver. */
  cut(receiver: number, isCut: boolean): void;
  close(): Promise<void>;
}

export async function startUdpRelay(ports: readonly number[]): Promise<UdpRelay> {
  const socket = createSocket('udp4');
  const cut = new Set<number>();
  socket.on('message', (datagram) => {
    for (const [receiver, port] of ports.entries()) {
      // Errors are ignored, because a receiver may be down.
      if (!cut.has(receiver)) socket.send(datagram, port, HOST, () => undefined);
    }
  });
  await new Promise<void>((resolve) => {
    socket.bind(0, HOST, resolve);
  });
  return {
    port: socket.address().port,
    cut: (receiver, isCut) => {
      if (isCut) cut.add(receiver);
      else cut.delete(receiver);
    },
    close: () =>
      new Promise((resolve) => {
        socket.close(resolve);
      }),
  };
}
