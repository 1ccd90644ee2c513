import type { MarginRates } from '../../contracts/instruments';
import type { TradingRuleChange } from '../../contracts/trading';
import { decimal } from '../../domain/decimal';
import { namesOf } from '../../domain/names-of';
import { SAMPLES_AUTHOR } from '../audit-log';
import type { Names } from '../known-names';
import { allRows, firstRow, type Queryable } from '../pool';
import { hasMarginAccounts } from './change-checks';

/** What a change does to margins that its operator may not expect. */

const MAX_NAMED = 10;

const FLOOR_ADVICE = 'A minMarginRate only raises rates, and reaches every account of its rule';

function noteOf(names: readonly string[], say: (list: string) => string, total?: number): string[] {
  return names.length === 0 ? [] : [say(namesOf(names, MAX_NAMED, total))];
}

/** Call it before the change is stored. */
export async function noteRule(
  queryable: Queryable,
  change: TradingRuleChange,
  draft: object,
): Promise<string[]> {
  const { accountId = '', symbol, margin, marginRate, minMarginRate, plan } = change;
  const notes = margin === null ? await noteUnmargined(queryable, change) : [];
  if (marginRate === undefined && minMarginRate === undefined && (plan === undefined || margin === null))
    return notes;
  const rates = await allRows<Record<'symbol' | 'before' | 'after', string>>(queryable, {
    text: `
      select t.symbol as "symbol", trim_scale(b.rate)::text as "before", trim_scale(a.rate)::text as "after"
      from instrument_terms t, margin_rates($1::text, t.symbol) b, margin_rates($1::text, t.symbol, $3::jsonb) a
      where ($2::text is null or t.symbol = $2::text) and a.rate < b.rate order by b.rate desc, t.symbol`,
    values: [accountId, symbol, draft],
  });
  const advice = marginRate == null ? '' : `. ${FLOOR_ADVICE}`;
  return [
    ...notes,
    ...noteOf(rates.map(stepText), (list) => `this lowers the margin rate of ${list}${advice}`),
    ...(marginRate == null
      ? []
      : await noteUnreached(queryable, new Map([[symbol ?? '', marginRate]]), draft)),
  ];
}

function stepText({ symbol, before, after }: Record<'symbol' | 'before' | 'after', string>): string {
  return `${symbol} from ${before} to ${after}`;
}

/**
 * Names the rules that count instead of new rates: more specific ones with another rate, and higher floors.
 * @param rates by their symbols; that of a rule for all symbols is empty
 * @param draft the rule that has them. Every rule is more specific than an instrument
 */
async function noteUnreached(
  queryable: Queryable,
  rates: ReadonlyMap<string, string>,
  draft?: object,
): Promise<string[]> {
  const rules = await allRows<{ text: string; total: number }>(queryable, {
    text: `
      with given as (select * from unnest($1::text[], $2::numeric[]) g (symbol, rate)), spans as (
        select symbol, rate as low, rate as high from given where symbol <> '' union all select '', min(rate), max(rate) from given
      ), own as (select $3::jsonb ->> 'accountId' as account_id, $3::jsonb ->> 'symbol' as symbol)
      select format('%s in %s (%s)', coalesce(nullif(r.account_id, ''), 'all accounts'), coalesce(nullif(r.symbol, ''), 'all symbols'),
                    term) as "text", (count(*) over ())::integer as "total"
      from own cross join margin_rules($3::jsonb) r join spans s on s.symbol = case when own.symbol = '' then '' else r.symbol end, lateral (
        select case when r.min_margin_rate > s.low then 'minMarginRate ' || trim_scale(r.min_margin_rate)
                    when (r.margin_rate <> s.low or r.margin_rate <> s.high)
                      and ((r.account_id <> '', r.symbol <> '') > (own.account_id <> '', own.symbol <> '')) is not false
                    then 'marginRate ' || trim_scale(r.margin_rate) end as term) other
      where (r.margin_rate is not null or r.min_margin_rate is not null) and term is not null
        and (coalesce($3::jsonb ->> 'accountId', '') = '' or r.account_id in ('', $3::jsonb ->> 'accountId'))
      order by r.margin_rate, r.account_id, r.symbol limit ${MAX_NAMED}`,
    values: [[...rates.keys()], [...rates.values()], draft],
  });
  const names = rules.map(({ text }) => text);
  return [
    ...noteOf(names, (list) => `another rate still counts for ${list}. ${FLOOR_ADVICE}`, rules[0]?.total),
    ...noteOf(
      await listStricterPlans(queryable, rates, draft),
      (list) => `a higher minMarginRate still counts in the plan ${list}`,
    ),
  ];
}

async function listStricterPlans(
  queryable: Queryable,
  rates: ReadonlyMap<string, string>,
  draft?: object,
): Promise<string[]> {
  const rows = await allRows<{ name: string }>(queryable, {
    text: `
      select name as "name" from plans
      where (coalesce($3::jsonb ->> 'accountId', '') = ''
             or name = (select plan from margin_rules($3::jsonb) where account_id = $3::jsonb ->> 'accountId' and symbol = ''))
        and exists (select from unnest($1::text[], $2::numeric[]) g (symbol, rate) where rate < case g.symbol
          when '' then (select max(min_margin_rate) from plan_margin_rates where plan = name)
          else (select min_margin_rate from plan_margin_rates where plan = name and symbol in ('', g.symbol) order by symbol desc limit 1) end)
      order by name`,
    values: [[...rates.keys()], [...rates.values()], draft],
  });
  return rows.map(({ name }) => name);
}

