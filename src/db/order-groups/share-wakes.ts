import type { Decimal } from '../../domain/decimal';
import type { GroupKey } from '../../domain/order-groups/group';
import {
  findDisplacing,
  findTooSmall,
  type ClaimingBracket,
  type ShrunkBracket,
} from '../../domain/order-groups/share-checks';
import type { PositionHistory } from '../../domain/order-groups/shares';
import { isolateInTurn } from '../isolation';
import { allRows, firstRow, type Queryable } from '../pool';
import type { FailureKey } from '../task-failures';
import { keepListed, LISTED_BRACKETS, takeCorrections } from './ended-brackets';
import { isLive, isPlanned } from './groups';
import { announcedOfExits, exitLot, heldForExits } from './held';
import { POSITION } from './situation';
import { positionState, SoundPositions, type PositionState } from './sound-positions';
import {
  claimingBrackets,
  hasCashCheck,
  isBracketExit,
  isPartlyTaken,
  positionHistory,
  releasedOf,
  takenByExits,
} from './unreserved';
import { BOOKED, OPEN, wakeFor } from './wakes';

/** Compares the brackets that have released something with their shares by the position's history. */

/**
 * Wakes the brackets that have released what the books now show as kept, unless other orders have taken the place of their exits.
 * Also wakes the older brackets that claim that quantity.
 */
export async function wakeByCorrections(queryable: Queryable, sound = new SoundPositions()): Promise<void> {
  await takeCorrections(queryable);
  const positions = await listShrunkPositions(queryable, sound);
  await isolateInTurn(queryable, 'protection', positions, async (position) => {
    const { accountId, brackets, claims, history, hasSpare, isShrinking } = position;
    const small = history === null ? [] : findTooSmall(brackets, history);
    const displacing = history === null ? [] : [...findDisplacing(claims, history).keys()];
    const awaitsOlder = small.length > 0 && (displacing.length > 0 || isShrinking);
    const grown = hasSpare ? small : [];
    if (awaitsOlder) await keepListed(queryable, accountId, small);
    else if (grown.length === 0) sound.add(position);
    await wakeFor('position', queryable, [
      ...displacing.map((groupId) => ({ accountId, groupId })),
      ...(await withRoom(queryable, grown)),
    ]);
  });
}

type Bracket = ShrunkBracket & GroupKey & { readonly needsRoom: boolean };

async function withRoom(
  queryable: Queryable,
  grown: readonly (Bracket & { readonly growth: Decimal })[],
): Promise<GroupKey[]> {
  const limited = grown.find(({ needsRoom }) => needsRoom);
  const room = limited === undefined ? '0' : await findFreeRoom(queryable, limited);
  return grown.filter(({ needsRoom, growth }) => !needsRoom || growth.lte(room));
}

interface ShrunkPosition extends FailureKey, PositionState {
  readonly brackets: readonly Bracket[];
  /** True if it is larger than its brackets claim and cover. */
  readonly hasSpare: boolean;
  /** True if the venue has yet to make the exits of an older bracket smaller. */
  readonly isShrinking: boolean;
  /** Empty unless a bracket that has released something has an older one that claims something. */
  readonly claims: readonly ClaimingBracket[];
  readonly history: PositionHistory | null;
}

const HAS_OLDER_CLAIM = `coalesce(
  min(accepted_at) filter (where claimed_quantity > 0) < max(accepted_at) filter (where ${releasedOf('g')} <> '0'), false)`;

/** What an older bracket has yielded is only spare once the venue has made its exits smaller. */
const HAS_SPARE = `${heldForExits('g')} - ${announcedOfExits('g')} > claimed
  and case when has_older_claim then ${heldForExits('g')} > ${takenByExits('g', isBracketExit)} else true end`;

/** Lists the positions from which a bracket may get back what it has released: from a spare quantity, or from an older bracket. */
function listShrunkPositions(queryable: Queryable, sound: SoundPositions): Promise<ShrunkPosition[]> {
  return allRows<ShrunkPosition>(queryable, {
    name: 'list-shrunk-positions',
    text: `
      with positions as materialized (
        select ${POSITION}, sum(claimed_quantity) as claimed, array_agg(group_id) filter (where ${releasedOf('g')} <> '0') as shrunk,
               row(count(*), sum(revision), max(updated_at), count(cancel_requested_at))::text as plans, ${HAS_OLDER_CLAIM} as has_older_claim
        from ${LISTED_BRACKETS} g where ${isPlanned('g')}
        group by ${POSITION} having bool_or(${releasedOf('g')} <> '0') and (${HAS_OLDER_CLAIM} or ${BOOKED} > sum(claimed_quantity))
      ), candidates as materialized (
        select g.*, has_spare, ${positionState('g', `claimed, plans, has_spare, has_older_claim and ${isPartlyTaken('g')}`)}
        from positions g, lateral (select ${HAS_SPARE} as has_spare offset 0) s
        where has_spare or has_older_claim
      ), changed as materialized (
        select ${POSITION}, position, state, claimed, shrunk, has_spare, has_older_claim,
               ${hasCashCheck('g')} as is_checked, ${positionHistory('g')} as history
        from candidates g where state not in (select unnest($1::text[]))
      )
      select account_id as "accountId", symbol as "item", position, state, history as "history", has_spare is true as "hasSpare",
             has_older_claim and ${takenByExits('p', isBracketExit)} > claimed as "isShrinking",
             case when has_older_claim then ${claimingBrackets('p', 'history')} else '[]' end as "claims", (
        select json_agg(json_build_object(
          'accountId', g.account_id, 'groupId', g.group_id, 'open', ${OPEN}, 'released', ${releasedOf('g')},
          'lot', trim_scale(${exitLot('g', 'i')})::text,
          'needsRoom', p.is_checked or not ${isLive('g')}))
        from order_groups g left join instruments i using (symbol)
        where g.account_id = p.account_id and g.group_id = any (p.shrunk)) as "brackets"
      from changed p`,
    values: [sound.listStates()],
  });
}

/** Finds what no exit has taken of a group's position. */
async function findFreeRoom(queryable: Queryable, key: GroupKey): Promise<string> {
  const row = await firstRow<{ room: string | null }>(queryable, {
    text: `
      select trim_scale(${heldForExits('g')} - ${takenByExits('g', () => 'true')})::text as "room"
      from order_groups g where g.account_id = $1::text and g.group_id = $2::text`,
    values: [key.accountId, key.groupId],
  });
  return row?.room ?? '0';
}
