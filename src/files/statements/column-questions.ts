import {
  NO_COLUMN,
  STATEMENT_FIELDS,
  type StatementField,
  type StatementQuestion,
} from '../../contracts/statements';
import { TableError } from '../tables/decode-text';
import { placeOf } from '../tables/table-rows';
import { namedColumns, PER_QUANTITY, valueNameIn, type Layout } from './column-layout';
import { missingTerms } from './column-proofs';
import { canHave, isContractTerm, isSimilar, SCALED, type Column } from './column-rules';
import { shown } from './row-mistakes';
import type { Knowledge } from './statement-answers';
import { FIELDS, MONEY_FIELDS, NEEDED, type StatementTable } from './statement-tables';

const CLOSING: Readonly<Partial<Record<StatementField, string>>> = { closedAt: 'time', closePrice: 'price' };

/** What people call the fields whose names aren't plain words. */
const WORDS: Readonly<Partial<Record<StatementField, string>>> = {
  executionId: 'execution id',
  accountId: 'account',
  clientOrderId: 'order id',
  executedAt: 'date or time',
  timeOfDay: 'time of day',
  busted: 'status',
  kind: 'row type',
  cancels: 'id of the cancelled trade',
  feeCurrency: 'fee currency',
};

const PRICE_IN_TEXT = /\d[^@]{0,200}@ ?\D?([\d.,]*\d)/;
const FEE_RATE = /rate\b|bps|%|percent|(?:per|\/)[ _]?(?:unit|share|contract|lot)/i;

export const wordsFor = (field: StatementField): string => WORDS[field] ?? field;
export const references = (columns: readonly Column[]): string[] => columns.map(({ reference }) => reference);

/** The questions about columns that aren't proved. A table without rows has none. */
export function columnQuestions(tables: readonly StatementTable[], known: Knowledge): StatementQuestion[] {
  const hasMoney = known.format.compareMoney === true;
  const doubts = tables
    .filter(({ kind, firstRows }) => firstRows.length > 0 && (hasMoney || kind !== 'cash'))
    .flatMap((table) =>
      [...table.layout.doubts]
        .filter(([field]) => hasMoney || !MONEY_FIELDS.includes(field))
        .map(([field, candidates]) => questionOf(table, field, candidates)),
    );
  return [...absentColumns(tables, known), ...doubts];
}

function questionOf(
  { kind, header, layout }: StatementTable,
  field: StatementField,
  candidates: readonly Column[],
): StatementQuestion {
  const [setting, place, names] = [`columns.${field}`, placeOf(header), references(candidates)];
  if (field === 'position' && kind === 'trades') {
    const question = `Which column has the position? (${place}) None, if these rows are trades.`;
    return { setting, question, answers: [...names, NO_COLUMN] };
  }
  if (CLOSING[field] !== undefined) {
    const question = `Which column has the ${CLOSING[field]} at which a position was closed? (${place}) None, if these rows are no closed positions.`;
    return { setting, question, answers: [...names, NO_COLUMN] };
  }
  const twice = candidates.find(({ name }, index) => name !== '' && candidates[index + 1]?.name === name);
  const where = twice === undefined ? `(${place})` : `Several are called "${twice.name}" (${place}).`;
  const derived = derivedPrices(layout, field, candidates);
  const unused = layout.free().filter(({ values }) => values.length > 0);
  const others = references([...unused.filter((column) => canHave(field, column)), ...unused]);
  const offered = new Set([...names, ...joinedColumns(layout, field, candidates), ...derived, ...others]);
  const answers = [...offered, ...(NEEDED[kind].includes(field) ? [] : [NO_COLUMN])];
  return {
    setting,
    question: `Which column has the ${wordsFor(field)}? ${where}${hintOf(field, candidates, derived)}`,
    answers,
  };
}

/** Fees add up, and a contract is its underlying with its terms. */
function joinedColumns(layout: Layout, field: StatementField, candidates: readonly Column[]): string[] {
  const contracts = (field === 'symbol' ? candidates : [])
    .filter((column) => !isContractTerm(column))
    .map((column) => [column, ...missingTerms(layout, column)]);
  return (field === 'fee' ? [candidates] : contracts)
    .filter((columns) => columns.length > 1)
    .map((columns) => references(columns).join('+'));
}

const lacksPrice = (field: StatementField, candidates: readonly Column[]): boolean =>
  field === 'price' && !candidates.some((column) => isSimilar(field, column));

/** Without a side, two amounts may be what was paid and received, and change places in a sale. */
function derivedPrices(layout: Layout, field: StatementField, candidates: readonly Column[]): string[] {
  if (!lacksPrice(field, candidates) || !layout.has('side')) return [];
  return candidates
    .filter((column) => !isSimilar('fee', column))
    .map(({ reference }) => reference + PER_QUANTITY);
}

