// An order API of your own: POST /orders/{id} with {"symbol": "EURUSD", "side": "buy", "quantity": "10"}.
// It has no login, so it listens only on this machine.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { Client, Connection } from '@temporalio/client';
import { startOrder } from 'tekil/temporal';

const WAIT_MS = 5_000;
const UNKNOWN = {
  status: 202,
  body: { detail: 'the outcome is not known yet; send the same request again' },
};

const client = new Client({
  connection: await Connection.connect({ address: process.env.TEMPORAL_ADDRESS }),
});

async function placeOrder(clientOrderId, { symbol, side, quantity }) {
  const order = { clientOrderId, symbol, side, quantity, type: 'market', timeInForce: 'day' };
  try {
    const submission = await startOrder(client, { accountId: 'demo', ...order });
    return await submission.result();
  } catch (error) {
    if (error.cause?.type === 'INVALID_REQUEST') return { status: 400, body: error.cause.details[0] };
    // Any other error says nothing about the order.
    console.error(error.cause?.message ?? error.message);
    return UNKNOWN;
  }
}

async function answer(request) {
  const id = /^\/orders\/([\w-]+)$/.exec(request.url)?.[1];
  if (request.method !== 'POST' || id === undefined)
    return { status: 404, body: { detail: 'use POST /orders/{id}' } };
  const terms = await json(request).catch(() => undefined);
  return Promise.race([placeOrder(id, terms ?? {}), setTimeout(WAIT_MS, UNKNOWN)]);
}

const server = createServer((request, response) => {
  void answer(request).then(({ status, body }) =>
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body)),
  );
});
server.listen(Number(process.env.PORT ?? 3000), '127.0.0.1', () => {
  console.log(`listening on http://127.0.0.1:${server.address().port}`);
});
