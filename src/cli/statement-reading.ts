import type { StatementFormat, StatementPreview } from '../contracts/statements';
import { decimal, decimalText } from '../domain/decimal';
import { shown } from '../files/statements/row-mistakes';
import { describeUsage } from '../files/statements/statement-usage';
import { tableLines } from './table';

type Money = StatementPreview['firstBalances'][number];

const list = (title: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : ['', title, ...lines.map((line) => `  ${line}`)];

/** Says how the statement was understood, and then what is missing. */
export function describePreview(preview: StatementPreview, asTables: boolean): string[] {
  const { trades, positions, format, assumed, questions, mistakes, otherRows, usage } = preview;
  return [
    `${trades} trades and ${positions} positions`,
    ...(asTables ? readingTables(preview) : readingLines(preview)),
    ...list('Read with:', settingsOf({ ...format, ...assumed })),
    ...list(
      otherRows === 0
        ? 'All lines are trades or positions:'
        : `${otherRows} lines are neither trades nor positions:`,
      describeUsage(asTables ? { ...usage, unusedColumns: [] } : usage),
    ),
    ...list('Mistakes:', mistakes),
    ...list(
      'Before it can be imported, answer:',
      questions.map(
        ({ setting, question, answers }) => `${question}\n    --answer '${setting}=${answers.join(' | ')}'`,
      ),
    ),
  ];
}

/** Each field with a sample value, every unused column, and the first trades, fees and cash as they are read. */
function readingTables({ tables, format, ...read }: StatementPreview): string[] {
  const trades = read.firstTrades.map(
    ({ executionId, accountId, clientOrderId, executedAt, busted, fees = [], ...trade }) => ({
      execution: executionId,
      executedAt,
      account: accountId,
      order: clientOrderId,
      side: busted ? `${trade.side} (busted)` : trade.side,
      quantity: trade.quantity,
      symbol: trade.symbol,
      price: trade.price,
      'quantity × price': decimalText(decimal(trade.quantity).times(trade.price)),
      fees: format.compareMoney === true ? fees.map(moneyText).join(', ') || 'none' : undefined,
    }),
  );
  const balances = read.firstBalances.map(({ at, ...money }) => ({
    kind: 'BALANCE',
    occurredAt: at,
    ...money,
  }));
  return [
    ...tables.flatMap(columnTables),
    ...list('First trades:', tableLines(trades)),
    ...list('First positions:', tableLines(read.firstPositions)),
    ...list('First cash movements and balances:', tableLines([...read.firstCash, ...balances])),
    ...(format.compareMoney === true
      ? []
      : ['', 'Fees and cash are not read; compareMoney=true reads them.']),
  ];
}

function columnTables({ place, columns }: StatementPreview['tables'][number]): string[] {
  const used = columns.flatMap(({ reference, sample, fields }) =>
    fields.map(({ field, proof }) => ({
      field: proof === 'suggestion' ? `${field} (only a suggestion)` : field,
      column: reference,
      sample: shown(sample),
    })),
  );
  const unused = columns
    .filter(({ name, sample, fields }) => fields.length === 0 && name + sample !== '')
    .map(({ reference, sample }) => ({ field: 'not used', column: reference, sample: shown(sample) }));
  return list(`Columns of ${place}:`, tableLines([...used, ...unused]));
}

function moneyText({ amount, currency = '' }: Money): string {
  return `${amount} ${currency}`.trim();
}

function readingLines({ firstTrades, firstPositions, columns, tables }: StatementPreview): string[] {
  return [
    ...firstTrades.map((trade) =>
      [
        ...[
          trade.executionId || '(no id)',
          trade.executedAt,
          trade.accountId ?? '(no account)',
          trade.clientOrderId ?? '(no order)',
        ],
        ...[trade.side, trade.quantity, trade.symbol, 'at', trade.price, trade.busted ? 'busted' : ''],
      ].join(' '),
    ),
    ...firstPositions.map(({ accountId, symbol, position }) => `${accountId} ${symbol} ${position}`),
    ...list('Columns:', [
      ...Object.entries(columns).map(([field, name]) => `${field}: ${name}`),
      ...suggestionsOf(tables),
    ]),
  ];
}

function suggestionsOf(tables: StatementPreview['tables']): string[] {
  return tables
    .flatMap(({ columns }) => columns)
    .flatMap(({ reference, fields }) =>
      fields
        .filter(({ proof }) => proof === 'suggestion')
        .map(({ field }) => `${field}: ${reference} (only a suggestion)`),
    );
}

function settingsOf(format: StatementFormat): string[] {
  const { decimalSign, dateOrder, timeZone, accounts, omnibus } = format;
  return Object.entries({ decimalSign, dateOrder, timeZone, accounts, omnibus }).flatMap(([setting, value]) =>
    value === undefined ? [] : [`${setting}=${String(value)}`],
  );
}
