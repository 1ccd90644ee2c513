import type { StatementFee } from '../../contracts/statement-lines';
import type { StatementField, StatementFormat, StatementPreview } from '../../contracts/statements';
import { placeOf, type FileBytes } from '../tables/table-rows';
import { haveClocks } from './column-rules';
import { isConfirmed } from './confirmed-layouts';
import { accountOfLine, suggestOmnibus } from './omnibus-account';
import { formatOfAnswers, mergeFormats, type Background } from './statement-answers';
import { openStatement, StatementError, type OpenStatement, type ReadLine } from './statement-file';
import type { StatementTable } from './statement-tables';
import { fieldsRead, RowTally } from './statement-usage';

const MAX_SHOWN_LINES = 5;
const MAX_SHOWN_TABLES = 10;

/**
 * Reads a whole statement and keeps its first lines. Where a question is open, the first answer is assumed, so that the lines
 * can be seen all the same.
 * @throws {StatementError} if the file isn't a statement
 */
export async function previewStatement(
  file: FileBytes,
  answers: StatementFormat,
  background: Background,
): Promise<StatementPreview> {
  const asked = await openStatement(file, answers, background);
  const assumed = formatOfAnswers(
    asked.questions.flatMap(({ setting, answers: [first] }) =>
      setting.includes('.') || first === undefined ? [] : [`${setting}=${first}`],
    ),
  );
  const statement =
    Object.keys(assumed).length === 0
      ? asked
      : await openStatement(file, mergeFormats(answers, assumed), background);
  const tally = new RowTally();
  const accounts = new Set<string>();
  const lines = await readFirstLines(statement, tally, accounts);
  const { isClient } = background;
  const suggested = isClient === undefined ? [] : await suggestOmnibus(accounts, asked.format, isClient);
  const usage = tally.usage(statement);
  const { tables, format } = statement;
  return {
    ...lines,
    columns: tables[0] === undefined ? {} : columnNames(tables[0], format),
    tables: tables.slice(0, MAX_SHOWN_TABLES).map((table) => shownTable(table, format)),
    format: asked.format,
    questions: [...asked.questions],
    warnings: [...asked.warnings, ...suggested],
    notes: [...asked.notes],
    isConfirmed: isConfirmed(statement, background.source?.learned),
    assumed,
    usage,
    otherRows: usage.rows.unused + usage.rows.cash + usage.rows.cancellations,
    firstOtherRows: tally.firstUnused,
  };
}

function columnNames(table: StatementTable, format: StatementFormat): Record<string, string> {
  const names = [...table.layout.assigned].flatMap(([field, { columns, proof }]): [string, string][] => {
    const [column] = columns;
    if (column === undefined || proof === 'suggestion' || !fieldsRead(table, column, format).includes(field))
      return [];
    const isDate =
      field === 'executedAt' && proof === 'name' && !table.isDocumented && !haveClocks(column.values);
    return [[isDate ? 'date' : field, columns.map(({ name }) => name).join('+')]];
  });
  return Object.fromEntries(names);
}

function shownTable(table: StatementTable, format: StatementFormat): StatementPreview['tables'][number] {
  const { kind, header, layout, firstRows } = table;
  const withProof = (field: StatementField) => ({ field, proof: layout.proofOf(field) ?? 'suggestion' });
  return {
    kind,
    place: placeOf(header),
    columns: layout.columns.map((column) => ({
      name: column.name,
      reference: column.reference,
      sample: column.values.find((value) => /[^\s0.,-]/.test(value)) ?? column.values[0] ?? '',
      fields: fieldsRead(table, column, format).map(withProof),
    })),
    firstRows: firstRows.map(({ cells }) => layout.columns.map(({ index }) => cells[index] ?? '')),
  };
}

type FirstLines = Pick<
  StatementPreview,
  'trades' | 'positions' | 'firstTrades' | 'firstPositions' | 'firstCash' | 'firstBalances' | 'mistakes'
>;

function addLine(read: FirstLines, line: ReadLine, { currency: usual }: StatementFormat): void {
  const moneyOf = ({ amount, currency = usual }: StatementFee) => ({
    amount,
    ...(currency === undefined ? {} : { currency }),
  });
  const show = <T>(list: T[], item: () => T): void => {
    if (list.length < MAX_SHOWN_LINES) list.push(item());
  };
  if ('trade' in line) {
    read.trades += 1;
    const fees = line.fees?.filter(({ amount }) => amount !== '0');
    show(read.firstTrades, () => ({
      executionId: '',
      ...line.trade,
      ...(fees && { fees: fees.map(moneyOf) }),
    }));
  } else if ('position' in line) {
    read.positions += 1;
    show(read.firstPositions, () => line.position);
  } else if ('cash' in line) {
    const { kind, occurredAt } = line.cash;
    show(read.firstCash, () => ({ kind, occurredAt, ...moneyOf(line.cash) }));
  } else {
    const { at } = line.balance;
    show(read.firstBalances, () => ({ ...(at === undefined ? {} : { at }), ...moneyOf(line.balance) }));
  }
}

/** @param accounts gets those that the lines name */
async function readFirstLines(
  statement: OpenStatement,
  tally: RowTally,
  accounts: Set<string>,
): Promise<FirstLines> {
  const read: FirstLines = {
    trades: 0,
    positions: 0,
    firstTrades: [],
    firstPositions: [],
    firstCash: [],
    firstBalances: [],
    mistakes: [],
  };
  try {
    for await (const line of statement.lines(tally)) {
      addLine(read, line, statement.format);
      const account = accountOfLine(line);
      if (account !== undefined) accounts.add(account);
    }
  } catch (error) {
    if (!(error instanceof StatementError)) throw error;
    read.mistakes.push(...error.message.split('\n'));
  }
  return read;
}
