import { createServer, type IncomingHttpHeaders, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';

/** Answers one request, or doesn't. */
export type Step = (response: ServerResponse, body: string) => void;

export interface ScriptedServer {
  readonly url: string;
  readonly requests: readonly { readonly headers: IncomingHttpHeaders; readonly body: string }[];
  /** What the next requests meet. */
  readonly steps: Step[];
  stop(): Promise<void>;
}

/** A server that fails as no real one does on request. It takes the next step for each request. */
export async function startScriptedServer(): Promise<ScriptedServer> {
  const requests: { readonly headers: IncomingHttpHeaders; readonly body: string }[] = [];
  const steps: Step[] = [];
  const server = createServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => {
      const body = Buffer.concat(chunks).toString();
      requests.push({ headers: request.headers, body });
      const step = steps.shift();
      if (step === undefined) response.destroy();
      else step(response, body);
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    requests,
    steps,
    stop: async () => {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

export const answer =
  (status: number, value: unknown, headers: Readonly<Record<string, string>> = {}): Step =>
  (response) => {
    response.writeHead(status, { 'content-type': 'application/json', ...headers }).end(JSON.stringify(value));
  };

export const problem = (status: number, code: string, headers: Readonly<Record<string, string>> = {}): Step =>
  answer(
    status,
    { type: `/docs/errors#${code.toLowerCase()}`, code, title: code, status },
    { 'content-type': 'application/problem+json', ...headers },
  );

export const cut: Step = (response) => {
  response.destroy();
};

/** Sends the beginning of an answer. */
export const cutInside: Step = (response) => {
  response.writeHead(201, { 'content-type': 'application/json', 'content-length': '100' });
  response.write('{"status":', () => response.destroy());
};
