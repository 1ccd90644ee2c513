import type { Schemas } from '../api/schemas';
import { isZero, priceText, quantityText, type Instrument } from '../format/figures';
import { ROLE_NAMES } from '../orders/groups';

/** The exits of a position's groups, and what the fields of _Protect_ change about them. */

export type GroupExits = Schemas['PositionExits'];
export type ExitChange = Pick<Schemas['ExitChangeRequest'], Role>;

const ROLES = ['stopLoss', 'takeProfit'] as const;
type Role = (typeof ROLES)[number];

export const EXIT_AMOUNTS = ['stopLoss', 'stopLimit', 'trailingDistance', 'takeProfit'] as const;

/** The terms of the exits by the names of their fields, which `expected` has, too. */
export type ExitValues = Partial<Record<(typeof EXIT_AMOUNTS)[number] | 'trailingStep', string | undefined>>;

export function exitValuesOf({ stopLoss, takeProfit }: GroupExits): ExitValues {
  return {
    stopLoss: stopLoss?.stopPrice,
    stopLimit: stopLoss?.limitPrice,
    trailingDistance: stopLoss?.trailingDistance,
    trailingStep: stopLoss?.trailingStep,
    takeProfit: takeProfit?.limitPrice,
  };
}

/** The price of a trailing stop changes by itself, so a change can't expect it. */
export function expectedNames({ trailingDistance }: ExitValues): string[] {
  return [...EXIT_AMOUNTS, 'trailingStep'].filter(
    (name) => name !== 'stopLoss' || trailingDistance === undefined,
  );
}

export interface EditedExits {
  readonly before: ExitValues;
  readonly typed: ExitValues;
  /** The group as it is now; undefined if it has ended. */
  readonly group: GroupExits | undefined;
}

/** The exits that were changed, or what is wrong. A form without a change sets those again that don't work at the venue. */
export function exitChangeOf(edited: EditedExits): ExitChange | string {
  const { before, typed, group } = edited;
  const changed = EXIT_AMOUNTS.filter((name) => typed[name] !== before[name]);
  const isSent = (role: Role): boolean =>
    changed.length === 0
      ? isZero(group?.[role]?.workingQuantity ?? '1')
      : changed.some((name) => (name === 'takeProfit') === (role === 'takeProfit'));
  if (!ROLES.some(isSent)) return 'Change a price, or empty its field to remove that exit.';
  if (isSent('stopLoss') && (typed.stopLoss ?? before.stopLoss) === undefined)
    return 'Type the price at which the trailing stop loss begins.';
  const takeProfit = typed.takeProfit === undefined ? null : { limitPrice: typed.takeProfit };
  return {
    ...(isSent('stopLoss') ? { stopLoss: stopOf(edited) } : {}),
    ...(isSent('takeProfit') ? { takeProfit } : {}),
  };
}

/** The step has no field. It stays as long as its distance does. */
function stopOf({ before, typed }: EditedExits): NonNullable<ExitChange['stopLoss']> | null {
  const { stopLoss: stopPrice, stopLimit: limitPrice, trailingDistance } = typed;
  if (stopPrice === undefined) return null;
  const trailingStep = trailingDistance === before.trailingDistance ? before.trailingStep : undefined;
  return {
    stopPrice,
    ...(limitPrice === undefined ? {} : { limitPrice }),
    ...(trailingDistance === undefined ? {} : { trailingDistance }),
    ...(trailingStep === undefined ? {} : { trailingStep }),
  };
}

function termsText(role: Role, values: ExitValues): string {
  if (role === 'takeProfit') return values.takeProfit ?? '';
  const { stopLoss = '', stopLimit, trailingDistance } = values;
  const limit = stopLimit === undefined ? '' : ` limit ${stopLimit}`;
  return `${stopLoss}${limit}${trailingDistance === undefined ? '' : ` trailing by ${trailingDistance}`}`;
}

/** Such as `Moves the stop loss from 97 to 98. Adds a take profit at 110.` */
export function changeText({ before, typed }: EditedExits, change: ExitChange): string {
  const steps = ROLES.filter((role) => role in change).map((role) => {
    const [name, from, to] = [ROLE_NAMES[role], termsText(role, before), termsText(role, typed)];
    if (change[role] === null) return `Removes the ${name}.`;
    if (from === '') return `Adds a ${name} at ${to}.`;
    return from === to ? `Asks again for the ${name} at ${to}.` : `Moves the ${name} from ${from} to ${to}.`;
  });
  const isLast = (typed.stopLoss ?? typed.takeProfit) === undefined;
  return [...steps, ...(isLast ? ['That cancels the group.'] : [])].join(' ');
}

/** An exit as the venue has it, such as `97.00 for 40, being changed`. */
export function exitText(group: GroupExits, role: Role, instrument: Instrument | undefined): string {
  const shown = Object.entries(exitValuesOf(group)).map(([name, price]) => [
    name,
    price && priceText(price, instrument),
  ]);
  const exit = group[role];
  if (exit === undefined) return 'none';
  const { workingQuantity } = exit;
  const isPart = !isZero(workingQuantity) && workingQuantity !== group.openQuantity;
  const state = { PENDING: ', being changed', REFUSED: ', change refused', DONE: '' }[
    group.exitChanges?.[role]?.status ?? 'DONE'
  ];
  const terms = termsText(role, Object.fromEntries(shown) as ExitValues);
  return `${terms}${isPart ? ` for ${quantityText(workingQuantity)}` : ''}${isZero(workingQuantity) ? ', unconfirmed' : state}`;
}
