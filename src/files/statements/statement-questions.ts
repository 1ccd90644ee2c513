import type { StatementSurvey } from './statement-survey';
import { ALL_ACCOUNTS, type StatementFormat } from '../../contracts/statements';
import { TableError } from '../tables/decode-text';
import { placeOf } from '../tables/table-rows';
import type { WritingChoice } from '../tables/writing-choice';

/** Something that a statement doesn't say. The answer is a setting of `StatementFormat`. */
export interface StatementQuestion {
  /** For example `timeZone`, or `columns.executionId`. */
  readonly setting: string;
  readonly question: string;
  /** Possible answers, or examples. */
  readonly answers: readonly string[];
}

/** What earlier files of a source have shown, and a later one may not show by itself. */
export interface LearnedStyle extends Pick<
  StatementFormat,
  'dateOrder' | 'decimalSign' | 'signedQuantities'
> {
  /** True if a file has named more than one account. */
  readonly severalAccounts?: boolean;
}

/** A statement's format as far as it is known, and what is missing. */
export interface Conclusion {
  readonly format: StatementFormat;
  readonly learned: LearnedStyle;
  readonly questions: readonly StatementQuestion[];
}

/** A setting that may be known. It is only asked for if the statement needs it. */
type Setting = Conclusion;

/** More missing columns than this mean that a row is no header. */
const MAX_MISSING_COLUMNS = 3;

/**
 * Decides how to read a statement: by what its own rows show; by the format; by the documentation, if the columns have the
 * documented names; by what earlier files have shown. What is open then is a question.
 * @param isPlainCsv the file has the separator of the documented form
 * @throws {TableError} if there is nothing to read
 */
export function concludeSurvey(
  survey: StatementSurvey,
  format: StatementFormat,
  { learned, isPlainCsv }: { readonly learned: LearnedStyle; readonly isPlainCsv: boolean },
): Conclusion {
  if (survey.tables.length === 0) return { format, learned: {}, questions: missingColumns(survey) };
  const isDocumented = survey.tables.every((table) => table.isDocumented);
  // As documented, a point is the decimal sign. A comma may be one all the same.
  const hasDocumentedSign =
    isDocumented && isPlainCsv && survey.decimalSign.doubt?.text.includes(',') !== true;
  const settings: readonly Setting[] = [
    choiceOf('decimalSign', survey.decimalSign, [
      format.decimalSign,
      hasDocumentedSign ? '.' : undefined,
      learned.decimalSign,
    ]),
    choiceOf('dateOrder', survey.dateOrder, [format.dateOrder, learned.dateOrder]),
    timeZoneOf(survey, format.timeZone ?? (isDocumented ? 'UTC' : undefined)),
    signsOf(survey, format.signedQuantities ?? learned.signedQuantities),
    accountOfAll(survey, format, isDocumented),
  ];
  return {
    format: settings.reduce<StatementFormat>((all, setting) => ({ ...all, ...setting.format }), format),
    learned: settings.reduce<LearnedStyle>((all, setting) => ({ ...all, ...setting.learned }), {}),
    questions: [...unclearColumns(survey), ...settings.flatMap((setting) => setting.questions)],
  };
}

const known = (format: StatementFormat, learned: LearnedStyle = {}): Setting => ({
  format,
  learned,
  questions: [],
});

const open = (setting: string, question: string, answers: readonly string[]): Setting => ({
  format: {},
  learned: {},
  questions: [{ setting, question, answers }],
});

function choiceOf<Way extends string>(
  setting: 'decimalSign' | 'dateOrder',
  choice: WritingChoice<Way>,
  answers: readonly (Way | undefined)[],
): Setting {
  if (choice.found !== undefined) return known({ [setting]: choice.found }, { [setting]: choice.found });
  const { doubt } = choice;
  const answer = answers.find((way) => way !== undefined && doubt?.readings.has(way) !== false);
  if (answer !== undefined) return known({ [setting]: answer });
  if (doubt === undefined) return known({});
  const meanings = [...doubt.readings.values()].join(' or ');
  return open(setting, `Is ${doubt.text} (${doubt.place}) ${meanings}?`, [...doubt.readings.keys()]);
}

function timeZoneOf({ timeWithoutZone: cell }: StatementSurvey, timeZone: string | undefined): Setting {
  if (cell === undefined) return known({});
  if (timeZone !== undefined) return known({ timeZone });
  const question = `In which time zone are times such as ${cell.text} (${cell.place})?`;
  return open('timeZone', question, ['UTC', 'America/New_York']);
}

/** Without a column for the side, a minus sign says that a trade was sold. */
function signsOf(survey: StatementSurvey, signedQuantities: boolean | undefined): Setting {
  const { quantityWithoutSide: cell, hasNegativeQuantity } = survey;
  if (cell === undefined) return known({});
  if (hasNegativeQuantity) return known({ signedQuantities: true }, { signedQuantities: true });
  if (signedQuantities !== undefined) return known({ signedQuantities });
  const question = `No column says what was bought and what was sold. Was ${cell.text} (${cell.place}) bought, because it has no minus sign?`;
  return open('signedQuantities', question, ['true']);
}

/** The account of a file that has no column for it. */
function accountOfAll(survey: StatementSurvey, format: StatementFormat, isDocumented: boolean): Setting {
  const { lineWithoutAccount, titleAccounts } = survey;
  const { constants, accounts } = format;
  if (lineWithoutAccount === undefined || constants?.['accountId'] !== undefined) return known({});
  const named = Array.isArray(accounts) ? accounts : [...titleAccounts];
  const [accountId] = named;
  if (accountId !== undefined && named.length === 1) return known({ constants: { ...constants, accountId } });
  if (accounts !== undefined || isDocumented) return known({});
  const question = 'Which account is the statement about? No line says so.';
  return open('accounts', question, [...titleAccounts, ALL_ACCOUNTS]);
}

function unclearColumns({ tables }: StatementSurvey): StatementQuestion[] {
  return tables.flatMap(({ header, columns, unclear }) =>
    unclear.map((field) => {
      const name = header.cells[columns.get(field) ?? -1] ?? '';
      const numbers = header.cells.flatMap((cell, index) => (cell === name ? [`#${index + 1}`] : []));
      const question = `Which column has the ${field}? Several are called "${name}" (${placeOf(header)}).`;
      return { setting: `columns.${field}`, question, answers: numbers };
    }),
  );
}

/** @throws {TableError} if no row looks like a header */
function missingColumns({ closest }: StatementSurvey): StatementQuestion[] {
  if (closest === undefined || closest.missing.length > MAX_MISSING_COLUMNS) {
    throw new TableError(
      'no line names the columns. Trades need executionId, symbol, side, quantity, price and executedAt, positions accountId, symbol and position',
    );
  }
  const { header, missing, unknown } = closest;
  if (unknown.length === 0)
    throw new TableError(`${placeOf(header)}: no column has the ${missing.join(', the ')}`);
  return missing.map((field) => ({
    setting: `columns.${field}`,
    question: `Which column has the ${field}? (${placeOf(header)})`,
    answers: unknown,
  }));
}
