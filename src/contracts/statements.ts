import { z } from 'zod';
import { SIDES } from '../domain/order';
import { isStatementZone } from '../domain/time-zone';
import {
  accountIdField,
  amountField,
  choiceField,
  foreignIdField,
  nextCursorField,
  pageQuery,
  reasonField,
  timestampField,
  utcField,
} from './fields';
import { isPeriod, NO_PERIOD, statedPeriodFields } from './differences';
import { moneySettings } from './statement-lines';

/** The sign between whole digits and decimal places. The other one separates thousands. */
export const DECIMAL_SIGNS = ['.', ','] as const;

export type DecimalSign = (typeof DECIMAL_SIGNS)[number];

/** The order of the numbers in a date such as 03/04/26. */
export const DATE_ORDERS = ['day-first', 'month-first', 'year-first'] as const;

export type DateOrder = (typeof DATE_ORDERS)[number];

function isEncoding(name: string): boolean {
  try {
    return new TextDecoder(name) instanceof TextDecoder;
  } catch {
    return false;
  }
}

/** Statements of brokers, and the bodies of `/v1/operator/statements`. */

/** The time that a statement covers: fills after `from`, up to `to`. */
export interface StatementPeriod {
  readonly from?: string | undefined;
  readonly to?: string | undefined;
}

/** The columns of Tekil's own form. */
export const OWN_FIELDS = [
  'executionId',
  'accountId',
  'clientOrderId',
  'symbol',
  'side',
  'quantity',
  'price',
  'executedAt',
  'busted',
  'position',
] as const;

/** What a column of a statement can mean. */
export const STATEMENT_FIELDS = [
  ...OWN_FIELDS,
  'timeOfDay',
  'kind',
  'codes',
  'cancels',
  'closedAt',
  'closePrice',
  'fee',
  'feeCurrency',
  'financing',
  'amount',
  'currency',
  'balance',
] as const;

export type StatementField = (typeof STATEMENT_FIELDS)[number];

const fieldName = z.enum<readonly string[]>(STATEMENT_FIELDS);

/** The answer that a field has no column. */
export const NO_COLUMN = 'none';

const MAX_SKIPPED_LINES = 1_000;

export const ALL_ACCOUNTS = 'all';

/** The answer that no account of a file is the firm's. */
export const NO_OMNIBUS = 'none';

/** The answer that amounts are in the second currency of their row's pair. */
export const QUOTE_CURRENCY = 'QUOTE';

/** What a statement doesn't say by itself, and the columns and values that it has of its own. */
export const statementFormat = z
  .strictObject({
    encoding: z
      .string()
      .refine(isEncoding, 'must be the name of an encoding, e.g. "windows-1252"')
      .exactOptional()
      .meta({ description: 'The encoding of a file that is not UTF-8 and has no byte-order mark.' }),
    timeZone: z
      .string()
      .refine(
        isStatementZone,
        'must be an IANA time zone, e.g. "America/New_York", or "America/New_York+7" for seven hours ahead of it',
      )
      .exactOptional()
      .meta({ description: "The time zone of times that don't name one." }),
    dateOrder: choiceField(DATE_ORDERS)
      .exactOptional()
      .meta({ description: 'What the numbers of a date such as 03/04/2026 mean.' }),
    decimalSign: choiceField(DECIMAL_SIGNS)
      .exactOptional()
      .meta({ description: 'The sign before the decimal places of a number such as 1,500.' }),
    signedQuantities: z.boolean().exactOptional().meta({
      description:
        'If `true`, a quantity without a minus sign was bought. The statement then needs no `side`. If `false`, only `side` counts.',
    }),
    accounts: z
      .union([z.literal(ALL_ACCOUNTS), z.array(accountIdField).min(1)], {
        error: 'must be "all" or a list of account ids',
      })
      .exactOptional()
      .meta({ description: 'The accounts that the statement covers.' }),
    omnibus: accountIdField.exactOptional().meta({
      description:
        "The firm's account at the venue, or `none`. Its trades are those of any client, and its positions are compared with the sum of all clients'.",
    }),
    orderIdAlphabet: z
      .string()
      .min(10, 'must have at least 10 characters, as `orderIds.alphabet` of the FIX session')
      .exactOptional()
      .meta({
        description: '`orderIds.alphabet` of the FIX session, unless that is the default or `0123456789`.',
      }),
    ...moneySettings,
    feeSign: choiceField(['negative', 'positive'])
      .exactOptional()
      .meta({ description: 'The sign of a fee that was charged. A rebate has the other one.' }),
    chargeSign: choiceField(['negative', 'positive'])
      .exactOptional()
      .meta({ description: 'The sign of the amount in a cash row that charges a fee or a tax.' }),
    priceSign: choiceField(['price', 'payment'])
      .exactOptional()
      .meta({ description: 'With `payment`, the minus sign of a price only shows that money was paid.' }),
    pricePer: choiceField(['unit', 'contract'])
      .exactOptional()
      .meta({ description: 'With `contract`, a price is divided by the multiplier in its row.' }),
    totalsMayDiffer: z.boolean().exactOptional().meta({
      description: 'If `true`, a total need not be quantity × price ± fees, e.g. because it is converted.',
    }),
    skipLines: z
      .array(z.int('must be the number of a line').min(1))
      .max(MAX_SKIPPED_LINES)
      .exactOptional()
      .meta({ description: 'Lines with mistakes that are left out. This answer is not kept.' }),
    delimiter: z.string().length(1).exactOptional(),
    columns: z.partialRecord(fieldName, z.string()).exactOptional().meta({
      description: 'The name of the column, its number as in `#5`, several joined by `+`, or `none`.',
    }),
    constants: z
      .partialRecord(fieldName, z.string())
      .exactOptional()
      .meta({ description: 'The value of a field that has no column.' }),
    values: z.partialRecord(fieldName, z.record(z.string(), z.string())).exactOptional().meta({
      description: 'Translates the values of a column, e.g. `{"side": {"B": "buy", "S": "sell"}}`.',
    }),
  })
  .meta({ id: 'StatementFormat' });

