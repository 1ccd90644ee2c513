/** What a reader of the audit log needs beside an entry's subject. It is added when the log is read, so earlier entries have it, too. */

/** The trade, position or amount of an entry about a difference. */
export const DIFFERENCE_DETAIL = `
  concat_ws(' ', input ->> 'accountId', input ->> 'symbol', 'at', input ->> 'source',
            coalesce(input ->> 'executionId', input #>> '{money,kind}', 'position'))`;

/** Orders and groups are recorded before they are checked. */
const outcomeOf = (entry: string, table: string, id: string, refusal: string): string => `coalesce((
  select case status when 'REFUSED' then ${refusal} else '' end from ${table}
  where (account_id, ${id}) = (split_part(${entry}.subject, ' ', 1), substr(${entry}.subject, strpos(${entry}.subject, ' ') + 1))
), 'not stored')`;

/** The owner of an entry's key, or why its order didn't go out. Null for other entries. */
export const detailOf = (entry: string): string => `nullif(case
  when ${entry}.action in ('revoke API key', 'rotate API key', 'expire API key') then (
    select 'key of ' || account_id from api_keys where key_id = ${entry}.subject)
  when ${entry}.action = 'send order' then ${outcomeOf(entry, 'orders', 'client_order_id', `'refused with ' || refusal_code`)}
  when ${entry}.action = 'send order group' then ${outcomeOf(entry, 'order_groups', 'group_id', `'refused'`)}
  when ${entry}.action = 'change exits' then (
    select 'refused with ' || (decision #>> '{refusal,code}') from exit_changes
    where (account_id, group_id, change_id) = (${entry}.input ->> 'accountId', ${entry}.input ->> 'groupId', ${entry}.input ->> 'changeId'))
  when ${entry}.action = 'replace order' then (
    select 'refused' from order_replacements
    where (account_id, client_order_id, replace_id, status) = (
      ${entry}.input ->> 'accountId', ${entry}.input ->> 'clientOrderId', ${entry}.input ->> 'replaceId', 'REFUSED'))
  end, '')`;
