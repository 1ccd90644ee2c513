import { decimal, decimalText } from '../../domain/decimal';
import { readNumber } from './written-numbers';
import { isMidnight, withoutMidnight } from './written-times';
import type { XmlElement } from './xml-elements';

/** The tables of a workbook that its cells refer to. */
export interface CellContext {
  readonly sharedText: (index: number) => string;
  /** For each style, true if it shows numbers as dates or times. */
  readonly dateStyles: readonly boolean[];
  /** For each style, the sections of its format if that has a percent sign. */
  readonly percentSections: readonly (readonly FormatSection[])[];
  readonly countsFrom1904: boolean;
}

/** A part of a number format between semicolons. The first one that applies shows the number. */
export interface FormatSection {
  readonly appliesTo: (number: number) => boolean;
  /** The factor from the stored number to the shown one; undefined without a percent sign. */
  readonly factor: string | undefined;
}

const DAY_MS = 86_400_000;
/** The ranges of built-in number formats that are dates or times (ECMA-376, 18.8.30). */
const DATE_FORMATS = [
  [14, 22],
  [27, 36],
  [45, 47],
  [50, 58],
  [71, 81],
] as const;
const PERCENT_FORMATS: ReadonlySet<number> = new Set([9, 10, 67, 68]);
/** A fourth section of a format is for text. */
const MAX_NUMBER_SECTIONS = 3;
/** Smaller numbers of days are times of day without a date. */
const FIRST_DATE = 367;

/** @param code undefined for a built-in format */
export function isDateFormat(id: number, code: string | undefined): boolean {
  if (code === undefined) return DATE_FORMATS.some(([first, last]) => id >= first && id <= last);
  const placeholders = code.replaceAll(/"[^"]*"|[\\_*].|\[[^\]]*\]|(?<=s)[.,]0+/gi, '');
  return /[ymdhs]/i.test(placeholders) && !/[0#?]|general|standard/i.test(placeholders);
}

/**
 * The sections of a number format; none if it has no percent sign.
 * @param code undefined for a built-in format
 */
export function percentSectionsOf(id: number, code: string | undefined): FormatSection[] {
  if (code === undefined) return PERCENT_FORMATS.has(id) ? [{ appliesTo: () => true, factor: '100' }] : [];
  if (!code.includes('%')) return [];
  const sections: string[][] = [[]];
  for (const [part] of code.matchAll(/"[^"]*"|[\\_*].|\[[^\]]*\]|[%;]/g)) {
    if (part === ';') sections.push([]);
    else sections.at(-1)?.push(part);
  }
  return sections.slice(0, MAX_NUMBER_SECTIONS).map((parts, index, { length }) => ({
    appliesTo: conditionIn(parts) ?? ((number) => index === length - 1 || hasSignOf(index, length, number)),
    factor: factorIn(parts),
  }));
}

/** Without conditions, the sections are for positive numbers, negative ones and zero. The first of two also shows zero. */
function hasSignOf(section: number, sections: number, number: number): boolean {
  return section === 0 ? number > 0 || (number === 0 && sections === 2) : number < 0;
}

/** Reads a condition such as `[<=1]`. */
function conditionIn(parts: readonly string[]): FormatSection['appliesTo'] | undefined {
  const condition = parts.map((part) => /^\[([<>=]+)(.+)\]$/.exec(part)).find((match) => match !== null);
  if (condition === undefined) return undefined;
  const [, signs = '', limit] = condition;
  return (number) =>
    number === Number(limit) ? signs.includes('=') : signs.includes(number < Number(limit) ? '<' : '>');
}

/** A percent sign shows 0.05 as 5%. In quotation marks or after a backslash, it is only appended. */
function factorIn(parts: readonly string[]): string | undefined {
  if (parts.includes('%')) return '100';
  return parts.some((part) => /^(?:\\%|" ?% ?")$/.test(part)) ? '1' : undefined;
}

/** The unrounded percentage that a cell shows. Returns undefined unless it is a number with a percent format. */
export function shownPercentage(
  text: string,
  { t: type = 'n', s: style = '0' }: XmlElement['attributes'],
  { percentSections }: CellContext,
): string | undefined {
  const factor = percentSections[Number(style)]?.find(({ appliesTo }) => appliesTo(Number(text)))?.factor;
  if (factor === undefined || type !== 'n') return undefined;
  const number = readNumber(text, '.');
  return number === undefined ? undefined : `${decimalText(decimal(number).times(factor))}%`;
}

/** The text of a string, which may have runs in several fonts. Phonetic hints are left out. */
export function stringText({ children }: XmlElement): string {
  return children
    .map((child) => (child.name === 't' ? child.text : child.name === 'r' ? stringText(child) : ''))
    .join('')
    .replaceAll(/_x([\dA-Fa-f]{4})_/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)));
}

/** The value of a cell as text; of a formula, its stored result. */
export function cellText({ attributes, children }: XmlElement, context: CellContext): string {
  const value = children.find(({ name }) => name === 'v' || name === 'is');
  if (value === undefined) return '';
  if (value.name === 'is') return stringText(value);
  return value.text === '' ? '' : storedText(value.text, attributes, context);
}

function storedText(
  text: string,
  { t: type = 'n', s: style }: XmlElement['attributes'],
  context: CellContext,
): string {
  if (type === 's') return context.sharedText(Number(text));
  if (type === 'b') return String(text === '1');
  if (type === 'd') return withoutMidnight(text.replace(/Z$/, ''));
  const number = Number(text);
  if (type !== 'n' || Number.isNaN(number)) return text;
  return context.dateStyles[Number(style)] === true ? shownDate(number, context) : shownNumber(number);
}

/**
 * A number as the spreadsheet shows it: it stores doubles and shows up to 15 digits. The exponent says that the point is the
 * decimal sign, whatever other cells are like.
 */
function shownNumber(stored: number): string {
  return Number.isSafeInteger(stored) ? String(stored) : stored.toExponential(14).replace(/\.?0*e/, 'e');
}

function shownDate(days: number, { countsFrom1904 }: CellContext): string {
  const unixMs = (countsFrom1904 ? Date.UTC(1904, 0, 1) : Date.UTC(1899, 11, 30)) + Math.round(days * DAY_MS);
  // A spreadsheet stores fractions of a day, so a full second can be a hair too early.
  const second = Math.round(unixMs / 1_000) * 1_000;
  const shown = new Date(Math.abs(second - unixMs) <= 1 ? second : unixMs);
  if (Number.isNaN(shown.getTime())) return shownNumber(days);
  const [date = '', time = ''] = shown.toISOString().replace('Z', '').split('T');
  if (days < FIRST_DATE) return time;
  return isMidnight(time) ? date : `${date}T${time}`;
}
