import { decimal, decimalText, largest, ZERO } from '../../domain/decimal';
import { depositToEndCall } from '../../domain/margin/level';
import { amountText, availableText, isNegative, requiredText } from '../format/figures';
import type { Schemas } from '../api/schemas';
import type { Fact, Kind } from '../orders/tickets';
import { capitalised, plainWords, type Label } from '../format/words';

/** Margin levels and the cost of an order, in words. */

const LEVELS: Readonly<Record<string, Label>> = {
  OK: { text: 'OK', tone: 'done' },
  MARGIN_CALL: { text: 'Margin call', tone: 'warn' },
  CLOSE_OUT: { text: 'Close-out', tone: 'bad' },
  UNKNOWN: { text: 'Unknown', tone: 'bad' },
};

/** An account without positions has the level OK, whatever it owes. */
export function levelLabel(level: string, equity: string | null = null): Label {
  if (level === 'OK' && isNegative(equity ?? '')) return { text: 'In debt', tone: 'bad' };
  return LEVELS[level] ?? { text: plainWords(level), tone: 'warn' };
}

/** Says what ends an account's margin call at the present prices. */
export function depositText({
  equity,
  initialMargin,
  currency,
}: Pick<Schemas['AccountMargin'], 'equity' | 'initialMargin' | 'currency'>): string | undefined {
  if (equity === null || initialMargin === null || currency === null) return undefined;
  const deposit = depositToEndCall({ equity, initialMargin });
  return (
    deposit &&
    `a deposit of ${requiredText(deposit, currency)} ends the call, at a margin level of 105\u00a0%`
  );
}

/** What an operator should know beside the figures. */
export function remarkOf({ level, closeOut, missing, obstacle }: Schemas['AccountMargin']): string {
  const prefix = level === 'CLOSE_OUT' && closeOut ? 'the close-out waits: ' : '';
  return [
    missing !== undefined && `Lacks ${missing}.`,
    obstacle !== undefined && capitalised(`${prefix}${obstacle}.`),
    level === 'CLOSE_OUT' && !closeOut && 'Close-out is off, so Tekil closes nothing.',
  ]
    .filter((text) => typeof text === 'string')
    .join(' ');
}

/** Each order of a group has its own commission, with its own minimum. */
const COMMISSIONS: Readonly<Record<Kind, string>> = {
  order: 'Commission',
  bracket: 'Commission of the entry',
  twap: 'Commission as one order',
};

interface CostReading {
  readonly data: Schemas['OrderCost'] | undefined;
  readonly error: Error | null;
  readonly isOutdated?: boolean;
}

/** The lines of a ticket. They keep their places while the figures of other terms are on their way. */
export function costFacts({ data, error, isOutdated = false }: CostReading, kind: Kind): Fact[] {
  if (error !== null) return [{ name: 'Margin and commission', value: 'unknown' }];
  const { margin = null, commission = null } = data ?? {};
  const fact = (
    name: string,
    amount: string | null,
    currency: string,
    missing = 'a price',
    textOf = requiredText,
  ): Fact => {
    const value = amount === null ? `unknown: it lacks ${missing}` : textOf(amount, currency);
    return { name, value: isOutdated ? '…' : value };
  };
  return [
    ...(commission === null ? [] : [fact(COMMISSIONS[kind], commission.amount, commission.currency)]),
    ...(margin === null
      ? []
      : [
          fact('Margin required', margin.required, margin.currency, margin.missing),
          fact('Margin available', margin.available, margin.currency, margin.missing, availableText),
        ]),
  ];
}

/**
 * What a new position can lose before the close-out, at today's margins. A stop that is further away comes too late. The two losses
 * can only be compared in the same currency, and if the account doesn't hold the symbol yet.
 */
export function closeOutFacts(
  account: Schemas['AccountMargin'] | undefined,
  required: string,
  {
    marginRate,
    maintenanceRate,
    quoteCurrency,
  }: Partial<Schemas['InstrumentList']['instruments'][number]> = {},
): Fact[] {
  if (account?.closeOut !== true || account.equity === null || account.maintenanceMargin === null) return [];
  if (marginRate === undefined || maintenanceRate === undefined || quoteCurrency !== account.currency)
    return [];
  const added = decimal(required).times(maintenanceRate).div(marginRate);
  const room = decimal(account.equity).minus(account.maintenanceMargin).minus(added);
  return [
    {
      name: 'Loss at the close-out',
      value: `about ${amountText(decimalText(largest(room, ZERO).neg()), account.currency)}`,
    },
  ];
}
