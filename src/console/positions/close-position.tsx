import type { ReactElement } from 'react';
import { MAIN_VENUE } from '../../domain/venue';
import { Action, amountIn } from '../actions/action';
import { Amount } from '../actions/fields';
import { difference, isNegative, isZero, quantityText, type Instrument } from '../format/figures';
import { outlookText } from '../orders/groups';
import { Known, useAwaited } from '../frame/known';
import { useOpenWork, type OpenWork } from './open-work';
import { ProtectPosition, type Held } from './protect-position';
import { sendClose } from './send-close';
import { previewOf, useMarket, useShowPlaced } from '../orders/trade';
import { closeText, dealOf, type Terms } from '../orders/trades';
import { priceTerms } from '../format/words';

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
  const work = useAwaited(useOpenWork(held.position)) ?? { groups: [], orders: [] };
  const market = useMarket(held.position);
  const show = useShowPlaced();
  const side = isNegative(quantity) ? 'buy' : 'sell';
  const whole = quantity.replace('-', '');
  const partIn = (form: FormData) => (isWhole ? {} : { quantity: amountIn(form, 'quantity') });
  const termsIn = (form: FormData): Terms => ({
    accountId,
    symbol,
    side,
    timeInForce: 'ioc',
    quantity: whole,
    ...atVenue,
    ...partIn(form),
  });
  const reducing = describeWork(work, side, market.instrument);
  const adding = describeWork(work, side === 'buy' ? 'sell' : 'buy', market.instrument);
  const hasExits = work.orders.some(
    (order) =>
      (order.role === 'stopLoss' || order.role === 'takeProfit') &&
      (held.venue ?? MAIN_VENUE) === (order.venue ?? MAIN_VENUE),
  );
  const exitsText = hasExits
    ? ' The exits of brackets make room first, and come back for what stays open.'
    : '';
  return (
    <Action
      name={name}
      isDangerous={isWhole}
      {...previewOf(termsIn, () => market)}
      effect={(form) => closeText(termsIn(form), market, whole) + exitsText}
      deal={(form) => dealOf(termsIn(form))}
      run={(reason, form, sender) => {
        const terms = { ...atVenue, ...partIn(form), cancelOrders: form.has('cancelOrders'), reason };
        return sendClose(sender, { accountId, symbol }, terms);
      }}
      onDone={({ orders: [order] }) => {
        if (order !== undefined) show(order);
      }}
    >
      {isWhole ? null : <Amount label="Quantity" name="quantity" hint={`up to ${whole}`} required />}
      {reducing === '' ? null : (
        <label className="check choice">
          <input type="checkbox" name="cancelOrders" defaultChecked={isWhole} />
          <span>First cancel {reducing} for good, if in the way</span>
        </label>
      )}
      {adding === '' ? null : <p>These stay, and can add to the position again: {adding}.</p>}
    </Action>
  );
}

/** Names the groups and orders that may still trade on a side, apart from exits. */
function describeWork(
  { groups, orders }: OpenWork,
  side: string,
  instrument: Instrument | undefined,
): string {
  const entering = new Set(orders.filter(({ role }) => role === 'entry').map(({ groupId }) => groupId));
  const ofGroups = groups
    .filter((group) => group.side === side && (group.twap !== undefined || entering.has(group.groupId)))
    .map((group) => `the group ${group.groupId} (${outlookText(group)})`);
  const ofOrders = orders
    .filter((order) => order.side === side && order.groupId === undefined)
    .map((order) => {
      const rest = quantityText(difference(order.quantity, order.cumulativeQuantity));
      return `${order.clientOrderId} (${side} ${rest} ${priceTerms(order, instrument)})`;
    });
  return [...ofGroups, ...ofOrders].join(', ');
}
