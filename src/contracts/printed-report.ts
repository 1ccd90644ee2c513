import { decimal, decimalText, ZERO, type Decimal } from '../domain/decimal';
import { CAUSE_NAMES } from '../domain/fill-outcome';
import { bookedMoney, netMoney, roundedMoney, withThousands } from '../domain/money-text';
import { CHARGE_PREFIX, FIRM_SOURCE, TRADE_KINDS, WRITE_OFF_PREFIX } from '../domain/money';
import { nounFor } from '../domain/noun-for';
import type { DayBalance } from './balances';
import { itemisedBalance } from './itemised-balance';
import type { DayValuation, OrderOfDay, ShownReport } from './day-report';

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

/** What a statement shows that isn't part of a report. */
export interface PrintContext {
  /** Undefined for a symbol without an instrument. */
  readonly tickSizeOf: (symbol: string) => string | undefined;
}

/** Prints nothing that `clientReport` takes out, whoever has read the report. Tables without rows are left out. */
export function printedReport(report: ShownReport, { tickSizeOf }: PrintContext): PrintedReport {
  const prices = pricesOf(report, tickSizeOf);
  const { accountId, day, month, lastEnded, valuation = lastEnded?.valuation } = report;
  const balances = (report.balances ?? []).map(itemisedBalance);
  return {
    title: `Statement of ${accountId}, ${month ?? day}`,
    lines: linesOf({ ...report, valuation }),
    tables: [
      ...(valuation === undefined ? [] : summaryTables(valuation, lastEnded?.day)),
      ...positionTables(report, prices),
      table('Closing exchange rates', report.exchangeRates ?? [], {
        Symbol: ({ symbol }) => symbol,
        '#Price': ({ price }) => figure(price),
      }),
      balanceTable(balances),
      changeTable(balances),
      ...tradeTables(report, prices),
      entryTable(balances),
      orderTable(report, prices),
    ].filter(({ rows }) => rows.length > 0),
  };
}

function stateOf({ closed, coveredBy }: ShownReport): string {
  if (coveredBy !== undefined)
    return `Not closed separately: the next closed statement is that of ${coveredBy}.`;
  if (closed === null) return 'Not closed yet: this can still change.';
  return `Closed at ${clock(closed.at)}.`;
}

function linesOf(report: ShownReport): string[] {
  const { from, to, replaces = [], valuation } = report;
  return [
    `${clock(from)} to ${clock(to)} UTC. ${stateOf(report)}`,
    ...replaces.map(
      ({ day, closedAt }) =>
        `The statement of ${day} was made again after a restore. It replaces the one closed at ${clock(closedAt)}, and may differ from it.`,
    ),
    ...(valuation?.missing === undefined
      ? []
      : [`The account can't be valued without ${valuation.missing}.`]),
  ];
}

/** Equity and free margin follow from the rounded figures beside them, so that the row adds up. */
function summaryTables(
  { currency, balance, positionCost, unrealisedProfit, initialMargin }: DayValuation,
  earlierDay: string | undefined,
): PrintedTable[] {
  if (balance === null || unrealisedProfit === null) return [];
  const rounded = (amount: string): Decimal => decimal(roundedMoney(amount, currency));
  const equity = rounded(balance)
    .plus(rounded(positionCost ?? '0'))
    .plus(rounded(unrealisedProfit));
  const free = initialMargin === null ? null : decimalText(equity.minus(rounded(initialMargin)));
  return [
    table('Summary', [currency], {
      '#Balance': () => calculated(balance, currency),
      '#Positions at cost': () => calculated(positionCost, currency),
      '#Open P&L': () => calculated(unrealisedProfit, currency),
      '#Equity': () => calculated(decimalText(equity), currency),
      '#Margin': () => calculated(initialMargin, currency),
      '#Free margin': () => calculated(free, currency),
      Currency: () => currency,
      'At the end of': () => earlierDay,
    }),
  ];
}

type PriceText = (symbol: string, price: string | null | undefined) => string;

interface Prices {
  /** A price that was traded or ordered. It is never rounded. */
  readonly exact: PriceText;
  readonly average: PriceText;
}

/** The prices of a symbol have the decimals of its tick size, or those of its finest trade, so that they line up. */
function pricesOf({ trades }: ShownReport, tickSizeOf: PrintContext['tickSizeOf']): Prices {
  const traded = new Map<string, number>();
  for (const { symbol, effectivePrice } of trades)
    traded.set(symbol, Math.max(traded.get(symbol) ?? 0, decimalsOf(effectivePrice)));
  const placesOf = (symbol: string): number =>
    Math.max(traded.get(symbol) ?? 0, decimalsOf(tickSizeOf(symbol) ?? '1'));
  const fixed = (price: string, places: number): string =>
    withThousands(decimal(price).round(places).toFixed(places));
  return {
    exact: (symbol, price) =>
      price == null ? '' : fixed(price, Math.max(placesOf(symbol), decimalsOf(price))),
    average(symbol, price) {
      const tickSize = tickSizeOf(symbol);
      return price == null || tickSize === undefined ? figure(price) : fixed(price, decimalsOf(tickSize));
    },
  };
}

