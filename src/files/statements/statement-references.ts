import type { StatementTrade } from '../../contracts/statement-lines';
import type { StatementFormat } from '../../contracts/statements';
import { decidingAmendment, type Amendment } from '../../domain/amendment';
import { placeOf } from '../tables/table-rows';
import { areUnrelated, isEarlier, rolesOf, termsOf, type Reference, type Role } from './reference-roles';
import { idsOf, kindOf, referenceOf, wordsOf, type Word } from './row-kinds';
import { shown } from './row-mistakes';
import { isRepetition, repeatedBy, type CancellingRow } from './statement-cancellations';
import { StatementRow } from './statement-row';
import type { PlacedRow } from './statement-sections';
import { isCash, isCorrection } from './statement-words';

/** What the other rows of a file make of a row. */
export interface Verdict {
  readonly role: Role;
  /** For a trade: the correction that counts. */
  readonly correctedBy?: CancellingRow;
  /** For the correction that counts: the id of its trade, if that is in an earlier file. */
  readonly earlierId?: string;
  /** For a cancellation: the trade at the beginning of its chain. */
  readonly target?: CancellingRow['target'];
  readonly mistake?: string;
}

interface Link extends CancellingRow, Reference {}

/** A trade that rows name. It has no link if it isn't in the file. */
interface Origin {
  readonly id: string;
  readonly link: Link | undefined;
}

type Correction = Amendment & { readonly link: Link };

export const MAX_NOTES = 5;

/** Follows the rows that name other rows from each trade to its last correction or its cancellation. */
export class References {
  readonly notes: string[] = [];
  readonly #links: readonly Link[];
  readonly #byNamedId: ReadonlyMap<string, readonly Link[]>;
  readonly #verdicts = new Map<string, Verdict>();
  readonly #format: StatementFormat;

  /** @param rows those that cancel or name a trade */
  constructor(rows: readonly CancellingRow[], format: StatementFormat) {
    this.#format = format;
    this.#links = rows.map(({ row, kind }) => linkOf(new StatementRow(row.source, row.table, format), kind));
    this.#byNamedId = grouped(this.#links, (link) => [namedBy(link)]);
  }

