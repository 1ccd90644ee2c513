import { fieldFaults } from '../../contracts/fields';
import { ALL_ACCOUNTS, statementFormat, type StatementFormat } from '../../contracts/statements';

/** What earlier files of a source have shown, and a later one may not show by itself. */
export interface LearnedStyle extends Pick<
  StatementFormat,
  'dateOrder' | 'decimalSign' | 'signedQuantities'
> {
  /** True if a file has named more than one account. */
  readonly severalAccounts?: boolean;
  /** The columns that arithmetic has proved. Absent until a release after 0.3.0 has imported a file. */
  readonly columns?: StatementFormat['columns'];
  /** Present if a release up to 0.3.0 set up the source: the columns that its answers named. They count like a format file. */
  readonly inherited?: StatementFormat['columns'];
  /** The layouts whose reading a person has confirmed. */
  readonly confirmed?: readonly string[];
}

/** How to read the statements of a source, as far as they don't say it themselves. */
export interface SourceFormat {
  /** The answers of operators. */
  readonly answers: StatementFormat;
  readonly learned: LearnedStyle;
}

/** What is known about a file before any new answer. */
export interface Background {
  readonly source?: SourceFormat | undefined;
  /** The content of a format file. */
  readonly format?: StatementFormat | undefined;
  /** Absent without a database. */
  readonly isClient?: (accountId: string) => Promise<boolean>;
}

export interface Knowledge extends SourceFormat {
  /** All settings together. `answers` has only the new ones. */
  readonly format: StatementFormat;
  /** True if a format file describes the source, or it was set up before columns needed a proof. Its files keep their meaning. */
  readonly isEstablished: boolean;
  /** The fields that such a description gives. */
  readonly described: readonly string[];
}

export function knowledgeOf(answers: StatementFormat, { source, format = {} }: Background): Knowledge {
  const { answers: kept = {}, learned: earlier = {} } = source ?? {};
  const isInherited = earlier.columns === undefined && Object.keys({ ...kept, ...earlier }).length > 0;
  const learned = {
    columns: {},
    ...(isInherited ? { inherited: { ...kept.constants, ...kept.columns } } : {}),
    ...earlier,
  };
  return {
    ...{ answers, learned, format: mergeFormats(kept, format, answers) },
    isEstablished: Object.keys(format).length > 0 || learned.inherited !== undefined,
    described: Object.keys({ ...learned.inherited, ...format.constants, ...format.columns }),
  };
}

/**
 * Reads answers such as `timeZone=UTC`, `columns.executionId=Deal No` or `values.side.K=buy`.
 * @throws an error that names the answer
 */
export function formatOfAnswers(answers: readonly string[]): StatementFormat {
  return mergeFormats(...answers.map(formatOfAnswer));
}

function formatOfAnswer(answer: string): StatementFormat {
  const [, setting = '', field, value, text = ''] =
    /^(\w+)(?:\.(\w+))?(?:\.([^=]+))?=(.+)$/.exec(answer) ?? [];
  const inner = value === undefined ? text : { [value]: text };
  const parsed = statementFormat.safeParse({
    [setting]: field === undefined ? plainAnswer(setting, text) : { [field]: inner },
  });
  if (parsed.success) return parsed.data;
  const faults = fieldFaults(parsed.error).map(({ field: path, message }) => `${path} ${message}`);
  throw new Error(`"${answer}" is no answer, such as timeZone=Europe/London: ${faults.join('; ')}`);
}

function plainAnswer(setting: string, text: string): unknown {
  if (['signedQuantities', 'compareMoney', 'totalsMayDiffer'].includes(setting)) {
    return text === 'true' || text === 'false' ? text === 'true' : text;
  }
  if (setting === 'skipLines') return text.split(/[\s,]+/).map(Number);
  return setting === 'accounts' && text !== ALL_ACCOUNTS ? text.split(/[\s,]+/) : text;
}

/** Combines formats. Later ones win. */
export function mergeFormats(...formats: readonly StatementFormat[]): StatementFormat {
  return formats.reduce<StatementFormat>((merged, next) => {
    const together = <K extends 'columns' | 'constants'>(key: K) =>
      merged[key] === undefined && next[key] === undefined ? {} : { [key]: { ...merged[key], ...next[key] } };
    const fields = new Set([...Object.keys(merged.values ?? {}), ...Object.keys(next.values ?? {})]);
    const values = Object.fromEntries(
      [...fields].map((field) => [field, { ...merged.values?.[field], ...next.values?.[field] }]),
    );
    return {
      ...merged,
      ...next,
      ...together('columns'),
      ...together('constants'),
      ...(next.skipLines === undefined
        ? {}
        : { skipLines: [...(merged.skipLines ?? []), ...next.skipLines] }),
      ...(fields.size === 0 ? {} : { values }),
    };
  }, {});
}