function decimalsOf(amount: string): number {
  return amount.split('.')[1]?.length ?? 0;
}

function positionTables({ month, realisedProfits, positions }: ShownReport, prices: Prices): PrintedTable[] {
  return [
    table('Realised P&L', realisedProfits, {
      Currency: ({ currency }) => currency,
      '#Before fees': profit,
    }),
    table('Positions', positions, {
      Symbol: ({ symbol }) => symbol,
      '#Opening': ({ opening }) => figure(opening.quantity),
      '#Closing': ({ closing }) => figure(closing.quantity),
      '#Average price': ({ symbol, closing }) => prices.average(symbol, closing.averagePrice),
      '#Closing price': ({ symbol, closingPrice }) => prices.exact(symbol, closingPrice),
      '#Open P&L': ({ unrealisedProfit, currency }) => calculated(unrealisedProfit, currency),
      '#Realised P&L': profit,
      Currency: ({ currency }) => currency,
      'Swap rate': ({ swap }) =>
        swap === undefined || month !== undefined
          ? ''
          : `${swap.rate} ${swap.unit === 'points' ? 'points' : '% a year'}, ${swap.days} ${nounFor(swap.days, 'day')}`,
    }),
  ];
}

function tradeTables({ day, month, trades, changes }: ShownReport, prices: Prices): PrintedTable[] {
  const amendedTrade = ({ symbol, refExecutionId }: ShownReport['changes'][number]): string | null => {
    const trade = trades.find((each) => each.symbol === symbol && each.executionId === refExecutionId);
    return trade === undefined ? refExecutionId : `${trade.clientOrderId}, ${clock(trade.executedAt)}`;
  };
  const earlierDay = (entry: { readonly day: string }): string =>
    entry.day.startsWith(month ?? day) ? '' : entry.day;
  return [
    table('Trades', trades, {
      Time: ({ executedAt }) => clock(executedAt),
      Symbol: ({ symbol }) => symbol,
      Side: ({ side, closeOut, cause = closeOut === true ? 'closeOut' : 'order' }) =>
        cause === 'order' ? side : `${side} (${CAUSE_NAMES[cause]})`,
      '#Quantity': ({ effectiveQuantity }) => withThousands(effectiveQuantity),
      '#Price': ({ symbol, effectivePrice }) => prices.exact(symbol, effectivePrice),
      '#P&L': ({ realisedProfit, profitCurrency: currency = '' }) =>
        realisedProfit && `${withThousands(roundedMoney(realisedProfit, currency))} ${currency}`.trim(),
      '#Fees': ({ fees = [] }) => fees.map(charge).join(', '),
      '#Commission': ({ commission }) => (commission === undefined ? '' : charge(commission)),
      Order: ({ clientOrderId }) => clientOrderId,
      'Of an earlier day': earlierDay,
      Execution: ({ executionId }) => executionId,
    }),
    table('Adjustments, and late busts and corrections', changes, {
      Time: ({ at }) => clock(at),
      Symbol: ({ symbol }) => symbol,
      Kind: ({ type }) => kindText(type),
      '#Quantity': ({ quantity }) => figure(quantity),
      '#Price': ({ symbol, price }) => prices.exact(symbol, price),
      Id: ({ id }) => id,
      'Of the trade': amendedTrade,
      'Of an earlier day': earlierDay,
    }),
  ];
}

type Entry = DayBalance['entries'][number];

/** Only the page has the kind `WRITE-OFF`, because JSON and CSV keep the kinds that their readers know. */
function shownKind({ kind, reference }: Entry): Entry['kind'] | 'WRITE-OFF' {
  return kind === 'CORRECTION' && reference.startsWith(WRITE_OFF_PREFIX) ? 'WRITE-OFF' : kind;
}

function totalOf({ entries }: DayBalance, ...kinds: ReturnType<typeof shownKind>[]): Decimal {
  return entries.reduce(
    (sum, entry) => (kinds.includes(shownKind(entry)) ? sum.plus(entry.amount) : sum),
    ZERO,
  );
}

/** Fees are shown without the commissions, as they are beside the trades. */
function balanceTable(balances: readonly DayBalance[]): PrintedTable {
  const hasCommissions = balances.some(({ commissions }) => commissions !== undefined);
  const hasSwaps = balances.some(({ swaps }) => swaps !== undefined);
  return table('Balances', balances, {
    Currency: ({ currency }) => currency,
    '#Opening': ({ opening, currency }) => booked(opening, currency),
    '#Closing': ({ closing, currency }) => booked(closing, currency),
    '#Gross P&L': profit,
    '#Fees': ({ fees, commissions = '0', currency }) =>
      booked(decimalText(decimal(fees).minus(commissions)), currency),
    '#Commissions': ({ commissions = '0', currency }) =>
      hasCommissions ? booked(commissions, currency) : '',
    '#Swaps': ({ swaps = '0', currency }) => (hasSwaps ? booked(swaps, currency) : ''),
    '#Other income': ({ income, swaps = '0', currency }) =>
      booked(decimalText(decimal(income).minus(swaps)), currency),
    '#Net P&L': (balance) => withThousands(netMoney(balance)),
  });
}

