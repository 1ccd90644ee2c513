import { isDust } from './payments';

/** What decides whether any money may leave an account. */
export interface PayoutFacts {
  readonly isStopped: boolean;
  readonly hasTerms: boolean;
  readonly hasMargin: boolean;
  readonly hasCashCheck: boolean;
  readonly debts: readonly { readonly balance: string; readonly currency: string }[];
  /** The first symbol with the settlement `full` that it has sold short. The proceeds are in its balance. */
  readonly shortSale: string | null;
  /** The first symbol with the settlement `profit` that it holds. The loss is not in its balance. */
  readonly unpaidPosition: string | null;
}

/** Says why no money may leave an account. Margin values what an account owes; without it, the account must owe nothing. */
export function payoutStopOf(account: PayoutFacts): string | undefined {
  if (account.isStopped) return 'withdrawals are stopped';
  if (!account.hasTerms)
    return 'withdrawals are stopped until an operator has chosen the plan of the account';
  if (account.hasMargin) return undefined;
  const debts = account.debts.filter(({ balance, currency }) => !isDust(balance, currency));
  if (debts.length > 0) {
    const amounts = debts.map(({ balance, currency }) => `${balance} ${currency}`);
    return `withdrawals are stopped while a balance is negative: ${amounts.join(', ')}`;
  }
  if (account.shortSale !== null)
    return `withdrawals are stopped while the account is short ${account.shortSale}`;
  return account.hasCashCheck && account.unpaidPosition !== null
    ? `withdrawals are stopped while the account holds ${account.unpaidPosition}, which the cash check doesn't cover`
    : undefined;
}
