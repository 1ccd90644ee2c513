import type { StatementTrade } from '../../contracts/statement-lines';
import type { StatementFormat } from '../../contracts/statements';
import { isInWindow, MAX_EXEC_ID_LENGTH, precisionOf, type Precision } from '../../domain/content-matching';
import type { OrderKey } from '../../domain/order';
import { datedId, execIdOf, orderIdOf } from '../../domain/venue-ids';
import { omnibusOf } from '../../files/statements/omnibus-account';
import type { ReadLine } from '../../files/statements/statement-file';
import { allRows, type PoolClient } from '../pool';
import { findByExecId, unixMs, type StatementKey } from './known-trades';
import { OrderNames } from './order-names';
import type { StatementDigest } from './statement-digest';

/** A trade that has an `execId` instead of an `executionId` still has to be matched. */
export type TradeLine = Extract<ReadLine, { readonly trade: StatementTrade }> & { readonly execId?: string };

/** The latest fills of a source show which ids it has. */
const SAMPLED_FILLS = 20;

interface Fill extends OrderKey {
  readonly executionId: string;
  readonly venueOrderId: string | null;
  readonly atMs: number;
}

interface VenueStatement extends StatementKey, Pick<StatementDigest, 'firstAt' | 'lastAt'> {
  readonly precision: Precision;
}

interface IdStyle {
  readonly isOmnibus: boolean;
  /** True if the source's fills don't have the venue's ExecID as their id, as those of fix-adapter. */
  readonly isFix: boolean;
  /** True if the venue's ExecIDs themselves begin with a day. */
  readonly hasDatedExecIds: boolean;
}

/** Gives the trades of a venue's own file the ids, accounts and orders that they have in Tekil. */
export class VenueLines {
  readonly #connection: PoolClient;
  readonly #statement: VenueStatement;
  readonly #style: IdStyle;
  readonly #names: OrderNames;
  #hasLiveOrders = false;

  static async open(
    connection: PoolClient,
    statement: VenueStatement,
    format: StatementFormat,
  ): Promise<VenueLines> {
    const names = new OrderNames(connection, format.orderIdAlphabet);
    const isOmnibus = omnibusOf(format) !== undefined;
    const fills = await listLatestFills(connection, statement.source);
    const isFix = fills.some(
      (fill) => isDated(fill.executionId) || names.isEntryOf(fill, orderIdOf(fill.executionId) ?? ''),
    );
    const style = {
      isOmnibus,
      // If the very first fill is lost, a provisional one is safe with any ids.
      isFix: isFix || (isOmnibus && fills.length === 0),
      hasDatedExecIds: fills.some(({ executionId }) => isDated(execIdOf(executionId) ?? '')),
    };
    return new VenueLines(connection, statement, style, names);
  }

  private constructor(connection: PoolClient, statement: VenueStatement, style: IdStyle, names: OrderNames) {
    this.#connection = connection;
    this.#statement = statement;
    this.#style = style;
    this.#names = names;
  }

