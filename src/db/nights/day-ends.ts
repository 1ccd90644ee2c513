import { fixedPointText } from '../../domain/decimal';
import { FIRM_SOURCE, TRADE_KINDS } from '../../domain/money';
import type { Night, Split } from '../../domain/nights/closing-prices';
import type { BookedAmount, Conversion, DayEnd } from '../../domain/nights/night';
import { sumOf, type Amounts, type Settled } from '../../domain/settlement';
import { lookupOf, type Lookup } from '../for-each-item';
import { allRows, type Queryable } from '../pool';
import { fillsSince } from '../positions/fill-pages';
import { findPositionEnds, type PositionEnd } from '../positions/position-ends';
import { isPayout, listFlows } from './payouts';

/** Reads accounts as they were at the ends of days, by the times of their trades. */

/** SQL for the plan that an account had at a time. */
export const planAt = (account: string, at: string): string =>
  `(select plan from plan_members where account_id = ${account} and joined_at < ${at} order by joined_at desc limit 1)`;

/** SQL for the `Split`s of an account. */
export const splitsOf = (account: string): string => `array(
  select json_build_object('symbol', symbol, 'atMs', floor(extract(epoch from effective_at) * 1000),
                           'newUnits', new_units::text, 'oldUnits', old_units::text)
  from position_adjustments where account_id = ${account} and new_units is not null order by effective_at)`;

/** An account as it is now, and what has happened since the end of its first night. */
interface AccountSince {
  readonly accountId: string;
  readonly from: string;
  readonly balances: Amounts;
  readonly positions: readonly { symbol: string; quantity: string; settled: Settled; hasMoved: boolean }[];
  /** The entries that follow from no position, added up by the last night before them. */
  readonly laterEntries: readonly { after: string; currency: string; amount: string; hasPayout: boolean }[];
  readonly terms: Readonly<Record<string, { plan?: string; conversion?: Conversion }>>;
  readonly splits: readonly Split[];
  readonly booked: readonly BookedAmount[];
}

// In these parts of `READ_ACCOUNTS`, `a` has an account's id and the day of its first night, and `first` is `FIRST_NIGHT`.

/** The end of the first night, and the symbols whose positions have moved since. */
const FIRST_NIGHT = `
  select ends_at, array(
    (select symbol from ${fillsSince('a.id', 'ends_at')})
    union
    select symbol from position_adjustments where account_id = a.id and effective_at >= ends_at
  ) as moved
  from nights where day = a.day offset 0`;

const BALANCES = `
  select coalesce(json_object_agg(currency, balance::text), '{}') from balances where account_id = a.id`;

/** The positions that are open, or may have been at the end of one of the nights. */
const POSITIONS = `
  select json_build_object(
    'symbol', symbol, 'quantity', trim_scale(quantity)::text, 'settled', settled,
    'hasMoved', symbol = any (moved))
  from positions
  where account_id = a.id and settled is not null and (quantity <> 0 or symbol = any (moved))
  order by symbol`;

const NIGHT_BEFORE_ENTRY = `select day from nights where ends_at <= occurred_at order by ends_at desc limit 1`;

const LATER_ENTRIES = `
  select json_build_object(
    'after', after, 'currency', b.currency, 'amount', sum(amount)::text, 'hasPayout', bool_or(${isPayout('e')}))
  from balances b, lateral (
    select kind, amount, (${NIGHT_BEFORE_ENTRY}) as after
    from money_entries
    where account_id = b.account_id and currency = b.currency and occurred_at >= first.ends_at
      and kind <> all ('{${TRADE_KINDS.join()}}')
    order by occurred_at offset 0) e
  where b.account_id = a.id
  group by after, b.currency`;

/** The `Conversion` that the plan `own.plan` had at the end of the night `n`, if any. */
const CONVERSION = `
  select case when fee_percent is not null
    then json_build_object('currency', currency, 'feePercent', fee_percent::text, 'decimals', decimals) end
  from plan_conversions where plan = own.plan and set_at < n.ends_at
  order by set_at desc limit 1`;

const TERMS_BY_NIGHT = `
  select json_strip_nulls(
    json_object_agg(n.day, json_build_object('plan', own.plan, 'conversion', (${CONVERSION}))))
  from nights n, lateral (select ${planAt('a.id', 'n.ends_at')} as plan offset 0) own
  where n.day >= a.day`;

/** The kinds of movement that a night books. Their ids begin with this prefix and the day. */
const NIGHT_KINDS = `values ('FINANCING', 'swap:'), ('CONVERSION', 'conversion:'), ('FEE', 'conversion:')`;

