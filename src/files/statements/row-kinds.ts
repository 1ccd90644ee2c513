import type { Side } from '../../domain/order';
import { isExact, isNumber, type Column } from './column-rules';
import type { Role } from './reference-roles';
import { dividendKind, isReinvestment, reversedDividend } from './row-dividends';
import { hasFee, isCharge } from './row-money';
import type { StatementRow } from './statement-row';
import { TITLE_OR_TOTAL } from './statement-sections';
import {
  CANCELLED_WORD,
  directionOf,
  isBusted,
  isCash,
  isCorrection,
  isNegative,
  meaningOfAnswer,
  meaningOfKind,
  meaningOfWord,
  NOT_TRADED,
  sideOf,
  sideOfEffect,
  splitUnit,
  TRADE_STATUS,
  withoutPointZero,
  withoutSecurity,
  type CashKind,
  type WordMeaning,
} from './statement-words';

/** A cell that says what its row is. */
export interface Word {
  readonly field: 'side' | 'kind' | 'busted';
  readonly column: Column | undefined;
  readonly text: string;
  /** Undefined if it isn't known. */
  readonly meaning: WordMeaning | undefined;
  readonly isAnswered: boolean;
}

export interface TradeKind {
  /** For a row that names a trade, `References` decides. */
  readonly is: 'trade' | 'cancellation';
  /** The row's own word for what it is. */
  readonly says: Role | undefined;
  /** Undefined if the sign of the quantity must say it. */
  readonly side: Side | undefined;
  readonly busted: boolean;
}

/** Every row of a table is one of these. */
export type RowKind =
  | TradeKind
  | { readonly is: 'position'; readonly side: Side | undefined }
  /** `doubt`: the word of a dividend that may be a purchase. */
  | { readonly is: 'cash'; readonly kind: CashKind | 'balance'; readonly doubt?: Word }
  /** `doubt`: an unknown word beside an amount, which may be cash. */
  | { readonly is: 'unused'; readonly reason: string; readonly isAnswered?: boolean; readonly doubt?: Word }
  | {
      readonly is: 'unclear';
      readonly word: Word;
      readonly mayBe: 'trade' | 'position' | 'cash' | 'dividend';
    };