async function noteUnmargined(queryable: Queryable, { accountId, symbol = '' }: Names): Promise<string[]> {
  const positions = await allRows<{ text: string }>(queryable, {
    text: `
      select trim_scale(p.quantity) || ' ' || p.symbol as "text"
      from trading_rules r join positions p using (account_id) join instrument_terms t on t.symbol = p.symbol
      where r.account_id = $1::text and r.symbol = $2::text and r.margin_currency is not null and p.quantity <> 0
        and t.settlement = 'profit'
      order by p.symbol`,
    values: [accountId, symbol],
  });
  return noteOf(
    positions.map(({ text }) => text),
    (list) =>
      `${accountId} still holds ${list}. Without margin, it gets no margin call and no close-out, and can withdraw its balance whatever these lose`,
  );
}

/** The rates of an instrument before and after an import. */
export interface RateChange {
  readonly symbol: string;
  readonly before: MarginRates | undefined;
  readonly after: MarginRates;
  /** True if its line lacks the member `maintenanceRate`. */
  readonly isHalved: boolean;
}

export async function noteRates(queryable: Queryable, changes: readonly RateChange[]): Promise<string[]> {
  const stepsOf = (name: keyof MarginRates, among = changes) =>
    among
      .map(({ symbol, before, after }) => ({
        symbol,
        before: before?.[name] ?? '0',
        after: after[name] ?? '0',
      }))
      .filter(({ before, after }) => !decimal(before).eq(after));
  // One that was half of its rate before is expected to follow it.
  const halved = changes.filter(
    ({ isHalved, before }) =>
      isHalved && before !== undefined && !decimal(before.maintenanceRate).times('2').eq(before.marginRate),
  );
  const notes = noteOf(
    stepsOf('maintenanceRate', halved).map(stepText),
    (list) => `maintenanceRate is left out, so it is half of marginRate. That changes ${list}`,
  );
  notes.push(
    ...(await noteHighMinimums(
      queryable,
      stepsOf('minMargin').map(({ symbol }) => symbol),
    )),
  );
  if (changes.length === 0 || !(await hasMarginAccounts(queryable))) return notes;
  for (const name of ['marginRate', 'maintenanceRate', 'minMargin'] as const) {
    const lowered = stepsOf(name).filter(({ before, after }) => decimal(after).lt(before));
    notes.push(...noteOf(lowered.map(stepText), (list) => `this lowers the ${name} of ${list}`));
  }
  const rates = new Map(stepsOf('marginRate').map(({ symbol, after }) => [symbol, after]));
  return rates.size === 0 ? notes : [...notes, ...(await noteUnreached(queryable, rates))];
}

/** A broker's file can have the margin of a whole lot under this name. Call it once the rates are stored. */
async function noteHighMinimums(queryable: Queryable, symbols: readonly string[]): Promise<string[]> {
  if (symbols.length === 0) return [];
  const rows = await allRows<{ text: string }>(queryable, {
    text: `
      select format('%s (%s)', symbol, coalesce(trim_scale(round(100 * min_margin / nullif(unit, 0), 1)) || ' % of the price', 'no price to compare')) as "text"
      from instrument_terms t left join lateral stored_price(t.symbol) m using (symbol), abs(m.price * multiplier) unit
      where symbol = any ($1::text[]) and min_margin > coalesce(unit * margin_rate, 0) order by symbol`,
    values: [symbols],
  });
  return noteOf(
    rows.map(({ text }) => text),
    (list) =>
      `minMargin raises the margin of each unit of ${list}. If it is the margin of a lot, import the column empty`,
  );
}

/** Says which close-outs a halt stops. A halt must answer at once, so this values no account, and names only the first that are due. */
export async function noteHalt(queryable: Queryable, { accountId, symbol }: Names): Promise<string[]> {
  const stopped = await firstRow<{ due: string[] }>(queryable, {
    text: `
      select array(
        select l.account_id from margin_levels l
        where l.level = 'CLOSE_OUT' and ($1::text is null or l.account_id = $1::text)
          and exists (select from trading_rules r where r.account_id = l.account_id and r.close_out offset 0)
          and ($2::text is null or exists (
            select from positions p where p.account_id = l.account_id and p.symbol = $2::text and p.quantity <> 0 offset 0))
        limit ${MAX_NAMED + 1}) as "due"
      from trading_rules where close_out and ($1::text is null or account_id = $1::text) and changed_by <> $3::text
      order by account_id limit 1`,
    values: [accountId, symbol, SAMPLES_AUTHOR],
  });
  if (stopped === undefined) return [];
  const whose =
    (accountId ?? 'every account') +
    (symbol === undefined ? '' : ` while it holds ${symbol}, in all its symbols`);
  const price =
    symbol === undefined || accountId !== undefined
      ? ''
      : `, or give ${symbol} a price with "tekil price set ${symbol} PRICE"`;
  const due = stopped.due.toSorted().fill('and more', MAX_NAMED).join(', ');
  return [
    `this halt also stops the close-out of ${whose}${due === '' ? '' : ` (due now: ${due})`}. To release it, lift the halt${price}`,
  ];
}
