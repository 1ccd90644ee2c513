import type { DayBalance } from '../../contracts/balances';
import type { ShownReport } from '../../contracts/day-report';
import { printedReport, type PrintContext, type PrintedTable } from '../../contracts/printed-report';
import { findDisplayName } from '../../db/operators/accounts';
import type { Queryable } from '../../db/pool';
import { listInstruments } from '../../db/trading/instruments';
import { csvOf } from '../../platform/csv';
import { escapeHtml } from '../../platform/html';

export type ReportFormat = 'json' | 'csv' | 'page';

/** The report of a day or a month as a file. */
export async function formatReport(
  queryable: Queryable,
  report: ShownReport,
  format: ReportFormat,
  firmName: string | undefined,
): Promise<string> {
  if (format === 'json') return `${JSON.stringify(report, undefined, 2)}\n`;
  if (format === 'csv') return dayReportCsv(report);
  const tickSizes = new Map(
    (await listInstruments(queryable)).map(({ symbol, tickSize }) => [symbol, tickSize]),
  );
  return dayReportPage(report, {
    firmName,
    displayName: await findDisplayName(queryable, report.accountId),
    tickSizeOf: (symbol) => tickSizes.get(symbol),
  });
}

const COLUMNS = [
  ...['entry', 'day', 'symbol', 'side', 'quantity', 'price', 'realisedProfit', 'currency'],
  ...['source', 'id', 'clientOrderId', 'at', 'reason'],
] as const;

/** Each group of columns is only added if it or a later one has a value, so that a column is always in the same place. */
const FURTHER_COLUMNS = [
  ['amount'],
  ['refExecutionId'],
  ['fee', 'feeCurrency'],
  ['commission', 'commissionCurrency'],
  ['closeOut'],
  ['runningBalance', 'description'],
  ['closingPrice', 'unrealisedProfit'],
  ['swapRate', 'swapUnit', 'swapDays'],
] as const;

type Column = (typeof COLUMNS)[number] | (typeof FURTHER_COLUMNS)[number][number];

type Entry = Partial<Record<Column, string | null | undefined>>;

/** The report as one table: each position with its opening, its trades and changes, and its closing. Then each balance, and the valuation. */
export function dayReportCsv(given: ShownReport): string {
  const report = { ...given, day: given.month ?? given.day };
  const { positions, balances = [] } = report;
  const entries = [
    ...positions.flatMap((position) => entriesOf(report, position)),
    ...balances.flatMap((balance) => cashEntriesOf(report, balance)),
    ...valuationEntriesOf(report),
    ...(report.replaces ?? []).map(({ day, closedAt }): Entry => ({ entry: 'REPLACES', day, at: closedAt })),
  ];
  const last = FURTHER_COLUMNS.findLastIndex(([name]) => entries.some((entry) => entry[name] != null));
  return csvOf(entries, {
    columns: [...COLUMNS, ...FURTHER_COLUMNS.slice(0, last + 1).flat()],
    header: true,
  });
}

function entriesOf(
  { day, from, to, trades, changes }: ShownReport,
  position: ShownReport['positions'][number],
): Entry[] {
  const { symbol, currency, opening, closing, realisedProfit, broker = [] } = position;
  const own = <T extends { readonly symbol: string }>(all: readonly T[]): T[] =>
    all.filter((each) => each.symbol === symbol);
  const held = ({ quantity, averagePrice }: typeof opening): Entry => ({ quantity, price: averagePrice });
  return [
    { entry: 'OPENING', day, symbol, ...held(opening), currency, at: from },
    ...own(trades).map((trade) => ({
      ...{ entry: 'TRADE', day: trade.day, symbol, side: trade.side, currency, source: trade.source },
      ...{ quantity: trade.effectiveQuantity, price: trade.effectivePrice, id: trade.executionId },
      ...{ clientOrderId: trade.clientOrderId, at: trade.executedAt },
      ...chargesOf(trade),
    })),
    ...own(changes).map(({ type, id, ...change }) => ({
      ...{ entry: type, day: change.day, symbol, quantity: change.quantity, price: change.price, currency },
      ...{ id, at: change.at, reason: change.reason, refExecutionId: change.refExecutionId },
    })),
    {
      entry: 'CLOSING',
      day,
      symbol,
      ...held(closing),
      ...nightOf(position),
      realisedProfit,
      currency,
      at: to,
    },
    ...broker.map(({ source, quantity, at }) => ({ entry: 'BROKER', day, symbol, quantity, source, at })),
  ];
}

function nightOf({ closingPrice, unrealisedProfit, swap }: ShownReport['positions'][number]): Entry {
  return {
    closingPrice,
    unrealisedProfit,
    swapRate: swap?.rate,
    swapUnit: swap?.unit,
    swapDays: swap?.days.toString(),
  };
}

