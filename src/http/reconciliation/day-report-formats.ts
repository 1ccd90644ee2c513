import type { DayBalance } from '../../contracts/balances';
import type { Report } from '../../contracts/day-report';
import { printedReport, type PrintedTable } from '../../contracts/printed-report';
import { listApiKeys } from '../../db/operators/api-keys';
import type { Queryable } from '../../db/pool';
import { personOf } from '../../domain/person-of';
import { csvOf } from '../../platform/csv';

export type ReportFormat = 'json' | 'csv' | 'page';

/** The report of a day or a month as a file. */
export async function formatReport(
  queryable: Queryable,
  report: Report,
  format: ReportFormat,
): Promise<string> {
  if (format === 'json') return `${JSON.stringify(report, undefined, 2)}\n`;
  if (format === 'csv') return dayReportCsv(report);
  const keys = await listApiKeys(queryable);
  return dayReportPage(report, (by) => personOf(by, keys));
}

const COLUMNS = [
  ...['entry', 'day', 'symbol', 'side', 'quantity', 'price', 'realisedProfit', 'currency'],
  ...['source', 'id', 'clientOrderId', 'at', 'reason'],
] as const;

type Entry = Partial<Record<(typeof COLUMNS)[number] | 'amount' | 'refExecutionId', string | null>>;

/** The report as one table: each position with its opening, its trades and changes, and its closing. Then each balance. */
export function dayReportCsv(given: Report): string {
  const report = { ...given, day: given.month ?? given.day };
  const { positions, balances = [] } = report;
  const entries = [
    ...positions.flatMap((position) => entriesOf(report, position)),
    ...balances.flatMap((balance) => cashEntriesOf(report, balance)),
  ];
  // A column is only added if it has a value, and always in the same place.
  const hasAmendments = entries.some(({ refExecutionId }) => refExecutionId != null);
  const amount = hasAmendments || balances.length > 0 ? ['amount'] : [];
  return csvOf(entries, {
    columns: [...COLUMNS, ...amount, ...(hasAmendments ? ['refExecutionId'] : [])],
    header: true,
  });
}

function entriesOf(
  { day, from, to, trades, changes }: Report,
  { symbol, currency, opening, closing, realisedProfit, broker }: Report['positions'][number],
): Entry[] {
  const own = <T extends { readonly symbol: string }>(all: readonly T[]): T[] =>
    all.filter((each) => each.symbol === symbol);
  const held = ({ quantity, averagePrice }: typeof opening): Entry => ({ quantity, price: averagePrice });
  return [
    { entry: 'OPENING', day, symbol, ...held(opening), currency, at: from },
    ...own(trades).map((trade) => ({
      ...{ entry: 'TRADE', day: trade.day, symbol, side: trade.side, currency, source: trade.source },
      ...{ quantity: trade.effectiveQuantity, price: trade.effectivePrice, id: trade.executionId },
      ...{ clientOrderId: trade.clientOrderId, at: trade.executedAt },
    })),
    ...own(changes).map(({ type, id, ...change }) => ({
      ...{ entry: type, day: change.day, symbol, quantity: change.quantity, price: change.price, currency },
      ...{ id, at: change.at, reason: change.reason, refExecutionId: change.refExecutionId },
    })),
    { entry: 'CLOSING', day, symbol, ...held(closing), realisedProfit, currency, at: to },
    ...broker.map(({ source, quantity, at }) => ({ entry: 'BROKER', day, symbol, quantity, source, at })),
  ];
}

function cashEntriesOf({ day, from, to, trades, changes }: Report, balance: DayBalance): Entry[] {
  const amended = new Map([
    ...trades.map(({ amendedBy, executionId }) => [amendedBy, executionId] as const),
    ...changes.map(({ id, refExecutionId }) => [id, refExecutionId] as const),
  ]);
  return [
    { entry: 'CASH_OPENING', amount: balance.opening, at: from },
    ...balance.entries.map(({ kind, symbol, amount, source, reference: id, occurredAt: at }) => ({
      entry: `CASH_${kind}`,
      symbol,
      amount,
      source,
      id,
      at,
      refExecutionId: kind === 'BUST' || kind === 'CORRECT' ? (amended.get(id) ?? null) : null,
    })),
    { entry: 'CASH_CLOSING', amount: balance.closing, at: to },
    { entry: 'NET_PROFIT', amount: balance.netProfit, at: to },
  ].map((entry) => ({ ...entry, day, currency: balance.currency }));
}

const STYLE = `
body { font: 11pt/1.4 system-ui, sans-serif; margin: 2rem auto; max-width: 60rem; color: #111; }
h1 { font-size: 1.4rem; margin: 0; } h2 { font-size: 1.05rem; margin: 1.6rem 0 .3rem; } p { margin: .2rem 0; }
table { border-collapse: collapse; min-width: 40%; font-size: .85rem; }
th, td { text-align: left; vertical-align: top; padding: .25rem 1.2rem .25rem 0; border-bottom: 1px solid #ccc; white-space: nowrap; }
.t { white-space: normal; overflow-wrap: anywhere; }
.n { text-align: right; font-variant-numeric: tabular-nums; }
h2 { break-after: avoid; } thead { display: table-header-group; } tr { break-inside: avoid; }
@page { margin: 1.5cm; } @media print { body { margin: 0; max-width: none; font-size: 9pt; } }`;

/** The report as a page that can be printed. It needs nothing else and runs nothing. */
export function dayReportPage(report: Report, nameOf = (by: string) => by): string {
  const { title, lines, tables } = printedReport(report, nameOf);
  return `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>${text(title)}</title><style>${STYLE}</style></head><body>
<h1>${text(title)}</h1>
${[...lines.map((line) => `<p>${text(line)}</p>`), ...tables.map(tableHtml)].join('\n')}
</body></html>
`;
}

function tableHtml({ title, columns, rows }: PrintedTable): string {
  const classes = columns.map(({ isNumber, mayWrap }) =>
    isNumber ? ' class="n"' : mayWrap ? ' class="t"' : '',
  );
  const head = columns.map(({ name }, index) => `<th${classes[index]}>${text(name)}</th>`);
  const body = rows.map(
    (row) => `<tr>${row.map((value, index) => `<td${classes[index]}>${text(value)}</td>`).join('')}</tr>`,
  );
  return `<h2>${text(title)}</h2>
<table><thead><tr>${head.join('')}</tr></thead><tbody>${body.join('\n')}</tbody></table>`;
}

const ESCAPES: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' };

function text(value: string): string {
  return value.replaceAll(/[&<>"]/g, (character) => ESCAPES[character] ?? '');
}
