import type { TradingRuleChange } from '../../contracts/trading';
import { subjectOfAll } from '../audit-log';
import {
  noteUnknownNames,
  refuseMisspeltNames,
  UnknownNameError,
  type FindQuotedSymbols,
} from '../known-names';
import { allRows, type Queryable } from '../pool';
import { requireVenues } from '../venues/venues';

/**
 * Checks the names in a change. A rule may come before its account or symbol, and one with a wrong name can always be lifted.
 * @returns what the operator should know although the change is possible
 * @throws {UnknownNameError}
 */
export async function checkRuleChange(
  queryable: Queryable,
  change: TradingRuleChange,
  findQuoted?: FindQuotedSymbols,
): Promise<string[]> {
  const { state = 'ACTIVE', valueCurrency, funds, stopWithdrawals } = change;
  await requireVenues(queryable, change);
  const restricts = state !== 'ACTIVE' || [funds, stopWithdrawals].some((term) => term != null);
  const checkNames = restricts ? refuseMisspeltNames : noteUnknownNames;
  return [
    ...(await checkNames(queryable, change, findQuoted)),
    ...(valueCurrency == null ? [] : await checkCurrency(queryable, valueCurrency)),
    ...(funds == null ? [] : await noteUnsettled(queryable)),
  ];
}

/** The value of an order is known in the currencies of its instrument, and in those to which the quote of another one leads. */
async function checkCurrency(queryable: Queryable, currency: string): Promise<string[]> {
  const instruments = await allRows<{ symbol: string; isOwn: boolean; isKnown: boolean }>(queryable, {
    text: `
      select symbol as "symbol", is_own as "isOwn", is_own or converting_symbol(symbol, $1::text) is not null as "isKnown"
      from instruments, lateral (select $1::text in (base_currency, quote_currency) as is_own) own order by symbol`,
    values: [currency],
  });
  if (!instruments.some(({ isOwn }) => isOwn))
    throw new UnknownNameError(
      'valueCurrency',
      'is not a currency of any instrument, so no order has a value in it',
    );
  const others = instruments.filter(({ isKnown }) => !isKnown).map(({ symbol }) => symbol);
  if (others.length === 0) return [];
  return [
    `the value in ${currency} is not known for ${others.join(', ')}: only orders that reduce a position are accepted there, ` +
      'unless the account has an exception with the symbol',
  ];
}

async function noteUnsettled(queryable: Queryable): Promise<string[]> {
  const instruments = await allRows<{ symbol: string; isPaid: boolean }>(queryable, {
    text: `
      select symbol as "symbol", (settlement in ('full', 'spot')) is true as "isPaid"
      from instruments left join instrument_terms using (symbol) order by symbol`,
  });
  const others = instruments.filter(({ isPaid }) => !isPaid).map(({ symbol }) => symbol);
  if (instruments.length > 0 && others.length === 0) return [];
  const refused = others.length === instruments.length ? 'all symbols' : subjectOfAll(others, 'symbols');
  return [`the cash check needs the settlement "full" or "spot", so it refuses orders in ${refused}`];
}
