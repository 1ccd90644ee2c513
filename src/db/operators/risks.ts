import type { Risk, RiskQuery } from '../../contracts/risks';
import { REASONS, type FixedReason } from '../../domain/attention';
import { findDebtsWithoutMargin } from '../money/debts';
import { countHoldersWithoutTerms } from '../plans/without-terms';
import { allRows, rfc3339, type Pool } from '../pool';
import { inTransaction } from '../transaction';

const NAMED_CASES = 3;

const STOP_REASONS: readonly FixedReason[] = [
  'exit_missing',
  'stop_missing',
  'stop_unworkable',
  'stop_unfunded',
  'unprotected',
  'stop_cancelled',
  'close_unfinished',
];

const CLOSES_OUT = `exists (select from trading_rules r where r.account_id = l.account_id and r.close_out)`;

const DEBTORS = `json_to_recordset($7::json) d ("accountId" text, equity numeric)`;

const levels = (condition: string): string =>
  `select account_id, null::text, coalesce(doubt, obstacle), troubled_since, cover from margin_levels l where ${condition}`;

/** SQL for the cases of each kind: the account, the order, a detail, since when, and a rank with the worst first. */
const CASES: Readonly<Record<Risk['kind'], string>> = {
  CLOSING: levels(`level = 'CLOSE_OUT' and not is_unknown and ${CLOSES_OUT}`),
  UNCOVERED: levels(`level = 'CLOSE_OUT' and not is_unknown and not ${CLOSES_OUT}`),
  UNKNOWN: levels(`is_unknown or level = 'OK' and doubt is not null`),
  MARGIN_CALL: levels(`level = 'MARGIN_CALL' and not is_unknown`),
  DEBT: `
    ${levels('is_negative')} and not $5::boolean
    union all
    select "accountId", null, null, null, equity from ${DEBTORS} where equity < 0`,
  UNVALUED: `select "accountId", null::text, null::text, null::timestamptz, 0 from ${DEBTORS} where equity is null`,
  NO_TERMS: `select account_id, null::text, null::text, null::timestamptz, 0 from unnest($6::text[]) account_id`,
  NO_STOP: `
    select account_id, client_order_id, $3::jsonb ->> reason, updated_at, -id
    from orders, lateral (select reason from unnest(reasons) reason where $3::jsonb ? reason limit 1) found
    where not $5::boolean and reasons <> '{}'`,
  CLOSED_OUT: `
    select split_part(subject, ' ', 1), new_value ->> 'clientOrderId',
           concat_ws(' ', new_value ->> 'side', new_value ->> 'quantity', new_value ->> 'symbol'), done_at, -number
    from audit_log where not $5::boolean and action = 'close out' and done_at >= $4::timestamptz`,
};

const FIRST_CASES = Object.entries(CASES).map(
  ([kind, cases], urgency) => `(
  select '${kind}' as kind, ${urgency} as urgency, count(*) over () as total, c.* from (${cases}) c (account_id, client_order_id, detail, since, rank)
  where ($1::text is null or c.account_id = $1::text)
    and ($2::text is null or exists (select from positions p where p.account_id = c.account_id and p.symbol = $2::text and p.quantity <> 0))
  order by rank, account_id limit ${NAMED_CASES})`,
);

/** Counts the cases of each kind of risk, by the stored levels. Of the margin accounts, only those that it names are valued. */
export async function listRisks(
  pool: Pool,
  { accountId, symbol, only }: RiskQuery,
  dayStart: Date,
): Promise<Risk[]> {
  const hasOnlyLevels = (only ?? accountId ?? symbol) !== undefined;
  // One after the other, so that the second reuses the count of the first.
  const [holders, { debtors, skipped }] = hasOnlyLevels
    ? [
        { count: 0, accountIds: [] },
        { debtors: [], skipped: 0 },
      ]
    : [await countHoldersWithoutTerms(pool), await findDebtsWithoutMargin(pool)];
  const cases = await allRows<{ kind: string; urgency: number; total: number }>(pool, {
    text: FIRST_CASES.join(' union all '),
    values: [
      accountId,
      symbol,
      Object.fromEntries(STOP_REASONS.map((reason) => [reason, REASONS[reason]])),
      dayStart,
      hasOnlyLevels,
      holders.accountIds,
      JSON.stringify(debtors),
    ],
  });
  if (skipped > 0 && !cases.some(({ kind }) => kind === 'UNVALUED'))
    cases.push({ kind: 'UNVALUED', urgency: Object.keys(CASES).indexOf('UNVALUED'), total: 0 });
  if (cases.length === 0) return [];
  const statement = {
    text: `
      select kind as "kind", case kind when 'NO_TERMS' then $2::integer when 'UNVALUED' then total + $4::integer else total end as "count",
             coalesce(json_agg(json_build_object(
               'accountId', c.account_id, 'displayName', (select display_name from display_names n where n.account_id = c.account_id),
               'clientOrderId', client_order_id, 'detail', detail, 'since', ${rfc3339('since')}, 'currency', coalesce(v.currency, d.currency),
               'equity', trim_scale(coalesce(v.equity, d.equity))::text, 'initialMargin', trim_scale(v.initial_margin)::text,
               'maintenanceMargin', trim_scale(v.maintenance_margin)::text
             ) order by case kind when 'DEBT' then coalesce(v.equity, d.equity) else rank end, c.account_id)
             filter (where c.account_id is not null), '[]') as "first"
      from json_to_recordset($1::json)
        as c (kind text, urgency integer, total integer, account_id text, client_order_id text, detail text, since timestamptz, rank numeric)
      cross join lateral value_account(c.account_id, false) v
      left join json_to_recordset($3::json) d ("accountId" text, currency text, equity numeric) on d."accountId" = c.account_id
      group by urgency, kind, total order by urgency`,
    values: [JSON.stringify(cases), holders.count, JSON.stringify(debtors), skipped],
  };
  return inTransaction(pool, (connection) => allRows<Risk>(connection, statement), { readsByKey: true });
}
