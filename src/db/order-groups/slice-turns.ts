import type { GroupKey } from '../../domain/order-groups/group';
import { allRows, type Queryable } from '../pool';
import { GROUP_SLICES, WITH_GROUP } from './wakes';

/**
 * Gives turns to the TWAPs whose slices are due. Each account gets its first turn before any gets its second, for its oldest slice.
 * @param lastAccountId the account that had the last turn. Those after it go first, so that single turns also go round
 */
export function takeDueSlices(queryable: Queryable, limit: number, lastAccountId = ''): Promise<GroupKey[]> {
  return allRows<GroupKey>(queryable, {
    name: 'take-due-slices',
    text: `
      with next as materialized (
        select w.id, w.place from (
          select id, account_id, group_id, row_number() over (partition by account_id order by due_at) as place
          from group_wakes w where ${GROUP_SLICES.isDue('w')} order by place, account_id <= $2::text, account_id
        ) w ${WITH_GROUP}, lateral (select from group_wakes l where l.id = w.id and ${GROUP_SLICES.isDue('l')} for update skip locked) locked
        limit $1::integer
      ), taken as (
        update group_wakes w set ${GROUP_SLICES.renew('w')} where id = any (array(select id from next)) returning id, account_id, group_id
      )
      select account_id as "accountId", group_id as "groupId" from taken join next using (id)
      order by place, account_id <= $2::text, account_id`,
    values: [limit, lastAccountId],
  });
}
