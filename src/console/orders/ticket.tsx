import { keepPreviousData } from '@tanstack/react-query';
import { useEffect, useState, type ReactElement } from 'react';
import { Action, amountIn, filledIn, textIn } from '../actions/action';
import { api, dataOf, useLive, useRead, type Reading } from '../api/api';
import { useSymbols, useVenueChoice, useInstrumentList } from '../api/books';
import { AccountField, Amount, Options } from '../actions/fields';
import { difference, isNegative, isZero, quantityText } from '../format/figures';
import { closeOutFacts, costFacts } from '../positions/margin';
import { marketPrice, marketText } from '../quotes/market';
import { Preview } from '../actions/preview';
import type { Order, Schemas } from '../api/schemas';
import {
  checkedTerms,
  GROUP_AMOUNTS,
  KIND_NAMES,
  ticketFacts,
  ticketOf,
  ticketText,
  type Fact,
  type Kind,
  type Ticket,
} from './tickets';
import { AMOUNTS, groupChange, orderChange, useMarket, useShowPlaced, type Placed } from './trade';
import { dealOf, expectedPrice, faultIn, obstacleTo, priceQuestion, type Market, type Terms } from './trades';
import { refusalName, sideName, timeInForceText, TIMES_IN_FORCE } from '../format/words';
import type { Change } from '../actions/sender';

/** What the ticket begins with: the filters of its page. */
interface Suggested {
  readonly accountId?: string | undefined;
  readonly symbol?: string | undefined;
  readonly kind?: Kind;
}

function termsIn(form: FormData): Terms {
  return {
    accountId: textIn(form, 'accountId'),
    symbol: textIn(form, 'symbol'),
    side: textIn(form, 'side'),
    quantity: '',
    ...filledIn(form, AMOUNTS, amountIn),
    ...filledIn(form, ['venue']),
    timeInForce: (textIn(form, 'timeInForce') || 'day') as Order['timeInForce'],
  };
}

/** Sends an order, a bracket or a TWAP for an account. */
export function NewOrder({ kind = 'order', ...suggested }: Suggested): ReactElement {
  const [chosen, setChosen] = useState({ accountId: '', symbol: '' });
  const market = useMarket(chosen);
  const kindIn = (form: FormData): Kind => (textIn(form, 'kind') || kind) as Kind;
  const ticketIn = (form: FormData): Ticket =>
    ticketOf(kindIn(form), termsIn(form), filledIn(form, GROUP_AMOUNTS, amountIn));
  return (
    <Action
      name="New order"
      verb="Send order"
      isMain
      effect={(form) => ticketText(ticketIn(form), market)}
      preview={(form) => <Figures kind={kindIn(form)} ticket={ticketIn(form)} market={market} />}
      question={(form) => priceQuestion(checkedTerms(ticketIn(form)), market)}
      deal={(form) => dealOf(termsIn(form))}
      onDone={useShowPlaced()}
      run={(reason, form, { id }): Change<Placed> => {
        const { terms, parts } = ticketIn(form);
        if (typeof parts === 'string') throw new Error('nothing was sent; see above');
        return parts === undefined ? orderChange(terms, reason, id) : groupChange(terms, parts, reason, id);
      }}
    >
      {(form) => (
        <>
          <Kinds initial={kind} />
          <Subject {...suggested} chosen={termsIn(form)} onChosen={setChosen} />
          <Sides market={market} />
          <Amounts kind={kindIn(form)} />
        </>
      )}
    </Action>
  );
}

function Figures({
  kind,
  ticket,
  market,
}: {
  readonly kind: Kind;
  readonly ticket: Ticket;
  readonly market: Market;
}): ReactElement {
  const { terms } = ticket;
  const isAsked = faultIn(terms, market.instrument) === undefined && !isZero(terms.quantity);
  const price = expectedPrice(terms, marketPrice(terms.side, market.quote));
  const { accountId, symbol, side, quantity } = terms;
  const query = {
    accountId,
    symbol,
    side: side as Order['side'],
    quantity,
    ...(price === undefined ? {} : { price }),
  };
  const cost = useRead({
    // The price of the market isn't a part of the key, or the figures would vanish with each quote.
    queryKey: ['order cost', terms],
    queryFn: () => dataOf(api.GET('/v1/operator/order-cost', { params: { query } })),
    placeholderData: keepPreviousData,
    gcTime: 0,
    enabled: isAsked,
  });
  const closeOut = useCloseOutFacts(terms, isAsked && opensBracket(kind, market) ? cost : undefined);
  return (
    <>
      <Preview
        facts={[...ticketFacts(ticket, market), ...closeOut, ...(isAsked ? costFacts(cost, kind) : [])]}
      />
      {faultIn(terms, market.instrument) === undefined && obstacleTo(terms, market) === undefined ? (
        <Fit {...terms} isExact={kind !== 'twap' && (terms.stopPrice ?? terms.venue) === undefined} />
      ) : null}
    </>
  );
}

const opensBracket = (kind: Kind, { held }: Market): boolean => kind === 'bracket' && held === '0';

