import { difference, isNegative, isZero, quantityText } from '../format/figures';
import type { Order, Schemas } from '../api/schemas';
import { countText, ENDS, plainWords, type Label } from '../format/words';

/** How the console speaks of order groups. */

export type GroupOutline = Schemas['OrderGroupOutline'];

const STATUSES: Readonly<Record<GroupOutline['status'], Label>> = {
  WAITING: { text: 'Waiting for the entry', tone: 'open' },
  OPEN: { text: 'Open', tone: 'open' },
  DONE: { text: 'Done', tone: 'done' },
  ...ENDS,
};

export const GROUP_STATUSES = Object.keys(STATUSES);

export function groupStatusName(status: string): string {
  if (status === 'open') return 'Not ended';
  return status in STATUSES ? STATUSES[status as GroupOutline['status']].text : plainWords(status);
}

export function isLiveGroup({ status }: GroupOutline): boolean {
  return status === 'WAITING' || status === 'OPEN';
}

export function groupStatusOf(group: GroupOutline): Label {
  const isCancelling = isLiveGroup(group) && group.cancelRequestedAt !== undefined;
  const { text, tone } = isCancelling
    ? ({ text: 'Being cancelled', tone: 'open' } as const)
    : STATUSES[group.status];
  if (group.unprotectedQuantity !== undefined) return { text, tone: 'bad' };
  return { text, tone: group.attention === null && shortfallOf(group) === undefined ? tone : 'warn' };
}

/** What a group doesn't protect or has left undone, such as `100 unprotected` or `500 not filled`. */
export function shortfallOf(group: GroupOutline): string | undefined {
  const { status, quantity, filledQuantity, openQuantity, protectedQuantity, unprotectedQuantity } = group;
  const text = (lacking: string, words: string): string | undefined =>
    isZero(lacking) || isNegative(lacking) ? undefined : `${quantityText(lacking)} ${words}`;
  if (unprotectedQuantity !== undefined) return text(unprotectedQuantity, 'unprotected');
  if (status === 'DONE' || status === 'REFUSED') return undefined;
  if (group.twap !== undefined)
    return isLiveGroup(group) ? undefined : text(difference(quantity, filledQuantity), 'not filled');
  if (!isLiveGroup(group)) return text(openQuantity, 'left without exits');
  return group.stopLoss && text(difference(openQuantity, protectedQuantity), 'unprotected');
}

export const ROLE_NAMES: Readonly<Record<NonNullable<Order['role']>, string>> = {
  entry: 'entry',
  stopLoss: 'stop loss',
  takeProfit: 'take profit',
  slice: 'slice',
};

export type Parts = Pick<Schemas['OrderGroupRequest'], 'entry' | 'stopLoss' | 'takeProfit' | 'twap'>;

/** Such as `stop loss 97 trailing by 5, take profit 110`, or `10 slices, one every 60 s`. The prices are the present ones. */
export function partsText({
  stopLoss,
  takeProfit,
  twap,
  currentPrices = {},
}: Parts & Pick<GroupOutline, 'currentPrices'>): string {
  if (twap !== undefined) return `${countText(twap.slices, 'slice')}, one every ${twap.intervalSeconds} s`;
  const trailing =
    stopLoss?.trailingDistance === undefined ? '' : ` trailing by ${stopLoss.trailingDistance}`;
  return [
    stopLoss && `stop loss ${currentPrices.stopLoss ?? stopLoss.stopPrice}${trailing}`,
    takeProfit && `take profit ${currentPrices.takeProfit ?? takeProfit.limitPrice}`,
  ]
    .filter((part) => part !== undefined)
    .join(', ');
}

/** A change of exits, such as `stop loss 97, no take profit`. */
export function exitsText({ stopLoss, takeProfit }: Partial<Schemas['ExitChangeRequest']>): string {
  return [
    stopLoss === null ? 'no stop loss' : stopLoss && partsText({ stopLoss }),
    takeProfit === null ? 'no take profit' : takeProfit && partsText({ takeProfit }),
  ]
    .filter((part) => part !== undefined)
    .join(', ');
}

/** What an open group can still do to its position. */
export function outlookText(group: GroupOutline): string {
  const { side, quantity, filledQuantity, openQuantity, entry, twap } = group;
  const rest = difference(quantity, filledQuantity);
  const mayAdd = (twap ?? entry) !== undefined && !isZero(rest) && !isNegative(rest);
  const parts = twap === undefined && !isZero(openQuantity) ? ` for ${quantityText(openQuantity)}` : '';
  return `${mayAdd ? `may still ${side} ${quantityText(rest)}; ` : ''}${partsText(group)}${parts}`;
}

export function progressText({ twap, stopLoss, entry, quantity, ...figures }: GroupOutline): string {
  const filled = `${quantityText(figures.filledQuantity)} of ${quantityText(quantity)} filled`;
  if (twap !== undefined) return filled;
  return [
    ...(entry === undefined ? [] : [filled]),
    `${quantityText(figures.openQuantity)} open`,
    ...(stopLoss === undefined ? [] : [`${quantityText(figures.protectedQuantity)} protected by the stop`]),
  ].join(', ');
}
