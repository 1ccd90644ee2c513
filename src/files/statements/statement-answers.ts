import { fieldFaults } from '../../contracts/fields';
import { ALL_ACCOUNTS, statementFormat, type StatementFormat } from '../../contracts/statements';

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
  if (setting === 'signedQuantities' || setting === 'compareMoney') return text === 'true';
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
      ...(fields.size === 0 ? {} : { values }),
    };
  }, {});
}