function hintOf(field: StatementField, candidates: readonly Column[], derived: readonly string[]): string {
  if (derived.length > 0)
    return ` It must be that of one unit. If the file has only totals, ${PER_QUANTITY} divides them; their rounding and any fees in them then change the price.`;
  if (lacksPrice(field, candidates))
    return ' It must be that of one unit. If the file has only totals, export the fills instead.';
  const rate = field === 'fee' ? candidates.find(({ name }) => FEE_RATE.test(name)) : undefined;
  if (rate !== undefined) return ` ${rateNote(rate)}.`;
  const [first] = candidates;
  return first !== undefined && SCALED.test(first.name)
    ? ` "${first.name}" is read as written. To multiply quantities, give the source's names of symbols a unit.`
    : '';
}

const rateNote = ({ reference }: Column): string =>
  `"${reference}" may be a rate, but would count as the whole fee. If so, add a column with each trade's fee, or answer columns.fee=none`;

/** Notes the columns of fees whose names speak of a rate. */
export function feeRateNotes(tables: readonly StatementTable[], format: Knowledge['format']): string[] {
  const fees = format.compareMoney === true ? tables.flatMap(({ layout }) => layout.all('fee')) : [];
  return fees.filter(({ name }) => FEE_RATE.test(name)).map(rateNote);
}

/** Kept answers may be about another file of the source, but a new one must fit this file. */
function absentColumns(tables: readonly StatementTable[], { answers }: Knowledge): StatementQuestion[] {
  return STATEMENT_FIELDS.flatMap((field) => {
    const name = answers.columns?.[field];
    const table = tables.find(({ kind }) => FIELDS[kind].includes(field));
    if (name === undefined || table === undefined) return [];
    if (
      tables.some(
        ({ layout: { columns } }) =>
          namedColumns(columns, valueNameIn(columns, field, name) ?? name) !== undefined,
      )
    )
      return [];
    const candidates = new Set([...table.layout.all(field), ...table.layout.free()]);
    const { question, ...rest } = questionOf(table, field, [...candidates]);
    return [{ ...rest, question: `No column is called "${name}". ${question}` }];
  });
}

/**
 * The table that is most like one of trades, in a file where none can be read.
 * @throws {TableError} if there is none
 */
export function closestTable(tables: readonly StatementTable[]): StatementTable {
  const lacks = ({ layout, unnamed }: StatementTable): number =>
    unnamed.length + unnamed.filter((field) => !layout.has(field)).length;
  const [closest] = tables.toSorted((a, b) => lacks(a) - lacks(b));
  if (closest !== undefined && lacks(closest) < NEEDED.trades.length * 2 - 1) return closest;
  throw new TableError(
    'no line names the columns. Trades need symbol, side, quantity, price and executedAt, positions accountId, symbol and position. If the separator is unusual, name it: delimiter=…',
  );
}

/** @throws {TableError} if no column is left to choose */
export function missingColumns(table: StatementTable, known: Knowledge): StatementQuestion[] {
  const { kind, layout, header } = table;
  if (kind === 'cash') {
    throw new TableError(
      `${placeOf(header)}: lists cash, and no trades. Answer with compareMoney=true, or name the columns of trades: columns.quantity=… and columns.price=…`,
    );
  }
  const held = layout.doubts.get('position');
  if (held !== undefined && !layout.has('executedAt') && !layout.has('executionId'))
    return [questionOf(table, 'position', held)];
  refuseSentences(table);
  const free = layout.free();
  const [first] = table.unnamed;
  if (free.length === 0) {
    const lacking = `no column has the ${table.unnamed.map(wordsFor).join(', the ')}`;
    throw new TableError(
      `${placeOf(header)}: ${lacking}. Name it: columns.${first}=…, or its value: constants.${first}=…`,
    );
  }
  const needed = [...layout.doubts].filter(([field]) => NEEDED[kind].includes(field));
  return [
    ...absentColumns([table], known),
    ...needed.map(([field, candidates]) =>
      questionOf(table, field, candidates.length === 0 ? free : candidates),
    ),
  ];
}

/** @throws {TableError} if the price is only part of a text such as `B 80 DEMO @ 12.50`, so that no answer can help */
function refuseSentences({ layout, header, unnamed }: StatementTable): void {
  if (!unnamed.includes('price')) return;
  for (const { reference, cells } of layout.free()) {
    const row = cells.findIndex((cell) => PRICE_IN_TEXT.test(cell));
    const [, price] = PRICE_IN_TEXT.exec(cells[row] ?? '') ?? [];
    const digitsOf = (text = ''): string => text.replaceAll(/\D/g, '').replaceAll(/^0+|0+$/g, '');
    if (
      price === undefined ||
      layout.columns.some((column) => digitsOf(column.cells[row]) === digitsOf(price))
    )
      continue;
    throw new TableError(
      `${placeOf(header)}: the price is only part of the text in "${reference}", such as "${shown(cells[row] ?? '')}", which Tekil can't read. Export the fills with columns for symbol, quantity and price`,
    );
  }
}
