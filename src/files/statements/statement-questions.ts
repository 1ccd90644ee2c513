import {
  ALL_ACCOUNTS,
  NO_COLUMN,
  QUOTE_CURRENCY,
  type StatementFormat,
  type StatementQuestion,
} from '../../contracts/statements';
import type { WritingChoice } from '../tables/writing-choice';
import { columnQuestions } from './column-questions';
import { columnWarnings } from './column-warnings';
import { omnibusOf } from './omnibus-account';
import { shown } from './row-mistakes';
import { mergeFormats, type Knowledge, type LearnedStyle } from './statement-answers';
import type { StatementSurvey, UnclearWord } from './statement-survey';
import type { StatementTable } from './statement-tables';

/** A statement's format as far as it is known, and what is missing. */
export interface Conclusion {
  readonly format: StatementFormat;
  readonly learned: LearnedStyle;
  readonly questions: readonly StatementQuestion[];
  /** Questions about a reading that may be right, and that don't stop a script. While others are open, they are among those. */
  readonly warnings: readonly StatementQuestion[];
}

/** A setting that may be known. It is only asked for if the statement needs it. */
type Setting = Omit<Conclusion, 'warnings'>;

/**
 * Decides how to read a statement: by what its own rows show; by the format; by the documentation, if the columns have the
 * documented names; by what earlier files have shown. What is open then is a question.
 * @param isPlainCsv the file has the separator of the documented form
 */
export function concludeSurvey(
  survey: StatementSurvey,
  tables: readonly StatementTable[],
  knowledge: Knowledge,
  isPlainCsv: boolean,
): Conclusion {
  const { format, learned } = knowledge;
  const isDocumented = tables.every((table) => table.isDocumented || table.kind === 'cash');
  // As documented, a point is the decimal sign. A comma may be one all the same.
  const hasDocumentedSign =
    isDocumented && isPlainCsv && survey.decimalSign.doubt?.text.includes(',') !== true;
  const totals = [...survey.totals.values()].map((check) => check.findings());
  const settings: readonly Setting[] = [
    {
      format: {},
      learned: provedColumns(tables, learned),
      questions: withProvedFees(
        columnQuestions(tables, knowledge),
        totals.flatMap(({ questions }) => questions),
      ),
    },
    asking(statusQuestions(survey.status)),
    ...[...survey.orderWords, ...survey.unclearWords].map(([setting, word]) =>
      meaningOf(setting, word, survey),
    ),
    choiceOf('decimalSign', survey.decimalSign, [
      format.decimalSign,
      hasDocumentedSign ? '.' : undefined,
      learned.decimalSign,
    ]),
    choiceOf('dateOrder', survey.dateOrder, [format.dateOrder, learned.dateOrder]),
    timeZoneOf(survey, format.timeZone ?? (isDocumented ? 'UTC' : undefined)),
    signsOf(survey, format, format.signedQuantities ?? learned.signedQuantities),
    ...oddSignsOf(survey, format),
    pricePerOf(survey, format),
    asking(survey.orderLog.question === undefined ? [] : [survey.orderLog.question]),
    asking(survey.pairedRows.questions()),
    accountOfAll(survey, knowledge, isDocumented),
    asking(survey.uncompared.questions),
    ...moneyOf(survey, format),
  ];
  const questions = settings.flatMap((setting) => setting.questions);
  const warnings = [
    ...columnWarnings(tables, format),
    ...survey.orderLog.warnings,
    ...statusQuestions(survey.laterDates.find()),
    ...statusQuestions(survey.unfinished),
    ...doubtfulWordQuestions(survey),
    ...doubtfulDividendQuestions(survey),
    ...closingQuestions(survey),
    ...sharedZoneQuestions(survey, format),
    ...totals.flatMap((findings) => findings.warnings),
    ...[...survey.uncompared.words].flatMap(
      ([setting, seen]) => meaningOf(setting, { is: 'unclear', mayBe: 'cash', ...seen }, survey).questions,
    ),
  ].filter((warning) => questions.every(({ setting }) => setting !== warning.setting));
  return {
    format: mergeFormats(format, ...settings.map((setting) => setting.format)),
    learned: settings.reduce<LearnedStyle>((all, setting) => ({ ...all, ...setting.learned }), {}),
    ...divide(questions, warnings),
  };
}

/** The fees that a total proves come before those that names suggest. */
function withProvedFees(
  questions: readonly StatementQuestion[],
  [proved]: readonly StatementQuestion[],
): readonly StatementQuestion[] {
  if (proved === undefined) return questions;
  const named = questions.find(({ setting }) => setting === proved.setting);
  const answers = new Set([...proved.answers.slice(0, -1), ...(named?.answers ?? [NO_COLUMN])]);
  return [...questions.filter((question) => question !== named), { ...proved, answers: [...answers] }];
}

/** A file that is refused anyway can ask about its warnings, too. */
function divide(
  questions: readonly StatementQuestion[],
  warnings: readonly StatementQuestion[],
): Pick<Conclusion, 'questions' | 'warnings'> {
  return questions.length === 0
    ? { questions, warnings: distinct(warnings) }
    : { questions: distinct([...warnings, ...questions]), warnings: [] };
}

