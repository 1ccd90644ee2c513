import type { VenueInstrument } from '../../contracts/instrument-names';
import type { VenueCommand } from '../../contracts/venue-command';
import { decimal, decimalText } from '../../domain/decimal';
import { orderStateOf, type IdentifiedCommand, type OrderHistory } from '../kit';
import type { Dialect } from './dialect';
import { fixTime, withExtras, type FixFields, type FixValue } from '../../fix/fix-message';

/** A command that can't be expressed on this line. The venue never sees it. */
export class UnsupportedCommandError extends Error {
  override readonly name = 'UnsupportedCommandError';
}

const MESSAGE_TYPES = { NEW_ORDER: 'D', CANCEL: 'F', REPLACE: 'G', STATUS_REQUEST: 'H' } as const;
const SIDES = { buy: '1', sell: '2' } as const;
/** HandlInst is required up to FIX 4.3: 1 means an automatic execution. */
const NEEDS_HANDLING: ReadonlySet<string> = new Set(['FIX.4.2', 'FIX.4.3']);

/**
 * The message for a command.
 * @param history what is known about the order; a NEW_ORDER needs none
 * @throws {UnsupportedCommandError}
 */
export function messageOf(
  command: IdentifiedCommand,
  history: OrderHistory,
  instrument: VenueInstrument,
  dialect: Dialect,
  now: string,
): FixFields {
  const type = MESSAGE_TYPES[command.command];
  const fields: Field[] = [
    [35, type],
    ...idsOf(command, history),
    [Number(dialect.instrumentTag), instrument.name],
    [54, SIDES[command.side]],
  ];
  if (type !== 'H') {
    const { quantity } = type === 'F' ? (orderStateOf(history).terms ?? command) : command;
    // A step that was set later must not keep an order from being cancelled.
    const measures = type === 'F' ? { ...instrument, quantityStep: undefined } : instrument;
    fields.push([60, fixTime(now)], [38, inUnits(quantity, measures)]);
  }
  if (type === 'D' || type === 'G') {
    requirePriceStep(command, instrument);
    fields.push(...termsOf(command, dialect));
  }
  const present = fields.filter((field): field is [number, string] => field[1] !== undefined);
  return withExtras(new Map<number, FixValue>(present), dialect.fields[type]);
}

type Field = [tag: number, value: string | undefined];

/** A question names the order. Everything else has an id of its own, and names the last one that the venue has accepted. */
function idsOf(sent: IdentifiedCommand, history: OrderHistory): Field[] {
  const { command, id, orderId } = sent;
  if (command === 'NEW_ORDER') return [[11, id]];
  const { executions } = history;
  const venueOrderId = executions.findLast((execution) => execution.venueOrderId !== undefined)?.venueOrderId;
  const names: Field[] =
    command === 'STATUS_REQUEST'
      ? [[11, askedIdOf(sent, history)]]
      : [
          [11, id],
          [41, acceptedId(orderId, history)],
        ];
  return [...names, [37, venueOrderId]];
}

/** The ClOrdID of a question: that of the replacement which it is about, or else the last one that the venue has accepted. */
export function askedIdOf({ id, orderId }: IdentifiedCommand, history: OrderHistory): string {
  const isAboutReplacement = history.commands.some((each) => each.id === id && each.command === 'REPLACE');
  return isAboutReplacement ? id : acceptedId(orderId, history);
}

/** Another adapter may have sent the order, and then this one knows only its id. */
function acceptedId(orderId: string, history: OrderHistory): string {
  return orderStateOf(history).terms?.id ?? orderId;
}

function termsOf(command: VenueCommand, dialect: Dialect): Field[] {
  const { type, timeInForce, limitPrice, stopPrice, expireAt } = command;
  const orderType = dialect.orderTypes[type];
  const time = dialect.timesInForce[timeInForce];
  if (orderType === undefined) throw new UnsupportedCommandError(`the venue takes no ${type} orders`);
  if (time === undefined) throw new UnsupportedCommandError(`the venue takes no ${timeInForce} orders`);
  return [
    [21, NEEDS_HANDLING.has(dialect.version) ? '1' : undefined],
    [40, orderType],
    [44, limitPrice],
    [99, stopPrice],
    [59, time],
    [126, expireAt === undefined ? undefined : fixTime(expireAt)],
  ];
}

/** @throws {UnsupportedCommandError} if the venue can't trade the quantity */
function inUnits(quantity: string, { name, unit = '1', quantityStep }: VenueInstrument): string {
  const units = decimal(quantity).div(unit);
  const isOnStep = quantityStep === undefined || isMultiple(quantity, quantityStep);
  if (isOnStep && units.times(unit).eq(quantity)) return decimalText(units);
  throw new UnsupportedCommandError(`the venue trades ${name} in units of ${quantityStep ?? unit}`);
}

/** Some venues round a price silently. @throws {UnsupportedCommandError} */
function requirePriceStep(
  { limitPrice = '0', stopPrice = '0' }: VenueCommand,
  { name, priceStep }: VenueInstrument,
): void {
  if (priceStep === undefined || [limitPrice, stopPrice].every((price) => isMultiple(price, priceStep)))
    return;
  throw new UnsupportedCommandError(`the venue's prices of ${name} are multiples of ${priceStep}`);
}

function isMultiple(number: string, step: string): boolean {
  return decimal(number).mod(step).eq('0');
}
