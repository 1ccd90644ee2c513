import { assert } from '../../domain/assert';
import { closingPrice, type Night, type Split } from '../../domain/nights/closing-prices';
import { swapOfPosition } from '../../domain/nights/night';
import { rateFinder, type Swap } from '../../domain/nights/swap';
import { rowsOfEach, type Lookup } from '../for-each-item';
import type { Queryable } from '../pool';
import { planAt, splitsOf } from './day-ends';
import { listEnds, readNights } from './nights';
import { listSwapRates } from './swap-rates';

/** What the statement of an account shows of a night. */
export interface AccountNight extends Pick<Night, 'pairs'> {
  readonly closingPrice: (symbol: string) => string | null;
  readonly swap: (symbol: string, quantity: string) => Swap | undefined;
}

/**
 * Returns undefined if the day has no night.
 * @param symbols those that will be asked for
 */
export async function findAccountNights(
  queryable: Queryable,
  { accountIds, day }: { readonly accountIds: readonly string[]; readonly day: string },
  symbols: readonly string[],
): Promise<Lookup<string, AccountNight> | undefined> {
  const [end] = await listEnds(queryable, day, day);
  if (end === undefined) return undefined;
  const termsOf = await rowsOfEach<string, { plan: string | null; splits: Split[] }>(queryable, accountIds, {
    columns: { 'account_id text': (id) => id, 'at timestamptz': () => end.endsAt },
    text: `select ${planAt('s.account_id', 's.at')} as "plan", to_json(${splitsOf('s.account_id')}) as "splits"`,
  });
  const [night] = await readNights(queryable, [end], symbols);
  const rateOf = rateFinder(await listSwapRates(queryable, { from: day, to: day, symbols }));
  return (accountId) => {
    const [account] = termsOf(accountId);
    assert(account !== undefined && night !== undefined, 'both return one row');
    return {
      pairs: night.pairs,
      closingPrice: (symbol) => closingPrice(night, symbol, account.splits),
      swap: (symbol, quantity) =>
        swapOfPosition({ night, plan: account.plan ?? undefined }, rateOf, { symbol, quantity }),
    };
  };
}
