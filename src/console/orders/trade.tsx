import type { ReactElement } from 'react';
import { useLocation } from 'wouter';
import { Action, amountIn, filledIn, ORDER_REASONS } from '../actions/action';
import { groupPath, orderPath } from '../frame/address';
import { api, dataOf, useRead } from '../api/api';
import { useInstruments, useKnownQuotes, usePositions, useStates } from '../api/books';
import { useNow } from '../api/clock';
import { Amount } from '../actions/fields';
import { Stored } from '../actions/stored';
import { changedIn, requireChange, startIn } from '../actions/stored-values';
import type { Parts } from './groups';
import { useAwaited } from '../frame/known';
import type { Change } from '../actions/sender';
import { appliedTo } from '../trading/rules';
import type { Order, Schemas } from '../api/schemas';
import { effectText, priceQuestion, type Market, type Terms } from './trades';

/** Tekil answers within ten seconds, also while it is busy. */
const PATIENT = { timeoutMs: 20_000 };

/** Collects what the preview of an order needs. */
export function useMarket({ accountId, symbol }: Pick<Terms, 'accountId' | 'symbol'>): Market {
  const positions = usePositions(accountId).data;
  // The form must not vanish while the account is typed, so its own rules are not awaited.
  const [general, own] = [useAwaited(useStates()), useStates(accountId).data];
  return {
    instrument: useInstruments()(symbol),
    quote: useKnownQuotes(symbol).find((quote) => quote.symbol === symbol),
    nowMs: useNow(),
    held: positions && (positions.find((each) => each.symbol === symbol)?.quantity ?? '0'),
    state: appliedTo(own ?? general, accountId, symbol).state,
  };
}

/** The preview and the question of every dialog that sends or changes an order. */
export function previewOf(
  termsIn: (form: FormData) => Terms,
  marketOf: (terms: Terms) => Market,
): {
  readonly effect: (form: FormData) => string;
  readonly question: (form: FormData) => string | undefined;
} {
  return {
    effect: (form) => effectText(termsIn(form), marketOf(termsIn(form))),
    question: (form) => priceQuestion(termsIn(form), marketOf(termsIn(form))),
  };
}

/** A new order with this id. */
export function orderChange(terms: Terms, reason: string, clientOrderId: string): Change<Order> {
  const type = terms.limitPrice === undefined ? 'market' : 'limit';
  const body = { ...terms, side: terms.side as Order['side'], type, clientOrderId, reason } as const;
  return api.POST('/v1/operator/orders', { body }, PATIENT);
}

/** A new group with this id. */
export function groupChange(
  { accountId, symbol, side, quantity, venue }: Omit<Terms, 'timeInForce'>,
  parts: Parts,
  reason: string,
  groupId: string,
): Change<Schemas['OrderGroup']> {
  const order = {
    accountId,
    symbol,
    side: side as Order['side'],
    quantity,
    ...(venue === undefined ? {} : { venue }),
  };
  return api.POST('/v1/operator/order-groups', { body: { ...order, ...parts, groupId, reason } }, PATIENT);
}

export function exitsChange(
  path: Pick<Schemas['OrderGroup'], 'accountId' | 'groupId'>,
  body: Schemas['OperatorExitChangeRequest'],
): Change<Schemas['ExitChange']> {
  return api.POST(
    '/v1/operator/order-groups/{accountId}/{groupId}/exits',
    { params: { path }, body },
    PATIENT,
  );
}

export type Placed = Order | Schemas['OrderGroup'];

/** Returns a function that opens the page of an order or a group. */
export function useShowPlaced(): (placed: Placed) => void {
  const [, navigate] = useLocation();
  return (placed) => {
    navigate('clientOrderId' in placed ? orderPath(placed) : groupPath(placed));
  };
}

const LABELS = { quantity: 'Total quantity', limitPrice: 'Limit price', stopPrice: 'Stop price' };

export const AMOUNTS = ['quantity', 'limitPrice', 'stopPrice'] as const;

/** The present price of the stop loss, if an order is the entry of a bracket that has one. */
function useStopLoss({ accountId, groupId = '', role }: Order): Pick<Terms, 'stopLoss'> {
  const path = { accountId, groupId };
  const { data } = useRead({
    queryKey: ['group', path],
    queryFn: () => dataOf(api.GET('/v1/operator/order-groups/{accountId}/{groupId}', { params: { path } })),
    enabled: role === 'entry',
  });
  const stopLoss = data?.currentPrices?.stopLoss ?? data?.stopLoss?.stopPrice;
  return role === 'entry' && stopLoss !== undefined ? { stopLoss } : {};
}

/** Asks the venue to change the quantity or the prices of an order. */
export function ChangeOrder({
  order,
  isOffered,
}: {
  readonly order: Order;
  readonly isOffered: boolean;
}): ReactElement {
  const { accountId, clientOrderId } = order;
  // A group decides the quantity of its orders.
  const names = AMOUNTS.filter((name) =>
    name === 'quantity' ? order.groupId === undefined : order[name] !== undefined,
  );
  const market = { ...useMarket(order), filled: order.cumulativeQuantity };
  const stopLoss = useStopLoss(order);
  const termsIn = (form: FormData): Terms => ({
    ...order,
    ...stopLoss,
    ...filledIn(form, AMOUNTS, amountIn),
  });
  return (
    <Action
      name="Change"
      title="Change the order"
      verb="Send the change"
      reasons={ORDER_REASONS}
      isOffered={isOffered}
      {...previewOf(termsIn, () => market)}
      run={(reason, form, { id: replaceId }) => {
        const terms = requireChange(filledIn(form, changedIn(form), amountIn));
        const body = { ...terms, expected: startIn(form).expected, replaceId, reason };
        const params = { path: { accountId, clientOrderId } };
        return api.POST('/v1/operator/orders/{accountId}/{clientOrderId}/replace', { params, body }, PATIENT);
      }}
    >
      <p className="quiet">The present terms apply until the venue confirms the change.</p>
      <Stored names={names} shown={order}>
        <div className="filters">
          {names.map((name) => (
            <Amount key={name} label={LABELS[name]} name={name} required />
          ))}
        </div>
      </Stored>
    </Action>
  );
}