const distinct = (questions: readonly StatementQuestion[]): StatementQuestion[] =>
  questions.filter((question) => question === questions.find(({ setting }) => setting === question.setting));

const known = (format: StatementFormat, learned: LearnedStyle = {}): Setting => ({
  format,
  learned,
  questions: [],
});

const asking = (questions: readonly StatementQuestion[]): Setting => ({ format: {}, learned: {}, questions });

const open = (setting: string, question: string, answers: string[]): Setting =>
  asking([{ setting, question, answers }]);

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

function sharedZoneQuestions(
  { sharedZone: cell }: StatementSurvey,
  { timeZone }: StatementFormat,
): StatementQuestion[] {
  if (cell === undefined || timeZone !== undefined) return [];
  const question = `In which time zone are times such as ${cell.text} (${cell.place})? Several have this name; without an answer it is ${cell.zones[0]}.`;
  return [{ setting: 'timeZone', question, answers: [...cell.zones] }];
}

/** Without a column for the side, a minus sign says that a trade was sold. */
function signsOf(
  survey: StatementSurvey,
  { columns }: StatementFormat,
  signedQuantities: boolean | undefined,
): Setting {
  const { quantityWithoutSide: cell, hasNegativeQuantity } = survey;
  if (cell === undefined) return known({});
  if (hasNegativeQuantity) return known({ signedQuantities: true }, { signedQuantities: true });
  const total =
    columns?.['side'] === undefined ? signedTotalOf(survey, signedQuantities !== undefined) : undefined;
  if (total !== undefined) {
    const question = `Which column says what was bought and what was sold? No quantity has a minus sign, but "${total}" has. With it, a negative amount is a purchase; for the opposite, add values.side.-=sell and values.side.+=buy.`;
    return open('columns.side', question, [total, NO_COLUMN]);
  }
  if (signedQuantities !== undefined) return known({ signedQuantities });
  const question = `No column says what was bought and what was sold. Was ${cell.text} (${cell.place}) bought, because it has no minus sign? If a column says it, name that: columns.side=….`;
  return open('signedQuantities', question, ['true']);
}

/** @param areAllPurchases only a total with both signs contradicts that */
function signedTotalOf({ totals }: StatementSurvey, areAllPurchases: boolean): string | undefined {
  return [...totals.values()]
    .flatMap((check) => check.signedTotal() ?? [])
    .find(({ hasBothSigns }) => hasBothSigns || !areAllPurchases)?.column.reference;
}

function oddSignsOf(
  { negativePrice: price, negativeSale: sale, hasPositiveSale }: StatementSurvey,
  format: StatementFormat,
): Setting[] {
  const settings: Setting[] = [];
  if (price !== undefined && format.priceSign === undefined) {
    const question = `Does the sign of ${price.text} (${price.place}) belong to the price, or does it show a payment?`;
    settings.push(open('priceSign', question, ['price', 'payment']));
  }
  if (sale !== undefined && hasPositiveSale && format.signedQuantities !== false) {
    const question = `Only some sales have a minus sign, such as ${sale.text} (${sale.place}). Does the sign count? If it reverses a trade, name a column that says so: columns.kind=….`;
    settings.push(open('signedQuantities', question, ['false']));
  }
  return settings;
}

function pricePerOf({ contractPrice: price }: StatementSurvey, { pricePer }: StatementFormat): Setting {
  if (price === undefined || pricePer !== undefined) return known({});
  const question = `Is ${price.text} (${price.place}) the price of a whole contract, to be divided by the multiplier, or of one unit?`;
  return open('pricePer', question, ['contract', 'unit']);
}

/** The account of a file whose rows don't name one, or that has no rows. */
function accountOfAll(
  survey: StatementSurvey,
  { format, learned }: Knowledge,
  isDocumented: boolean,
): Setting {
  const { constants = {}, accounts } = format;
  if (constants['accountId'] !== undefined || !lacksAccount(survey, learned)) return known({});
  const named = namedAccounts(survey, format);
  const [accountId] = named;
  if (accountId !== undefined && named.length === 1) return known({ constants: { accountId } });
  const needsOne = [...survey.namesAccount].some(([{ kind }, isNamed]) => kind === 'positions' && !isNamed);
  if (accounts !== undefined || (isDocumented && !needsOne)) return known({});
  return open('accounts', 'Which account is the statement about? No line says so.', [...named, ALL_ACCOUNTS]);
}

function namedAccounts({ titleAccounts }: StatementSurvey, format: StatementFormat): string[] {
  const omnibus = omnibusOf(format);
  if (omnibus !== undefined) return [omnibus];
  return Array.isArray(format.accounts) ? format.accounts : [...titleAccounts];
}

function lacksAccount({ namesAccount }: StatementSurvey, { severalAccounts }: LearnedStyle): boolean {
  return namesAccount.size === 0 ? severalAccounts !== true : [...namesAccount.values()].includes(false);
}

