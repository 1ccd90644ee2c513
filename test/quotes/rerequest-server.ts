import { createSocket } from 'node:dgram';
import { once } from 'node:events';

/** Returns the datagrams with which the server answers a request. */
export type Answer = (request: {
  readonly session: string;
  readonly from: bigint;
  readonly count: number;
}) => readonly Buffer[];

export interface RerequestServer {
  readonly port: number;
  /** Number of requests so far. */
  readonly requests: () => number;
  /** Source port of the last request. */
  readonly askedFrom: () => number;
  readonly close: () => Promise<void>;
}

/** A re-request server on a real socket. The test decides how it answers. */
export async function startRerequestServer(answer: Answer): Promise<RerequestServer> {
  const socket = createSocket('udp4');
  let [requests, askedFrom] = [0, 0];
  socket.on('message', (request, from) => {
    requests += 1;
    askedFrom = from.port;
    const answers = answer({
      session: request.toString('latin1', 0, 10).trimEnd(),
      from: request.readBigUInt64BE(10),
      count: request.readUInt16BE(18),
    });
    for (const datagram of answers) socket.send(datagram, from.port, from.address, () => undefined);
  });
  socket.bind(0, '127.0.0.1');
  await once(socket, 'listening');
  return {
    port: socket.address().port,
    requests: () => requests,
    askedFrom: () => askedFrom,
    close: () =>
      new Promise((resolve) => {
        socket.close(resolve);
      }),
  };
}
