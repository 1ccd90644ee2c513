import { useLayoutEffect, useState, type ReactElement } from 'react';
import { MAIN_VENUE } from '../../domain/venue';
import { Action, amountIn, filledIn, textIn } from '../actions/action';
import { useDialog } from '../actions/dialog-context';
import type { Change } from '../actions/sender';
import { Stored } from '../actions/stored';
import { startIn, textsOf } from '../actions/stored-values';
import { useInstruments, useOwnRules, type Position } from '../api/books';
import { useCloseOutPrice } from '../api/client';
import type { Schemas } from '../api/schemas';
import { Amount, Options } from '../actions/fields';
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
import {
  changeText,
  EXIT_AMOUNTS,
  exitChangeOf,
  exitValuesOf,
  expectedNames,
  type ExitChange,
  type ExitValues,
  type GroupExits,
} from './exit-changes';
import { useOpenWork } from './open-work';
import { Preview } from '../actions/preview';
import { ExitFields } from '../orders/ticket';
import { exitFacts, exitsOf, workingQuantity, type Fact } from '../orders/tickets';
import { exitsChange, groupChange, useMarket, useShowPlaced } from '../orders/trade';
import { cautionsAbout, isTyped, priceQuestion, takeProfitDoubt, type Terms } from '../orders/trades';

export interface Held {
  readonly position: Position;
  /** Set if the position is only the part at this venue. */
  readonly venue?: string;
}

/** The groups that have exits for what is held, and the quantity that neither they nor other orders close. */
interface Cover {
  readonly groups: readonly GroupExits[];
  readonly free: string;
}

function useCover({ position, venue: at }: Held, closing: string): Cover {
  const orders = useAwaited(useOpenWork(position))?.orders ?? [];
  const elsewhere = orders.filter(({ venue = MAIN_VENUE }) => at !== undefined && venue !== at);
  const groups = (position.exits ?? []).filter(
    (group) => !elsewhere.some(({ groupId }) => groupId === group.groupId),
  );
  const others = orders.filter(
    (order) => !elsewhere.includes(order) && !groups.some(({ groupId }) => groupId === order.groupId),
  );
  const rest = difference(position.quantity.replace('-', ''), workingQuantity(others, closing));
  const free = groups.reduce((left, { openQuantity }) => difference(left, openQuantity), rest);
  return { groups, free: isNegative(free) ? '0' : free };
}

/** What a form asks for. */
interface Wish {
  /** Empty for a new group. */
  readonly groupId: string;
  readonly quantity: string;
  /** The exits to send. Undefined if the form is incomplete. */
  readonly exits?: ExitChange;
  /** What that does, or what is missing. */
  readonly text: string;
}

function wishIn(form: FormData, { groups }: Cover, { accountId }: Position): Wish {
  const [groupId, typed] = [textIn(form, 'groupId'), filledIn(form, EXIT_AMOUNTS, amountIn)];
  if (groupId === '') {
    const [exits, quantity] = [exitsOf(typed), amountIn(form, 'quantity')];
    if (typeof exits === 'string') return { groupId, quantity, text: exits };
    return { groupId, quantity, exits, text: `Places exits for ${accountId}: ${partsText(exits)}.` };
  }
  const group = groups.find((each) => each.groupId === groupId);
  const before = Object.fromEntries(Object.entries(startIn(form).texts).filter(([, text]) => text !== ''));
  const [exits, quantity] = [exitChangeOf({ before, typed, group }), group?.openQuantity ?? ''];
  if (typeof exits === 'string') return { groupId, quantity, text: exits };
  return { groupId, quantity, exits, text: changeText({ before, typed, group }, exits) };
}

