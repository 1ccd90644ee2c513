import type { Schemas } from '../api/schemas';

/** The text of each answer by its setting, such as `timeZone` or `values.side.K`. */
export type Answers = Readonly<Record<string, string>>;

export type FileTable = Schemas['StatementPreview']['tables'][number];
export type FileColumn = FileTable['columns'][number];

/** Answers as the API takes them. */
export function formatOf(answers: Answers): Schemas['StatementFormat'] {
  const format: Record<string, unknown> = {};
  for (const [setting, text] of Object.entries(answers)) {
    const [name = '', field, ...value] = setting.split('.');
    const fields = format[name] as Record<string, object> | undefined;
    if (field === undefined) format[name] = plainAnswer(name, text);
    else if (value.length === 0) format[name] = { ...fields, [field]: text };
    else format[name] = { ...fields, [field]: { ...fields?.[field], [value.join('.')]: text } };
  }
  return format;
}

function plainAnswer(name: string, text: string): unknown {
  const list = text.split(/[\s,]+/);
  if (name === 'skipLines') return list.map(Number);
  if (name === 'accounts') return text === 'all' ? text : list;
  return text === 'true' || text === 'false' ? text === 'true' : text;
}

/** The answers that give a column a field, or none, and take its other fields away. Fees add up from several columns. */
export function assignmentOf({ columns }: FileTable, column: FileColumn, field: string): Answers {
  const othersWith = (wanted: string): string[] =>
    columns
      .filter((other) => other !== column && other.fields.some((each) => each.field === wanted))
      .map(({ reference }) => reference);
  const answers = Object.fromEntries(
    column.fields.map((each) => [`columns.${each.field}`, othersWith(each.field).join('+') || 'none']),
  );
  const references = [...(field === 'fee' ? othersWith(field) : []), column.reference];
  return field === '' ? answers : { ...answers, [`columns.${field}`]: references.join('+') };
}
