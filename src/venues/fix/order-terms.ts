import { decimalText, ZERO, type Decimal } from '../../domain/decimal';
import { openReplacements, orderStateOf, type IdentifiedCommand, type OrderHistory } from '../kit';
import type { Dialect } from './dialect';
import type { FixMessage } from '../../fix/fix-message';
import { inUnits } from './trades';

/** Compares the terms in an execution report with those that Tekil has sent. */

export interface TermsContext {
  /** The id by which the message names the order or one of its commands. */
  readonly id: string;
  readonly history: OrderHistory;
  /** The venue's name of the instrument. */
  readonly name: string;
  /** The quantity that the venue counts as 1. */
  readonly unit: string;
}

/** Side (54). The other values, such as "undisclosed", contradict no order. */
const SIDES: Readonly<Record<string, string>> = {
  1: 'buy',
  2: 'sell',
  3: 'buy',
  4: 'sell',
  5: 'sell',
  6: 'sell',
};
const NO_SYMBOL = '[N/A]';

/** Describes a side or an instrument that isn't the order's; undefined if both fit. */
export function otherOrder(
  message: FixMessage,
  { history: { commands }, name }: TermsContext,
  { instrumentTag }: Dialect,
): string | undefined {
  const [order] = commands;
  if (order === undefined) return undefined;
  const side = SIDES[message.get(54) ?? ''] ?? order.side;
  const stated = message.get(Number(instrumentTag)) ?? name;
  const names = [
    name,
    order.symbol,
    NO_SYMBOL,
    ...commands.flatMap(({ instrument }) => instrument?.name ?? []),
  ];
  if (side === order.side && names.some((each) => plainName(each) === plainName(stated))) return undefined;
  return `the report says ${side} ${stated}, but the order is to ${order.side} ${name}`;
}

/** Some venues answer `EURUSD` with `EUR/USD`. */
function plainName(name: string): string {
  return name.replaceAll(/[^a-z0-9]/gi, '').toUpperCase();
}

/**
 * The open replacement that the order has undergone according to a report: by its id, or else by its terms. The present terms show
 * none, and nor do those of the id that the report names, because it may be a late copy.
 */
export function shownReplacement(message: FixMessage, context: TermsContext): IdentifiedCommand | undefined {
  const open = openReplacements(context.history);
  if (open.length === 0) return undefined;
  const fits = (command: IdentifiedCommand | undefined): boolean =>
    command === undefined || differences(message, command, context.unit).length === 0;
  const hasNewTerms = ![orderStateOf(context.history).terms, ...namedTerms(context)].some(fits);
  return open.findLast((each) => fits(each) && (each.id === context.id || hasNewTerms));
}

/** The replacement whose terms a confirmation states: an open one, or else the present one, because it may be a late copy. */
export function statedReplacement(
  message: FixMessage,
  { history, unit }: TermsContext,
): IdentifiedCommand | undefined {
  return [orderStateOf(history).terms, ...openReplacements(history)].findLast(
    (each) => each?.command === 'REPLACE' && differences(message, each, unit).length === 0,
  );
}

export function hasPresentTerms(message: FixMessage, { history, unit }: TermsContext): boolean {
  const { terms } = orderStateOf(history);
  return terms !== undefined && differences(message, terms, unit).length === 0;
}

/** The id under which the venue may work the order if it replaces an order by cancelling it and entering another. */
export function latestId({ history }: TermsContext): string | undefined {
  return (openReplacements(history).at(-1) ?? orderStateOf(history).terms)?.id;
}

/** Describes terms that Tekil hasn't asked for; undefined if there are none. */
export function changedTerms(message: FixMessage, context: TermsContext): string | undefined {
  const all = possibleTerms(context).map((terms) => differences(message, terms, context.unit));
  if (all[0] === undefined || all.some((found) => found.length === 0)) return undefined;
  return `the venue has changed the order: ${all[0].join(', ')}`;
}

/** Describes an order that the venue calls filled (39=2) before its quantity is reached. */
export function earlyEnd(message: FixMessage, context: TermsContext, filled: Decimal): string | undefined {
  const all = message.get(39) === '2' ? possibleTerms(context) : [];
  if (all[0] === undefined || all.some(({ quantity }) => filled.gte(quantity))) return undefined;
  return `the venue calls the order filled at ${decimalText(filled)} of ${all[0].quantity}`;
}

/** The present terms first, then those that a report may state as well. Empty if another adapter has sent the order. */
function possibleTerms(context: TermsContext): IdentifiedCommand[] {
  const { terms } = orderStateOf(context.history);
  return terms === undefined ? [] : [terms, ...namedTerms(context), ...openReplacements(context.history)];
}

/** The terms that were sent with the id that a report names. */
function namedTerms({ id, history }: TermsContext): IdentifiedCommand[] {
  return history.commands.filter((each) => each.id === id && each.command !== 'CANCEL');
}

function differences(message: FixMessage, terms: IdentifiedCommand, unit: string): string[] {
  const fields = [
    ['quantity', inUnits(message.get(38), unit), terms.quantity],
    ['limit price', inUnits(message.get(44), '1'), terms.limitPrice],
    ['stop price', inUnits(message.get(99), '1'), terms.stopPrice],
  ] as const;
  // Venues fill fields that they don't use with 0.
  return fields.flatMap(([field, stated = ZERO, sent]) =>
    sent === undefined || stated.eq(ZERO) || stated.eq(sent)
      ? []
      : [`${field} ${decimalText(stated)} instead of ${sent}`],
  );
}
