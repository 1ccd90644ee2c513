import { createServer, type Http2Server, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { loadConfig } from '../../src/config/config';
import { readStatus } from '../../src/services/shared/status';
import { ensureSearchAttributes } from '../../src/temporal/search-attributes';
import { freeTestPort } from '../support/ports';

const OK = 0;
const INVALID_ARGUMENT = 3;
const PERMISSION_DENIED = 7;
const UNIMPLEMENTED = 12;
/** An uncompressed gRPC message without a body: one byte and a length of four. */
const EMPTY_MESSAGE = Buffer.alloc(5);

let server: Http2Server;
afterEach(async () => {
  await new Promise((resolve) => server.close(resolve));
});

/**
 * Stands in for a hosted Temporal service, which answers queries but refuses the calls of operators.
 * @param known the search attributes that its queries accept
 * @param refusal its answer to other queries
 */
async function startHostedService(known: readonly string[], refusal = INVALID_ARGUMENT): Promise<string> {
  server = createServer();
  server.on('stream', (stream: ServerHttp2Stream, headers) => {
    const path = headers[':path'] ?? '';
    const request: Buffer[] = [];
    stream.on('data', (chunk: Buffer) => request.push(chunk));
    stream.on('end', () => {
      const query = Buffer.concat(request).toString('latin1');
      const isKnown = known.some((name) => query.includes(name));
      if (
        /(GetSystemInfo|DescribeNamespace)$/.test(path) ||
        (path.endsWith('/CountWorkflowExecutions') && isKnown)
      ) {
        answer(stream, OK);
      } else answer(stream, path.endsWith('/CountWorkflowExecutions') ? refusal : UNIMPLEMENTED);
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function answer(stream: ServerHttp2Stream, status: number): void {
  stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true });
  stream.on('wantTrailers', () => {
    stream.sendTrailers({ 'grpc-status': String(status) });
  });
  if (status === OK) stream.write(EMPTY_MESSAGE);
  stream.end();
}

describe('the search attributes of a hosted Temporal service', () => {
  test('are taken as they are if they exist', async () => {
    const address = await startHostedService(['TekilAccountId', 'TekilSymbol', 'TekilAttention']);
    await expect(ensureSearchAttributes({ address, namespace: 'orders.a1b2c' })).resolves.toBeUndefined();
  });

  test('are asked for with the command that creates them if some are missing', async () => {
    const address = await startHostedService(['TekilAccountId']);
    await expect(ensureSearchAttributes({ address, namespace: 'orders.a1b2c' })).rejects.toThrow(
      'tcld namespace search-attributes add --namespace orders.a1b2c ' +
        '--search-attribute "TekilSymbol=Keyword" --search-attribute "TekilAttention=Keyword"',
    );
  });

  test('fail no status if queries are forbidden, because orders need none', async () => {
    const closed = `127.0.0.1:${await freeTestPort()}`;
    const config = loadConfig({
      TEMPORAL_ADDRESS: await startHostedService([], PERMISSION_DENIED),
      DATABASE_URL: `postgres://${closed}/tekil`,
      KAFKA_BROKERS: closed,
      QUOTE_GATE_URL: `http://${closed}`,
    });
    expect((await readStatus(config, 0)).filter(({ name }) => name === 'Temporal')).toMatchObject([
      { state: 'ok' },
      { state: 'pending', detail: expect.stringContaining('search attributes were not checked: ') as string },
    ]);
  });
});
