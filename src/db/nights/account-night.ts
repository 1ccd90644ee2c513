import { assert } from '../../domain/assert';
import { closingPrice, type Night, type Split } from '../../domain/nights/closing-prices';
import { swapOfPosition } from '../../domain/nights/night';
import { rateFinder, type Swap } from '../../domain/nights/swap';
import { firstRow, type Queryable } from '../pool';
import { planAt, splitsOf } from './day-ends';
import { listEnds, readNights } from './nights';
import { listSwapRates } from './swap-rates';

/** What the statement of an account shows of a night. */
export interface AccountNight extends Pick<Night, 'pairs'> {
  readonly closingPrice: (symbol: string) => string | null;
  readonly swap: (symbol: string, quantity: string) => Swap | undefined;
}

/** Returns undefined if the day has no night. */
export async function findAccountNight(
  queryable: Queryable,
  { accountId, day }: { readonly accountId: string; readonly day: string },
): Promise<AccountNight | undefined> {
  const [end] = await listEnds(queryable, day, day);
  if (end === undefined) return undefined;
  const account = await firstRow<{ plan: string | null; splits: Split[]; symbols: string[] }>(queryable, {
    text: `
      select ${planAt('$1::text', '$2::timestamptz')} as "plan", ${splitsOf('$1::text')} as "splits",
             array(select symbol from positions where account_id = $1::text) as "symbols"`,
    values: [accountId, end.endsAt],
  });
  const [night] = await readNights(queryable, [end], account?.symbols);
  assert(account !== undefined && night !== undefined, 'both return one row');
  const rateOf = rateFinder(await listSwapRates(queryable, { from: day, to: day, symbols: account.symbols }));
  return {
    pairs: night.pairs,
    closingPrice: (symbol) => closingPrice(night, symbol, account.splits),
    swap: (symbol, quantity) =>
      swapOfPosition({ night, plan: account.plan ?? undefined }, rateOf, { symbol, quantity }),
  };
}
