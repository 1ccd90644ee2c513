import type { DayBalance } from '../../contracts/balances';
import { decimal, decimalText, ZERO, type Decimal } from '../../domain/decimal';
import { COMMISSION_SOURCE, ENTRY_KINDS, INCOME_KINDS } from '../../domain/money';
import type { Amounts } from '../../domain/settlement';
import { rowsOfEach, type Lookup } from '../for-each-item';
import { entryColumns } from '../money/entries';
import type { Queryable } from '../pool';
import { belongsAt, entriesAfter, entriesSince } from '../positions/day-money';
import type { DayPositions, Span } from './day-entries';

type DayEntry = DayBalance['entries'][number];

interface CurrentBalance {
  readonly currency: string;
  readonly balance: string;
  readonly lastSequence: number;
}

/** A balance as far as a span knows it. */
interface KnownBalance extends CurrentBalance {
  readonly span: Span;
}

/** Finds the balances at the beginning and the end of spans, with what has changed them. They begin where the report before has ended. */
export async function findDayBalances(
  queryable: Queryable,
  spans: readonly Span[],
  heldOf: Lookup<Span, DayPositions>,
): Promise<Lookup<Span, DayBalance[]>> {
  const currentOf = await listCurrent(queryable, spans, heldOf);
  const known = new Map(spans.map((span) => [span, currentOf(span).flatMap((each) => asKnown(span, each))]));
  const postedOf = await listDayEntries(queryable, [...known.values()].flat());
  return (span) => {
    const { realisedProfits, laterMoney, restated } = heldOf(span);
    return (known.get(span) ?? []).map((each) => {
      const { currency, balance, lastSequence } = each;
      const entries = withRestatements(postedOf(each), restated, { currency, lastSequence, toMs: span.toMs });
      const closing = decimalText(decimal(balance).minus(laterMoney[currency] ?? '0'));
      return balanceOf({ currency, closing, entries, lastSequence }, realisedProfits);
    });
  };
}

function asKnown(span: Span, current: CurrentBalance): KnownBalance[] {
  const lastSequence =
    span.knownBy === undefined ? current.lastSequence : span.knownBy.entries[current.currency];
  return lastSequence === undefined ? [] : [{ ...current, lastSequence, span }];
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
  spans: readonly Span[],
  heldOf: Lookup<Span, DayPositions>,
): Promise<Lookup<Span, CurrentBalance[]>> {
  const currenciesOf = ({ laterMoney, restated }: DayPositions): string[] =>
    [laterMoney, ...restated.values()].flatMap((amounts) => Object.keys(amounts));
  return rowsOfEach(queryable, spans, {
    columns: {
      'account_id text': ({ accountId }) => accountId,
      'further jsonb': (span) => currenciesOf(heldOf(span)),
    },
    text: `
      select currency as "currency", sum(balance)::text as "balance", sum(entry_count)::float8 as "lastSequence"
      from (select currency, balance, entry_count from balances where account_id = s.account_id
            union all select jsonb_array_elements_text(s.further), 0, 0) b
      group by currency order by currency`,
  });
}

/** Lists the entries that belong to the span, and those of closed days that no report has. */
function listDayEntries(
  queryable: Queryable,
  balances: readonly KnownBalance[],
): Promise<Lookup<KnownBalance, DayEntry[]>> {
  return rowsOfEach(queryable, balances, {
    columns: {
      'account_id text': ({ span }) => span.accountId,
      'currency text': ({ currency }) => currency,
      'starts_at timestamptz': ({ span }) => new Date(span.fromMs),
      'ends_at timestamptz': ({ span }) => new Date(span.toMs),
      'late_after bigint': ({ span: { previous }, currency, lastSequence }) =>
        previous === undefined ? lastSequence : (previous.entries[currency] ?? 0),
      'follows_trades boolean': ({ span }) => span.previous?.followsTrades ?? true,
      'last_sequence bigint': ({ lastSequence }) => lastSequence,
    },
    text: `
      select ${entryColumns('e')} from (
        (${entriesAfter('s', 's.late_after')})
        union all
        select * from (${entriesSince('s', 's.starts_at')}) e
        where e.sequence <= s.late_after and (not s.follows_trades or ${belongsAt('e')} >= s.starts_at)) e
      where ${belongsAt('e')} < s.ends_at and e.sequence <= s.last_sequence
      order by e.occurred_at, e.sequence`,
  });
}
