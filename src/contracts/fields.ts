import { z } from 'zod';
import {
  canonicalDecimal,
  decimal,
  decimalText,
  isDecimalText,
  MAX_FRACTION_DIGITS,
  MAX_INTEGER_DIGITS,
} from '../domain/decimal';
import { COMMISSION_SOURCE, FIRM_SOURCE } from '../domain/money';
import { ACCOUNT_ID, isClientOrderId, SYMBOL } from '../domain/order';
import { isGroupId, MAX_GROUP_ID_LENGTH } from '../domain/order-groups/group';
import { canonicalTimestamp } from '../domain/timestamp';

/**
 * Fields that several contracts share. An error message follows the name of its field, as in "quantity must be above
 * zero", and says what is valid.
 */

const DECIMAL_MESSAGE = `must be a decimal string such as "1.5": up to ${MAX_INTEGER_DIGITS} digits before the point and ${MAX_FRACTION_DIGITS} after it, no exponent, no leading zeros`;

/** A decimal string, converted to its canonical text. A JSON number may have lost digits already and is refused. */
export const decimalField = z
  .string({
    error: (issue) =>
      typeof issue.input === 'number'
        ? `${DECIMAL_MESSAGE}; a JSON number is refused because most programs read it as a double and may lose digits`
        : DECIMAL_MESSAGE,
  })
  .refine(isDecimalText, { error: DECIMAL_MESSAGE, abort: true })
  .transform(canonicalDecimal)
  .meta({ type: 'string', pattern: '^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$', examples: ['1.5'] });

/** A decimal string above zero. */
export const quantityField = decimalField.refine((text) => text !== '0' && !text.startsWith('-'), {
  error: 'must be above zero',
});

const RATE_MESSAGE = 'must be above 0 and at most 1, such as "0.04", or a percentage such as "4%"';

/** The rate of a leverage that is written as `1:30`, `30:1` or `30`. Empty for any other text. */
function leverageHint(text: string): string {
  const leverage = text.replace(/^1 ?: ?| ?: ?1$|x$/i, '');
  if (!isDecimalText(leverage) || decimal(leverage).lte('1')) return '';
  return `. A leverage of ${leverage} is "${decimalText(decimal('100').div(leverage).prec(3))}%"`;
}

/** A margin rate, converted to the canonical text of a fraction. */
export const rateField = z
  .string({ error: RATE_MESSAGE })
  .transform((text, context) => {
    const number = text.replace(/ ?%$/, '');
    const rate = isDecimalText(number)
      ? decimalText(decimal(number).times(number === text ? '1' : '0.01'))
      : '';
    if (isDecimalText(rate) && decimal(rate).gt('0') && decimal(rate).lte('1')) return rate;
    context.addIssue({ code: 'custom', message: RATE_MESSAGE + leverageHint(text) });
    return z.NEVER;
  })
  .meta({ type: 'string', examples: ['0.04', '4%'] });

export const allowCloseOutField = z.boolean().exactOptional().meta({
  description:
    'True: makes the change even if it closes out accounts. Otherwise it is refused, and the error names them.',
});

const ACCOUNT_MESSAGE =
  'must be 1 to 64 letters, digits, hyphens or underscores, starting with a letter or digit';

export const accountIdField = z
  .string({ error: ACCOUNT_MESSAGE })
  .regex(ACCOUNT_ID, ACCOUNT_MESSAGE)
  .meta({ examples: ['acme'] });

const CLIENT_ORDER_MESSAGE =
  'must be a string of 1 to 128 printable ASCII characters without spaces, other than "." and ".."';

export const clientOrderIdField = z
  .string({ error: CLIENT_ORDER_MESSAGE })
  .refine(isClientOrderId, { error: CLIENT_ORDER_MESSAGE })
  .meta({ type: 'string', pattern: '^[\\x21-\\x7e]{1,128}$', examples: ['2026-03-14-0001'] });

const GROUP_MESSAGE = `must be a string of 1 to ${MAX_GROUP_ID_LENGTH} printable ASCII characters without spaces, other than "." and ".."`;

export const groupIdField = z
  .string({ error: GROUP_MESSAGE })
  .refine(isGroupId, { error: GROUP_MESSAGE })
  .meta({ type: 'string', pattern: `^[\\x21-\\x7e]{1,${MAX_GROUP_ID_LENGTH}}$`, examples: ['bracket-1'] });