/** The latest revision of each movement that the nights have booked. */
const BOOKED_AMOUNTS = `
  select distinct on (movement_id) json_build_object(
    'day', split_part(movement_id, ':', 2), 'reference', movement_id, 'kind', m.kind, 'symbol', symbol,
    'currency', currency, 'amount', amount::text, 'revision', revision)
  from (${NIGHT_KINDS}) k (kind, prefix), lateral (
    select * from movements
    where account_id = a.id and source = '${FIRM_SOURCE}' and kind = k.kind
      and movement_id >= prefix || a.day::text and starts_with(movement_id, prefix)
    order by movement_id offset 0) m
  order by movement_id, revision desc`;

const READ_ACCOUNTS = `
  select a.id as "accountId",
         a.day::text as "from",
         to_json(${splitsOf('a.id')}) as "splits",
         (${BALANCES}) as "balances",
         to_json(array(${POSITIONS})) as "positions",
         to_json(array(${LATER_ENTRIES})) as "laterEntries",
         (${TERMS_BY_NIGHT}) as "terms",
         to_json(array(${BOOKED_AMOUNTS})) as "booked"
  from unnest($1::text[], $2::date[]) a (id, day), lateral (${FIRST_NIGHT}) first`;

/** Leaves out the accounts without a first night. */
export function readAccounts(
  queryable: Queryable,
  accounts: readonly { readonly accountId: string; readonly from: string | null }[],
): Promise<AccountSince[]> {
  const values = [accounts.map(({ accountId }) => accountId), accounts.map(({ from }) => from)];
  return allRows<AccountSince>(queryable, { text: READ_ACCOUNTS, values });
}

/** The currencies that have had a payout, and that one of the account's nights may convert. */
function currenciesPaidOut({ laterEntries, terms }: AccountSince): string[] {
  const targets = Object.values(terms).flatMap(({ conversion }) => conversion?.currency ?? []);
  return laterEntries
    .filter(({ hasPayout, currency }) => hasPayout && targets.some((target) => target !== currency))
    .map(({ currency }) => currency);
}

type HeldPosition = AccountSince['positions'][number];

/** Takes back what came after each end. Only the positions that have moved since need further statements, which are those of a report. */
export async function findDayEnds(
  queryable: Queryable,
  accounts: readonly AccountSince[],
  nights: readonly Night[],
): Promise<Lookup<AccountSince, DayEnd[]>> {
  const moved = accounts.flatMap(({ accountId, from, positions }) => {
    const endsMs = nights.filter(({ day }) => day >= from).map(({ endMs }) => endMs);
    return positions.filter(({ hasMoved }) => hasMoved).map((held) => ({ ...held, held, accountId, endsMs }));
  });
  const endsOf = await findPositionEnds(queryable, moved);
  const earlier = new Map(moved.map((each) => [each.held, endsOf(each)]));
  const pairs: [AccountSince, DayEnd[]][] = [];
  for (const account of accounts)
    pairs.push([account, await findOwnEnds(queryable, account, nights, earlier)]);
  return lookupOf(pairs);
}

async function findOwnEnds(
  queryable: Queryable,
  account: AccountSince,
  nights: readonly Night[],
  earlier: ReadonlyMap<HeldPosition, readonly PositionEnd[]>,
): Promise<DayEnd[]> {
  const ends = nights
    .filter(({ day }) => day >= account.from)
    .map((night) => ({
      night,
      positions: [] as DayEnd['positions'][number][],
      later: account.laterEntries
        .filter(({ after }) => after >= night.day)
        .map(({ currency, amount }): Amounts => ({ [currency]: amount })),
    }));
  for (const held of account.positions) {
    const { symbol, settled, quantity: present } = held;
    const coin = settled.terms.settlement === 'spot' ? settled.terms.baseCurrency : undefined;
    for (const [index, { positions, later }] of ends.entries()) {
      const end = earlier.get(held)?.[index];
      const quantity = end === undefined ? present : fixedPointText(end.position.quantity);
      if (quantity !== '0') positions.push({ symbol, quantity, coin });
      if (end !== undefined) later.push(end.laterMoney);
    }
  }
  const paidOut = currenciesPaidOut(account);
  const flows = paidOut.length === 0 ? [] : await listFlows(queryable, account, paidOut);
  return ends.map(({ night, positions, later }) => ({
    night,
    positions,
    plan: account.terms[night.day]?.plan,
    conversion: account.terms[night.day]?.conversion,
    balances: sumOf([account.balances], sumOf(later)),
    flows: flows.filter(({ after }) => after === night.day),
    splits: account.splits,
    booked: account.booked.filter(({ day }) => day === night.day),
  }));
}