  /** Nearly all trades have a fill of their ExecID, day and order, which takes one query for all of them. */
  async translate(lines: readonly TradeLine[]): Promise<readonly TradeLine[]> {
    if (!this.#style.isFix && !this.#style.isOmnibus) return lines;
    const fills = await findFills(
      this.#connection,
      this.#statement.source,
      lines.map((line) => this.#idsOf(line)),
    );
    const found = lines.map((line, index) => {
      const fill = fills.get(index + 1);
      return { line, fill, isNamed: fill !== undefined && this.#isUsualName(line, fill) };
    });
    const unclear = found.filter(({ line, isNamed }) => !isNamed && line.trade.clientOrderId !== undefined);
    await this.#names.add(unclear.flatMap(({ fill }) => fill ?? []));
    await this.#addAmendedOrders(unclear.map(({ line }) => line));
    for (const each of unclear)
      each.isNamed =
        each.fill !== undefined && this.#names.isNameOf(each.fill, each.line.trade.clientOrderId ?? '');
    if (unclear.some(({ isNamed }) => !isNamed)) await this.#addLiveOrders();
    return found.map(({ line, fill, isNamed }) => this.#translated(line, fill, isNamed));
  }

  #translated(line: TradeLine, fill: Fill | undefined, isNamed: boolean): TradeLine {
    const { executionId: id, ...trade } = line.trade;
    if (fill !== undefined && this.#isCertain(line, fill, isNamed)) {
      const { executionId, accountId, clientOrderId } = fill;
      const order = isNamed
        ? { accountId: trade.accountId ?? accountId, clientOrderId }
        : this.#orderOf(line);
      return { ...line, trade: { ...trade, ...order, executionId } };
    }
    const named = { ...trade, ...this.#orderOf(line) };
    if (id === undefined) return { ...line, trade: named };
    return this.#hasExecId(line)
      ? { ...line, trade: named, execId: id }
      : { ...line, trade: { ...named, executionId: id } };
  }

  /** A drop copy has Tekil's own ids, and so may a file that was made for it. */
  #hasExecId({ trade: { executionId: id }, mayRepeat }: TradeLine): boolean {
    if (id === undefined || id.length > MAX_EXEC_ID_LENGTH || mayRepeat === true) return false;
    return this.#style.isFix && (this.#style.hasDatedExecIds || !isDated(id));
  }

  /** The ids that its fill can have, the likelier one first. */
  #idsOf(line: TradeLine): readonly [string | undefined, string | undefined] {
    const { executionId: id = '', executedAt } = line.trade;
    if (!this.#hasExecId(line)) return [line.trade.executionId, undefined];
    const day = executedAt.slice(0, 10).replaceAll('-', '');
    return line.isCancellation === true ? [id, undefined] : [datedId(day, id), id];
  }

  #isUsualName({ trade: { clientOrderId: name } }: TradeLine, fill: Fill): boolean {
    if (name === undefined) return false;
    return name === fill.clientOrderId || name === fill.venueOrderId || this.#names.isEntryOf(fill, name);
  }

  #isCertain(line: TradeLine, fill: Fill, isNamed: boolean): boolean {
    if (!this.#hasExecId(line)) return true;
    if (fill.executionId === line.trade.executionId && orderIdOf(fill.executionId) !== undefined) return true;
    const time = this.#timeOf(line);
    if (time.isCancellation || !isInWindow(fill.atMs, time)) return false;
    return isNamed || !time.precision.endsWith('day');
  }

  #timeOf({ trade, isDateOnly, clockChange, isCancellation }: TradeLine) {
    return {
      atMs: Date.parse(trade.executedAt),
      precision: precisionOf(isDateOnly === true ? 'day' : this.#statement.precision, clockChange),
      isCancellation: isCancellation === true,
    };
  }

  #orderOf(line: TradeLine): OrderKey | undefined {
    const { accountId, clientOrderId: name } = line.trade;
    return name === undefined ? undefined : this.#names.find({ name, accountId, ...this.#timeOf(line) });
  }

  /** The order of a trade that is busted or corrected may have ended long ago. */
  async #addAmendedOrders(lines: readonly TradeLine[]): Promise<void> {
    const amendments = lines
      .filter((line) => line.isCancellation === true && this.#hasExecId(line))
      .map((line) => ({ ...this.#timeOf(line), execId: line.trade.executionId ?? null, executionId: null }));
    if (amendments.length > 0)
      await this.#names.add(await findByExecId(this.#connection, this.#statement, amendments));
  }

  async #addLiveOrders(): Promise<void> {
    const { source, firstAt, lastAt } = this.#statement;
    if (this.#hasLiveOrders || firstAt === undefined || lastAt === undefined) return;
    this.#hasLiveOrders = true;
    await this.#names.addLive(source, firstAt, lastAt);
  }
}

function isDated(id: string): boolean {
  return /^20\d\d[01]\d[0-3]\d:./.test(id);
}

function listLatestFills(
  connection: PoolClient,
  source: string,
): Promise<Pick<Fill, 'executionId' | keyof OrderKey>[]> {
  return allRows(connection, {
    text: `
      select execution_id as "executionId", account_id as "accountId", client_order_id as "clientOrderId" from fills
      where source = $1::text and execution_id not like 'adopted-%' order by executed_at desc limit ${SAMPLED_FILLS}`,
    values: [source],
  });
}

/** Finds the fill of each pair of ids, by its place in the list, from 1. */
async function findFills(
  connection: PoolClient,
  source: string,
  ids: readonly (readonly (string | undefined)[])[],
): Promise<Map<number, Fill>> {
  const withId = (id: string): string => `
    select execution_id, account_id, client_order_id, executed_at from fills where source = $1::text and execution_id = ${id}`;
  const rows = await allRows<Fill & { place: number }>(connection, {
    text: `
      select place::integer as "place", f.execution_id as "executionId", f.account_id as "accountId",
             f.client_order_id as "clientOrderId", ${unixMs('f.executed_at')} as "atMs",
             (select venue_order_id from orders o
              where o.account_id = f.account_id and o.client_order_id = f.client_order_id) as "venueOrderId"
      from unnest($2::text[], $3::text[]) with ordinality as w (likely, other, place),
      lateral (${withId('likely')} union all ${withId('other')} limit 1) f`,
    values: [source, ids.map(([likely]) => likely), ids.map(([, other]) => other)],
  });
  return new Map(rows.map((row) => [row.place, row]));
}
