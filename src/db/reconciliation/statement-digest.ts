import { createHash } from 'node:crypto';
import type { StatementEntry, StatementPosition, TradeEntry } from '../../contracts/statement-lines';
import type { Precision } from '../../domain/content-matching';

/** The facts about a statement that are needed before its trades are stored. */
export class StatementDigest {
  readonly positions: StatementPosition[] = [];
  /** The accounts that its lines name. */
  readonly accounts = new Set<string>();
  /** True if a trade doesn't name its account. */
  hasUnnamedAccounts = false;
  /** When the first and the last trade were executed. Cancellations of earlier trades don't count. */
  firstAt: string | undefined;
  lastAt: string | undefined;
  /** That of the most exact time of a trade. */
  precision: Precision | undefined;
  #trades = 0;
  readonly #content = createHash('sha256').update('{"trades":[');
  readonly #money;

  constructor(comparesMoney: boolean) {
    this.#money = comparesMoney ? createHash('sha256') : undefined;
  }

  add(line: StatementEntry): void {
    if ('trade' in line) this.#addTrade(line);
    else if ('position' in line) {
      this.positions.push(line.position);
      this.accounts.add(line.position.accountId);
    } else if (this.#money !== undefined) {
      const amount = 'cash' in line ? line.cash : line.balance;
      this.#money.update(JSON.stringify(amount));
      if (amount.accountId !== undefined) this.accounts.add(amount.accountId);
    }
  }

  /** True if it is about a time without trades, and not a list of positions. */
  get isQuiet(): boolean {
    return this.firstAt === undefined && this.positions.length === 0;
  }

  /**
   * The hash of everything that is compared. It is the same however the statement was saved. Call it once, after the last line.
   * @param label tells statements without trades apart
   */
  hash(label: unknown): string {
    return this.#content
      .update(`],"positions":${JSON.stringify(this.positions)}}`)
      .update(this.#money?.digest() ?? '')
      .update(this.isQuiet ? JSON.stringify(label) : '')
      .digest('hex');
  }

  #addTrade(line: TradeEntry): void {
    const { trade, fees = null } = line;
    this.#content.update(`${this.#trades === 0 ? '' : ','}${JSON.stringify(trade)}`);
    this.#money?.update(JSON.stringify(fees));
    this.#trades += 1;
    if (trade.accountId === undefined) this.hasUnnamedAccounts = true;
    else this.accounts.add(trade.accountId);
    if (line.isDateOnly === true) this.precision ??= 'day';
    else if (this.precision !== 'second')
      this.precision = trade.executedAt.endsWith(':00Z') ? 'minute' : 'second';
    if (line.isCancellation !== true) this.#cover(trade.executedAt);
  }

  #cover(time: string): void {
    if (this.firstAt === undefined || isEarlier(time, this.firstAt)) this.firstAt = time;
    if (this.lastAt === undefined || isEarlier(this.lastAt, time)) this.lastAt = time;
  }
}

/** Compares canonical timestamps. Without the Z, a second comes before its fractions. */
function isEarlier(a: string, b: string): boolean {
  return a.slice(0, -1) < b.slice(0, -1);
}
