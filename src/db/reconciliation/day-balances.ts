import type { DayBalance } from '../../contracts/balances';
import { decimal, decimalText, ZERO, type Decimal } from '../../domain/decimal';
import { COMMISSION_SOURCE, ENTRY_KINDS, INCOME_KINDS } from '../../domain/money';
import type { Amounts } from '../../domain/settlement';
import { entryColumns } from '../money/entries';
import { allRows, type Queryable } from '../pool';
import { belongsAt } from '../positions/day-money';
import type { DayPositions, Span } from './day-entries';

type DayEntry = DayBalance['entries'][number];

/** Finds the balances at the beginning and the end of a span, with what has changed them. They begin where the report before has ended. */
export async function findDayBalances(
  queryable: Queryable,
  span: Span,
  { realisedProfits, laterMoney, restated }: DayPositions,
): Promise<DayBalance[]> {
  const balances: DayBalance[] = [];
  const currencies = [laterMoney, ...restated.values()].flatMap((amounts) => Object.keys(amounts));
  for (const { currency, balance, ...current } of await listCurrent(queryable, span, currencies)) {
    const lastSequence = span.knownBy === undefined ? current.lastSequence : span.knownBy.entries[currency];
    if (lastSequence === undefined) continue;
    const posted = await listDayEntries(queryable, span, currency, lastSequence);
    const entries = withRestatements(posted, restated, { currency, lastSequence, toMs: span.toMs });
    const closing = decimalText(decimal(balance).minus(laterMoney[currency] ?? '0'));
    balances.push(balanceOf({ currency, closing, entries, lastSequence }, realisedProfits));
  }
  return balances;
}

/** Completes a balance from its end and its entries, so that it adds up. */
export function balanceOf(
  {
    currency,
    closing,
    entries,
    lastSequence,
  }: Pick<DayBalance, 'currency' | 'closing' | 'entries' | 'lastSequence'>,
  realisedProfits: DayPositions['realisedProfits'],
): DayBalance {
  const total = (kinds: readonly string[]): Decimal =>
    entries.reduce((sum, { kind, amount }) => (kinds.includes(kind) ? sum.plus(amount) : sum), ZERO);
  const [fees, income] = [total(['FEE']), total(INCOME_KINDS)];
  const realisedProfit = realisedProfits.find((each) => each.currency === currency)?.realisedProfit ?? '0';
  return {
    currency,
    opening: decimalText(decimal(closing).minus(total(ENTRY_KINDS))),
    closing,
    realisedProfit,
    fees: decimalText(fees),
    ...commissionsOf(entries),
    income: decimalText(income),
    netProfit: decimalText(fees.plus(income).plus(realisedProfit)),
    entries,
    lastSequence,
  };
}

/** The sum of the commissions among these entries, if there are any. */
export function commissionsOf(entries: readonly DayEntry[]): Pick<DayBalance, 'commissions'> {
  const charged = entries.filter(({ source }) => source === COMMISSION_SOURCE);
  if (charged.length === 0) return {};
  return { commissions: decimalText(charged.reduce((sum, { amount }) => sum.plus(amount), ZERO)) };
}

/** Adds what the entries of each position lack of its money. A restatement that was posted in the span takes it in. */
function withRestatements(
  posted: readonly DayEntry[],
  restated: ReadonlyMap<string, Amounts>,
  { currency, lastSequence, toMs }: Pick<DayBalance, 'currency' | 'lastSequence'> & Pick<Span, 'toMs'>,
): DayEntry[] {
  const entries = [...posted];
  const at = new Date(toMs - 1).toISOString().replace('Z', '999Z');
  for (const [symbol, { [currency]: amount }] of restated) {
    if (amount === undefined) continue;
    const index = entries.findLastIndex((each) => each.kind === 'RESTATEMENT' && each.symbol === symbol);
    const own = entries[index];
    if (own === undefined) {
      const cause = { kind: 'RESTATEMENT', source: null, reference: symbol, symbol } as const;
      entries.push({ sequence: Math.max(lastSequence, 1), ...cause, occurredAt: at, recordedAt: at, amount });
    } else entries[index] = { ...own, amount: decimalText(decimal(own.amount).plus(amount)) };
  }
  return entries.filter(({ amount }) => amount !== '0');
}

/** A position can have money at the end of a day in a currency in which nothing was ever posted. */
function listCurrent(
  queryable: Queryable,
  { accountId }: Span,
  further: readonly string[],
): Promise<{ currency: string; balance: string; lastSequence: number }[]> {
  return allRows(queryable, {
    text: `
      select currency as "currency", coalesce(b.balance, 0)::text as "balance", coalesce(b.entry_count, 0)::float8 as "lastSequence"
      from (select currency, balance, entry_count from balances where account_id = $1::text) b
      full join (select distinct unnest($2::text[]) as currency) further using (currency)
      order by currency`,
    values: [accountId, further],
  });
}

/** Lists the entries that belong to the span, and those of closed days that no report has. */
function listDayEntries(
  queryable: Queryable,
  { accountId, fromMs, toMs, previous }: Span,
  currency: string,
  lastSequence: number,
): Promise<DayEntry[]> {
  const lateAfter = previous === undefined ? lastSequence : (previous.entries[currency] ?? 0);
  return allRows(queryable, {
    text: `
      select ${entryColumns('e')} from money_entries e
      where e.account_id = $1::text and e.currency = $2::text and ${belongsAt('e')} < $4::timestamptz and e.sequence <= $7::bigint
        and (e.sequence > $5::bigint
             or e.occurred_at >= $3::timestamptz and (not $6::boolean or ${belongsAt('e')} >= $3::timestamptz))
      order by e.occurred_at, e.sequence`,
    values: [
      accountId,
      currency,
      new Date(fromMs),
      new Date(toMs),
      lateAfter,
      previous?.followsTrades ?? true,
      lastSequence,
    ],
  });
}
