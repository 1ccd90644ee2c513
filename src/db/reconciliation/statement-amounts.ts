import type { MoneySubject } from '../../contracts/differences';
import type { StatementBalance, StatementCash, StatementFee } from '../../contracts/statement-lines';
import { QUOTE_CURRENCY, type StatementBody, type StatementFormat } from '../../contracts/statements';
import { PRECISION_MS, type Precision } from '../../domain/content-matching';
import { decimal, decimalText } from '../../domain/decimal';
import { FIRM_SOURCE, MOVEMENT_KINDS } from '../../domain/money';
import { firstUnixMsOf, isStatementZone, offsetMs } from '../../domain/time-zone';
import { StatementError, type ReadLine } from '../../files/statements/statement-file';
import { firstRow, type PoolClient } from '../pool';

interface StatedAmount {
  readonly accountId: string;
  readonly currency: string;
  readonly money: MoneySubject;
  readonly amount: string;
  readonly at: string;
}

interface Balance extends Pick<StatedAmount, 'accountId' | 'currency' | 'amount'> {
  /** Infinite for a closing balance without a time. */
  readonly atMs: number;
}

/** The first and the last row with the latest time. */
interface LatestBalances {
  readonly first: Balance;
  readonly last: Balance;
  readonly isNewestFirst: boolean;
}

/** Stores the cash rows and closing balances of a statement. Its methods throw a `StatementError` if an answer is missing. */
export class StatementAmounts {
  readonly #connection: PoolClient;
  readonly #statement: StatementBody;
  readonly #format: StatementFormat;
  readonly #timeZone: string;
  readonly #balances = new Map<string, LatestBalances>();

  constructor(connection: PoolClient, statement: StatementBody, format: StatementFormat) {
    this.#connection = connection;
    this.#statement = statement;
    this.#format = format;
    this.#timeZone =
      format.timeZone !== undefined && isStatementZone(format.timeZone) ? format.timeZone : 'UTC';
  }

  /** The sum of a trade's fees in each currency. */
  feesOf(fees: readonly StatementFee[], place: string): Record<string, string> {
    const sums: Record<string, string> = {};
    for (const fee of fees.filter(({ amount }) => amount !== '0')) {
      const currency = this.#currencyOf(fee, place);
      sums[currency] = decimalText(decimal(fee.amount).plus(sums[currency] ?? '0'));
    }
    return sums;
  }

