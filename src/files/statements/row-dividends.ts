import type { Layout } from './column-layout';
import { isNumber, isSimilar, type Column } from './column-rules';
import { isCharge } from './row-money';
import type { StatementRow } from './statement-row';
import { isNegative, meaningOfWord, sideOf, words as partsOf, type WordMeaning } from './statement-words';

/** Rows with a quantity, a price and a word for a dividend. The price is a rate per share, or that of a reinvestment. */

interface Word {
  readonly text: string;
  readonly meaning: WordMeaning | undefined;
  readonly isAnswered: boolean;
}

type DividendKind<W> =
  | { readonly is: 'cash'; readonly kind: 'DIVIDEND'; readonly doubt?: W }
  | { readonly is: 'unclear'; readonly word: W; readonly mayBe: 'dividend' };

const DIVIDEND = { is: 'cash', kind: 'DIVIDEND' } as const;

const isAmount = (text: string): boolean => /[1-9]/.test(text) && isNumber(text);
const meaningsIn = (text: string) => partsOf(text).map((part) => meaningOfWord(part));

/**
 * Decides about a row without a side. It is cash if money comes in. If money goes out, it may be a purchase, a reversal, a tax or
 * the dividend of a short position, so it is a question.
 * @param unknown a word of the row that needs an answer
 * @returns undefined if no word means a dividend
 */
export function dividendKind<W extends Word>(
  row: StatementRow,
  words: readonly W[],
  unknown: W | undefined,
): DividendKind<W> | undefined {
  const word = words.find(({ meaning }) => meaning === 'DIVIDEND');
  if (word === undefined) return undefined;
  const flow = flowOf(row);
  if (flow === 'in' || words.some(({ meaning }) => isCharge(meaning))) return DIVIDEND;
  if (unknown !== undefined) return { is: 'unclear', word: unknown, mayBe: 'dividend' };
  // In the documented form, the bare word has the meaning of an answer.
  if (row.table.isDocumented && /^dividend$/i.test(word.text)) return DIVIDEND;
  if (flow === 'out') return { is: 'unclear', word, mayBe: 'dividend' };
  return meaningsIn(word.text).includes(undefined) ? { ...DIVIDEND, doubt: word } : DIVIDEND;
}

/** The word of a row such as `Dividend Reversal`, which may take back cash or a reinvestment. */
export function reversedDividend<W extends Word>(words: readonly W[]): W | undefined {
  return words.find(
    ({ text, meaning, isAnswered }) =>
      meaning === 'cancellation' && !isAnswered && meaningsIn(text).includes('DIVIDEND'),
  );
}

/** True if an answer calls the row a purchase and money goes out. A word for a dividend then needs no answer of its own. */
export function isReinvestment(row: StatementRow, words: readonly Word[]): boolean {
  return words.some(({ meaning, isAnswered }) => isAnswered && meaning === 'buy') && flowOf(row) === 'out';
}

/** The direction of a row's money. Undefined if the file doesn't show it. */
function flowOf(row: StatementRow): 'in' | 'out' | undefined {
  const { layout } = row.table;
  const columns = amountColumns(layout).filter((column) => isAmount(row.cell(column)));
  if (columns.length > 0 && columns.every((column) => isNegative(row.cell(column)))) return 'out';
  const isReceived = (column: Column): boolean => !isNegative(row.cell(column)) && hasSigns(layout, column);
  return columns.some(isReceived) ? 'in' : undefined;
}

function amountColumns(layout: Layout): readonly Column[] {
  if (layout.has('amount')) return layout.all('amount');
  return layout.free().filter((column) => isSimilar('amount', column));
}

/** A positive amount proves nothing in a column that has no negative one, or in which purchases are positive. */
function hasSigns(layout: Layout, { cells }: Column): boolean {
  const sides = [...layout.all('side'), ...layout.all('kind')];
  const isPositivePurchase = (cell: string, index: number): boolean =>
    sides.some((side) => sideOf(side.cells[index] ?? '') === 'buy') && !isNegative(cell) && isAmount(cell);
  return cells.some(isNegative) && !cells.some(isPositivePurchase);
}