export type StatementFormat = z.output<typeof statementFormat>;

const statementContent = {
  content: z
    .string()
    .min(1, 'must not be empty')
    .meta({ description: 'The file: CSV, an .xlsx workbook, or one JSON object per line.' }),
  contentEncoding: choiceField(['text', 'base64']).optional().meta({
    description: 'How `content` holds the file. A workbook, and text that is not in Unicode, need `base64`.',
  }),
  format: statementFormat.exactOptional().meta({ description: 'How to read this file.' }),
  answers: statementFormat
    .exactOptional()
    .meta({ description: 'What the file does not say. It is kept for later files of the source.' }),
};

export const importStatementBody = z
  .strictObject({
    source: foreignIdField.meta({
      description: 'The `source` of the executions that the statement is about.',
    }),
    name: foreignIdField.meta({ description: 'For people, e.g. the name of the file.' }),
    ...statementContent,
    from: timestampField.optional().meta({
      description:
        'The statement contains all trades after this time. If it is left out: since the end of the previous statement.',
    }),
    to: timestampField
      .optional()
      .meta({ description: 'The end of the statement. If it is left out: its last trade.' }),
    confirm: z.boolean().optional().meta({
      description:
        'If `true`, a person has checked the preview. Later files with this layout have `isConfirmed`. An import never needs it.',
    }),
    reason: reasonField.optional(),
  })
  .meta({ id: 'ImportStatementRequest' });

export const previewStatementBody = z
  .strictObject({
    source: foreignIdField
      .optional()
      .meta({ description: 'Use what is known about statements of this source.' }),
    ...statementContent,
  })
  .meta({ id: 'PreviewStatementRequest' });

const statementUsage = z
  .strictObject({
    rows: z.strictObject({
      trades: z.int(),
      cancellations: z.int(),
      positions: z.int(),
      cash: z.int(),
      headers: z.int(),
      unused: z.int(),
    }),
    unusedRows: z.array(z.strictObject({ reason: z.string(), count: z.int(), first: z.string() })),
    unusedColumns: z.array(z.string()),
  })
  .meta({
    id: 'StatementUsage',
    description: 'What became of the rows and columns of a file. Each row that is not empty counts once.',
  });

export type StatementUsage = z.output<typeof statementUsage>;

const tableKind = z.enum(['trades', 'closedPositions', 'positions', 'cash']);

export type TableKind = z.output<typeof tableKind>;

const columnProof = z
  .enum(['answer', 'name', 'arithmetic', 'values', 'elimination', 'earlier', 'suggestion'])
  .meta({ description: 'Why the column has the field. A `suggestion` needs an answer.' });

export type ColumnProof = z.output<typeof columnProof>;

const statementTable = z.strictObject({
  kind: tableKind,
  place: z.string(),
  columns: z.array(
    z.strictObject({
      name: z.string(),
      reference: z.string().meta({ description: 'Its name in `answers.columns`.' }),
      sample: z.string().meta({ description: 'One of its values. Empty if its first rows have none.' }),
      fields: z.array(z.strictObject({ field: z.string(), proof: columnProof })),
    }),
  ),
  firstRows: z.array(z.array(z.string())),
});

const statementQuestion = z.strictObject({
  setting: z.string().meta({ description: 'The answer in `answers`, e.g. `timeZone`.' }),
  question: z.string(),
  answers: z.array(z.string()).meta({ description: 'Possible answers, or examples.' }),
});