  async add(lines: readonly ReadLine[]): Promise<void> {
    for (const line of lines) if ('balance' in line) this.#seeBalance(line.balance, line.place);
    await this.#store(
      lines.flatMap((line) => ('cash' in line ? this.#amountsOf(line.cash, line.place) : [])),
    );
  }

  /**
   * Stores the closing balances, after the last line.
   * @returns the accounts that were left out, because their balances come from several sources
   */
  async close(precision: Precision, to: string | undefined): Promise<string[]> {
    const closing = [...this.#balances.values()].map(({ first, last, isNewestFirst }) =>
      isNewestFirst ? first : last,
    );
    const shared: string[] = [];
    for (const accountId of new Set(closing.map((each) => each.accountId))) {
      if (await hasOtherSource(this.#connection, accountId, this.#statement.source)) shared.push(accountId);
    }
    const { coversTo, importedAt } = this.#statement;
    const end = to ?? (coversTo === null ? importedAt : this.#dayOf(Date.parse(coversTo)).to);
    await this.#store(
      closing
        .filter(({ accountId }) => !shared.includes(accountId))
        .map(({ atMs, ...balance }) => ({
          ...balance,
          money: { kind: 'BALANCE' },
          at: atMs === Infinity ? end : this.#endOf(atMs, precision),
        })),
    );
    return shared;
  }

  /** A balance includes its second or minute. One with a date only is that of the end of its day. */
  #endOf(atMs: number, precision: Precision): string {
    const { from, to } = this.#dayOf(atMs);
    if (Date.parse(from) === atMs) return to;
    return new Date(atMs + PRECISION_MS[precision === 'day' ? 'second' : precision]).toISOString();
  }

  #seeBalance(line: StatementBalance, place: string): void {
    const balance = {
      ...this.#complete(line, place),
      atMs: line.at === undefined ? Infinity : Date.parse(line.at),
    };
    const key = `${balance.accountId} ${balance.currency}`;
    const known = this.#balances.get(key);
    if (known === undefined || balance.atMs > known.last.atMs)
      this.#balances.set(key, { first: balance, last: balance, isNewestFirst: false });
    else
      this.#balances.set(key, {
        ...known,
        ...(balance.atMs === known.last.atMs ? { last: balance } : { isNewestFirst: true }),
      });
  }

  /** Deposits and withdrawals come from the payment system, under its ids. They count only in the balance. */
  #amountsOf(cash: StatementCash, place: string): StatedAmount[] {
    const kind = MOVEMENT_KINDS.find((each) => each === cash.kind);
    if (kind === undefined) return [];
    const { movementId, occurredAt: at } = cash;
    const money = { kind, ...(movementId === undefined ? this.#dayOf(Date.parse(at)) : { movementId }) };
    return [{ ...this.#complete(cash, place), money, at }];
  }

  #dayOf(atMs: number): { readonly from: string; readonly to: string } {
    const offset = offsetMs(atMs, this.#timeZone);
    const midnightMs = atMs + offset - ((atMs + offset) % PRECISION_MS.day);
    const instant = (localMs: number): string =>
      new Date(firstUnixMsOf(localMs, this.#timeZone)).toISOString();
    return { from: instant(midnightMs), to: instant(midnightMs + PRECISION_MS.day) };
  }

  #complete(line: StatementCash | StatementBalance, place: string): Omit<Balance, 'atMs'> {
    const accountId = line.accountId ?? onlyAccountOf(this.#statement);
    if (accountId === undefined)
      throw new StatementError(
        `${place}: which account has the amount ${line.amount}? Answer with one account, e.g. accounts=acme`,
      );
    return { accountId, currency: this.#currencyOf(line, place), amount: line.amount };
  }

  #currencyOf({ amount, currency = this.#format.currency }: StatementFee, place: string): string {
    if (currency !== undefined && currency !== QUOTE_CURRENCY) return currency;
    throw new StatementError(
      `${place}: in which currency is ${amount}? Answer with currency, e.g. currency=USD`,
    );
  }

  /** Rows about the same subject add up. */
  async #store(amounts: readonly StatedAmount[]): Promise<void> {
    if (amounts.length === 0) return;
    await this.#connection.query({
      text: `
        insert into statement_amounts as known (statement_id, subject, account_id, currency, money, amount, at, tolerance)
        select $2::bigint, money_subject($1::text, "accountId", currency, money), "accountId", currency, money, sum(amount), max(at),
               case money ->> 'kind' when 'BALANCE' then $4::numeric else 0 end
        from json_to_recordset($3::json) as a ("accountId" text, currency text, money jsonb, amount numeric, at timestamptz)
        group by "accountId", currency, money
        on conflict on constraint statement_amounts_pkey do update set amount = known.amount + excluded.amount`,
      values: [
        this.#statement.source,
        this.#statement.id,
        JSON.stringify(amounts),
        this.#format.balanceTolerance ?? '0',
      ],
    });
  }
}

export function onlyAccountOf({ accounts }: Pick<StatementBody, 'accounts'>): string | undefined {
  return accounts?.length === 1 ? accounts[0] : undefined;
}

async function hasOtherSource(connection: PoolClient, accountId: string, source: string): Promise<boolean> {
  const other = await firstRow(connection, {
    text: `
      select from (select account_id, source from movements where source < '${FIRM_SOURCE}'
                   union all select account_id, source from movements where source > '${FIRM_SOURCE}'
                   union all select account_id, source from fills) booked
      where account_id = $1::text and (source < $2::text or source > $2::text) limit 1`,
    values: [accountId, source],
  });
  return other !== undefined;
}
