/** The terms that the run gives its plans. The checker reads swap rates and closing prices from what Tekil has published. */

export const FIRM = 'tekil-firm';
/** The symbols that only accounts with a plan trade, with their quote currencies. They have the terms of the margin symbols. */
export const NIGHT_SYMBOLS: Readonly<Record<string, string>> = { USDCHF: 'CHF', UK100: 'GBP', GBPUSD: 'USD' };
/** The default plan converts to USD. The other one doesn't convert, and has a swap rate of its own. */
export const RETAIL = { name: 'retail', feePercent: '0.5' };
export const PROFESSIONAL = { name: 'professional' };

export const NIGHT_ACCOUNTS = {
  /** Its day is closed before its late trades arrive. */
  closed: 'night-closed',
  open: 'night-open',
  professional: 'night-professional',
  /** It has a deposit in GBP and a charge, and never trades. */
  saver: 'night-saver',
  /** It has the default plan and no money. */
  empty: 'night-empty',
  /** It has no terms. */
  stranger: 'night-stranger',
};

export function planOf(account: string): string | undefined {
  if (account === NIGHT_ACCOUNTS.professional) return PROFESSIONAL.name;
  return account !== NIGHT_ACCOUNTS.stranger && account.startsWith('night-') ? RETAIL.name : undefined;
}

export const CHARGE = { chargeId: 'data-fee', accountId: NIGHT_ACCOUNTS.saver, currency: 'USD', debit: '15' };
