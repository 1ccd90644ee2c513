import { decimal, decimalText } from './decimal';
import type { MoneyEntry, MOVEMENT_KINDS } from './money';

/** Money that a venue has charged or paid, apart from the trades themselves. */
export interface Movement {
  readonly source: string;
  readonly accountId: string;
  readonly kind: (typeof MOVEMENT_KINDS)[number];
  readonly movementId: string;
  /** The highest one counts. */
  readonly revision: number;
  readonly currency: string;
  /** The whole amount of this revision: negative if the account pays it. */
  readonly amount: string;
  /** The fill that it belongs to. */
  readonly executionId?: string | undefined;
  readonly symbol?: string | undefined;
  readonly occurredAt: string;
  /** True if `occurredAt` only says when the movement was reported, so that each repeat has another one. It isn't stored. */
  readonly isUndated?: boolean;
}

export type AdoptedMovement = Omit<Movement, 'revision'>;

export interface MovementVersion extends Movement {
  /** 0 for the venue's report. Counts the versions that have replaced it within its revision. */
  readonly adoption: number;
}

export type MovementVerdict =
  | { readonly verdict: 'applied' | 'duplicate' }
  | { readonly verdict: 'conflict'; readonly first: Movement }
  | { readonly verdict: 'malformed'; readonly fault: string };

/** The `type` of a movement in the quarantine, which it shares with executions. */
export const MOVEMENT_TYPE = 'MOVEMENT';

/** The revision of an amount that was adopted before the venue reported the movement. */
const UNREPORTED = 0;

/** Decides which versions and entries follow from movements. Their order doesn't change the sum of any day's entries. */
export class MovementBook {
  readonly added: MovementVersion[] = [];
  readonly entries: MoneyEntry[] = [];
  /** By identity, the highest first. That one counts. */
  readonly #versions = new Map<string, MovementVersion[]>();
  readonly #unreported: readonly MovementVersion[];

  /** @param known all versions of the movements concerned, and of the other fees of their fills */
  constructor(known: readonly MovementVersion[]) {
    for (const version of known) this.#remember(version);
    this.#unreported = known.filter(({ revision }) => revision === UNREPORTED);
  }

  /** @param fault why the movement must not be booked if it is new */
  report(movement: Movement, fault?: string): MovementVerdict {
    const versions = this.#versionsOf(movement);
    const first = versions.find(({ revision, adoption }) => revision === movement.revision && adoption === 0);
    if (first !== undefined && contradicts(movement, first)) return { verdict: 'conflict', first };
    if (first === undefined && fault !== undefined) return { verdict: 'malformed', fault };
    const [current] = versions;
    if (first === undefined) this.#add({ ...movement, adoption: 0 });
    if (current === undefined || current.revision < movement.revision) this.#replaceStandIns(movement);
    else this.#linkToFill(current, movement);
    return { verdict: first === undefined ? 'applied' : 'duplicate' };
  }

  /** Sets an amount that counts until the venue reports a higher revision. */
  adopt(movement: AdoptedMovement): void {
    const [current] = this.#versionsOf(movement);
    if (current === undefined) this.#add({ ...movement, revision: UNREPORTED, adoption: 1 });
    else if (!hasSameAmount(current, movement))
      this.#add({ ...movement, revision: current.revision, adoption: current.adoption + 1 });
  }

  /** A fee that was adopted without knowing the venue's id must not count beside the venue's own. */
  #replaceStandIns(movement: Movement): void {
    const [reported = movement] = this.#versionsOf(movement);
    for (const standIn of this.#unreported) {
      if (isSameCharge(standIn, reported) && this.#versionsOf(standIn)[0]?.revision === UNREPORTED)
        this.adopt({ ...standIn, amount: '0' });
    }
  }

