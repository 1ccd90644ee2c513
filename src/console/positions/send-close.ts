import { sleep } from '../../client/connection';
import { api, dataOf, messageOf, type Answer } from '../api/api';
import { UnsettledError, type Sender } from '../actions/sender';
import type { Schemas } from '../api/schemas';

type Close = Schemas['PositionClose'];
type CloseTerms = Omit<Schemas['PositionCloseRequest'], 'closeId'> & { readonly reason: string };

/** Longer than a close waits for the venue's cancels by default. */
const SALE_WAIT_MS = 45_000;
const POLL_MS = 500;

/** Closes a position, and waits for the order that does it. The close goes on without the browser. */
export async function sendClose(
  sender: Sender,
  path: { readonly accountId: string; readonly symbol: string },
  terms: CloseTerms,
): Promise<Answer<Close>> {
  const request = { params: { path }, body: { ...terms, closeId: sender.id } };
  const change = api.POST('/v1/operator/positions/{accountId}/{symbol}/close', request);
  const answer = await awaitSale(() => sender.send(change), sender.signal);
  const { data: close, refusal } = answer;
  const inTheWay = refusal?.inTheWay;
  if (inTheWay !== undefined)
    throw new Error(`open orders already reduce the position, so cancel them first: ${inTheWay.join(', ')}`);
  if (close?.status === 'INCOMPLETE') throw new Error(`the position is still open: ${close.reason}`);
  return answer;
}

/**
 * Repeats the request until the close has an order or has ended.
 * @throws {UnsettledError} if an accepted close is lost from sight
 */
async function awaitSale(send: () => Promise<Answer<Close>>, signal: AbortSignal): Promise<Answer<Close>> {
  const endsAtMs = performance.now() + SALE_WAIT_MS;
  let answer = await send();
  while (answer.data?.status === 'OPEN' && answer.data.orders.length === 0) {
    await sleep(POLL_MS, signal);
    if (signal.aborted) throw new UnsettledError('the close is accepted, and goes on');
    if (performance.now() > endsAtMs)
      throw new UnsettledError('the close is accepted, but has not sent its order yet');
    answer = { data: await dataOf(send()).catch(asUnknown) };
  }
  return answer;
}

/** An accepted close goes on, even if a later request for its progress is refused. */
function asUnknown(cause: unknown): never {
  throw new UnsettledError(`the close is accepted, but its outcome is unknown: ${messageOf(cause)}`, {
    cause,
  });
}
