import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { parentPort, workerData } from 'node:worker_threads';

/** The thread of a relay. It answers with its port when it listens, and again after each command. */

export type RelayCommand = 'cut' | 'stall';

const parent = parentPort!;
const sockets = new Set<Socket>();
let isStalled = false;

function keep(socket: Socket): Socket {
  sockets.add(socket);
  return socket.on('error', () => socket.destroy()).on('close', () => sockets.delete(socket));
}

const server = createServer({ noDelay: true }, (client) => {
  const target = keep(connect({ port: workerData as number, host: '127.0.0.1', noDelay: true }));
  keep(client);
  client.on('close', () => target.destroy()).pipe(target);
  target.on('close', () => client.destroy()).pipe(client);
  if (isStalled) for (const socket of [client, target]) socket.pause();
});

function answer(): void {
  parent.postMessage((server.address() as AddressInfo).port);
}

parent.on('message', (command: RelayCommand) => {
  isStalled = command === 'stall';
  for (const socket of sockets) {
    if (isStalled) socket.pause();
    else socket.destroy();
  }
  answer();
});
server.listen(0, '127.0.0.1', answer);