const FIX_SIDES: ReadonlyMap<string, Side> = new Map([
  ['1', 'buy'],
  ['2', 'sell'],
]);
const NO_REFERENCE = /^(?:[0-]*|-1|0[.,]0+|#?n\/?a|nan|null|\\N|none|no?|false)$/i;
const COMMENT = /^(?:comments?|description|notes?|memo|remarks?)$/;
const TRANSFER_WORD = /deposit|withdr|transfer|wire|funding|top.?up|payout|card|bank|rollover/i;
const ASIDE = /\b(?:no|free|after|incl|net|less|with|to|for)\b|fee\W*\d|% fee/i;
const TRANSFERS: ReadonlySet<unknown> = new Set(['balance', 'DEPOSIT', 'WITHDRAWAL', 'TRANSFER']);

export function wordsOf(row: StatementRow): Word[] {
  const { layout, kind, title } = row.table;
  const side = layout.column('side');
  const others = layout.all('kind').filter((column) => column !== side);
  const words = [
    sideWordOf(row, side),
    ...others.map((column) => wordOf(row, 'kind', column, row.cell(column))),
    ...layout.all('busted').map((column) => statusOf(row, column, row.cell(column))),
  ];
  if (!layout.has('busted')) words.push(statusOf(row, undefined, row.written('busted')));
  if (row.source.status !== undefined) words.push(statusOf(row, undefined, row.source.status));
  if (!layout.has('kind'))
    words.push(wordOf(row, 'kind', undefined, kind === 'cash' ? title : row.written('kind')));
  return words.filter(({ text, isAnswered }) => text !== '' || isAnswered);
}

/** If an answer names a column of amounts, their sign is the word: money that was paid has bought. */
function sideWordOf(row: StatementRow, column: Column | undefined): Word {
  const cell = row.written('side');
  if (!isSignedAmount(row, column, cell)) return wordOf(row, 'side', column, cell);
  const word = wordOf(row, 'side', column, isNegative(cell) ? '-' : '+');
  return word.isAnswered ? word : { ...word, meaning: isNegative(cell) ? 'buy' : 'sell' };
}

/** Single digits are codes, such as 1 and 2, or 1 and -1. */
function isSignedAmount(row: StatementRow, column: Column | undefined, cell: string): boolean {
  if (row.table.layout.proofOf('side') !== 'answer' || row.answerTo('side', cell) !== undefined) return false;
  if (!isNumber(cell) || !isNonZero(cell) || !isNonZero(row.text('quantity'))) return false;
  return column?.values.some((value) => /\d.*\d/.test(value) && isNumber(value)) === true;
}

function wordOf(row: StatementRow, field: 'side' | 'kind', column: Column | undefined, cell: string): Word {
  const answerTo = (text: string): string | undefined =>
    row.answerTo(field, text) ??
    (text === '' ? undefined : row.answerTo(field === 'side' ? 'kind' : 'side', text));
  const mayNameSecurity = cell.includes(' ') && answerTo(cell) === undefined;
  const text = mayNameSecurity ? withoutSecurity(cell, row.written('symbol'), row.source.cells) : cell;
  const answer = answerTo(text) ?? documentedKind(row, column, text);
  const known = field === 'kind' ? meaningOfKind(text, column?.key) : meaningOfWord(text);
  if (answer === undefined) {
    return { field, column, text, meaning: known ?? codedSide(row, field, text), isAnswered: false };
  }
  const meaning = meaningOfAnswer(answer) ?? FIX_SIDES.get(answer);
  const stays = outlastsAnswer(row, column, known, meaning);
  return { field, column, text, meaning: stays ? known : meaning, isAnswered: true };
}

/** Under its documented name, the row type has the words of answers. */
function documentedKind(row: StatementRow, column: Column | undefined, text: string): string | undefined {
  if (!row.table.isDocumented || column?.key !== 'kind') return undefined;
  return /^(?:ignore|fee|tax|deposit|withdrawal)$/i.test(text) ? text : undefined;
}

/** The side of a cancelling row doesn't make it a trade. Nor does an answer about the same digit in `ExecType`. */
function outlastsAnswer(
  row: StatementRow,
  column: Column | undefined,
  known: WordMeaning | undefined,
  answer: WordMeaning | undefined,
): boolean {
  if (column?.key === 'exectranstype' && known !== undefined && known !== 'ignore') return true;
  if (known === 'correction') return answer === 'trade' && referenceOf(row) !== '';
  return known === 'cancellation' && isSide(answer);
}

/** `Long` and `Short` are sides of positions. 1 and 2 are those of FIX, unless the column also counts from 0. */
function codedSide({ table }: StatementRow, field: Word['field'], text: string): Side | undefined {
  if (field !== 'side') return undefined;
  if (table.kind !== 'trades' && !table.layout.hasClosingSide()) return directionOf(text);
  const isFix = table.layout.all('side').every(({ key, values }) => key === 'side' && !values.includes('0'));
  return sideOfEffect(text) ?? (table.isTrusted || isFix ? FIX_SIDES.get(text) : undefined);
}

function statusOf(row: StatementRow, column: Column | undefined, text: string): Word {
  const answer = row.answerTo('busted', text);
  const word = { field: 'busted', column, text, isAnswered: answer !== undefined } as const;
  const busted = answer === '' ? false : isBusted(answer ?? text);
  if (busted === undefined) return { ...word, meaning: meaningOfAnswer(answer ?? '') };
  if (!busted) return { ...word, meaning: 'detail' };
  return { ...word, meaning: !word.isAnswered && isAmbiguousStatus(row, text) ? undefined : 'busted' };
}

/** Without ids, "cancelled" may be about this trade, an equal one, or only the unfilled rest of an order. */
function isAmbiguousStatus(row: StatementRow, text: string): boolean {
  return !row.table.layout.has('executionId') && CANCELLED_WORD.test(text);
}

const isSide = (meaning: WordMeaning | undefined): meaning is Side => meaning === 'buy' || meaning === 'sell';
const means = (words: readonly Word[], meaning: WordMeaning | undefined): Word | undefined =>
  words.find((word) => word.meaning === meaning);
const isNonZero = (text: string): boolean => /[1-9]/.test(text);

function unused({ column, text, isAnswered }: Word): RowKind {
  return { is: 'unused', reason: `${column?.reference ?? 'table'} "${text}"`, isAnswered };
}

/** Decides what a row is, by answers, then by its words, then by the values that it has. */
export function kindOf(row: StatementRow, words = wordsOf(row)): RowKind {
  const { kind } = row.table;
  const decisive = words.find(
    ({ meaning, isAnswered }) => isAnswered && (meaning === 'ignore' || isCash(meaning)),
  );
  if (decisive !== undefined)
    return isCash(decisive.meaning) ? { is: 'cash', kind: decisive.meaning } : unused(decisive);
  if (!isRecord(row)) return { is: 'unused', reason: TITLE_OR_TOTAL };
  if (kind === 'positions' || row.written('position') !== '') return positionKind(row, words);
  return hasTerms(row, words) ? kindWithTerms(row, words) : kindWithoutTerms(row, words);
}

function isRecord(row: StatementRow): boolean {
  const { layout } = row.table;
  const cell = (field: Parameters<typeof layout.column>[0]): string => row.cell(layout.column(field));
  if (/\d/.test(cell('executedAt') + cell('closedAt')) && !isDatedNote(row)) return true;
  const texts = row.source.cells.filter((text) => text !== '');
  const isTotal = texts.length === 1 || texts.some((text) => /^(?:sub|grand)? ?totals?\b/i.test(text));
  if (/\d/.test(cell('position'))) return !isTotal || !/^(?:(?:sub|grand)? ?totals?)?$/i.test(cell('symbol'));
  return cell('symbol') !== '' && !isTotal;
}

/** A short line such as `Created at 2026-03-14` has more words before its date than the first row has. */
function isDatedNote({ source, table }: StatementRow): boolean {
  const wordsBefore = (text = ''): number => /^\D*/.exec(text)?.[0].match(/\p{L}+/gu)?.length ?? 0;
  if (source.cells.slice(2).some((cell) => cell !== '')) return false;
  return wordsBefore(source.cells[0]) > wordsBefore(table.firstRows[0]?.cells[0]);
}

const priceOf = (row: StatementRow): string =>
  row.text(row.table.layout.has('closePrice') ? 'closePrice' : 'price');

/** Some brokers write a payment as one unit of nothing at a price. */
function hasTerms(row: StatementRow, words: readonly Word[]): boolean {
  if (row.text('symbol') === '' && words.some(({ meaning }) => meaning === undefined || isCash(meaning)))
    return false;
  return row.table.kind !== 'cash' && isNonZero(row.text('quantity')) && /\d/.test(priceOf(row));
}

function positionKind(row: StatementRow, words: readonly Word[]): RowKind {
  const word = row.table.kind === 'positions' ? words.find(({ field }) => field === 'side') : undefined;
  if (word === undefined || !isNonZero(row.text('position'))) return { is: 'position', side: undefined };
  return isSide(word.meaning)
    ? { is: 'position', side: word.meaning }
    : { is: 'unclear', word, mayBe: 'position' };
}

/** A row with a quantity and a price is a trade, unless a word casts doubt on that. */
function kindWithTerms(row: StatementRow, words: readonly Word[]): RowKind {
  const trade = tradeKind(row, words);
  const hasId = row.written('executionId') !== '';
  const ignored = means(words, 'ignore');
  // With a side and an id, it may be a trade all the same.
  if (ignored !== undefined && (trade.side === undefined || !hasId)) return unused(ignored);
  const open = words.filter((each) => needsAnswer(row, each, trade));
  if (trade.side === undefined) {
    const dividend = dividendKind(row, words, means(open, undefined));
    if (dividend !== undefined) return dividend;
    const reversal = referenceOf(row) === '' ? reversedDividend(words) : undefined;
    if (reversal !== undefined) return { is: 'unclear', word: reversal, mayBe: 'dividend' };
    const moved = words.find(
      ({ field, meaning }) => field === 'side' && isCash(meaning) && meaning !== 'FINANCING',
    );
    if (moved !== undefined) return movedKind(row, moved);
  }
  const word = open.find(({ meaning }) => meaning !== 'DIVIDEND' || !isReinvestment(row, words));
  return word === undefined ? trade : { is: 'unclear', word, mayBe: 'trade' };
}

function needsAnswer(
  row: StatementRow,
  { field, text, meaning, isAnswered }: Word,
  { side }: TradeKind,
): boolean {
  if (meaning === 'correction') return !isAnswered && !isSettled(row) && referenceOf(row) === '';
  if (meaning === 'detail') return field === 'side' && side === undefined;
  const isDoubtful = [undefined, 'order', 'ignore'].includes(meaning) || isCash(meaning);
  return isDoubtful && (field !== 'kind' || !isSettled(row) || NOT_TRADED.test(text));
}

/** True if a row is a trade even with an unknown type. */
function isSettled(row: StatementRow): boolean {
  const { isTrusted, isDocumented, layout } = row.table;
  return (
    (isTrusted && row.written('executionId') !== '') || (isDocumented && layout.proofOf('kind') === 'name')
  );
}

/** The word that speaks against a trade which counts because it has an id. */
export function doubtfulWord(row: StatementRow, words: readonly Word[]): Word | undefined {
  return words.find(({ field, column, text, meaning, isAnswered }) => {
    if (field !== 'kind' || isAnswered) return false;
    if (meaning === 'DIVIDEND') return !isReinvestment(row, words);
    if (meaning === 'correction') return referenceOf(row) === '';
    if (meaning === undefined && column?.key === 'exectype') return true;
    return meaning === 'ignore' || isCash(meaning) || /^(?:order|expired)$/i.test(text);
  });
}

/** The documented form has fixed words for these fields, so another one is a mistake. Elsewhere it is a question. */
export function hasFixedWords({ table }: StatementRow, { field, column }: Word): boolean {
  return table.isDocumented && (field === 'side' || (field === 'busted' && (column?.key ?? field) === field));
}

/** A deposit or a transfer of a symbol at a price moves a holding, not cash. */
function movedKind(row: StatementRow, word: Word): RowKind {
  const isHolding = row.text('symbol') !== '' && word.meaning !== 'FEE' && word.meaning !== 'TAX';
  return isCash(word.meaning) && !isHolding ? { is: 'cash', kind: word.meaning } : unused(word);
}

/** A row that calls itself a trade stays one, so that what it lacks is reported. */
function kindWithoutTerms(row: StatementRow, words: readonly Word[]): RowKind {
  const ignored = means(words, 'ignore');
  if (ignored !== undefined) return unused(ignored);
  const [kind] = words.map(({ meaning }) => meaning).filter(isCash);
  if (kind !== undefined) return cashKind(row, kind);
  const trade = tradeKind(row, words);
  const unfilled = means(words, 'order') ?? unfilledStatus(row, words);
  if (unfilled !== undefined) return unused(unfilled);
  const doubt = isNonZero(row.text('amount')) ? means(words, undefined) : undefined;
  if (isNothingFilled(row, trade)) return { is: 'unused', reason: 'nothing filled', ...(doubt && { doubt }) };
  return claimsToBeTrade(row, trade, words) ? trade : unknownKind(row, means(words, undefined));
}

/** The comment of a transfer, if it speaks of other cash. Terminals also write it in place of the quantity. */
export function commentOf(row: StatementRow, kind: CashKind | 'balance'): Word | undefined {
  const { layout } = row.table;
  const columns = [...layout.columns.filter(({ key }) => COMMENT.test(key)), ...layout.all('quantity')];
  return (TRANSFERS.has(kind) ? columns : [])
    .map((column) => wordOf(row, 'kind', column, row.cell(column)))
    .find(({ text }) => isCash(meaningOfWord(text)) && !TRANSFERS.has(meaningOfWord(text)));
}

function cashKind(row: StatementRow, kind: CashKind | 'balance'): RowKind {
  const comment = commentOf(row, kind);
  if (comment?.meaning === 'ignore') return unused(comment);
  if (comment === undefined || !isCash(comment.meaning)) return { is: 'cash', kind };
  const decides = comment.isAnswered || (kind === 'balance' && isClear(row, comment.text, comment.meaning));
  return { is: 'cash', kind: decides ? comment.meaning : kind };
}

/** `Balance` says no more than the sign, so a clear comment decides. `Withdrawal fee`, or a tax that is received, isn't clear. */
function isClear(row: StatementRow, comment: string, kind: CashKind | 'balance'): boolean {
  const isPaid = isNegative(row.text('amount')) && row.format.chargeSign !== 'positive';
  if (TRANSFER_WORD.test(comment) || ASIDE.test(comment) || (isCharge(kind) && !isPaid)) return false;
  return row.source.cells.some((cell) => /^balance$/i.test(cell)) && !isNonZero(row.text('fee'));
}

function unknownKind(row: StatementRow, unknown: Word | undefined): RowKind {
  if (unknown === undefined) return { is: 'unused', reason: 'no quantity and no price' };
  const mayBeCash =
    row.format.compareMoney === true && (isNonZero(row.text('amount')) || !row.table.layout.has('amount'));
  return mayBeCash ? { is: 'unclear', word: unknown, mayBe: 'cash' } : unused(unknown);
}

function unfilledStatus(row: StatementRow, words: readonly Word[]): Word | undefined {
  if (row.written('executionId') !== '' || referenceOf(row) !== '') return undefined;
  return words.find(({ field, meaning }) => field === 'busted' && meaning !== 'detail');
}

/** With an id or a reference, a row without terms may cancel a trade. One that only charges a fee doesn't. */
function isNothingFilled(row: StatementRow, { is, says, busted }: TradeKind): boolean {
  if (referenceOf(row) !== '' || !/^0[.,0]*$/.test(splitUnit(row.text('quantity')).number)) return false;
  if (hasFee(row) && is === 'trade' && says !== 'correction' && !busted) return true;
  return !row.table.isTrusted && row.written('executionId') === '' && !isNonZero(priceOf(row));
}

function claimsToBeTrade(row: StatementRow, { is, side }: TradeKind, words: readonly Word[]): boolean {
  if (row.table.kind === 'cash') return false;
  if (side !== undefined || is === 'cancellation' || means(words, 'trade') !== undefined) return true;
  if (referenceOf(row) !== '' && means(words, undefined) === undefined) return true;
  const hasSome = row.text('symbol') !== '' && row.text('quantity') + priceOf(row) !== '';
  return row.table.isDocumented || (hasSome && means(words, undefined) === undefined);
}

function tradeKind(row: StatementRow, words: readonly Word[]): TradeKind {
  const cancelling = words.filter(({ meaning }) => meaning === 'cancellation');
  const [side] = [
    ...words.map(({ meaning }) => meaning),
    ...cancelling.map(({ field, text }) => sideOf(row.answerTo(field, text) ?? text)),
  ].filter(isSide);
  const busted =
    means(words, 'busted') !== undefined || /(?:^|[^A-Za-z])Ca(?![A-Za-z])/.test(row.text('codes'));
  const isReversed = busted && side === 'buy' && row.text('quantity').startsWith('-');
  const refers = referenceOf(row) !== '';
  if ([cancelling.length > 0, isReversed, refers && busted].includes(true))
    return { is: 'cancellation', says: 'cancellation', side, busted };
  const says = ownWordOf(row, words, refers);
  const mayCancel = refers && says === undefined && !row.table.isTrusted;
  return { is: mayCancel ? 'cancellation' : 'trade', says, side, busted };
}

/** Without a reference, `Corrected` may be the only row of its trade. */
function ownWordOf(row: StatementRow, words: readonly Word[], refers: boolean): Role | undefined {
  const correction = means(words, 'correction');
  if (correction?.isAnswered === true) return 'correction';
  if (refers && (correction !== undefined || isMarkedAsCorrection(row))) return 'correction';
  return means(words, 'trade') !== undefined || (refers && onlyNamesOrigin(row)) ? 'trade' : undefined;
}

function isMarkedAsCorrection(row: StatementRow): boolean {
  const statuses = row.table.layout.columns.filter(({ key }) => TRADE_STATUS.test(key));
  return /\bCo\b/.test(row.text('codes')) || statuses.some((column) => isCorrection(row.cell(column)));
}

/** `Original Trade ID` may also be a trade's id in another system, so it leaves a trusted row a trade. */
function onlyNamesOrigin(row: StatementRow): boolean {
  const { isTrusted, layout } = row.table;
  if (!isTrusted || layout.proofOf('cancels') === 'answer' || !isNonZero(row.text('quantity'))) return false;
  return layout.all('cancels').some(({ key }) => key.startsWith('orig'));
}

/** The id of the other trade that a row refers to; empty if there is none. */
export function referenceOf(row: StatementRow): string {
  const written = row.text('cancels');
  if (NO_REFERENCE.test(written)) return '';
  const idsHavePoints = row.table.layout.column('executionId')?.values[0]?.includes('.') === true;
  const id = idsHavePoints ? written : withoutPointZero(written);
  return id === row.text('executionId') ? '' : id;
}

export function idColumnsOf({ table: { layout } }: StatementRow): Column[] {
  return layout.columns.filter(
    (column) => isExact('executionId', column) || column === layout.column('executionId'),
  );
}

/** The ids by which other rows can name a row. */
export function idsOf(row: StatementRow): string[] {
  return [...new Set(idColumnsOf(row).map((column) => row.cell(column)))].filter((id) => id !== '');
}
