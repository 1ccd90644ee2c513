import { ALL_CLIENTS } from '../../domain/trade-differences';

/** Which statements and differences are about a period, such as a trading day. `from` and `to` are SQL parameters, and may be null. */

export interface StatedPeriod {
  readonly from?: string | undefined;
  readonly to?: string | undefined;
}

/** Many statements of positions are made some hours after their day, as in `listBrokerPositions`. */
const isPositionIn = (from: string, to: string): string =>
  `p.at <@ tstzrange(${from}::timestamptz, ${to}::timestamptz + interval '12 hours', '(]')`;

export const isStatementIn = (statement: string, from: string, to: string): string => `(
  ${statement}.covers_to is not null
    and tstzrange(${statement}.covers_from, ${statement}.covers_to, '[]') && tstzrange(${from}::timestamptz, ${to}::timestamptz)
  or exists (select from statement_positions p
             where (p.source, p.statement_id) = (${statement}.source, ${statement}.id) and ${isPositionIn(from, to)}))`;

/** A difference has the time of its trade or amount, or that of the position which its statement names. */
export const isDifferenceIn = (difference: string, from: string, to: string): string => `
  case ${difference}.kind when 'POSITION' then exists (
    select from statement_positions p
    where (p.source, p.account_id, p.symbol) = (${difference}.source, coalesce(${difference}.account_id, '${ALL_CLIENTS}'), ${difference}.symbol)
      and p.quantity = (${difference}.theirs ->> 'quantity')::numeric and ${isPositionIn(from, to)})
  else coalesce(${difference}.theirs ->> 'executedAt', ${difference}.ours ->> 'executedAt')::timestamptz
         <@ tstzrange(${from}::timestamptz, ${to}::timestamptz) end`;
