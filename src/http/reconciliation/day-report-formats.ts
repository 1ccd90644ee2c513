import type { DayBalance } from '../../contracts/balances';
import type { DayReport } from '../../contracts/day-report';
import { decimal, decimalText } from '../../domain/decimal';
import { csvOf } from '../../platform/csv';

const COLUMNS = [
  ...['entry', 'day', 'symbol', 'side', 'quantity', 'price', 'realisedProfit', 'currency'],
  ...['source', 'id', 'clientOrderId', 'at', 'reason'],
] as const;

type Entry = Partial<Record<(typeof COLUMNS)[number] | 'amount' | 'refExecutionId', string | null>>;

/** The report as one table: each position with its opening, its trades and changes, and its closing. Then each balance. */
export function dayReportCsv(report: DayReport): string {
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
  { day, from, to, trades, changes }: DayReport,
  { symbol, currency, opening, closing, realisedProfit, broker }: DayReport['positions'][number],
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

function cashEntriesOf({ day, from, to, trades, changes }: DayReport, balance: DayBalance): Entry[] {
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
th, td { text-align: left; padding: .25rem 1.2rem .25rem 0; border-bottom: 1px solid #ccc; overflow-wrap: anywhere; }
.n { text-align: right; font-variant-numeric: tabular-nums; white-space: nowrap; }
thead { display: table-header-group; } tr { break-inside: avoid; }
@page { margin: 1.5cm; } @media print { body { margin: 0; max-width: none; font-size: 9pt; } }`;

/** The report as a page that can be printed. It needs nothing else and runs nothing. */
export function dayReportPage(report: DayReport): string {
  const { accountId, day, from, to, closed, realisedProfits, positions, trades, changes, open } = report;
  const state =
    closed === null
      ? 'Not closed yet: this can still change.'
      : `Closed by ${closed.by} at ${clock(closed.at)}.`;
  const isLate = (own: string): string => (own === day ? '' : own);
  return `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>${text(`${accountId} ${day}`)}</title><style>${STYLE}</style></head><body>
<h1>${text(accountId)}, ${text(day)}</h1>
<p>${text(`${clock(from)} to ${clock(to)} UTC. ${state}`)}</p>
${table(
  'Realised profit',
  ['Currency', '#Profit'],
  realisedProfits.map((each) => [each.currency, money(each.realisedProfit, each.currency)]),
)}
${table(
  'Positions',
  ['Symbol', '#Opening', '#Closing', '#Average price', '#Realised profit', 'Currency', 'The broker says'],
  positions.map((each) => [
    ...[each.symbol, figure(each.opening.quantity), figure(each.closing.quantity)],
    ...[figure(each.closing.averagePrice), money(each.realisedProfit, each.currency), each.currency],
    each.broker.map(({ source, quantity }) => `${figure(quantity)} (${source})`).join(', '),
  ]),
)}
${table(
  'Trades',
  ['Time', 'Symbol', 'Side', '#Quantity', '#Price', 'Order', 'Execution', 'Of an earlier day'],
  trades.map((each) => [
    ...[
      clock(each.executedAt),
      each.symbol,
      each.side,
      figure(each.effectiveQuantity),
      figure(each.effectivePrice),
    ],
    ...[each.clientOrderId, each.executionId, isLate(each.day)],
  ]),
)}
${table(
  'Adjustments, and late busts and corrections',
  ['Time', 'Symbol', 'Kind', '#Quantity', '#Price', 'Id', 'Reason', 'Of an earlier day'],
  changes.map((each) => [
    ...[clock(each.at), each.symbol, each.type, figure(each.quantity), figure(each.price)],
    ...[each.id, each.reason, isLate(each.day)],
  ]),
)}
${balanceTables(report.balances)}${openTables(open)}
</body></html>
`;
}

function balanceTables(balances: readonly DayBalance[] = []): string {
  const totals = balances.map(({ currency, opening, closing, realisedProfit, fees, income, netProfit }) => [
    currency,
    ...[opening, closing, realisedProfit, fees, income, netProfit].map((amount) => figure(amount)),
  ]);
  const rows = balances.flatMap(({ currency, entries }) =>
    entries.map((each) => [
      clock(each.occurredAt),
      each.kind,
      each.symbol,
      figure(each.amount),
      currency,
      each.reference,
    ]),
  );
  return (
    table(
      'Balances',
      ['Currency', '#Opening', '#Closing', '#Gross P&L', '#Fees', '#Other income', '#Net P&L'],
      totals,
    ) + table('Entries', ['Time', 'Kind', 'Symbol', '#Amount', 'Currency', 'Id'], rows)
  );
}

/** What was open when the report was made. */
function openTables({ orders, differences, adjustments }: DayReport['open']): string {
  return `${table(
    'Open orders',
    ['Accepted', 'Symbol', 'Side', '#Quantity', '#Filled', 'Order', 'Status'],
    orders.map((each) => [
      ...[
        clock(each.acceptedAt),
        each.symbol,
        each.side,
        figure(each.quantity),
        figure(each.cumulativeQuantity),
      ],
      ...[each.clientOrderId, each.status],
    ]),
  )}
${table(
  'Open differences with statements',
  ['Kind', 'Source', 'Symbol', 'Execution', '#Theirs', '#Ours'],
  differences.map((each) => [
    ...[each.kind, each.source, each.symbol, each.executionId],
    ...[figure(each.theirs?.quantity), figure(each.ours?.quantity)],
  ]),
)}
${adjustments === 0 ? '' : `<p>${adjustments} proposed adjustments wait for a second person.</p>`}`;
}

/** A table without rows is left out. Columns whose name begins with # contain figures. */
function table(
  title: string,
  columns: readonly string[],
  rows: readonly (readonly (string | null | undefined)[])[],
): string {
  if (rows.length === 0) return '';
  const classes = columns.map((name) => (name.startsWith('#') ? ' class="n"' : ''));
  const head = columns.map((name, index) => `<th${classes[index]}>${text(name.replace('#', ''))}</th>`);
  const body = rows.map(
    (row) =>
      `<tr>${row.map((value, index) => `<td${classes[index]}>${text(value ?? '')}</td>`).join('')}</tr>`,
  );
  return `<h2>${text(title)}</h2>
<table><thead><tr>${head.join('')}</tr></thead><tbody>${body.join('\n')}</tbody></table>`;
}

/** No price has more places that matter to a person. */
const SHOWN_PLACES = 8;
const CURRENCIES: ReadonlySet<string> = new Set(Intl.supportedValuesOf('currency'));

/** Rounds for people, ties to even, and groups thousands. */
function figure(amount: string | null | undefined, places = SHOWN_PLACES): string {
  if (amount == null) return '';
  const [whole = '', fraction] = decimalText(decimal(amount).round(places)).split('.');
  const grouped = whole.replaceAll(/\B(?=(\d{3})+$)/g, ',');
  return fraction === undefined ? grouped : `${grouped}.${fraction}`;
}

/** Rounds to the usual places of the currency. Those of others, such as BTC, are not known. */
function money(amount: string, currency: string | null): string {
  if (currency === null || !CURRENCIES.has(currency)) return figure(amount);
  const format = new Intl.NumberFormat('en', { style: 'currency', currency });
  return figure(amount, format.resolvedOptions().maximumFractionDigits);
}

const ESCAPES: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' };

function text(value: string): string {
  return value.replaceAll(/[&<>"]/g, (character) => ESCAPES[character] ?? '');
}

/** `2026-03-14 09:26:53` */
function clock(at: string): string {
  return at.slice(0, 19).replace('T', ' ');
}
