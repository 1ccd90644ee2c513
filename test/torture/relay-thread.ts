import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { parentPort, workerData } from 'node:worker_threads';

/** The thread of a relay. It answers with its port when it listens, and again after each command. */

export type RelayCommand = 'cut' | 'stall' | { readonly delayMs: number };

const parent = parentPort!;
const sockets = new Set<Socket>();
let isStalled = false;
let delayMs = 0;

function keep(socket: Socket): Socket {
  sockets.add(socket);
  return socket.on('error', () => socket.destroy()).on('close', () => sockets.delete(socket));
}

/** Passes on the server's answers and its end in their sequence, each after the delay. */
function forwardAnswers(target: Socket, client: Socket): void {
  const onTheWay: (() => void)[] = [];
  const arriveNext = (): void => onTheWay.shift()?.();
  const send = (arrive: () => void): void => {
    onTheWay.push(arrive);
    if (delayMs === 0) arriveNext();
    else setTimeout(arriveNext, delayMs);
  };
  target.on('data', (data) => {
    send(() => client.write(data));
  });
  target.on('close', () => {
    send(() => client.destroy());
  });
}

const server = createServer({ noDelay: true }, (client) => {
  const target = keep(connect({ port: workerData as number, host: '127.0.0.1', noDelay: true }));
  keep(client);
  client.on('close', () => target.destroy()).pipe(target);
  forwardAnswers(target, client);
  if (isStalled) for (const socket of [client, target]) socket.pause();
});

function answer(): void {
  parent.postMessage((server.address() as AddressInfo).port);
}

function disturb(fault: 'cut' | 'stall'): void {
  isStalled = fault === 'stall';
  for (const socket of sockets) {
    if (isStalled) socket.pause();
    else socket.destroy();
  }
}

parent.on('message', (command: RelayCommand) => {
  if (typeof command === 'string') disturb(command);
  else ({ delayMs } = command);
  answer();
});
server.listen(0, '127.0.0.1', answer);
