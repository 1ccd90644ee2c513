import type { ReactElement } from 'react';
import { MAIN_VENUE } from '../domain/venue';
import { Action, amountIn } from './action';
import { api, ApiError, dataOf, type Answer } from './api';
import { useVenues } from './books';
import { Amount } from './fields';
import { difference, isNegative, isZero, quantityText, type Instrument } from './figures';
import { outlookText } from './groups';
import { Known, useAwaited } from './known';
import { cancelAndWait, useOpenWork, type OpenWork } from './open-work';
import { ProtectPosition, type Held } from './protect-position';
import type { Order } from './schemas';
import { previewOf, useMarket, useSendOrder } from './trade';
import { dealOf, effectText, obstacleTo, type Terms } from './trades';
import { countText, priceTerms } from './words';

/** Protects a position, or closes it or a part of it at the market. */
export function PositionActions(held: Held): ReactElement | null {
  if (isZero(held.position.quantity)) return null;
  return (
    <div className="actions">
      <Known isQuiet>
        <ProtectPosition {...held} />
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
  const work = listedWork(useAwaited(useOpenWork(held.position)) ?? { groups: [], orders: [] }, held.venue);
  const market = useMarket(held.position);
  const venueObstacle = useVenueObstacle(held.venue);
  const send = useSendOrder();
  const side = isNegative(quantity) ? 'buy' : 'sell';
  const whole = quantity.replace('-', '');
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
    const cancelled = chosenIn(form, work);
    if (isEmpty(cancelled)) return send(terms, reason);
    // A stop must not be cancelled for an order that is going to be refused.
    const obstacle = obstacleTo(terms, market) ?? venueObstacle;
    if (obstacle !== undefined) throw new Error(`nothing was cancelled. ${obstacle}`);
    for (const stage of stagesOf(cancelled, side).filter((each) => !isEmpty(each))) {
      await cancelAndWait(held.position, stage, reason);
      await requireUnchanged(held);
    }
    const answer = await send(terms, reason);
    if (answer.refusal === undefined) return answer;
    throw new Error(
      `the orders are cancelled, but the position is still open: ${new ApiError(answer.refusal).message}`,
    );
  };
  const effect = (form: FormData): string => {
    const cancelled = chosenIn(form, work);
    const openOrders = work.orders.length - cancelled.orders.length;
    const openGroups = work.groups.length - cancelled.groups.length;
    const others = openGroups === 0 ? '' : ` ${countText(openGroups, 'open group')} can change it as well.`;
    return effectText(termsIn(form), { ...market, openOrders }) + others;
  };
  return (
    <Action
      name={name}
      isDangerous={isWhole}
      {...previewOf(termsIn, () => market)}
      effect={effect}
      deal={(form) => dealOf(termsIn(form))}
      run={close}
    >
      {isWhole ? null : <Amount label="Quantity" name="quantity" hint={`up to ${whole}`} required />}
      <WorkChoice work={work} isChosen={isWhole} instrument={market.instrument} />
    </Action>
  );
}

function WorkChoice({
  work: { groups, orders },
  isChosen,
  instrument,
}: {
  readonly work: OpenWork;
  readonly isChosen: boolean;
  readonly instrument: Instrument | undefined;
}): ReactElement {
  return (
    <div>
      {groups.map((group) => (
        <label key={group.groupId} className="check choice">
          <input type="checkbox" name="group" value={group.groupId} defaultChecked={isChosen} />
          <span>
            First cancel the group {group.groupId}: {outlookText(group)}
          </span>
        </label>
      ))}
      {orders.map((order) => (
        <label key={order.clientOrderId} className="check choice">
          <input type="checkbox" name="cancel" value={order.clientOrderId} defaultChecked={isChosen} />
          <span>
            First cancel {order.clientOrderId}: {order.side}{' '}
            {quantityText(difference(order.quantity, order.cumulativeQuantity))}{' '}
            {priceTerms(order, instrument)}
          </span>
        </label>
      ))}
    </div>
  );
}

/** Leaves out what works at another venue, and the orders that a listed group stands for. */
function listedWork({ groups, orders }: OpenWork, venue: string | undefined): OpenWork {
  const isHere = (order: Order): boolean => venue === undefined || (order.venue ?? MAIN_VENUE) === venue;
  const listed = groups.filter((group) => {
    const own = orders.filter(({ groupId }) => groupId === group.groupId);
    // Each slice of a TWAP is routed anew.
    if (group.twap === undefined && own.length > 0) return own.some(isHere);
    return venue === undefined || (group.venue ?? venue) === venue;
  });
  const ids = new Set<string | undefined>(listed.map(({ groupId }) => groupId));
  return { groups: listed, orders: orders.filter((order) => isHere(order) && !ids.has(order.groupId)) };
}

function chosenIn(form: FormData, { groups, orders }: OpenWork): OpenWork {
  return {
    groups: groups.filter(({ groupId }) => form.getAll('group').includes(groupId)),
    orders: orders.filter(({ clientOrderId }) => form.getAll('cancel').includes(clientOrderId)),
  };
}

function isEmpty({ groups, orders }: OpenWork): boolean {
  return groups.length + orders.length === 0;
}

/** What protects the position is cancelled last, so that it stays if another cancel fails. */
function stagesOf({ groups, orders }: OpenWork, closingSide: string): OpenWork[] {
  return [false, true].map((protects) => ({
    groups: groups.filter(({ twap }) => (twap === undefined) === protects),
    orders: orders.filter(
      ({ side, stopPrice }) => (side === closingSide && stopPrice !== undefined) === protects,
    ),
  }));
}

function useVenueObstacle(name: string = MAIN_VENUE): string | undefined {
  const venue = useAwaited(useVenues())?.venues.find((each) => each.name === name);
  return venue?.state === 'HALTED' || venue?.health === 'down'
    ? `The venue ${name} takes no orders now.`
    : undefined;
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
