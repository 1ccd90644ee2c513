import type { MarginEvent, MarginHistoryEntry } from '../../contracts/margin';
import type { EventFeed } from '../event-feed';
import { allRows, firstRow, rfc3339, type Queryable } from '../pool';

/** The changes of level and the closing orders of accounts, read from the audit log. */

const ACCOUNT = `split_part(subject, ' ', 1)`;
const IS_LEVEL = `action = 'change margin level'`;

const ENTRY = `
  to_json(l.number) as "number", ${ACCOUNT} as "accountId", case when ${IS_LEVEL} then 'MARGIN_CHANGED' else 'CLOSING_ORDER' end as "type",
  new_value || jsonb_strip_nulls(jsonb_build_object('previousLevel', old_value -> 'level')) as "detail",
  ${rfc3339('done_at')} as "recordedAt"`;

/** Lists the entries before a number, newest first. */
export function listMarginHistory(
  queryable: Queryable,
  accountId: string,
  { before, limit }: { readonly before?: string | undefined; readonly limit?: number } = {},
): Promise<MarginHistoryEntry[]> {
  return allRows<MarginHistoryEntry>(queryable, {
    text: `
      select ${ENTRY} from audit_log l
      where action in ('change margin level', 'close out') and ${ACCOUNT} = $1::text and ($2::bigint is null or l.number < $2::bigint)
      order by l.number desc limit $3::integer`,
    values: [accountId, before, limit],
  });
}

/** Levels are stored under one lock, so their entries commit in the order of their numbers, and a reader misses none. */
export const MARGIN_FEED: EventFeed = {
  async lastNumber(queryable) {
    const row = await firstRow<{ number: number | null }>(queryable, {
      text: `select to_json(max(number)) as "number" from audit_log where ${IS_LEVEL}`,
    });
    return row?.number ?? 0;
  },
  list: (queryable, { accountId, afterNumber, limit }) =>
    allRows<MarginEvent>(queryable, {
      text: `
        select ${ENTRY} from audit_log l where ${IS_LEVEL} and l.number > $1::bigint and ($2::text is null or ${ACCOUNT} = $2::text)
        order by l.number limit $3::integer`,
      values: [afterNumber, accountId, limit],
    }),
  listNews: (queryable, afterNumber) =>
    allRows(queryable, {
      text: `
        select ${ACCOUNT} as "accountId", to_json(max(number)) as "number" from audit_log
        where ${IS_LEVEL} and number > $1::bigint group by 1`,
      values: [afterNumber],
    }),
};