/** Each row adds up to the closing balance. As further columns of the balances, these wouldn't fit on the paper. */
function changeTable(balances: readonly DayBalance[]): PrintedTable {
  const unlessZero = (amountOf: (balance: DayBalance) => Decimal): ((balance: DayBalance) => string) => {
    const isShown = balances.some((balance) => !amountOf(balance).eq(ZERO));
    return (balance) => (isShown ? booked(decimalText(amountOf(balance)), balance.currency) : '');
  };
  const isAllProfit = balances.every((each) => decimal(each.opening).plus(netMoney(each)).eq(each.closing));
  return table('From opening to closing', isAllProfit ? [] : balances, {
    Currency: ({ currency }) => currency,
    '#Opening': ({ opening, currency }) => booked(opening, currency),
    '#Net P&L': (balance) => withThousands(netMoney(balance)),
    '#Deposits': unlessZero((balance) => totalOf(balance, 'DEPOSIT')),
    '#Withdrawals': unlessZero((balance) => totalOf(balance, 'WITHDRAWAL')),
    '#Transfers': unlessZero((balance) => totalOf(balance, 'TRANSFER')),
    '#Conversions': unlessZero((balance) => totalOf(balance, 'CONVERSION')),
    '#Write-offs': unlessZero((balance) => totalOf(balance, 'WRITE-OFF')),
    '#Corrections': unlessZero((balance) => totalOf(balance, 'CORRECTION')),
    '#Positions and rounding': unlessZero((balance) =>
      totalOf(balance, ...TRADE_KINDS).minus(roundedMoney(balance.realisedProfit, balance.currency)),
    ),
    '#Closing': ({ closing, currency }) => booked(closing, currency),
  });
}

/** The id of a swap or conversion would only repeat its row. */
function entryTable(balances: readonly DayBalance[]): PrintedTable {
  const all = balances.flatMap(({ currency, entries }) => entries.map((entry) => ({ ...entry, currency })));
  return table('Entries', all, {
    Time: ({ occurredAt }) => clock(occurredAt),
    Kind: (entry) =>
      entry.description === undefined || entry.description === 'Charge'
        ? kindText(shownKind(entry))
        : entry.description,
    Symbol: ({ symbol }) => symbol,
    '#Amount': ({ amount, currency }) => booked(amount, currency),
    '#Balance': ({ runningBalance = '0', currency }) => booked(runningBalance, currency),
    Currency: ({ currency }) => currency,
    Id: ({ source, description, reference }) =>
      description === 'Charge'
        ? reference.slice(CHARGE_PREFIX.length)
        : source === FIRM_SOURCE
          ? ''
          : reference,
  });
}

/** A report without `openOrders` only has the orders that were open when it was closed. */
function orderTable({ openOrders, open, to }: ShownReport, prices: Prices): PrintedTable {
  const title = `Orders that were open ${openOrders === undefined ? 'when the day was closed' : 'at the end'}`;
  const orders: readonly OrderOfDay[] =
    openOrders ?? (open?.orders ?? []).filter(({ acceptedAt }) => Date.parse(acceptedAt) < Date.parse(to));
  return table(title, orders, {
    Accepted: ({ acceptedAt }) => clock(acceptedAt),
    Symbol: ({ symbol }) => symbol,
    Side: ({ side }) => side,
    '#Quantity': ({ quantity }) => withThousands(quantity),
    '#Filled': ({ cumulativeQuantity }) => withThousands(cumulativeQuantity),
    '#Limit': ({ symbol, type, limitPrice }) =>
      type === 'market' ? 'market' : prices.exact(symbol, limitPrice),
    '#Stop': ({ symbol, stopPrice }) => prices.exact(symbol, stopPrice),
    Valid: ({ timeInForce, expireAt }) =>
      expireAt === undefined ? timeInForce.toUpperCase() : clock(expireAt),
    Status: ({ status }) => kindText(status),
    Order: ({ clientOrderId }) => clientOrderId,
  });
}

/** Columns that may take several lines, so that a table fits on the paper. */
const LONG_TEXTS: ReadonlySet<string> = new Set(['Order', 'Execution', 'Of the trade', 'Id']);

/** Columns whose name begins with # contain figures. One that is empty in all rows is left out. */
function table<Row>(
  title: string,
  rows: readonly Row[],
  cells: Readonly<Record<string, (row: Row) => string | null | undefined>>,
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
}: Pick<ShownReport['positions'][number], 'realisedProfit' | 'currency'>): string {
  return calculated(realisedProfit, currency);
}

function calculated(amount: string | null | undefined, currency: string | null): string {
  return amount == null || currency === null ? figure(amount) : withThousands(roundedMoney(amount, currency));
}

function booked(amount: string, currency: string): string {
  return withThousands(bookedMoney(amount, currency));
}

function charge({ amount, currency }: Readonly<Record<'amount' | 'currency', string>>): string {
  return `${booked(amount, currency)} ${currency}`;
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
