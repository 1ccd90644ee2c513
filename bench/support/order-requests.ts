import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import type { Rig } from './rig';

const MAX_ATTEMPTS = 600;
const MAX_EXPIRIES = 3;
const RETRY_PAUSE_MS = 250;
const UNDECIDED = new Set([202, 503]);

export interface OrderBody {
  readonly clientOrderId: string;
  readonly symbol: string;
  readonly quantity: string;
}

export const anOrderBody = (change: Partial<OrderBody> = {}): OrderBody => ({
  clientOrderId: randomUUID(),
  symbol: 'EURUSD',
  quantity: '10',
  ...{ side: 'buy', type: 'market', timeInForce: 'day' },
  ...change,
});

export async function submitOrder(rig: Rig, body: OrderBody): Promise<void> {
  await postOrder(`${rig.apiUrl}/v1/orders`, rig.apiKey, body);
}

/** Submits an order under new ids until one doesn't expire in Tekil's queue, as that of a slow machine can. Returns that id. */
export async function submitUntilInTime(rig: Rig, terms: object, tries = MAX_EXPIRIES): Promise<string> {
  const body = anOrderBody(terms);
  try {
    await submitOrder(rig, body);
    return body.clientOrderId;
  } catch (error) {
    if (tries === 1 || !String(error).includes('"code":"EXPIRED"')) throw error;
    console.error(`${rig.id}: an order has expired before it was accepted`);
    return submitUntilInTime(rig, terms, tries - 1);
  }
}

/** Sends an order or a group until it is accepted, as a client does. */
export async function postOrder(url: string, apiKey: string, body: object): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    const { status, text } = await answerTo(url, apiKey, body);
    if (status === 200 || status === 201) return;
    if (attempt === MAX_ATTEMPTS || !UNDECIDED.has(status))
      throw new Error(`${url} answered ${status}: ${text}`);
    await pause(RETRY_PAUSE_MS);
  }
}

/** Sends an order and returns the status code of the answer. */
export async function statusOfOrder(url: string, apiKey: string, body: object): Promise<number> {
  return (await answerTo(url, apiKey, body)).status;
}

async function answerTo(
  url: string,
  apiKey: string,
  body: object,
): Promise<{ status: number; text: string }> {
  const response = await fetch(url, {
    method: 'POST',
    headers: { authorization: `Bearer ${apiKey}`, 'content-type': 'application/json' },
    body: JSON.stringify(body),
  });
  return { status: response.status, text: await response.text() };
}
