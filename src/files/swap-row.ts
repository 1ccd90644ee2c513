import { decimalField } from '../contracts/fields';
import { decimal } from '../domain/decimal';
import { TRIPLE_DAYS, type SwapTerms } from '../domain/nights/swap';
import {
  isNationalCurrency,
  pipOf,
  pointOf,
  type QuotedInstrument,
  type SwapUnit,
} from '../domain/nights/swap-units';
import { columnKey } from './tables/table-columns';

/** Reads the unit and the triple day of a row of swap rates, from its cells, its headings and the options. */

export type Cells = Readonly<Record<string, string>>;
export type Refuse = (field: string, message: string) => void;

export interface RowOptions {
  readonly unit?: SwapUnit | undefined;
  /** For a file without that column. */
  readonly tripleDay?: SwapTerms['tripleDay'];
}

const BANK_YEAR_DAYS = 360;
const CODES = /\b[A-Z]{3}\b/g;

/** The first that fits counts. Points are mode 0 in MetaTrader 4 and mode 1 in MetaTrader 5, so those numbers say nothing. */
const UNIT_WORDS = [
  ['points', /point|\bpts\b/i],
  ['pips', /pip/i],
  ['other', /(?:%|percent).*\b(?:day|daily|night)\b|daily.*(?:%|percent)/i],
  ['percent', /%|percent|interest/i],
  ['other', /currency|money|per lot|reopen|disabled|^[2-9]$|\p{Sc}/iu],
] as const;

function unitIn(text: string): SwapUnit | 'other' | undefined {
  const named = UNIT_WORDS.find(([, words]) => words.test(text))?.[0];
  return named ?? (text.match(CODES)?.some(isNationalCurrency) === true ? 'other' : undefined);
}

/** A heading such as "Long (points or %)" leaves the unit to each row. */
const namesSeveralUnits = (heading: string): boolean =>
  /point|pip/i.test(heading) && /%|percent/i.test(heading);

/** An amount of the quote currency is a number of points, if a column `pointSize` scales it. MetaTrader's `point` doesn't. */
function isScaledMoney(text: string, cells: Cells, instrument: QuotedInstrument | undefined): boolean {
  const isScaled = cells['pointSize'] !== undefined && /size/i.test(cells['pointSizeHeading'] ?? '');
  const currency = text.match(CODES)?.find(isNationalCurrency) ?? (text.includes('$') ? 'USD' : '');
  return isScaled && unitIn(text) === 'other' && currency === instrument?.quoteCurrency;
}

/** The size of a contract, such as `100000 EUR` or `$10 per point`. */
const CONTRACT_SIZE = /^(?:[A-Z]{3}|\p{Sc})? ?\d(?!.*(?:[Pp]ip|%))/u;
const SWAP_UNIT = /point|\bpts\b|pip|%|percent|interest|money|per lot|currency_|deposit|reopen|disabled/i;

/** Returns true if a row has its own scale, and a bare column `Unit` that names no unit of swaps. */
export function hasUnusedUnit({
  unit = '',
  unitHeading = '',
  pointSize = '',
  daysPerYear = '',
}: Cells): boolean {
  if (columnKey(unitHeading) !== 'unit' || unit === '' || pointSize + daysPerYear === '') return false;
  return CONTRACT_SIZE.test(unit) || !SWAP_UNIT.test(unit);
}

/** All that name a row's unit must agree. */
function statedUnit(
  cells: Cells,
  instrument: QuotedInstrument | undefined,
  option: SwapUnit | undefined,
  refuse: Refuse,
): SwapUnit | undefined {
  const { unit = '', long = '', short = '', longHeading = '', shortHeading = '' } = cells;
  const texts = [
    unit,
    ...[longHeading, shortHeading].filter((heading) => !namesSeveralUnits(heading)),
    ...[long, short].filter((rate) => rate.includes('%')),
    option === undefined ? '' : `--unit ${option}`,
  ];
  const [first = '', ...others] = texts.filter(
    (text) => unitIn(text) !== undefined && !isScaledMoney(text, cells, instrument),
  );
  const stated = unitIn(first);
  const rival = others.find((text) => unitIn(text) !== stated);
  if (rival !== undefined) refuse('unit', `is not clear: "${first}" contradicts "${rival}"`);
  if (stated !== 'other') return stated;
  refuse('unit', `must be points, pips or percent a year, and "${first}" is none of them`);
  return undefined;
}