function useCloseOutFacts({ accountId, symbol }: Terms, cost?: Reading<Schemas['OrderCost']>): Fact[] {
  const required = cost?.data?.margin?.required ?? '0';
  const enabled = !isZero(required) && cost?.isOutdated !== true;
  const { data } = useRead({
    queryKey: ['margin', accountId],
    queryFn: () => dataOf(api.GET('/v1/operator/margin', { params: { query: { accountId } } })),
    enabled,
  });
  const instrument = useInstrumentList().data?.get(symbol);
  return enabled ? closeOutFacts(data?.accounts[0], required, instrument) : [];
}

/** Warns of an order that is too large. The answer is for one order without a stop price, at the venue that Tekil chooses. */
function Fit({
  accountId,
  symbol,
  side,
  quantity,
  limitPrice,
  isExact,
}: Terms & { readonly isExact: boolean }): ReactElement | null {
  const query = {
    accountId,
    symbol,
    side: side as Order['side'],
    ...(limitPrice === undefined ? {} : { limitPrice }),
  };
  const { data, error } = useLive(['allowed quantity', query], () =>
    api.GET('/v1/operator/allowed-quantity', { params: { query } }),
  );
  if (
    error !== null ||
    data?.allowedQuantity == null ||
    !isNegative(difference(data.allowedQuantity, quantity))
  )
    return null;
  if (data.code === 'OVERLOADED')
    return (
      <p role="status" className="question misfit">
        This would be refused now, because fills are booked late.
      </p>
    );
  return (
    <p role="status" className="question misfit">
      This {isExact ? 'would' : 'may'} be refused: {refusalName(data.code ?? '')}.{' '}
      {isZero(data.allowedQuantity)
        ? 'No size fits now.'
        : `Up to ${quantityText(data.allowedQuantity)} fits now.`}
    </p>
  );
}

function Kinds({ initial }: { readonly initial: Kind }): ReactElement {
  return (
    <div role="radiogroup" aria-label="Kind" className="switch">
      {Object.entries(KIND_NAMES).map(([kind, name]) => (
        <label key={kind}>
          <input type="radio" name="kind" value={kind} defaultChecked={kind === initial} />
          {name}
        </label>
      ))}
    </div>
  );
}

/** The ticket asks for the position and the quote of what is chosen here. */
function Subject({
  accountId = '',
  symbol = '',
  chosen,
  onChosen,
}: Suggested & {
  readonly chosen: Terms;
  readonly onChosen: (key: Pick<Terms, 'accountId' | 'symbol'>) => void;
}): ReactElement {
  const venues = useVenueChoice();
  useEffect(() => {
    onChosen({ accountId: chosen.accountId, symbol: chosen.symbol });
  }, [chosen.accountId, chosen.symbol, onChosen]);
  return (
    <div className="filters">
      <AccountField initial={accountId} required />
      <Options label="Symbol" name="symbol" none="choose" options={useSymbols()} initial={symbol} required />
      {venues.length === 0 ? null : <Options label="Venue" name="venue" none="automatic" options={venues} />}
    </div>
  );
}

/** The bid on the left and the ask on the right, as dealers have them. Pressing one sends nothing. */
function Sides({ market: { quote, nowMs, instrument } }: { readonly market: Market }): ReactElement {
  return (
    <div role="radiogroup" aria-label="Side" className="switch sides">
      {Object.entries({ sell: 'bid', buy: 'ask' }).map(([side, name]) => (
        <label key={side} className={side}>
          <input type="radio" name="side" value={side} required />
          {sideName(side)} <small>{name}</small>{' '}
          <strong>{marketText(side, quote, nowMs, instrument) ?? 'no price'}</strong>
        </label>
      ))}
    </div>
  );
}

function Amounts({ kind }: { readonly kind: Kind }): ReactElement {
  return (
    <>
      <div className="filters">
        <Amount label="Quantity" name="quantity" hint="10k" required />
        <Amount label="Limit price" name="limitPrice" hint="at the market" />
        {kind === 'twap' ? (
          <>
            <Amount label="Slices" name="slices" hint="10" required />
            <Amount label="Seconds apart" name="intervalSeconds" hint="60" required />
          </>
        ) : (
          <>
            <Amount label={kind === 'order' ? 'Stop price' : 'Entry trigger'} name="stopPrice" hint="none" />
            <Options
              label="Time in force"
              name="timeInForce"
              none="good for the day"
              options={TIMES_IN_FORCE}
              nameOf={(name) => timeInForceText({ timeInForce: name as Order['timeInForce'] })}
            />
          </>
        )}
      </div>
      {kind === 'bracket' ? <ExitFields /> : null}
    </>
  );
}

export function ExitFields(): ReactElement {
  return (
    <div role="group" aria-label="Exits" className="filters exits">
      <Amount label="Stop loss" name="stopLoss" hint="none" />
      <Amount label="Take profit" name="takeProfit" hint="none" />
      <Amount label="Trailing distance" name="trailingDistance" hint="none" />
    </div>
  );
}
