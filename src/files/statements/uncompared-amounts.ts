import type { StatementQuestion } from '../../contracts/statements';
import { placeOf } from '../tables/table-rows';
import { isNumber, isSimilar, type Column } from './column-rules';
import { commentOf, wordsOf, type RowKind, type Word } from './row-kinds';
import { shown } from './row-mistakes';
import { lacksAmount } from './row-money';
import type { StatementRow } from './statement-row';
import { mayEndInName } from './statement-words';

const MAX_NOTES = 20;
const MOVED = ['fee', 'financing', 'amount'];

const digitsOf = (text: string): string => text.replaceAll(/\D/g, '');

/** The columns in which a row has money: by their field, their name, or two decimal places. */
function amountsIn(row: StatementRow, columns: readonly Column[]): Column[] {
  return columns.filter((column) => {
    const text = row.cell(column);
    if (!/[1-9]/.test(text) || !isNumber(text)) return false;
    const { layout } = row.table;
    const fields = layout.fieldsOf(column).filter((field) => layout.proofOf(field) !== 'suggestion');
    if (fields.length > 0) return fields.some((field) => MOVED.includes(field));
    if (isSimilar('fee', column) || isSimilar('amount', column)) return true;
    return /[.,]\d\d\)?$/.test(text) && !isSimilar('price', column) && !isSimilar('quantity', column);
  });
}

/** A row is surely a total if it has only one cell or the bare word, or begins with the word and has no date. */
function needsNoNote(row: StatementRow, isAnswered = false): boolean {
  const texts = row.source.cells.filter((text) => text !== '');
  if (texts.length === 1 || texts.some((text) => /^(?:sub|grand)?.?totals?:?$/i.test(text))) return true;
  return isAnswered || (/^(sub|grand)?.?totals?\b/i.test(texts.join()) && !/\d/.test(row.text('executedAt')));
}

/** If money is compared, names every amount of a file that isn't. Totals, and rows that an answer ignores, need no note. */
export class UncomparedAmounts {
  /** Asks for the column of amounts, if a cash row can't be read without it. */
  readonly questions: StatementQuestion[] = [];
  /** Unknown and doubtful words that an answer can turn into cash, by their setting. */
  readonly words = new Map<string, { readonly word: Word; readonly place: string }>();
  private readonly byReason = new Map<string, { readonly columns: Set<string>; readonly first: string }>();

  see(row: StatementRow, kind: RowKind): void {
    const { source, table, format } = row;
    if (format.compareMoney !== true || format.skipLines?.includes(source.line) === true) return;
    if (kind.is === 'cash') this.seeCash(row, lacksAmount(row, kind.kind), commentOf(row, kind.kind));
    if (kind.is === 'trade' && table.kind === 'closedPositions')
      this.add(row, 'a closed position is two trades', table.layout.all('fee'));
    if (kind.is === 'unused' && !needsNoNote(row, kind.isAnswered) && !this.ask(row, kind.doubt))
      this.add(row, kind.reason, table.layout.columns);
  }

  private ask(row: StatementRow, word: Word | undefined): boolean {
    if (word === undefined || this.words.size >= MAX_NOTES) return false;
    const place = `${shown(row.text('amount'))} in ${placeOf(row.source)}`;
    this.words.set(`values.${word.field}.${word.text}`, { word, place });
    return true;
  }

  private seeCash(row: StatementRow, isLacking: boolean, comment: Word | undefined): void {
    const doubt = wordsOf(row).find(({ text, isAnswered }) => !isAnswered && mayEndInName(text));
    this.ask(row, comment?.isAnswered === false ? comment : doubt);
    const [free, read] = [row.table.layout.free(), digitsOf(row.text('amount'))];
    const others = free.filter((each) => isNumber(row.cell(each)) && digitsOf(row.cell(each)) !== read);
    if (!isLacking) this.add(row, 'beside the amount of a cash row', others);
    else if (others.length > 0 && row.table.layout.proofOf('amount') !== 'answer') {
      const answers = [...new Set([...amountsIn(row, others), ...others])].map(({ reference }) => reference);
      const question = `Which column has the amount of a cash row? (${placeOf(row.source)})`;
      this.questions[0] ??= { setting: 'columns.amount', question, answers };
    }
  }

  get notes(): string[] {
    return [...this.byReason].map(
      ([reason, { columns, first }]) =>
        `Amounts are not compared in "${[...columns].join('", "')}" (${reason}), first ${first}`,
    );
  }

  private add(row: StatementRow, cause: string, candidates: readonly Column[]): void {
    const columns = amountsIn(row, candidates);
    if (columns.length === 0) return;
    const reason = this.byReason.has(cause) || this.byReason.size < MAX_NOTES ? cause : 'other reasons';
    const first = `${shown(row.cell(columns[0]))} in ${placeOf(row.source)}`;
    const note = this.byReason.get(reason) ?? { columns: new Set(), first };
    for (const { reference } of columns) note.columns.add(reference);
    this.byReason.set(reason, note);
  }
}
