import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

/** They happen in turn. */
const FAULTS = ['request lost', 'answer lost', 'answer cut off', 'late', '503', 'dies'] as const;
type Fault = (typeof FAULTS)[number];
const REQUESTS_PER_FAULT = 3;

const DELAY_MS = 200;
const DEAD_MS = 100;
const PASSED_ON = ['content-type', 'retry-after', 'idempotency-replayed'] as const;

export interface FaultyServer {
  readonly url: string;
  stop(): Promise<void>;
}

/** Starts a server between clients and the API that cuts connections, delays, answers 503, and dies and comes back. */
export async function startFaultyServer(apiUrl: string): Promise<FaultyServer> {
  let requests = 0;
  let restarted: Promise<unknown> = Promise.resolve();
  const server = createServer((request, response) => {
    requests += 1;
    const fault = FAULTS[(requests / REQUESTS_PER_FAULT) % FAULTS.length];
    if (fault === 'dies') {
      restarted = die()
        .then(() => sleep(DEAD_MS))
        .then(() => listen(port));
    } else {
      passOn(apiUrl, request, response, fault).catch(() => response.destroy());
    }
  });
  const listen = (port: number): Promise<void> =>
    new Promise((resolve) => server.listen(port, '127.0.0.1', resolve));
  const die = (): Promise<unknown> => {
    const closed = new Promise((resolve) => server.close(resolve));
    server.closeAllConnections();
    return closed;
  };
  await listen(0);
  const { port } = server.address() as AddressInfo;
  return {
    url: `http://127.0.0.1:${port}`,
    stop: async () => {
      await restarted;
      await die();
    },
  };
}

/** Rejects if the client gets no answer. The API may have got the request nevertheless. */
async function passOn(
  apiUrl: string,
  request: IncomingMessage,
  response: ServerResponse,
  fault: Fault | undefined,
): Promise<void> {
  if (fault === 'request lost') throw new Error(fault);
  if (fault === 'late') await sleep(DELAY_MS);
  const { status, headers, text } = await forward(apiUrl, request);
  if (fault === 'answer lost') throw new Error(fault);
  if (fault === '503') {
    response.writeHead(503, { 'content-type': 'text/html' }).end('<html>Service unavailable</html>');
    return;
  }
  response.writeHead(status, { ...headers, 'content-length': Buffer.byteLength(text) });
  if (fault === 'answer cut off') response.write(text.slice(0, text.length / 2), () => response.destroy());
  else response.end(text);
}

async function forward(apiUrl: string, request: IncomingMessage) {
  const chunks: Buffer[] = [];
  for await (const chunk of request) chunks.push(chunk as Buffer);
  const { authorization = '', 'content-type': type = '' } = request.headers;
  const answer = await fetch(`${apiUrl}${request.url}`, {
    method: request.method ?? 'GET',
    headers: { authorization, 'content-type': type },
    ...(chunks.length === 0 ? {} : { body: Buffer.concat(chunks) }),
  });
  const headers = PASSED_ON.map((name) => [name, answer.headers.get(name)] as const);
  return {
    status: answer.status,
    headers: Object.fromEntries(headers.filter(([, value]) => value !== null)) as Record<string, string>,
    text: await answer.text(),
  };
}
