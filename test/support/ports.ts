import { isFree, type Transport } from '../../src/dev/ports';

/** Below the ports of `npm start`, and below those that operating systems use for outgoing connections. */
const FIRST_PORT = 10_000;
const PORTS_PER_WORKER = 500;
const MAX_WORKERS = 20;
/** The only port in this range that `fetch` and browsers refuse to connect to. */
const BLOCKED_PORT = 10_080;

const workerId = process.env['TEKIL_TEST_SLOT'] ?? process.env['JEST_WORKER_ID'];
const worker = Number(workerId ?? 0) % MAX_WORKERS;
/** Programs outside Jest, such as parallel torture runs, spread over all ranges. */
const ports = workerId === undefined ? PORTS_PER_WORKER * MAX_WORKERS : PORTS_PER_WORKER;
/** Starts anywhere, because several test runs can use the same machine. */
let next = Math.floor(Math.random() * ports);

/**
 * Returns a free port for a server that another process starts, or that is restarted. Each Jest worker has its own range
 * and uses it in turn, so no two tests get the same port before they bind it.
 */
export async function freeTestPort(transport: Transport = 'tcp'): Promise<number> {
  for (let attempt = 0; attempt < PORTS_PER_WORKER; attempt += 1) {
    const port = FIRST_PORT + worker * PORTS_PER_WORKER + next;
    next = (next + 1) % ports;
    if (port !== BLOCKED_PORT && (await isFree(port, transport))) return port;
  }
  throw new Error(`Jest worker ${worker} found no free ${transport} port`);
}
