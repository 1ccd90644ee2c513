import type { Trade } from './desk';
import { sum } from './due-stops';

interface Lot {
  readonly purchase: Trade;
  left: number;
}

/**
 * Works out from a venue's trades what each bracket still owns. An exit sells its own bracket's purchases. Any other order sells those
 * without a bracket, and then the youngest bracket's. A close begins with what was booked when it was accepted.
 * @param groupIds oldest first
 * @param knownTo the trades that each close has seen, by its `closeId`
 */
export function ownedBy(
  groupIds: readonly string[],
  trades: readonly Trade[],
  knownTo: ReadonlyMap<string, readonly Trade[]>,
): Map<string, number> {
  const lots: Lot[] = [];
  const lotsOf = (id: string | null) => lots.filter(({ purchase }) => purchase.order.groupId === id);
  for (const trade of trades) {
    const { id, side, groupId } = trade.order;
    if (side === 'buy') {
      lots.push({ purchase: trade, left: trade.quantity });
      continue;
    }
    const all = (groupId === null ? [null, ...groupIds.toReversed()] : [groupId]).flatMap(lotsOf);
    const known = knownTo.get(id.split(':')[1] ?? '') ?? [];
    let rest = trade.quantity;
    for (const lot of [...all.filter(({ purchase }) => known.includes(purchase)), ...all]) {
      const part = Math.min(lot.left, rest);
      lot.left -= part;
      rest -= part;
    }
  }
  return new Map(groupIds.map((id) => [id, sum(lotsOf(id).map(({ left }) => left))]));
}
