import { assert } from '../assert';
import { fixedPoint, fixedPointText, type FixedPoint } from '../decimal';

/** A change of a position, or of a bracket's claim to it. Quantities are positive on the side of the position. */
export interface Move {
  readonly change: string;
  /** The bracket whose claim changes by `claim`. Without a `claim`, it has ended and keeps nothing. */
  readonly groupId?: string;
  readonly claim?: string;
  /** A purchase makes up for an earlier bust with the same origin. */
  readonly origin?: string;
  /** True if a bust or a correction takes back a purchase, which counts in full until then. */
  readonly isBust?: boolean;
  /** When a purchase or a claim was stored. */
  readonly bookedAtMs?: number;
  /** Present if a close has sold or reserved the quantity. */
  readonly closeAcceptedAtMs?: number;
}

export interface PositionHistory {
  /** Oldest first. */
  readonly groupIds: readonly string[];
  /** In the sequence in which they happened. */
  readonly moves: readonly Move[];
  /** The position after the last move. */
  readonly held: string;
}

export interface Share {
  /** What is left of the bracket's claim. Negative if it has closed more than that. */
  readonly kept: string;
  /** What the older brackets have kept together. */
  readonly keptByOlder: string;
  /** What the younger brackets have kept together. */
  readonly keptByYounger: string;
  /** True if a close has taken some of it, and has spared a later purchase. */
  readonly isTakenByClose: boolean;
}

/**
 * Divides a position among its brackets. Whenever the account holds less than they claim, the youngest loses the difference. What a sale
 * has taken is lost for good. A bust is no sale: what it has taken comes back when the purchase is booked again. A close sells
 * what was there when it was accepted, so a later purchase neither loses by it nor makes up for it.
 */
export function sharePosition({ groupIds, moves, held }: PositionHistory): Map<string, Share> {
  const claims = new Claims(groupIds);
  let position = moves.reduce((rest, { change }) => rest - fixedPoint(change), fixedPoint(held));
  const busts = new Map<string | undefined, Loss[]>();
  for (const [index, move] of moves.entries()) {
    const { groupId, claim, origin, isBust, closeAcceptedAtMs } = move;
    const change = fixedPoint(move.change);
    position += change;
    const owner = claims.find(groupId);
    if (owner === undefined) claims.giveBack(busts.get(origin) ?? [], change, position);
    else if (claim === undefined) claims.end(owner);
    else claims.add(owner, fixedPoint(claim));
    if (closeAcceptedAtMs !== undefined)
      claims.cutForClose(-change, position, bookedSince(closeAcceptedAtMs, moves.slice(0, index)));
    const losses = claims.cutTo(positive(position));
    if (isBust === true) busts.set(origin, [...(busts.get(origin) ?? []), ...losses]);
  }
  return claims.shares();
}

function bookedSince(sinceMs: number, moves: readonly Move[]): Move[] {
  return moves.filter(({ bookedAtMs }) => bookedAtMs !== undefined && bookedAtMs >= sinceMs);
}

interface Claim {
  readonly groupId: string;
  readonly place: number;
  quantity: FixedPoint;
}

interface Loss {
  readonly claim: Claim;
  quantity: FixedPoint;
}

class Claims {
  readonly #all: readonly Claim[];
  readonly #live: Map<string | undefined, Claim>;
  readonly #takenByClose = new Set<string>();
  #total = 0n;
  /** No claim behind this place has a quantity, so a sale needn't look at thousands of empty ones. */
  #youngest = -1;

  constructor(groupIds: readonly string[]) {
    this.#all = groupIds.map((groupId, place) => ({ groupId, place, quantity: 0n }));
    this.#live = new Map(this.#all.map((claim) => [claim.groupId, claim]));
  }

  find(groupId: string | undefined): Claim | undefined {
    return this.#live.get(groupId);
  }

  add(claim: Claim, quantity: FixedPoint): void {
    this.#total += positive(claim.quantity + quantity) - positive(claim.quantity);
    claim.quantity += quantity;
    if (quantity > 0n) this.#youngest = Math.max(this.#youngest, claim.place);
  }

  end(claim: Claim): void {
    this.add(claim, -claim.quantity);
    this.#live.delete(claim.groupId);
  }

  cutTo(held: FixedPoint): Loss[] {
    const losses: Loss[] = [];
    while (this.#total > held) {
      const claim = this.#all[this.#youngest];
      assert(claim !== undefined, 'the total is the sum of the claims');
      const quantity = least(positive(claim.quantity), this.#total - held);
      this.add(claim, -quantity);
      if (quantity > 0n) losses.push({ claim, quantity });
      else this.#youngest -= 1;
    }
    return losses;
  }

  /** Takes up to `sold` off the claims, as if the `later` purchases hadn't been made. */
  cutForClose(sold: FixedPoint, held: FixedPoint, later: readonly Move[]): void {
    if (later.length === 0) return;
    const spared = new Map<Claim, FixedPoint>();
    let unclaimed = 0n;
    for (const { change, groupId, claim = '0' } of later) {
      const owner = this.find(groupId);
      unclaimed += fixedPoint(change);
      if (owner === undefined) continue;
      unclaimed -= fixedPoint(claim);
      spared.set(owner, (spared.get(owner) ?? 0n) + fixedPoint(claim));
    }
    let rest = least(sold, this.#total + positive(unclaimed) - held);
    for (const claim of this.#all.toReversed()) {
      const quantity = least(claim.quantity - (spared.get(claim) ?? 0n), rest);
      if (quantity <= 0n) continue;
      this.add(claim, -quantity);
      this.#takenByClose.add(claim.groupId);
      rest -= quantity;
    }
  }

  /** The last loss is the first to come back. A purchase that only makes up for a short position gives nothing back. */
  giveBack(losses: readonly Loss[], bought: FixedPoint, held: FixedPoint): void {
    let rest = positive(least(bought, held - this.#total));
    for (const loss of losses.filter(({ claim }) => this.#live.has(claim.groupId)).toReversed()) {
      const quantity = least(loss.quantity, rest);
      this.add(loss.claim, quantity);
      loss.quantity -= quantity;
      rest -= quantity;
    }
  }

  shares(): Map<string, Share> {
    const shares = new Map<string, Share>();
    let older = 0n;
    for (const { groupId, quantity } of this.#all) {
      shares.set(groupId, {
        kept: fixedPointText(quantity),
        keptByOlder: fixedPointText(older),
        keptByYounger: fixedPointText(this.#total - older - positive(quantity)),
        isTakenByClose: this.#takenByClose.has(groupId),
      });
      older += positive(quantity);
    }
    return shares;
  }
}

const positive = (value: FixedPoint): FixedPoint => (value > 0n ? value : 0n);
const least = (a: FixedPoint, b: FixedPoint): FixedPoint => (a < b ? a : b);
