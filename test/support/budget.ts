import type { GroupKey } from '../../src/domain/order-groups/group';
import type { Queryable } from '../../src/db/pool';
import type { Budget } from '../../src/services/tasks/budget';

/** For tests of work that can wait, but not of its pace. */
export const AMPLE_BUDGET: Budget = {
  left: () => Promise.resolve(1_000),
  spend: () => undefined,
  noteCall: () => undefined,
};

/** Lets the next plan of a group move its stop, whatever the quote is. */
export async function giveMoveTurn(queryable: Queryable, { accountId, groupId }: GroupKey): Promise<void> {
  await queryable.query(`insert into group_wakes (account_id, group_id, cause) values ($1, $2, 'market')`, [
    accountId,
    groupId,
  ]);
}

/** Lets the next plan of a TWAP place its slice. Does nothing for another kind of group. */
export async function giveSliceTurn(queryable: Queryable, { accountId, groupId }: GroupKey): Promise<void> {
  await queryable.query(
    `insert into group_wakes (account_id, group_id, cause, signals)
     select account_id, group_id, 'slice', 1 from order_groups where account_id = $1 and group_id = $2 and request ? 'twap'`,
    [accountId, groupId],
  );
}