type Scale = Pick<SwapTerms, 'pointSize' | 'daysPerYear'>;

function inPercent(given: Scale, { unit = '' }: Cells, options: RowOptions, refuse: Refuse): Scale {
  const daysPerYear = given.daysPerYear ?? BANK_YEAR_DAYS;
  // MetaTrader lists the point of every symbol, whatever its swap mode is.
  if (unitIn(unit) === 'percent') return { daysPerYear };
  if ((given.daysPerYear ?? options.unit) === undefined)
    refuse('daysPerYear', 'is required for a rate in percent, such as 360. Or add --unit percent');
  return { ...given, daysPerYear };
}

function inSteps(
  given: Scale,
  unit: 'points' | 'pips',
  instrument: QuotedInstrument | undefined,
  refuse: Refuse,
): Scale {
  const size = instrument && (unit === 'pips' ? pipOf : pointOf)(instrument);
  const pointSize = given.pointSize ?? size;
  if (given.daysPerYear !== undefined) refuse('daysPerYear', `must be empty for a rate in ${unit}`);
  else if (pointSize === undefined) refuse(...missingSize(instrument));
  else if (unit === 'pips' && isBelowPip(pointSize, size))
    refuse('pointSize', `must be ${size} or empty for a rate in pips`);
  return { pointSize };
}

/** A larger size can be right, because brokers don't agree on the pip of every currency. */
function isBelowPip(pointSize: string, pip: string | undefined): boolean {
  return pip !== undefined && decimal(decimalField.safeParse(pointSize).data ?? pip).lt(pip);
}

function missingSize(instrument: QuotedInstrument | undefined): Parameters<Refuse> {
  return instrument === undefined
    ? ['symbol', 'has no instrument. To leave out such rows, add --skip-unknown']
    : ['pointSize', `must give the size of a pip, because ${instrument.symbol} is no currency pair`];
}

function scaleOf(
  cells: Cells,
  instrument: QuotedInstrument | undefined,
  options: RowOptions,
  refuse: Refuse,
): Scale {
  const { long, short, pointSize, daysPerYear } = cells;
  const given = { pointSize, daysPerYear: daysPerYear === undefined ? undefined : Number(daysPerYear) };
  // Zero is the same in every unit.
  if (!/[1-9]/.test(`${long}${short}`)) return given;
  const unit = statedUnit(cells, instrument, options.unit, refuse);
  if (unit === 'percent') return inPercent(given, cells, options, refuse);
  if (unit !== undefined) return inSteps(given, unit, instrument, refuse);
  if ((pointSize ?? daysPerYear) === undefined)
    refuse('pointSize', 'is required for rates in points, and daysPerYear for percent a year. Or add --unit');
  return given;
}

/** Turns the cells of a row into the members of a request. */
export function swapTermsOf(
  cells: Cells,
  instrument: QuotedInstrument | undefined,
  options: RowOptions,
  refuse: Refuse,
): unknown {
  const filled = Object.fromEntries(Object.entries(cells).filter(([, text]) => text !== ''));
  const { symbol, long = '', short = '' } = filled;
  const tripleDay = 'tripleDay' in cells ? filled['tripleDay'] : options.tripleDay;
  return {
    symbol: instrument?.symbol ?? symbol,
    long: long.replace('%', ''),
    short: short.replace('%', ''),
    ...scaleOf(hasUnusedUnit(cells) ? { ...filled, unit: '' } : filled, instrument, options, refuse),
    tripleDay:
      TRIPLE_DAYS.find((day) => new RegExp(`^${day}[a-z]*\\.?$`, 'i').test(tripleDay ?? '')) ?? tripleDay,
  };
}