  /** Reads the file once more, if a row names a trade. */
  async follow(rows: () => AsyncIterable<PlacedRow>): Promise<this> {
    const naming = this.#links.filter(({ row }) => referenceOf(row) !== '');
    if (naming.length === 0) return this;
    const trades = grouped(await this.#namedTrades(rows()), ({ row }) => idsOf(row));
    const inChains = new Set(naming.flatMap(({ row }) => idsOf(row)));
    for (const id of new Set(naming.map(namedBy))) {
      const found = trades.get(id) ?? [];
      if (found.length > 1) this.#followShared(id, found);
      else if (found.length === 1 || !inChains.has(id)) this.#followChains({ id, link: found[0] });
    }
    for (const link of naming) this.#refuseIfUnreached(link);
    return this;
  }

  verdictOf(row: StatementRow): Verdict | undefined {
    return this.#verdicts.size === 0 ? undefined : this.#verdicts.get(placeOf(row.source));
  }

  cancellingRows(): CancellingRow[] {
    return this.#links.flatMap(({ row, kind }) => {
      const { role = kind.is, target } = this.verdictOf(row) ?? {};
      return role === 'cancellation' ? [{ row, kind: { ...kind, is: role }, target }] : [];
    });
  }

  async #namedTrades(rows: AsyncIterable<PlacedRow>): Promise<Link[]> {
    const trades: Link[] = [];
    for await (const placed of rows) {
      if ('unused' in placed || placed.isHeader) continue;
      const row = new StatementRow(placed.row, placed.table, this.#format);
      if (referenceOf(row) !== '' || !idsOf(row).some((id) => this.#byNamedId.has(id))) continue;
      const kind = kindOf(row);
      if (kind.is === 'trade') trades.push(linkOf(row, kind));
    }
    return trades;
  }

  /** A trade was booked again under its id, so only the terms say which booking a row cancels. */
  #followShared(id: string, bookings: readonly Link[]): void {
    const links = this.#byNamedId.get(id) ?? [];
    const cancelling = links.filter(({ says }) => says === undefined || says === 'cancellation');
    for (const link of links) {
      if (cancelling.includes(link)) this.#decide(link, { role: 'cancellation' });
      else if (cancelling.length >= bookings.length) this.#decide(link, { role: 'trade' });
      else this.#refuse(link, 'which several rows have');
    }
  }

  #followChains(first: Origin): void {
    const origins = [first];
    // Iterating over an array includes elements added meanwhile. Each row gets a role once, so this ends.
    for (const origin of origins) {
      for (const link of this.#followChain(origin)) origins.push({ id: keyOf(link), link });
    }
  }

  /** Returns the new bookings, which begin chains of their own. */
  #followChain(origin: Origin): Link[] {
    const corrections: Correction[] = [];
    const cancellations: Link[] = [];
    const bookings: Link[] = [];
    const steps = [origin];
    for (const step of steps) {
      const roles = rolesOf(step.link?.trade, this.#naming(step));
      this.#noteInferred(step, roles);
      for (const [link, role] of roles) {
        this.#decide(link, { role });
        const word = unexplainedWord(link, step);
        if (role === 'trade') bookings.push(link);
        else if (word !== undefined) this.#refuseWord(link, word);
        else if (role === 'cancellation') cancellations.push(link);
        else if (isUnrelated(link, step)) this.#refuse(link, 'which has another account, symbol or side');
        else {
          corrections.push(correctionOf(link, step.id));
          steps.push({ id: keyOf(link), link });
        }
      }
    }
    if (cancellations.length === 0) this.#correct(origin, corrections);
    else this.#cancel(origin, cancellations);
    return [...bookings, ...cancellations.flatMap((link) => this.#bookingsAfter(link))];
  }

  /** The rows without a role that name a trade, or cancel it by repeating it. */
  #naming({ id, link }: Origin): Link[] {
    const ids = link === undefined ? [id] : idsOf(link.row);
    const byId = ids.flatMap((each) => this.#byNamedId.get(each) ?? []);
    const trade = link?.trade;
    const repeating = trade === undefined ? [] : (this.#byNamedId.get(termsOf(trade)) ?? []);
    return [...byId, ...repeating.filter((each) => trade && isRepetition(repeatedBy(each), trade))].filter(
      ({ row }) => this.verdictOf(row) === undefined,
    );
  }

  /** A new booking may name the cancellation instead of the trade. */
  #bookingsAfter(link: Link): Link[] {
    const bookings = this.#naming({ id: keyOf(link), link }).filter(({ kind }) => kind.is === 'trade');
    for (const booking of bookings) this.#decide(booking, { role: 'trade' });
    return bookings;
  }

  #correct({ id, link }: Origin, corrections: readonly Correction[]): void {
    const last = decidingAmendment(id, corrections)?.link;
    if (last === undefined) return;
    if (link === undefined) this.#decide(last, { role: 'correction', earlierId: id });
    else this.#decide(link, { role: 'trade', correctedBy: last });
  }

  #cancel({ id, link }: Origin, cancellations: readonly Link[]): void {
    for (const each of cancellations) {
      if (namedBy(each) !== id || cancelsWithAnyTerms(each, link?.trade))
        this.#decide(each, { role: 'cancellation', target: { id, trade: link?.trade } });
    }
  }

  #noteInferred({ id, link }: Origin, roles: ReadonlyMap<Link, Role>): void {
    if ([...roles.keys()].some(({ says }) => says === 'cancellation')) return;
    for (const [{ row, says }, role] of roles) {
      if (this.notes.length >= MAX_NOTES) return;
      const start = `${placeOf(row.source)} names ${shown(id)}`;
      const reading = role === 'trade' ? 'a further trade' : `its ${role}`;
      if (link === undefined)
        this.notes.push(
          `${start}, which is not in the file, and is read as ${reading}. To be sure, export both rows in one file`,
        );
      else if (says !== 'correction')
        this.notes.push(`${start}, and is read as ${reading}, because of its terms`);
    }
  }

  /** References can form a circle. */
  #refuseIfUnreached(link: Link): void {
    if (this.verdictOf(link.row) !== undefined || idsOf(link.row).includes(namedBy(link))) return;
    if (link.kind.is === 'trade' && link.says !== 'trade')
      this.#refuse(link, 'which leads to no single trade');
  }

  #refuse(link: Link, fault: string): void {
    const mistake = `names ${shown(namedBy(link))}, ${fault}. If that is no cancelled or corrected trade: columns.cancels=none`;
    this.#decide(link, { role: 'correction', mistake });
  }

  #refuseWord(link: Link, { text }: Word): void {
    const answer = `values.kind.${shown(text)}=cancellation | correction | ignore`;
    this.#refuse(link, `but its type doesn't say why. Answer ${answer}`);
  }

  #decide({ row }: Link, verdict: Verdict): void {
    this.#verdicts.set(placeOf(row.source), verdict);
  }
}