/** Adds, moves or removes the exits of one of a position's groups, or places a new group for the quantity that has none. */
export function ProtectPosition({ position, ...atVenue }: Held): ReactElement {
  const { accountId, symbol, quantity, averagePrice } = position;
  const [market, show] = [useMarket(position), useShowPlaced()];
  const [side, closing] = isNegative(quantity) ? ['sell', 'buy'] : ['buy', 'sell'];
  const price = marketPrice(closing, market.quote);
  const cover = useCover({ position, ...atVenue }, closing);
  const read = (form: FormData) => {
    const wish = wishIn(form, cover, position);
    const held = { accountId, symbol, side, quantity: wish.quantity, ...atVenue };
    return {
      ...wish,
      held,
      stop: stopOrderOf({ ...held, side: closing }, wish),
      doubts: doubtsAbout(wish, side, price),
    };
  };
  const effect = (form: FormData): string => {
    const { text, stop, doubts } = read(form);
    const now = marketText(closing, market.quote, market.nowMs, market.instrument) ?? 'unknown';
    const state = `The position is ${quantityText(quantity)}, and the market is at ${now}.`;
    return [text, state, ...cautionsAbout(stop, market), ...doubts].join(' ');
  };
  const factsIn = (form: FormData): Fact[] => {
    const exits = exitsOf(filledIn(form, EXIT_AMOUNTS, amountIn));
    const exposure = { ...read(form).held, price: averagePrice ?? undefined, instrument: market.instrument };
    return typeof exits === 'string' ? [] : exitFacts(exposure, exits, price);
  };
  return (
    <Action
      name="Protect"
      effect={effect}
      preview={(form) => <Figures position={position} facts={factsIn(form)} form={form} />}
      question={(form) => priceQuestion(read(form).stop, market, read(form).doubts)}
      deal={(form) => ({ text: buttonText(read(form), symbol), side: '' })}
      onDone={(done: Schemas['OrderGroup' | 'ExitChange']) => {
        if ('orders' in done) show(done);
      }}
      run={(reason, form, { id }): Change<Schemas['OrderGroup' | 'ExitChange']> => {
        const { groupId, exits, held } = read(form);
        if (exits === undefined) throw new Error('nothing was sent; see above');
        if (groupId === '') return groupChange(held, exits as Parts, reason, id);
        return exitsChange(
          { accountId, groupId },
          { ...exits, expected: startIn(form).expected, changeId: id, reason },
        );
      }}
    >
      {(form) => <Fields {...cover} form={form} />}
    </Action>
  );
}

function stopOrderOf(held: Omit<Terms, 'timeInForce'>, { exits }: Wish): Terms {
  const stopPrice = exits?.stopLoss?.stopPrice;
  return { ...held, timeInForce: 'gtc', ...(isTyped(stopPrice) ? { stopPrice } : {}) };
}

function doubtsAbout({ exits }: Wish, side: string, market: string | undefined): string[] {
  return [
    takeProfitDoubt({ side, takeProfit: exits?.takeProfit?.limitPrice ?? '' }, market, 'the market'),
    exits?.stopLoss === null ? 'Nothing then limits the loss of this quantity.' : undefined,
  ].filter((doubt) => doubt !== undefined);
}

function buttonText({ groupId, quantity }: Wish, symbol: string): string {
  if (groupId !== '') return 'Change the exits';
  return isAmount(quantity) ? `Protect ${quantityText(quantity)} ${symbol}` : 'Protect';
}

/** It begins with what has no exits, or else with the oldest group. Only the operator changes that choice. */
function Fields({ groups, free, form }: Cover & { readonly form: FormData }): ReactElement {
  const [first] = useState(isZero(free) ? (groups[0]?.groupId ?? '') : '');
  const groupId = form.has('groupId') ? textIn(form, 'groupId') : first;
  const groupOf = (id: string) => groups.find((each) => each.groupId === id);
  const { reread } = useDialog();
  useLayoutEffect(reread, [reread, groupId]);
  const nameOf = (id: string): string => `${id}: ${quantityText(groupOf(id)?.openQuantity ?? '0')}`;
  return (
    <>
      <div className="filters">
        {groups.length === 0 && groupId === '' ? null : (
          <Options
            label="Group"
            name="groupId"
            none="a new one"
            options={groups.map((each) => each.groupId)}
            initial={first}
            nameOf={nameOf}
          />
        )}
        {groupId === '' ? (
          <Amount label="Quantity" name="quantity" initial={isZero(free) ? '' : free} required />
        ) : null}
      </div>
      {groupId === '' ? <ExitFields /> : <PresentExits key={groupId} group={groupOf(groupId)} />}
    </>
  );
}

function PresentExits({ group }: { readonly group: GroupExits | undefined }): ReactElement {
  const [shown] = useState<ExitValues>(group === undefined ? {} : exitValuesOf(group));
  return (
    <Stored
      names={expectedNames(shown)}
      shown={shown}
      texts={(values) => textsOf(values, [...EXIT_AMOUNTS, 'trailingStep'])}
    >
      <ExitFields />
      {shown.stopLimit === undefined ? null : (
        <div className="filters">
          <Amount label="Stop limit" name="stopLimit" />
        </div>
      )}
    </Stored>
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
