import type { TradingRuleChange } from '../../contracts/trading';
import { subjectOfAll } from '../audit-log';
import {
  FieldRefusedError,
  noteUnknownNames,
  refuseUnknownSpellings,
  UnknownNameError,
  type FindQuotedSymbols,
} from '../known-names';
import { allRows, firstRow, type Queryable } from '../pool';
import { requireVenues } from '../venues/venues';

/**
 * Checks the names in a change, and that its members fit the rule. A rule may come before its account or symbol, and one with a wrong name can always be lifted.
 * @returns what the operator should know although the change is possible
 * @throws {FieldRefusedError}
 */
export async function checkRuleChange(
  queryable: Queryable,
  change: TradingRuleChange,
  findQuoted?: FindQuotedSymbols,
): Promise<string[]> {
  const { valueCurrency } = change;
  await requireVenues(queryable, change);
  await checkMarginMembers(queryable, change);
  const checkNames = restricts(change) ? refuseUnknownSpellings : noteUnknownNames;
  return [
    ...(await checkNames(queryable, change, findQuoted)),
    ...(valueCurrency == null ? [] : await checkCurrency(queryable, valueCurrency)),
  ];
}

/** Says where an account with these terms can't trade. */
export async function noteTerms(
  queryable: Queryable,
  { funds, margin }: Pick<TradingRuleChange, 'funds' | 'margin'>,
): Promise<string[]> {
  return [
    ...(funds == null ? [] : await noteUnsettled(queryable)),
    ...(margin == null ? [] : await noteUnmargined(queryable, margin)),
  ];
}

/** True if success for the wrong account or symbol would mislead. */
export function restricts({ state = 'ACTIVE', ...change }: TradingRuleChange): boolean {
  const { funds, stopWithdrawals, margin, marginRate, minMarginRate } = change;
  return (
    state !== 'ACTIVE' ||
    [funds, stopWithdrawals, margin, marginRate, minMarginRate].some((term) => term != null)
  );
}

/** Only checks what the change turns on: a restore can leave `margin` beside `funds`, and that must not prevent a halt. */
async function checkMarginMembers(queryable: Queryable, change: TradingRuleChange): Promise<void> {
  const turnedOn = (['margin', 'funds', 'closeOut', 'marginPrice', 'marginCheck'] as const).filter((name) =>
    Boolean(change[name]),
  );
  if (turnedOn.length === 0) return;
  const current = await firstRow<Pick<TradingRuleChange, 'margin' | 'funds'>>(queryable, {
    text: `select margin_currency as "margin", funds as "funds" from trading_rules where account_id = $1::text and symbol = ''`,
    values: [change.accountId],
  });
  const { margin, funds } = { ...current, ...change };
  const faults = {
    margin: funds != null && 'excludes the cash check; remove "funds" in the same change',
    funds: margin != null && 'is not possible in a margin account; remove "margin" in the same change',
    closeOut: margin == null && 'needs a margin account',
    marginPrice: margin == null && 'needs a margin account',
    marginCheck: margin == null && 'needs a margin account',
  };
  for (const name of turnedOn) if (faults[name] !== false) throw new FieldRefusedError(name, faults[name]);
}

async function noteUnmargined(queryable: Queryable, currency: string): Promise<string[]> {
  const rated = await allRows<{ symbol: string; isPaired: boolean }>(queryable, {
    text: `
      select t.symbol as "symbol", exists (select from exchange_rate(t.quote_currency, $1::text)) as "isPaired"
      from instrument_terms t where t.margin_rate is not null order by t.symbol`,
    values: [currency],
  });
  if (rated.length === 0) return ['no instrument has a marginRate yet, so the account can open no position'];
  const unpaired = rated.filter(({ isPaired }) => !isPaired).map(({ symbol }) => symbol);
  if (unpaired.length === 0) return [];
  return [
    `no instrument pairs ${currency} with the quote currency of ${subjectOfAll(unpaired, 'symbols')}, so the account can open no position there`,
  ];
}

/** The value of an order is known in the currencies of its instrument, and in those to which the quote of another one leads. */
export async function checkCurrency(queryable: Queryable, currency: string): Promise<string[]> {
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
  return [
    `the cash check needs the settlement "full" or "spot", so it refuses orders in ${refused}, unless they reduce a position`,
  ];
}
