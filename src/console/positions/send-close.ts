import { useLocation } from 'wouter';
import { orderPath } from '../frame/address';
import { api, dataOf, messageOf, type Answer } from '../api/api';
import { useOwnId } from '../actions/own-id';
import type { Schemas } from '../api/schemas';

type Close = Schemas['PositionClose'];
type CloseTerms = Omit<Schemas['PositionCloseRequest'], 'closeId'> & { readonly reason: string };

/** Longer than a close waits for the venue's cancels by default. */
const SALE_WAIT_MS = 45_000;
const POLL_MS = 500;

/** Returns a function that closes a position, and then shows the order. The close goes on without the browser. */
export function useSendClose(path: {
  readonly accountId: string;
  readonly symbol: string;
}): (terms: CloseTerms) => Promise<Answer<Close>> {
  const [, navigate] = useLocation();
  const withOwnId = useOwnId();
  return async (terms) => {
    const page = window.location.pathname;
    const send = (body: CloseTerms & { readonly closeId: string }) =>
      awaitSale(() =>
        api.POST('/v1/operator/positions/{accountId}/{symbol}/close', { params: { path }, body }),
      );
    const answer = await withOwnId(async (closeId) => {
      const first = await send({ ...terms, closeId });
      if (first.refusal?.fields?.join() !== 'cancelOrders') return first;
      // That box comes and goes with the open orders, which the close itself changes. This only reads the stored close.
      return send({ ...terms, closeId, cancelOrders: terms.cancelOrders !== true });
    });
    const { data: close, refusal } = answer;
    const inTheWay = refusal?.inTheWay;
    if (inTheWay !== undefined)
      throw new Error(
        `open orders already reduce the position, so cancel them first: ${inTheWay.join(', ')}`,
      );
    if (close?.status === 'INCOMPLETE') throw new Error(`the position is still open: ${close.reason}`);
    const closingOrder = close?.orders[0];
    if (closingOrder !== undefined && window.location.pathname === page) navigate(orderPath(closingOrder));
    return answer;
  };
}

/** Repeats the request until the close has an order or has ended. @throws {Error} if an accepted close is lost from sight */
async function awaitSale(send: () => Promise<Answer<Close>>): Promise<Answer<Close>> {
  const endsAtMs = performance.now() + SALE_WAIT_MS;
  let answer = await send();
  while (answer.data?.status === 'OPEN' && answer.data.orders.length === 0) {
    if (performance.now() > endsAtMs)
      throw new Error('the close is accepted, but has not sent its order yet');
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    answer = { data: await dataOf(send()).catch(asUnknown) };
  }
  return answer;
}

/** An accepted close goes on, even if a later request for its progress is refused. */
function asUnknown(cause: unknown): never {
  throw new Error(`the close is accepted, but its outcome is unknown: ${messageOf(cause)}`, { cause });
}
