import type { z } from 'zod';
import { fieldFaults } from '../../contracts/fields';
import type { StatementField } from '../../contracts/statements';
import { isShortenedId } from '../tables/written-numbers';
import type { StatementRow } from './statement-row';

/** A row can't be read. The message names the field and the answer that would help. */
export class RowMistake extends Error {
  override readonly name = 'RowMistake';
}

const MAX_SHOWN_CHARACTERS = 40;
export const SHORTENED = 'A spreadsheet has shortened it: export the file again, with this column as text';
const TIME = 'must be a date and a time such as 2026-03-14 09:26:53';
/** What a member should have had, if its text can't be read at all. */
const EXPECTED: Readonly<Partial<Record<string, string>>> = {
  quantity: 'must be a number such as 1500.25',
  price: 'must be a number such as 1.0845',
  position: 'must be a number such as -1500.25',
  amount: 'must be a number such as -1500.25',
  executedAt: TIME,
  occurredAt: TIME,
  at: TIME,
};
/** A spreadsheet counts dates in days. */
const DAY_NUMBER = /^\d{5}(?:[.,]\d+)?$|^\d(?:\.\d+)?e\+4$/;

/**
 * Checks what was read from a row.
 * @param fields the fields of members that have another name
 * @throws {RowMistake}
 */
export function checked<T>(
  schema: z.ZodType<T>,
  value: object,
  row: StatementRow,
  fields: Readonly<Partial<Record<string, StatementField>>> = {},
): T {
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  const faults = fieldFaults(parsed.error).map(({ field: member, message }) => {
    const field = fields[member] ?? (member as StatementField);
    // A number that can be read may be too large, or zero.
    const isReadable = EXPECTED[member] !== TIME && /^-?\d+(?:\.\d+)?$/.test(row.number(row.text(field)));
    return faultOf(row, field, isReadable ? message : (EXPECTED[member] ?? message));
  });
  throw new RowMistake(faults.join('; '));
}

export function faultOf(
  row: StatementRow,
  field: StatementField,
  expected: string,
  text = row.text(field),
): string {
  const name = row.table.layout.column(field)?.name ?? field;
  const found = text === '' ? 'but is empty' : `not "${shown(text)}"`;
  return `${field}${name === field ? '' : ` (column "${name}")`} ${expected}, ${found}. ${remedyFor(row, field, text)}`;
}

export function shown(text: string): string {
  return text.length > MAX_SHOWN_CHARACTERS ? `${text.slice(0, MAX_SHOWN_CHARACTERS)}…` : text;
}

function remedyFor(row: StatementRow, field: StatementField, text: string): string {
  if (text === '') {
    const mayBeConstant = !row.table.isTrusted && ['symbol', 'accountId'].includes(field);
    return `Name its column: columns.${field}=…${mayBeConstant ? `, or its value: constants.${field}=…` : ''}`;
  }
  if (isShortenedId(text)) return SHORTENED;
  if (field.endsWith('At')) return remedyForTime(field, text);
  if (field === 'clientOrderId') return 'If the column has something else: columns.clientOrderId=none';
  if (field === 'quantity' && /^-\d/.test(text)) return 'If the sign says nothing: signedQuantities=false';
  return `Say what it means: values.${field}.${shown(text)}=…, or name another column: columns.${field}=…`;
}

function remedyForTime(field: StatementField, text: string): string {
  if (DAY_NUMBER.test(text)) return 'Give the column a date format in the spreadsheet';
  return `Check timeZone=… and dateOrder=…, or name another column: columns.${field}=…`;
}