  /** Only one message has to name the fill, and it may be the last to arrive. */
  #linkToFill(current: MovementVersion, { executionId }: Movement): void {
    if (current.executionId !== undefined || executionId === undefined) return;
    this.#add({ ...current, executionId, adoption: current.adoption + 1 });
    this.#replaceStandIns(current);
  }

  #add(given: MovementVersion): void {
    const [before] = this.#versionsOf(given);
    const { executionId = before?.executionId, symbol = before?.symbol } = given;
    const version = { ...given, executionId, symbol };
    this.#remember(version);
    this.added.push(version);
    const versions = this.#versionsOf(version);
    const index = versions.indexOf(version);
    const [entries, next] = [entriesOf(versions[index + 1], version), versions[index - 1]];
    this.entries.push(...(next === undefined ? entries : overtakenEntries(entries, version, next)));
  }

  #remember(version: MovementVersion): void {
    const versions = this.#versions.get(identityOf(version)) ?? [];
    const lower = versions.findIndex(
      (each) => (version.revision - each.revision || version.adoption - each.adoption) > 0,
    );
    versions.splice(lower === -1 ? versions.length : lower, 0, version);
    this.#versions.set(identityOf(version), versions);
  }

  #versionsOf(movement: AdoptedMovement): readonly MovementVersion[] {
    return this.#versions.get(identityOf(movement)) ?? [];
  }
}

function identityOf({ source, accountId, kind, movementId }: AdoptedMovement): string {
  return JSON.stringify([source, accountId, kind, movementId]);
}

export function hasSameAmount(a: Pick<Movement, 'currency' | 'amount'>, b: typeof a): boolean {
  return a.currency === b.currency && decimal(a.amount).eq(b.amount);
}

/** An equal amount for another fill, symbol or day is a second payment under a used id, which must not pass as a duplicate. */
function contradicts(movement: Movement, first: Movement): boolean {
  return (
    isOtherCharge(movement, first) || differ(movement.symbol, first.symbol) || isOtherDay(movement, first)
  );
}

export function isOtherCharge(a: Movement, b: Movement): boolean {
  return !hasSameAmount(a, b) || differ(a.executionId, b.executionId);
}

/** What one message leaves out contradicts nothing. */
function differ(a: string | undefined, b: string | undefined): boolean {
  return a !== undefined && b !== undefined && a !== b;
}

/** A fill tells two fees apart better than their times do. */
function isOtherDay(movement: Movement, first: Movement): boolean {
  return (movement.executionId ?? first.executionId) === undefined && differ(dateOf(movement), dateOf(first));
}

/** The UTC date on which a movement says that it occurred. */
export function dateOf({ occurredAt, isUndated }: Movement): string | undefined {
  return isUndated === true ? undefined : new Date(occurredAt).toISOString().slice(0, 10);
}

function isSameCharge(a: Movement, b: Movement): boolean {
  const fields = ['executionId', 'source', 'accountId', 'kind', 'currency'] as const;
  return a.executionId !== undefined && fields.every((field) => a[field] === b[field]);
}

function entriesOf(before: Movement | undefined, after: Movement): MoneyEntry[] {
  const { accountId, kind, source, movementId: reference, symbol, occurredAt, currency, amount } = after;
  const entry = { accountId, kind, source, reference, symbol, occurredAt, currency, amount };
  if (before === undefined) return [entry];
  const refund = decimal(before.amount).neg();
  return before.currency === currency
    ? [{ ...entry, amount: decimalText(refund.plus(amount)) }]
    : [{ ...entry, currency: before.currency, amount: decimalText(refund) }, entry];
}

/** The next revision has posted this one's difference with its own. These entries move it to its time, and add up to zero. */
function overtakenEntries(
  entries: readonly MoneyEntry[],
  late: Movement,
  { occurredAt }: Movement,
): MoneyEntry[] {
  if (late.isUndated === true || Date.parse(late.occurredAt) === Date.parse(occurredAt)) return [];
  return entries.flatMap((entry) => [
    entry,
    { ...entry, occurredAt, amount: decimalText(decimal(entry.amount).neg()) },
  ]);
}

/** One sentence for an operator. */
export function describeConflict(movement: Movement, first: Movement): string {
  const content = (each: Movement): string => {
    const { amount, currency, executionId, symbol } = each;
    const fill = executionId === undefined ? '' : ` for fill ${executionId}`;
    const ownSymbol = differ(movement.symbol, first.symbol) ? ` in ${symbol}` : '';
    return `${amount} ${currency}${fill}${ownSymbol}${isOtherDay(movement, first) ? ` on ${dateOf(each)}` : ''}`;
  };
  const { revision, kind, movementId } = movement;
  return `revision ${revision} of ${kind} ${movementId} was reported as ${content(first)}, and now as ${content(movement)}`;
}
