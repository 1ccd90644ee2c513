import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { WebSocketServer, type WebSocket } from 'ws';
import { depthFrame, type SlowSnapshot } from './binance';

const TICK_INTERVAL_MS = 20;

/** The response to a snapshot request. `never`: none. */
export type SnapshotAnswer =
  | { readonly status?: number; readonly headers?: Readonly<Record<string, string>>; readonly body: string }
  | 'never';

/** Binance's WebSocket and REST servers on one local port. */
export class BinanceServer {
  readonly #http = createServer((request, response) => {
    this.#answer(request, response);
  });
  readonly #sockets = new WebSocketServer({
    server: this.#http,
    autoPong: false,
    verifyClient: (_, accept) => {
      this.#onceReleased(() => {
        accept(true);
      });
    },
  });
  readonly #lastIds = new Map<string, number>();
  readonly #ticks: NodeJS.Timeout;
  /** Times are on the monotonic clock. */
  readonly snapshotRequests: { readonly path: string; readonly symbol: string; readonly atMs: number }[] = [];
  /** The path of each connection so far. */
  readonly connections: string[] = [];
  /** Symbols for which an event is sent every `TICK_INTERVAL_MS`. */
  ticking: readonly string[] = [];
  /** Connections and snapshot requests that wait for `release`; null if they are answered at once. */
  #held: (() => void)[] | null = null;
  /** If true, nothing is sent, not even pongs. */
  isMute = false;
  /** The next responses to snapshot requests. After them, `answerWith` is used. */
  readonly answers: SnapshotAnswer[] = [];
  answerWith = (symbol: string): string => this.snapshotOf(symbol);

  constructor() {
    this.#sockets.on('connection', (socket, request) => {
      this.connections.push(request.url ?? '');
      socket.on('ping', (data) => {
        if (!this.isMute) socket.pong(data);
      });
      socket.on('error', () => undefined);
    });
    this.#ticks = setInterval(() => {
      if (!this.isMute) for (const symbol of this.ticking) this.tick(symbol);
    }, TICK_INTERVAL_MS);
  }

  /** Leaves new connections and snapshot requests unanswered until `release` is called. */
  hold(): void {
    this.#held ??= [];
  }

  release(): void {
    const held = this.#held ?? [];
    this.#held = null;
    for (const answer of held) answer();
  }

  #onceReleased(answer: () => void): void {
    if (this.#held === null) answer();
    else this.#held.push(answer);
  }

  async listen(port = 0): Promise<number> {
    await new Promise<void>((resolve) => this.#http.listen(port, '127.0.0.1', resolve));
    return (this.#http.address() as AddressInfo).port;
  }

  async close(): Promise<void> {
    clearInterval(this.#ticks);
    this.hangUp();
    this.#http.closeAllConnections();
    await new Promise((resolve) => this.#http.close(resolve));
  }

  /** Sends the next event of a symbol. `skip` updates before it are lost. */
  tick(symbol: string, skip = 0): void {
    const u = this.lastId(symbol) + skip + 1;
    this.#lastIds.set(symbol, u);
    this.send(depthFrame({ s: symbol, E: Date.now(), U: u, u, b: [['10', String(u)]] }));
  }

  /** Sends a frame on all connections. */
  send(frame: string | Buffer): void {
    for (const socket of this.#open) socket.send(frame);
  }

  /** Closes all connections without a closing handshake. */
  hangUp(): void {
    for (const socket of this.#open) socket.terminate();
  }

  get openConnections(): number {
    return this.#open.length;
  }

  lastId(symbol: string): number {
    return this.#lastIds.get(symbol) ?? 100;
  }

  /** A snapshot of the symbol's book as it was `behind` updates ago. */
  snapshotOf(symbol: string, behind = 0): string {
    const snapshot: SlowSnapshot = {
      lastUpdateId: this.lastId(symbol) - behind,
      bids: [['10', '1']],
      asks: [['11', '1']],
    };
    return JSON.stringify(snapshot);
  }

  get #open(): WebSocket[] {
    return [...this.#sockets.clients].filter(({ readyState, OPEN }) => readyState === OPEN);
  }

  #answer(request: IncomingMessage, response: ServerResponse): void {
    const { pathname: path, searchParams } = new URL(request.url ?? '/', 'http://127.0.0.1');
    const symbol = searchParams.get('symbol') ?? '';
    this.snapshotRequests.push({ path, symbol, atMs: performance.now() });
    const planned = this.answers.shift();
    if (planned === 'never') return;
    this.#onceReleased(() => {
      const answer = planned ?? { body: this.answerWith(symbol) };
      response.writeHead(answer.status ?? 200, answer.headers);
      response.end(answer.body);
    });
  }
}
