import { NO_COLUMN, type StatementQuestion } from '../../contracts/statements';
import type { Side } from '../../domain/order';
import { placeOf } from '../tables/table-rows';
import type { Column } from './column-rules';
import { shown } from './row-mistakes';
import type { StatementRow } from './statement-row';
import type { StatementTable } from './statement-tables';
import { meaningOfWord } from './statement-words';

/** The different trades of a table that are looked at. */
const MAX_TRADES = 1_000;
const MAX_EQUAL_ROWS = 20;
const TYPE_NAME = /^(?!ord|liquid).*(?:typ|kind|category|leg$|(?:buchungs|umsatz)art)/;
const CASH_WORD = /cash|money|currency|geld/i;
const TERMS = ['accountId', 'clientOrderId', 'symbol', 'executedAt', 'price'] as const;

/** Finds a table that lists each trade twice, such as once for its cash and once for its shares. */
export class PairedRows {
  private readonly tables = new Map<StatementTable, Map<string, StatementRow[]>>();

  see(row: StatementRow, side: Side | undefined): void {
    const { table } = row;
    if (table.isTrusted && table.layout.has('executionId')) return;
    const trades = this.tables.get(table) ?? new Map<string, StatementRow[]>();
    this.tables.set(table, trades);
    const terms = [side, row.text('quantity').replace(/^[+-]/, ''), ...TERMS.map((field) => row.text(field))];
    const equal = trades.get(terms.join('\n'));
    if (equal === undefined && trades.size < MAX_TRADES) trades.set(terms.join('\n'), [row]);
    else if (equal !== undefined && equal.length < MAX_EQUAL_ROWS) equal.push(row);
  }

  /** Equal trades are common, so one column must tell the rows of most trades apart. */
  questions(): StatementQuestion[] {
    for (const [{ layout }, trades] of this.tables) {
      const unused = layout.proofOf('kind') === 'answer' ? [] : layout.free();
      for (const column of [...layout.all('kind'), ...unused]) {
        const pairs = [...trades.values()]
          .map((rows) => pairIn(rows, column))
          .filter((pair) => pair !== undefined);
        if (pairs[0] !== undefined && pairs.length > trades.size / 2)
          return [questionAbout(pairs[0], column)];
      }
    }
    return [];
  }
}

type Pair = readonly [StatementRow, StatementRow];

/** Returns a row of each half, if the column has one type for half of the equal rows, and another for the rest. */
function pairIn(rows: readonly StatementRow[], column: Column): Pair | undefined {
  const [first] = rows;
  const others = rows.filter((row) => row.cell(column) !== first?.cell(column));
  const [second] = others;
  if (first === undefined || second === undefined || others.length * 2 !== rows.length) return undefined;
  const words = [first.cell(column), second.cell(column)];
  if (words.some((word) => !/^\p{L}\D*$/u.test(word) || first.answerTo('kind', word) !== undefined))
    return undefined;
  // `Maker` and `Taker`, or `Open` and `Close`, are two trades.
  const areTypes = TYPE_NAME.test(column.key) && words.some((word) => meaningOfWord(word) === undefined);
  return areTypes || words.some((word) => CASH_WORD.test(word)) ? [first, second] : undefined;
}

function questionAbout(pair: Pair, column: Column): StatementQuestion {
  const [one = '', other = ''] = pair.map((row) => row.cell(column));
  const places = pair.map(({ source }) => placeOf(source)).join(' and ');
  const finding = `Trades come in pairs, in which "${column.reference}" has "${shown(one)}" and "${shown(other)}" (${places}).`;
  const used = pair[0].table.layout.all('kind').map(({ reference }) => reference);
  if (used.includes(column.reference)) {
    const word = CASH_WORD.test(other) ? other : one;
    const question = `${finding} Is a row with "${shown(word)}" a trade of its own?`;
    return { setting: `values.kind.${word}`, question, answers: ['ignore', 'trade'] };
  }
  return {
    setting: 'columns.kind',
    question: `${finding} Which column has the type of a row? If a pair is one trade, name this one, and then ignore one of its types.`,
    answers: [[...used, column.reference].join('+'), used.join('+') || NO_COLUMN],
  };
}