const SYMBOL_MESSAGE =
  'must be 1 to 32 letters, digits or . _ / # -, starting with a letter or digit, such as "EURUSD"';

export const symbolField = z
  .string({ error: SYMBOL_MESSAGE })
  .regex(SYMBOL, SYMBOL_MESSAGE)
  .meta({ examples: ['EURUSD'] });

const PLAN_MESSAGE =
  'must be 1 to 32 lower-case letters, digits, hyphens or underscores, such as "retail", and not "none"';

export const planNameField = z
  .string({ error: PLAN_MESSAGE })
  .regex(/^[a-z0-9][a-z0-9_-]{0,31}$/, PLAN_MESSAGE)
  .refine((name) => name !== 'none', PLAN_MESSAGE)
  .meta({ examples: ['retail'] });

const CURRENCY_MESSAGE = 'must be 2 to 10 upper-case letters or digits, such as "USD"';

export const currencyField = z
  .string({ error: CURRENCY_MESSAGE })
  .regex(/^[A-Z0-9]{2,10}$/, CURRENCY_MESSAGE);

/** One of a few fixed strings. */
export function choiceField<const T extends readonly string[]>(
  values: T,
  advice = '',
): z.ZodEnum<{ [K in T[number]]: K }> {
  const choices = new Intl.ListFormat('en-GB', { type: 'disjunction' });
  return z.enum(values, { error: `must be ${choices.format(values.map((value) => `"${value}"`))}${advice}` });
}

const TIMESTAMP_MESSAGE =
  'must be an RFC 3339 timestamp of the years 1970 to 9999, such as "2026-03-14T09:26:53.589Z"';

/** An RFC 3339 timestamp, converted to its canonical text: UTC without trailing zeros. */
export const timestampField = z
  .string({ error: TIMESTAMP_MESSAGE })
  .transform((text, context) => {
    const canonical = canonicalTimestamp(text);
    if (canonical !== undefined) return canonical;
    context.addIssue({ code: 'custom', message: TIMESTAMP_MESSAGE });
    return z.NEVER;
  })
  .meta({ type: 'string', format: 'date-time', examples: ['2026-03-14T09:26:53.589Z'] });

// Neither UTF-8 nor PostgreSQL can store an unpaired surrogate, and PostgreSQL text cannot contain U+0000.
// Written out, because not every program that reads the JSON Schemas knows \p{Cc} and \p{Cs}.
const PRINTABLE_ID = /^[^\u0000-\u001f\u007f-\u009f\ud800-\udfff]{1,256}$/u; // eslint-disable-line no-control-regex -- it excludes them
const PLAIN_TEXT = /^[^\ud800-\udfff\u0000]{0,1000}$/u; // eslint-disable-line no-control-regex -- it excludes U+0000

const NOTE_MESSAGE = 'must be a string of at most 1000 characters, without U+0000 or unpaired surrogates';

/** Free text from another system. It is stored and shown but never interpreted. */
export const noteField = z.string({ error: NOTE_MESSAGE }).regex(PLAIN_TEXT, NOTE_MESSAGE);

const REASON_MESSAGE = 'must be 1 to 1000 characters that explain the decision';

/** Why an operator did something. */
export const reasonField = z
  .string({ error: REASON_MESSAGE })
  .trim()
  // Neither UTF-8 nor PostgreSQL can store an unpaired surrogate, and PostgreSQL text cannot contain U+0000.
  .regex(/^[^\ud800-\udfff\u0000]{1,1000}$/u, REASON_MESSAGE) // eslint-disable-line no-control-regex -- it excludes U+0000
  .meta({ type: 'string', minLength: 1, maxLength: 1_000, examples: ['agreed with the venue by phone'] });

/** An id chosen by another system. Always a string, because JSON numbers above 2^53 lose digits when parsed. */
export const foreignIdField = z
  .string({
    error: (issue) =>
      typeof issue.input === 'number'
        ? 'must be a string; a JSON number is refused because ids above 2^53 lose digits when parsed'
        : 'must be a string of 1 to 256 printable characters',
  })
  .regex(PRINTABLE_ID, 'must be 1 to 256 characters without control characters')
  .meta({ examples: ['E-1000'] });