function valuationEntriesOf({ day, to, valuation }: ShownReport): Entry[] {
  if (valuation === undefined) return [];
  const { currency, missing } = valuation;
  const reason = missing === undefined ? null : `lacks ${missing}`;
  return Object.entries({
    BALANCE: valuation.balance,
    POSITION_COST: valuation.positionCost,
    UNREALISED_PROFIT: valuation.unrealisedProfit,
    EQUITY: valuation.equity,
    INITIAL_MARGIN: valuation.initialMargin,
    FREE_MARGIN: valuation.freeMargin,
  }).flatMap(([entry, amount]) =>
    amount === undefined ? [] : { entry, day, currency, amount, at: to, reason },
  );
}

/** Fees in several currencies are separated by spaces. */
function chargesOf({ fees, commission, closeOut }: ShownReport['trades'][number]): Entry {
  return {
    fee: fees?.map(({ amount }) => amount).join(' '),
    feeCurrency: fees?.map(({ currency }) => currency).join(' '),
    commission: commission?.amount,
    commissionCurrency: commission?.currency,
    closeOut: closeOut?.toString(),
  };
}

function cashEntriesOf({ day, from, to, trades, changes }: ShownReport, balance: DayBalance): Entry[] {
  const amended = new Map([
    ...trades.map(({ amendedBy, executionId }) => [amendedBy, executionId] as const),
    ...changes.map(({ id, refExecutionId }) => [id, refExecutionId] as const),
  ]);
  return [
    { entry: 'CASH_OPENING', amount: balance.opening, at: from },
    ...balance.entries.map(({ kind, symbol, amount, source, reference: id, occurredAt: at, ...rest }) => ({
      entry: `CASH_${kind}`,
      symbol,
      amount,
      source,
      id,
      at,
      runningBalance: rest.runningBalance,
      description: rest.description,
      refExecutionId: kind === 'BUST' || kind === 'CORRECT' ? (amended.get(id) ?? null) : null,
    })),
    { entry: 'CASH_CLOSING', amount: balance.closing, at: to },
    { entry: 'NET_PROFIT', amount: balance.netProfit, at: to },
  ].map((entry) => ({ ...entry, day, currency: balance.currency }));
}

const STYLE = `
body { font: 11pt/1.4 system-ui, sans-serif; margin: 2rem auto; padding: 0 1rem; max-width: 84rem; color: #111; background: #fff; }
header { font-size: 1.2rem; font-weight: 600; margin-bottom: 1rem; padding-bottom: .4rem; border-bottom: 2px solid; overflow-wrap: anywhere; }
h1 { font-size: 1.4rem; margin: 0; } h2 { font-size: 1.05rem; margin: 1.6rem 0 .3rem; } p { margin: .2rem 0; }
table { border-collapse: collapse; width: 100%; font-size: .85rem; }
th, td { text-align: left; vertical-align: top; padding: .25rem 1.2rem .25rem 0; border-bottom: 1px solid #ccc; white-space: nowrap; }
.n { text-align: right; font-variant-numeric: tabular-nums; }
h2 { break-after: avoid; } thead { display: table-header-group; } tr { break-inside: avoid; }
@page { size: landscape; margin: 1.5cm; } @media screen { div { overflow-x: auto; } }
@media print {
  body { margin: 0; padding: 0; max-width: none; font-size: 9pt; } table { font-size: 8pt; } th, td { padding: 2px 10px 2px 0; }
}
@media print, (min-width: 70rem) { .t { white-space: normal; overflow-wrap: anywhere; } }`;

/** The client's statement as a page that can be printed. It needs nothing else and runs nothing. */
export function dayReportPage(
  report: ShownReport,
  context: Partial<PrintContext> & {
    readonly firmName?: string | undefined;
    readonly displayName?: string | null;
  } = {},
): string {
  const { firmName, displayName = null, tickSizeOf = () => undefined } = context;
  const { title, lines, tables } = printedReport(report, { tickSizeOf });
  return `<!doctype html>
<html lang="en" data-tekil="statement"><head><meta charset="utf-8"><meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<meta name="viewport" content="width=device-width"><title>${escapeHtml(title)}</title><style>${STYLE}</style></head><body>
${firmName === undefined ? '' : `<header>${escapeHtml(firmName)}</header>`}<h1>${escapeHtml(title)}</h1>
${[...(displayName === null ? lines : [displayName, ...lines]).map((line) => `<p>${escapeHtml(line)}</p>`), ...tables.map(tableHtml)].join('\n')}
</body></html>
`;
}

function tableHtml({ title, columns, rows }: PrintedTable): string {
  const classes = columns.map(({ isNumber, mayWrap }) =>
    isNumber ? ' class="n"' : mayWrap ? ' class="t"' : '',
  );
  const head = columns.map(({ name }, index) => `<th${classes[index]}>${escapeHtml(name)}</th>`);
  const body = rows.map(
    (row) =>
      `<tr>${row.map((value, index) => `<td${classes[index]}>${escapeHtml(value)}</td>`).join('')}</tr>`,
  );
  return `<h2>${escapeHtml(title)}</h2>
<div><table><thead><tr>${head.join('')}</tr></thead><tbody>${body.join('\n')}</tbody></table></div>`;
}
