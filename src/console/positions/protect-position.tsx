import type { ReactElement } from 'react';
import { MAIN_VENUE } from '../../domain/venue';
import { Action, amountIn, filledIn } from '../actions/action';
import { useInstruments, useOwnRules, type Position } from '../api/books';
import { useCloseOutPrice } from '../api/client';
import { Amount } from '../actions/fields';
import {
  difference,
  isAmount,
  isNegative,
  isPrice,
  isZero,
  quantityText,
  roundedPrice,
} from '../format/figures';
import { partsText, type Parts } from '../orders/groups';
import { useAwaited } from '../frame/known';
import { marketPrice, marketText } from '../quotes/market';
import { useOpenWork } from './open-work';
import { Preview } from '../actions/preview';
import { ExitFields } from '../orders/ticket';
import { exitFacts, exitsOf, GROUP_AMOUNTS, workingQuantity, type Fact } from '../orders/tickets';
import { groupChange, useMarket, useShowPlaced } from '../orders/trade';
import {
  cautionsAbout,
  isTyped,
  priceQuestion,
  takeProfitDoubt,
  type Deal,
  type Terms,
} from '../orders/trades';

export interface Held {
  readonly position: Position;
  /** Set if the position is only the part at this venue. */
  readonly venue?: string;
}

function exitsIn(form: FormData): Parts | string {
  return exitsOf(filledIn(form, GROUP_AMOUNTS, amountIn));
}

function takeProfitDoubts(form: FormData, side: string, market: string | undefined): string[] {
  const doubt = takeProfitDoubt({ side, takeProfit: amountIn(form, 'takeProfit') }, market, 'the market');
  return doubt === undefined ? [] : [doubt];
}

function protection({ quantity, symbol }: Pick<Terms, 'quantity' | 'symbol'>): Deal | undefined {
  return isAmount(quantity) ? { text: `Protect ${quantityText(quantity)} ${symbol}`, side: '' } : undefined;
}

function useWorkingQuantity({ position, venue: at }: Held, side: string): string {
  const orders = useAwaited(useOpenWork(position))?.orders ?? [];
  return workingQuantity(
    orders.filter(({ venue = MAIN_VENUE }) => at === undefined || venue === at),
    side,
  );
}

/** Places a stop loss, a take profit or both for what an account holds. It suggests the quantity that no open order closes yet. */
export function ProtectPosition({ position, ...atVenue }: Held): ReactElement {
  const { accountId, symbol, quantity, averagePrice } = position;
  const market = useMarket(position);
  const [side, closing] = isNegative(quantity) ? ['sell', 'buy'] : ['buy', 'sell'];
  const working = useWorkingQuantity({ position, ...atVenue }, closing);
  const free = difference(quantity.replace('-', ''), working);
  const heldIn = (form: FormData) => ({
    accountId,
    symbol,
    side,
    quantity: amountIn(form, 'quantity'),
    ...atVenue,
  });
  const stopIn = (form: FormData): Terms => {
    const stopPrice = amountIn(form, 'stopLoss');
    return {
      ...heldIn(form),
      side: closing,
      timeInForce: 'gtc',
      ...(isTyped(stopPrice) ? { stopPrice } : {}),
    };
  };
  const doubtsIn = (form: FormData): string[] =>
    takeProfitDoubts(form, side, marketPrice(closing, market.quote));
  const effect = (form: FormData): string => {
    const [exits, stop] = [exitsIn(form), stopIn(form)];
    const now = marketText(closing, market.quote, market.nowMs, market.instrument) ?? 'unknown';
    return [
      typeof exits === 'string' ? exits : `Places exits for ${accountId}: ${partsText(exits)}.`,
      `The position is ${quantityText(quantity)}, and the market is at ${now}.`,
      ...(isZero(working)
        ? []
        : [
            `Open orders already ${closing} ${quantityText(working)} of it. To move a stop, open it and press Change.`,
          ]),
      ...cautionsAbout(stop, market),
      ...doubtsIn(form),
    ].join(' ');
  };
  const factsIn = (form: FormData): Fact[] => {
    const exits = exitsIn(form);
    const exposure = { ...heldIn(form), price: averagePrice ?? undefined, instrument: market.instrument };
    return typeof exits === 'string' ? [] : exitFacts(exposure, exits, marketPrice(closing, market.quote));
  };
  return (
    <Action
      name="Protect"
      effect={effect}
      preview={(form) => <Figures position={position} facts={factsIn(form)} form={form} />}
      question={(form) => priceQuestion(stopIn(form), market, doubtsIn(form))}
      deal={(form) => protection(heldIn(form))}
      onDone={useShowPlaced()}
      run={(reason, form, { id }) => {
        const exits = exitsIn(form);
        if (typeof exits === 'string') throw new Error('nothing was sent; see above');
        return groupChange(heldIn(form), exits, reason, id);
      }}
    >
      <div className="filters">
        <Amount
          label="Quantity"
          name="quantity"
          initial={isZero(free) || isNegative(free) ? '' : free}
          required
        />
      </div>
      <ExitFields />
    </Action>
  );
}

/** Adds the price of the close-out, which can come before the stop. */
function Figures({ position, facts, form }: Held & { readonly facts: Fact[]; readonly form: FormData }) {
  const closesOut = useOwnRules({ accountId: position.accountId }).data?.rules[0]?.closeOut === true;
  const { price, isKnown, isReached } = useCloseOutPrice(position, closesOut).data ?? {
    price: null,
    isKnown: false,
  };
  const instrument = useInstruments()(position.symbol);
  const reached = isReached === true ? [{ name: 'Close-out', value: 'reached' }] : [];
  if (!closesOut || (isKnown && price === null)) return <Preview facts={[...facts, ...reached]} />;
  const value = price === null ? 'unknown' : roundedPrice(price, instrument);
  return (
    <>
      <Preview facts={[...facts, { name: 'Closed out near', value }]} />
      {isBeyond(amountIn(form, 'stopLoss'), price, position) ? (
        <p className="question">The close-out would come before this stop.</p>
      ) : null}
    </>
  );
}

function isBeyond(stop: string, price: string | null, { quantity }: Position): boolean {
  return price !== null && isPrice(stop) && isNegative(difference(stop, price)) !== isNegative(quantity);
}