export const RESERVED_SOURCES: readonly string[] = [COMMISSION_SOURCE, FIRM_SOURCE];
export const RESERVED_SOURCE = `must not be ${RESERVED_SOURCES.join(' or ')}, which mark the firm's own entries`;

/** The source of what a venue reports. */
export const venueSourceField = foreignIdField.refine(
  (source) => !RESERVED_SOURCES.includes(source),
  RESERVED_SOURCE,
);

const ATTEMPT_MESSAGE = 'must be the attempt of the venue command, a whole number from 1';

/** The number that tells repeated venue commands of one order apart. */
export const attemptField = z
  .int({ error: ATTEMPT_MESSAGE })
  .min(1, ATTEMPT_MESSAGE)
  .max(1_000_000_000, ATTEMPT_MESSAGE);

/** A quantity, price or profit in an answer. */
export const amountField = z.string().meta({
  pattern: '^-?[0-9]+(\\.[0-9]+)?$',
  description: 'An exact decimal as a string, never a JSON number.',
  examples: ['1.5'],
});

/** A timestamp in an answer. */
export const utcField = z
  .string()
  .refine((text) => text.endsWith('Z') && canonicalTimestamp(text) !== undefined)
  .meta({ format: 'date-time', description: 'RFC 3339, UTC.', examples: ['2026-03-14T09:26:53.589793Z'] });

export const nextCursorField = z
  .string()
  .nullable()
  .meta({ description: 'Send it as `cursor` to get the next page; null on the last page.' });

const CURSOR_MESSAGE = 'must be the nextCursor of the previous page';

export const cursorField = z
  .string({ error: CURSOR_MESSAGE })
  .regex(/^[A-Za-z0-9_-]{1,200}$/, CURSOR_MESSAGE)
  .optional()
  .meta({ description: 'The `nextCursor` of the previous page.' });

const MAX_PAGE_SIZE = 200;
const DEFAULT_PAGE_SIZE = 50;
const LIMIT_MESSAGE = `must be a whole number from 1 to ${MAX_PAGE_SIZE}`;

export const limitField = z
  .string({ error: LIMIT_MESSAGE })
  .regex(/^[1-9]\d{0,2}$/, LIMIT_MESSAGE)
  .transform(Number)
  .refine((count) => count <= MAX_PAGE_SIZE, LIMIT_MESSAGE)
  .default(DEFAULT_PAGE_SIZE)
  .meta({
    type: 'integer',
    minimum: 1,
    maximum: MAX_PAGE_SIZE,
    default: DEFAULT_PAGE_SIZE,
    description: 'Maximum number of results.',
  });

const DAY_MESSAGE = 'must be a date such as "2026-03-14"';

/** PostgreSQL has no year 0. */
export const dayField = z.iso
  .date({ error: DAY_MESSAGE })
  .refine((day) => !day.startsWith('0000'), { error: DAY_MESSAGE, abort: true })
  .meta({ examples: ['2026-03-14'] });

const MONTH_MESSAGE = 'must be a month such as "2026-03"';

export const monthField = z
  .string({ error: MONTH_MESSAGE })
  .regex(/^[12]\d{3}-(0[1-9]|1[0-2])$/, MONTH_MESSAGE)
  .meta({ examples: ['2026-03'] });

/** What decides to which trading day a fill belongs. */
export const byField = choiceField(['trade', 'booking']).optional().meta({
  description:
    'Use trading days, which end at `TRADING_DAY_END`. `trade`: a fill belongs to the day on which it was executed. `booking`: to that on which Tekil has booked it.',
});

export const NEEDS_DAY = 'is required if there is a "by"';

/** The query of the lists that have no filters. */
export const pageQuery = z.strictObject({ cursor: cursorField, limit: limitField });

export interface FieldFault {
  /** Dotted path, such as `order.accountId`; `(body)` for the whole value. */
  readonly field: string;
  readonly message: string;
}

/** The invalid fields of a failed parse, one entry per issue. */
export function fieldFaults(error: z.ZodError): FieldFault[] {
  return error.issues.map((issue) => ({
    field: issue.path.length === 0 ? '(body)' : issue.path.map(String).join('.'),
    message: issue.message,
  }));
}

export const internalNoteField = reasonField.meta({
  description: 'An internal note, which no client sees. It stays until a new note or state is set.',
});