const readMoney = z.strictObject({ amount: amountField, currency: z.string().optional() });

export const statementPreviewBody = z
  .strictObject({
    trades: z.int(),
    positions: z.int(),
    firstTrades: z.array(
      z.strictObject({
        executionId: z.string().meta({ description: 'Empty if the trade has none.' }),
        accountId: z.string().optional(),
        clientOrderId: z.string().optional(),
        symbol: z.string(),
        side: z.enum(SIDES),
        quantity: amountField,
        price: amountField,
        executedAt: z.string(),
        busted: z.boolean(),
        fees: z
          .array(readMoney)
          .optional()
          .meta({ description: 'Only with `compareMoney`. Charges are negative.' }),
      }),
    ),
    firstPositions: z.array(
      z.strictObject({ accountId: z.string(), symbol: z.string(), position: amountField }),
    ),
    firstCash: z.array(readMoney.extend({ kind: z.string(), occurredAt: z.string() })),
    firstBalances: z.array(readMoney.extend({ at: z.string().optional() })),
    columns: z
      .record(z.string(), z.string())
      .meta({ description: 'The name of the column that each field was read from.' }),
    format: statementFormat.meta({ description: 'How the statement was read.' }),
    questions: z
      .array(statementQuestion)
      .meta({ description: 'What must be answered before the statement can be imported.' }),
    warnings: z.array(statementQuestion).meta({
      description:
        'Questions about a reading that may be right. They do not stop an import, which repeats them in `notes`. While `questions` has others, they are among those.',
    }),
    notes: z.array(z.string()).meta({
      description:
        'With `compareMoney`, the amounts of the file that are not compared. An import repeats them.',
    }),
    isConfirmed: z
      .boolean()
      .meta({ description: 'True if a person has confirmed this layout for the source.' }),
    assumed: statementFormat.meta({ description: 'Answers that were assumed for this preview.' }),
    mistakes: z.array(z.string()),
    tables: z.array(statementTable).meta({ description: 'The tables that are read, as the file has them.' }),
    usage: statementUsage,
    otherRows: z.int().meta({ description: 'The number of lines that are neither trades nor positions.' }),
    firstOtherRows: z.array(z.string()),
    bookedAs: z
      .array(z.string())
      .meta({ description: 'The sources under which Tekil has booked some of `firstTrades`.' }),
  })
  .meta({ id: 'StatementPreview', description: 'A statement as Tekil reads it. Nothing was compared.' });

export type StatementPreview = Omit<z.output<typeof statementPreviewBody>, 'bookedAs'>;

/** Something that a statement doesn't say. The answer is a setting of `StatementFormat`. */
export type StatementQuestion = StatementPreview['questions'][number];

export const statementBody = z
  .strictObject({
    id: z.string(),
    source: z.string(),
    name: z.string(),
    trades: z.int(),
    positions: z.int(),
    accounts: z
      .array(z.string())
      .nullable()
      .meta({ description: 'The accounts that it covers. Null if it covers all accounts of its source.' }),
    coversFrom: utcField.nullable().meta({
      description:
        'Fills after this time, up to `coversTo`, must be in the statement. Null if it has no trades.',
    }),
    coversTo: utcField.nullable(),
    notes: z.array(z.string()).optional().meta({
      description:
        'Only in the answer to an import or a withdrawal: warnings, such as what was not compared.',
    }),
    importedBy: z.string(),
    importedAt: utcField,
    withdrawal: z
      .strictObject({ by: z.string(), reason: z.string(), at: utcField })
      .nullable()
      .meta({ description: 'Who withdrew the statement, and why. It no longer counts.' }),
  })
  .meta({ id: 'Statement' });

export type StatementBody = z.output<typeof statementBody>;

export const importedStatementBody = statementBody
  .extend({
    usage: statementUsage,
    openDifferences: z
      .int()
      .optional()
      .meta({ description: 'How many differences of its source are open afterwards. Absent if none is.' }),
  })
  .meta({ id: 'ImportedStatement' });

export type ImportedStatementBody = z.output<typeof importedStatementBody>;

export const withdrawStatementBody = z
  .strictObject({ reason: reasonField })
  .meta({ id: 'WithdrawStatementRequest' });

export const statementListQuery = pageQuery
  .extend({
    accountId: accountIdField.optional().meta({ description: 'Only those that cover this account.' }),
    ...statedPeriodFields,
  })
  .refine(isPeriod, NO_PERIOD);

export const statementPageBody = z
  .strictObject({ statements: z.array(statementBody), nextCursor: nextCursorField })
  .meta({ id: 'StatementPage', description: 'Imported statements, newest first.' });