/** A purchase with a minus sign can only be read as a cancellation. */
function linkOf(row: StatementRow, kind: CancellingRow['kind']): Link {
  const trade =
    repeatedBy({ row, kind: { ...kind, is: 'trade' } }) ??
    repeatedBy({ row, kind: { ...kind, is: 'cancellation' } });
  // Terms that can't be read are a mistake, which a trade reports. Only a row without any cancels.
  const isDamaged = trade === undefined && kind.is === 'trade' && /[1-9]/.test(row.text('quantity'));
  return { row, kind, trade, says: kind.says ?? (isDamaged ? 'trade' : undefined) };
}

const keyOf = ({ row, trade }: Link): string =>
  trade?.executionId ?? idsOf(row)[0] ?? (trade === undefined ? '' : termsOf(trade));

/** Without a reference, a cancellation repeats the id or the terms of its trade. */
const namedBy = (link: Link): string => referenceOf(link.row) || keyOf(link);

function correctionOf(link: Link, refExecutionId: string): Correction {
  const executedAt = new Date(link.trade?.executedAt ?? 0).toISOString();
  return { link, type: 'CORRECT', executionId: keyOf(link), refExecutionId, executedAt };
}

/** Only a row that calls itself a correction can change more than the quantity and the price. */
function isUnrelated({ says, trade }: Link, { link }: Origin): boolean {
  const named = link?.trade;
  if (says === 'correction' || trade === undefined || named === undefined) return false;
  return areUnrelated(trade, named);
}

/** A type such as `Allocation` or `Fee`, which the named trade doesn't have. The terms of such a row prove nothing. */
function unexplainedWord({ row, kind, says }: Link, { link }: Origin): Word | undefined {
  if (link === undefined || kind.is === 'cancellation' || says === 'correction') return undefined;
  return wordsOf(row).find(
    ({ field, column, meaning }) =>
      field === 'kind' &&
      (meaning === undefined || meaning === 'ignore' || isCash(meaning)) &&
      row.cell(column) !== link.row.cell(column),
  );
}

/** Without an id or a time of its own, a row with other terms may cancel an earlier booking under the same id. */
function cancelsWithAnyTerms({ row, trade }: Link, named: StatementTrade | undefined): boolean {
  if (referenceOf(row) === '' || trade?.symbol !== named?.symbol) return false;
  // `Cancel/Correct` may have the new terms.
  if (wordsOf(row).some(({ text }) => isCorrection(text))) return false;
  return trade?.executionId !== undefined || isEarlier(named, trade);
}

function grouped(links: readonly Link[], keysOf: (link: Link) => string[]): Map<string, Link[]> {
  const groups = new Map<string, Link[]>();
  for (const link of links) {
    for (const key of keysOf(link)) {
      const group = groups.get(key) ?? [];
      group.push(link);
      groups.set(key, group);
    }
  }
  return groups;
}
