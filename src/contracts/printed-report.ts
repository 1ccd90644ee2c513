import { decimal, decimalText } from '../domain/decimal';
import { bookedMoney, netMoney, roundedMoney, withThousands } from '../domain/money-text';
import { nounFor } from '../domain/noun-for';
import type { DayBalance } from './balances';
import type { Report } from './day-report';

/** A client's statement as plain text. The console and the page of the API and the command line only lay it out. */
export interface PrintedReport {
  readonly title: string;
  readonly lines: readonly string[];
  readonly tables: readonly PrintedTable[];
}

export interface PrintedTable {
  readonly title: string;
  readonly columns: readonly {
    readonly name: string;
    readonly isNumber: boolean;
    readonly mayWrap: boolean;
  }[];
  readonly rows: readonly (readonly string[])[];
}

/** Tables without rows are left out. */
export function printedReport(report: Report, nameOf: (by: string) => string): PrintedReport {
  const { accountId, day, month, from, to, closed, balances = [], open } = report;
  const state =
    closed === null
      ? 'Not closed yet: this can still change.'
      : `Closed by ${nameOf(closed.by)} at ${clock(closed.at)}.`;
  const waiting = `${open.adjustments} proposed ${nounFor(open.adjustments, 'adjustment')}: not booked yet.`;
  return {
    title: `Statement of ${accountId}, ${month ?? day}`,
    lines: [`${clock(from)} to ${clock(to)} UTC. ${state}`, ...(open.adjustments === 0 ? [] : [waiting])],
    tables: [
      ...positionTables(report),
      balanceTable(balances),
      ...tradeTables(report),
      entryTable(balances),
      ...openTables(open),
    ].filter(({ rows }) => rows.length > 0),
  };
}

function positionTables({ realisedProfits, positions }: Report): PrintedTable[] {
  return [
    table('Realised P&L', realisedProfits, {
      Currency: ({ currency }) => currency,
      '#Before fees': profit,
    }),
    table('Positions', positions, {
      Symbol: ({ symbol }) => symbol,
      '#Opening': ({ opening }) => figure(opening.quantity),
      '#Closing': ({ closing }) => figure(closing.quantity),
      '#Average price': ({ closing }) => figure(closing.averagePrice),
      '#Realised P&L': profit,
      Currency: ({ currency }) => currency,
      'The broker says': ({ broker }) =>
        broker.map(({ source, quantity }) => `${figure(quantity)} (${source})`).join(', '),
    }),
  ];
}

function tradeTables({ day, month, trades, changes }: Report): PrintedTable[] {
  const earlierDay = (entry: { readonly day: string }): string =>
    entry.day.startsWith(month ?? day) ? '' : entry.day;
  const places = new Map<string, number>();
  for (const { symbol, effectivePrice } of trades)
    places.set(symbol, Math.max(places.get(symbol) ?? 0, effectivePrice.split('.')[1]?.length ?? 0));
  return [
    table('Trades', trades, {
      Time: ({ executedAt }) => clock(executedAt),
      Symbol: ({ symbol }) => symbol,
      Side: ({ side }) => side,
      '#Quantity': ({ effectiveQuantity }) => withThousands(effectiveQuantity),
      '#Price': ({ symbol, effectivePrice }) =>
        withThousands(decimal(effectivePrice).toFixed(places.get(symbol))),
      Order: ({ clientOrderId }) => clientOrderId,
      Execution: ({ executionId }) => executionId,
      'Of an earlier day': earlierDay,
    }),
    table('Adjustments, and late busts and corrections', changes, {
      Time: ({ at }) => clock(at),
      Symbol: ({ symbol }) => symbol,
      Kind: ({ type }) => kindText(type),
      '#Quantity': ({ quantity }) => figure(quantity),
      '#Price': ({ price }) => figure(price),
      Id: ({ id }) => id,
      Reason: ({ reason }) => reason,
      'Of an earlier day': earlierDay,
    }),
  ];
}

