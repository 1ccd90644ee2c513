/** Entries that follow from positions. RESTATEMENT: the terms of an instrument were changed. */
export const TRADE_KINDS = ['FILL', 'BUST', 'CORRECT', 'ADJUSTMENT', 'RESTATEMENT'] as const;

/** Movements other than fees that count towards net P&L. */
export const INCOME_KINDS = ['FINANCING', 'DIVIDEND', 'TAX', 'OTHER'] as const;

/** Entries that venues report. */
export const MOVEMENT_KINDS = ['FEE', ...INCOME_KINDS, 'CONVERSION'] as const;

/** Entries that an operator books between the firm and a client. */
export const CHARGE_KINDS = ['FEE', ...INCOME_KINDS] as const;

/** Entries that the broker's payment system asks for. */
export const TRANSFER_KINDS = ['DEPOSIT', 'WITHDRAWAL', 'TRANSFER', 'CORRECTION'] as const;

/** The transfers that need available money. */
export const PAYOUT_KINDS: readonly string[] = ['WITHDRAWAL', 'TRANSFER'];

export const ENTRY_KINDS = [...TRADE_KINDS, ...MOVEMENT_KINDS, ...TRANSFER_KINDS] as const;

/** The source of the `FEE` entries that are the firm's commissions. No venue may use it. */
export const COMMISSION_SOURCE = 'tekil-commission';

/** The source of the firm's swaps, conversions, charges and write-offs. No venue may use it. */
export const FIRM_SOURCE = 'tekil-firm';

/** The reference of a charge is its id after this. */
export const CHARGE_PREFIX = 'charge:';

/** A `CORRECTION` whose id begins with this writes off a debt. */
export const WRITE_OFF_PREFIX = 'write-off';

/** Names an entry between the firm and its client. Undefined for any other. */
export function firmEntryName(
  entry: Pick<MoneyEntry, 'kind' | 'reference'> & { readonly source: string | null },
): 'Commission' | 'Swap' | 'Conversion' | 'Conversion fee' | 'Charge' | undefined {
  if (entry.source === COMMISSION_SOURCE) return 'Commission';
  if (entry.source !== FIRM_SOURCE || entry.kind === 'CORRECTION') return undefined;
  if (entry.reference.startsWith(CHARGE_PREFIX)) return 'Charge';
  if (entry.kind === 'FINANCING') return 'Swap';
  return entry.kind === 'FEE' ? 'Conversion fee' : 'Conversion';
}

/** A change of a balance. */
export interface MoneyEntry {
  readonly accountId: string;
  readonly currency: string;
  /** Signed decimal text: positive if the account receives it. */
  readonly amount: string;
  readonly kind: (typeof ENTRY_KINDS)[number];
  /** The source of an execution or movement. */
  readonly source?: string | undefined;
  /** The id of the execution, adjustment, movement or transfer. */
  readonly reference: string;
  readonly symbol?: string | undefined;
  /** RFC 3339. Default: the time of posting. */
  readonly occurredAt?: string | undefined;
}
