import type { ReactElement } from 'react';
import { MAIN_VENUE } from '../domain/venue';
import { Action, amountIn } from './action';
import { api, ApiError, dataOf, useLive, type Answer } from './api';
import { useVenues, type Position } from './books';
import { Amount } from './fields';
import { difference, isNegative, isZero, quantityText } from './figures';
import { Known, useAwaited } from './known';
import type { Order } from './schemas';
import { previewOf, useMarket, useSendOrder } from './trade';
import { obstacleTo, type Terms } from './trades';
import { isLive, priceTerms } from './words';

const MAX_OPEN_ORDERS = 200;
const CANCEL_WAIT_MS = 30_000;
const POLL_MS = 500;

interface Held {
  readonly position: Position;
  /** Set if the position is only the part at this venue. */
  readonly venue?: string;
}

/** Closes a position at the market, or a part of it. */
export function ClosePosition(held: Held): ReactElement | null {
  if (isZero(held.position.quantity)) return null;
  return (
    <div className="actions">
      <Known isQuiet>
        <Close {...held} name="Reduce" isWhole={false} />
        <Close
          {...held}
          name={held.venue === undefined ? 'Close position' : `Close at ${held.venue}`}
          isWhole
        />
      </Known>
    </div>
  );
}

function Close({
  name,
  isWhole,
  ...held
}: Held & { readonly name: string; readonly isWhole: boolean }): ReactElement {
  const {
    position: { accountId, symbol, quantity },
    ...atVenue
  } = held;
  const query = { accountId, symbol, status: 'open', limit: MAX_OPEN_ORDERS } as const;
  const open =
    useAwaited(
      useLive(['orders', 'open', query], () => api.GET('/v1/operator/orders', { params: { query } })),
    )?.orders ?? [];
  const market = { ...useMarket(symbol)(query), openOrders: open.length };
  const venueObstacle = useVenueObstacle(held.venue);
  const send = useSendOrder();
  const side = isNegative(quantity) ? 'buy' : 'sell';
  const whole = quantity.replace('-', '');
  const closing = open.filter(
    (order) => order.side === side && (held.venue ?? MAIN_VENUE) === (order.venue ?? MAIN_VENUE),
  );
  const termsIn = (form: FormData): Terms => ({
    accountId,
    symbol,
    side,
    timeInForce: 'day',
    ...atVenue,
    quantity: isWhole ? whole : amountIn(form, 'quantity'),
  });
  const close = async (reason: string, form: FormData): Promise<Answer<Order>> => {
    const terms = termsIn(form);
    if (terms.quantity === '0' || [terms.quantity, difference(whole, terms.quantity)].some(isNegative))
      throw new Error(`the quantity must be above 0 and at most ${quantityText(whole)}`);
    const cancelled = closing.filter(({ clientOrderId }) => form.getAll('cancel').includes(clientOrderId));
    if (cancelled.length === 0) return send(terms, reason);
    // A stop must not be cancelled for an order that is going to be refused.
    const obstacle = obstacleTo(terms, market) ?? venueObstacle;
    if (obstacle !== undefined) throw new Error(`nothing was cancelled. ${obstacle}`);
    for (const order of cancelled) await cancelAndWait(order, reason);
    await requireUnchanged(held);
    const answer = await send(terms, reason);
    if (answer.refusal === undefined) return answer;
    throw new Error(
      `the orders are cancelled, but the position is still open: ${new ApiError(answer.refusal).message}`,
    );
  };
  return (
    <Action name={name} isDangerous={isWhole} {...previewOf(termsIn, () => market)} run={close}>
      {isWhole ? null : <Amount label="Quantity" name="quantity" hint={`up to ${whole}`} required />}
      {closing.map((order) => (
        <label key={order.clientOrderId} className="check">
          <input type="checkbox" name="cancel" value={order.clientOrderId} />
          First cancel {order.clientOrderId}, which also reduces the position: {side}{' '}
          {quantityText(difference(order.quantity, order.cumulativeQuantity))}{' '}
          {priceTerms(order, market.instrument)}
        </label>
      ))}
    </Action>
  );
}

function useVenueObstacle(name: string = MAIN_VENUE): string | undefined {
  const venue = useAwaited(useVenues())?.venues.find((each) => each.name === name);
  return venue?.state === 'HALTED' || venue?.health === 'down'
    ? `The venue ${name} takes no orders now.`
    : undefined;
}

/** @throws {Error} if the order may still be filled */
async function cancelAndWait({ accountId, clientOrderId }: Order, reason: string): Promise<void> {
  const params = { path: { accountId, clientOrderId } };
  const { refusal } = await api.POST('/v1/operator/orders/{accountId}/{clientOrderId}/cancel', {
    params,
    body: { reason },
  });
  if (refusal !== undefined && refusal.code !== 'ORDER_NOT_CANCELLABLE') throw new ApiError(refusal);
  const endsAtMs = performance.now() + CANCEL_WAIT_MS;
  while (performance.now() < endsAtMs) {
    const { order } = await dataOf(api.GET('/v1/operator/orders/{accountId}/{clientOrderId}', { params }));
    if (!isLive(order)) return;
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
  throw new Error(`the venue has not confirmed the cancel of ${clientOrderId}, so no closing order was sent`);
}

/** An order can be filled while it is being cancelled. Closing the old quantity would then open the opposite position. */
async function requireUnchanged({ position: { accountId, symbol, quantity }, venue }: Held): Promise<void> {
  const params = { path: { accountId, symbol } };
  const { position, venues } = await dataOf(
    api.GET('/v1/operator/positions/{accountId}/{symbol}', { params }),
  );
  const now = (venues?.find((each) => each.venue === venue) ?? position).quantity;
  if (now !== quantity)
    throw new Error(`the position has changed to ${quantityText(now)}, so no closing order was sent`);
}