function balanceTable(balances: readonly DayBalance[]): PrintedTable {
  return table('Balances', balances, {
    Currency: ({ currency }) => currency,
    '#Opening': ({ opening, currency }) => booked(opening, currency),
    '#Closing': ({ closing, currency }) => booked(closing, currency),
    '#Gross P&L': profit,
    '#Fees': ({ fees, currency }) => booked(fees, currency),
    '#Other income': ({ income, currency }) => booked(income, currency),
    '#Net P&L': (balance) => withThousands(netMoney(balance)),
  });
}

function entryTable(balances: readonly DayBalance[]): PrintedTable {
  const all = balances.flatMap(({ currency, entries }) => entries.map((entry) => ({ ...entry, currency })));
  return table('Entries', all, {
    Time: ({ occurredAt }) => clock(occurredAt),
    Kind: ({ kind }) => kindText(kind),
    Symbol: ({ symbol }) => symbol,
    '#Amount': ({ amount, currency }) => booked(amount, currency),
    Currency: ({ currency }) => currency,
    Id: ({ reference }) => reference,
  });
}

/** What was open when the report was made. */
function openTables({ orders, differences }: Report['open']): PrintedTable[] {
  return [
    table('Open orders', orders, {
      Accepted: ({ acceptedAt }) => clock(acceptedAt),
      Symbol: ({ symbol }) => symbol,
      Side: ({ side }) => side,
      '#Quantity': ({ quantity }) => figure(quantity),
      '#Filled': ({ cumulativeQuantity }) => figure(cumulativeQuantity),
      Order: ({ clientOrderId }) => clientOrderId,
      Status: ({ status }) => kindText(status),
    }),
    table('Open differences with statements', differences, {
      Kind: ({ kind }) => kindText(kind),
      Source: ({ source }) => source,
      Symbol: ({ symbol }) => symbol,
      Execution: ({ executionId }) => executionId,
      '#Theirs': ({ theirs }) => figure(theirs?.quantity),
      '#Ours': ({ ours }) => figure(ours?.quantity),
    }),
  ];
}

/** Columns that may take several lines, so that a table fits on the paper. */
const LONG_TEXTS: ReadonlySet<string> = new Set(['Order', 'Execution', 'Id', 'Reason', 'The broker says']);

/** Columns whose name begins with # contain figures. One that is empty in all rows is left out. */
function table<Row>(
  title: string,
  rows: readonly Row[],
  cells: Readonly<Record<string, (row: Row) => string | null>>,
): PrintedTable {
  const used = Object.entries(cells).filter(([, cell]) => rows.some((row) => (cell(row) ?? '') !== ''));
  return {
    title,
    columns: used.map(([name]) => ({
      name: name.replace('#', ''),
      isNumber: name.startsWith('#'),
      mayWrap: LONG_TEXTS.has(name),
    })),
    rows: rows.map((row) => used.map(([, cell]) => cell(row) ?? '')),
  };
}

/** No average price has more places that matter to a person. */
const SHOWN_PLACES = 8;

function figure(amount: string | null | undefined): string {
  return amount == null ? '' : withThousands(decimalText(decimal(amount).round(SHOWN_PLACES)));
}

function profit({
  realisedProfit,
  currency,
}: Pick<Report['positions'][number], 'realisedProfit' | 'currency'>): string {
  return currency === null ? figure(realisedProfit) : withThousands(roundedMoney(realisedProfit, currency));
}

function booked(amount: string, currency: string): string {
  return withThousands(bookedMoney(amount, currency));
}

/** `OPENING_BALANCE` becomes "Opening balance". */
function kindText(code: string): string {
  return code === 'CORRECT'
    ? 'Corrected fill'
    : code.charAt(0) + code.slice(1).replaceAll('_', ' ').toLowerCase();
}

/** `2026-03-14 09:26:53` */
function clock(at: string): string {
  return at.slice(0, 19).replace('T', ' ');
}