/** A later file may have too few rows to prove them again. */
function provedColumns(
  tables: readonly StatementTable[],
  { columns: earlier, inherited }: LearnedStyle,
): LearnedStyle {
  const proved = tables
    .flatMap(({ layout }) => [...layout.assigned])
    .filter(([, { proof }]) => proof === 'arithmetic')
    .map(([field, { columns }]) => [field, columns[0]?.reference ?? ''] as const);
  return { columns: { ...earlier, ...Object.fromEntries(proved) }, inherited };
}

function statusQuestions(status: StatementSurvey['status']): StatementQuestion[] {
  if (status === undefined) return [];
  const names = status.columns.map(({ reference }) => reference);
  const question = `Which column says if a trade is cancelled? "${names.at(-1)}" has "${shown(status.text)}" (${status.place}).`;
  return [
    {
      setting: 'columns.busted',
      question,
      answers: [names.join('+'), names.slice(0, -1).join('+') || NO_COLUMN],
    },
  ];
}

const ANSWERS = {
  side: ['buy', 'sell', 'ignore'],
  kind: ['trade', 'buy', 'sell', 'cancellation', 'correction', 'ignore'],
  busted: ['false', 'true', 'cancellation', 'ignore'],
  cash: ['fee', 'financing', 'dividend', 'tax', 'deposit', 'withdrawal', 'transfer', 'other', 'ignore'],
  dividend: ['buy', 'dividend', 'tax', 'cancellation', 'ignore'],
};

function closingQuestions({ closing }: StatementSurvey): StatementQuestion[] {
  if (closing === undefined) return [];
  const question = `Is ${closing.text} (${closing.place}) the time of a closing trade that has no row of its own? Without an answer it is not read.`;
  return [{ setting: 'columns.closedAt', question, answers: [closing.column.reference, NO_COLUMN] }];
}

function doubtfulWordQuestions({ doubtfulWord }: StatementSurvey): StatementQuestion[] {
  if (doubtfulWord === undefined) return [];
  const { word, place } = doubtfulWord;
  const question = `What is a row with "${shown(word.text)}" (${place})? Without an answer it is a trade.`;
  return [{ setting: `values.kind.${word.text}`, question, answers: ANSWERS.kind }];
}

function doubtfulDividendQuestions({ doubtfulDividend }: StatementSurvey): StatementQuestion[] {
  if (doubtfulDividend === undefined) return [];
  const { word, place } = doubtfulDividend;
  const question = `Is a row with "${shown(word.text)}" (${place}) a dividend or a purchase? No sign shows that money came in. Without an answer it is a dividend.`;
  return [{ setting: `values.${word.field}.${word.text}`, question, answers: ['dividend', 'buy'] }];
}

function meaningOf(setting: string, { word, mayBe, place }: UnclearWord, survey: StatementSurvey): Setting {
  const { field, text, meaning, column } = word;
  if (meaning === 'order' && survey.columnsWithTrades.has(column?.name)) {
    return known({ values: { [field]: { [text]: 'ignore' } } });
  }
  const mark =
    column === undefined ? `under "${shown(text)}"` : `with "${shown(text)}" in "${column.reference}"`;
  const row = `a row ${mark} (${place})`;
  if (mayBe === 'cash') return open(setting, `What is ${row}?`, ANSWERS.cash);
  if (mayBe === 'dividend') {
    const question = `What is ${row}? It speaks of a dividend and has a quantity and a price, but may have brought no money in. A reinvestment is a purchase; a reversal of cash, or what a short position pays, is a dividend. The answer applies to every row with this word.`;
    return open(setting, question, ANSWERS.dividend);
  }
  return open(
    setting,
    field === 'busted'
      ? `Is ${row} a cancelled trade? If it cancels another row, it is a cancellation.`
      : `What is ${row}?`,
    ANSWERS[field],
  );
}

/** The survey only sees amounts if money is compared. */
function moneyOf(
  { fee, positiveCharge: charge, amountWithoutCurrency: amount }: StatementSurvey,
  format: StatementFormat,
): Setting[] {
  const settings: Setting[] = [];
  if (fee !== undefined && format.feeSign === undefined) {
    const signs = /[-(\u2212]/.test(fee.text) ? ['negative', 'positive'] : ['positive', 'negative'];
    settings.push(
      open('feeSign', `Which sign do fees have that were charged? One is ${fee.text} (${fee.place}).`, signs),
    );
  }
  if (charge !== undefined && format.chargeSign === undefined) {
    const question = `Which sign do rows have that charge a fee or a tax? One has ${charge.text} (${charge.place}); if that is a refund, negative.`;
    settings.push(open('chargeSign', question, ['positive', 'negative']));
  }
  if (amount !== undefined && format.currency === undefined) {
    settings.push(currencyOf(amount));
  }
  return settings;
}

function currencyOf({
  text,
  place,
  isOfPair,
}: NonNullable<StatementSurvey['amountWithoutCurrency']>): Setting {
  const question = `In which currency are amounts such as ${text} (${place})?`;
  return isOfPair
    ? open('currency', `${question} "${QUOTE_CURRENCY}" is the second currency of each row's pair.`, [
        QUOTE_CURRENCY,
        'USD',
        'EUR',
      ])
    : open('currency', question, ['USD', 'EUR']);
}
