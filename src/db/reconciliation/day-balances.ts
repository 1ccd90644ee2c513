import type { DayBalance } from '../../contracts/balances';
import type { DayReport } from '../../contracts/day-report';
import { decimal, decimalText, ZERO, type Decimal } from '../../domain/decimal';
import { ENTRY_KINDS, INCOME_KINDS } from '../../domain/money';
import { ENTRY_COLUMNS } from '../money/entries';
import { allRows, type Queryable } from '../pool';
import type { Span } from './day-entries';

/**
 * Finds the balances at the beginning and the end of a span, with what has changed them. They begin where the report before has ended.
 * @param known the last entry that the report before knows, by currency; undefined if there is no such report
 */
export async function findDayBalances(
  queryable: Queryable,
  span: Span,
  known: Readonly<Record<string, number>> | undefined,
  profits: DayReport['realisedProfits'],
): Promise<DayBalance[]> {
  const balances: DayBalance[] = [];
  for (const { currency, closing, lastSequence } of await listClosing(queryable, span)) {
    const lateAfter = known === undefined ? lastSequence : (known[currency] ?? 0);
    const entries = await listDayEntries(queryable, span, currency, lateAfter);
    const total = (kinds: readonly string[]): Decimal =>
      entries.reduce((sum, { kind, amount }) => (kinds.includes(kind) ? sum.plus(amount) : sum), ZERO);
    const [fees, income] = [total(['FEE']), total(INCOME_KINDS)];
    const realisedProfit = profits.find((each) => each.currency === currency)?.realisedProfit ?? '0';
    balances.push({
      currency,
      opening: decimalText(decimal(closing).minus(total(ENTRY_KINDS))),
      closing,
      realisedProfit,
      fees: decimalText(fees),
      income: decimalText(income),
      netProfit: decimalText(fees.plus(income).plus(realisedProfit)),
      entries,
      lastSequence,
    });
  }
  return balances;
}

function listClosing(
  queryable: Queryable,
  { accountId, toMs }: Span,
): Promise<Pick<DayBalance, 'currency' | 'closing' | 'lastSequence'>[]> {
  return allRows(queryable, {
    text: `
      select b.currency as "currency", b.entry_count::float8 as "lastSequence", trim_scale(b.balance - (
               select coalesce(sum(e.amount), 0) from money_entries e
               where e.account_id = b.account_id and e.currency = b.currency and e.occurred_at >= $2::timestamptz))::text as "closing"
      from balances b where b.account_id = $1::text order by b.currency`,
    values: [accountId, new Date(toMs)],
  });
}

function listDayEntries(
  queryable: Queryable,
  { accountId, fromMs, toMs }: Span,
  currency: string,
  lateAfter: number,
): Promise<DayBalance['entries']> {
  return allRows(queryable, {
    text: `
      select ${ENTRY_COLUMNS} from money_entries e
      where e.account_id = $1::text and e.currency = $2::text and e.occurred_at < $4::timestamptz
        and (e.occurred_at >= $3::timestamptz or e.sequence > $5::bigint)
      order by e.occurred_at, e.sequence`,
    values: [accountId, currency, new Date(fromMs), new Date(toMs), lateAfter],
  });
}
