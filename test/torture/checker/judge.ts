import { createHash } from 'node:crypto';
import type { Ledger, LedgerOrder } from '../venue/ledger';
import type { Evidence, Row } from './evidence';
import { unitsOf } from './positions';

/** Compares Tekil's books with the ledger of the venue. */

interface Trade {
  readonly quantity: string;
  readonly price: string;
}

/** Everything that both sides know about one order. */
export interface Case {
  readonly row: Row;
  /** The venue's orders with its id. */
  readonly entries: readonly LedgerOrder[];
  /** Its NEW_ORDER; undefined if Tekil has published none. */
  readonly command: Evidence['commands'][number] | undefined;
  /** Its fills in Tekil, with busts and corrections applied. */
  readonly booked: readonly Trade[];
  readonly hasQuarantined: boolean;
  /** Tekil has accepted a client's cancel. */
  readonly isCancelWanted: boolean;
  readonly ledger: Ledger;
}

export const OPEN = new Set(['PENDING_NEW', 'UNACKNOWLEDGED', 'NEW', 'PARTIALLY_FILLED']);
const TERMS = ['symbol', 'side', 'quantity', 'limitPrice', 'stopPrice', 'timeInForce'] as const;

/** The id that the venue sees for `account/clientOrderId`. Journals depend on it, so it never changes. */
export function idAtVenue(order: string): string {
  const digest = createHash('sha256').update(JSON.stringify([...order.split('/'), 'NEW_ORDER', 1]));
  const number = BigInt(`0x${digest.digest('hex')}`);
  const digits = (number / 35n).toString(36).split('').toReversed().slice(0, 19);
  return [((number % 35n) + 1n).toString(36), ...digits].join('').toUpperCase();
}

const quantityOf = (trades: readonly Trade[]): bigint =>
  trades.reduce((sum, { quantity }) => sum + unitsOf(quantity), 0n);
const valueOf = (trades: readonly Trade[]): bigint =>
  trades.reduce((sum, { quantity, price }) => sum + unitsOf(quantity) * unitsOf(price), 0n);
const textOf = (trades: readonly Trade[]): string =>
  trades.map(({ quantity, price }) => `${quantity} at ${price}`).join(', ') || 'nothing';
const isLive = ({ status }: LedgerOrder): boolean => status === 'LIVE';
const stateOf = ({ status, attention }: Row): string => `${status} (attention: ${JSON.stringify(attention)})`;

/** True if the venue may have withheld a report of the order. */
export function mayHaveLostReports({ ledger, entries }: Case): boolean {
  return ledger.restartsNumbers || entries.some(({ isFillSkipped }) => isFillSkipped === true);
}

/** True if trades may be missing: the order calls for a person, and a report is in quarantine or can't be had again. */
export function mayLackTrades(order: Case): boolean {
  const { row, hasQuarantined, ledger } = order;
  return (
    row['attention'] !== '' && (hasQuarantined || (mayHaveLostReports(order) && ledger.forgetsEndedOrders))
  );
}

/** True if an order is open, calls for a person and has a reason to. `attention` alone excuses nothing. */
export function waitsForPerson({ row, entries, hasQuarantined, ledger }: Case): boolean {
  const isUnknown = entries.length === 0 || ledger.forgetsEndedOrders;
  const isCalling = OPEN.has(row['status'] ?? '') && row['attention'] !== '';
  return isCalling && !entries.some(isLive) && (isUnknown || hasQuarantined);
}

/** Each rule returns how an order breaks it, or undefined. */
export const VENUE_RULES: Readonly<Record<string, (order: Case) => string | undefined>> = {
  'no order is entered twice': ({ entries }) =>
    entries.length > 1
      ? entries.map(({ status, traded }) => `${status}, ${traded} traded`).join(' | ')
      : undefined,

  'an order is entered with its terms': ({ entries: [entry], command }) => {
    if (entry === undefined) return undefined;
    const name = TERMS.find((each) => entry.terms[each] !== command?.[each]);
    return name === undefined ? undefined : `${name} is ${entry.terms[name]}, not ${command?.[name]}`;
  },

  'each trade is booked once or waits for a person': (order) => {
    const { row, entries, booked } = order;
    const trades = entries.flatMap((entry) => entry.trades);
    if (quantityOf(booked) === quantityOf(trades) && valueOf(booked) === valueOf(trades)) return undefined;
    const isTooMuch = quantityOf(booked) > entries.reduce((sum, { traded }) => sum + unitsOf(traded), 0n);
    if (!isTooMuch && mayLackTrades(order)) return undefined;
    return `traded ${textOf(trades)}; booked ${textOf(booked)}; ${stateOf(row)}`;
  },

  'an order that is live at the venue is open': ({ row, entries }) =>
    entries.some(isLive) && !OPEN.has(row['status'] ?? '') ? stateOf(row) : undefined,

  'an open order is live at the venue or waits for a person': (order) => {
    const { row, entries } = order;
    if (!OPEN.has(row['status'] ?? '') || entries.some(isLive) || waitsForPerson(order)) return undefined;
    return `${stateOf(row)}, but ${entries[0]?.status ?? 'unknown'} at the venue`;
  },

  'no cancel is forgotten': ({ row, entries, isCancelWanted }) => {
    const live = entries.find(isLive);
    if (!isCancelWanted || live === undefined || live.isCancelRefused) return undefined;
    const isGivenUp = live.cancelsReceived > 1 && /cancel/i.test(row['attention'] ?? '');
    return isGivenUp ? undefined : `${stateOf(row)}; the venue has received ${live.cancelsReceived} cancels`;
  },
};
