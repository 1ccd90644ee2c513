import { z } from 'zod';
import {
  importedStatementBody,
  importStatementBody,
  previewStatementBody,
  statementBody,
  statementListQuery,
  statementPageBody,
  statementPreviewBody,
  withdrawStatementBody,
} from '../../contracts/statements';
import { isClient } from '../../db/known-names';
import { findSourcesOf } from '../../db/positions/fill-list';
import { countOpenDifferences } from '../../db/reconciliation/differences';
import { importStatementFile } from '../../db/reconciliation/import-statement-file';
import { findSourceFormat } from '../../db/reconciliation/statement-sources';
import { listStatements, withdrawStatement } from '../../db/reconciliation/statements';
import { StatementError } from '../../files/statements/statement-file';
import { previewStatement } from '../../files/statements/statement-preview';
import type { FileBytes } from '../../files/tables/table-rows';
import { operatorOf } from '../authentication';
import { setNotes } from '../notes';
import { operation } from '../operation';
import { decodeCursor, pageOf } from '../paging';
import { invalidRequest } from '../parse-request';
import { ProblemError } from '../responses';

/** About 15,000 trades. order-worker and the CLI read larger files. */
const STATEMENT_LIMIT_BYTES = 2 * 1_048_576;
const ID = /^\d{1,18}$/;

const EXAMPLE_STATEMENT = {
  id: '3',
  source: 'LMAX-1',
  name: '2026-03-14.csv',
  trades: 812,
  positions: 4,
  accounts: null,
  coversFrom: '2026-03-13T20:59:58.120000Z',
  coversTo: '2026-03-14T20:59:41.004000Z',
  importedBy: 'schedule',
  importedAt: '2026-03-14T22:00:03.589793Z',
  withdrawal: null,
};

const EXAMPLE_USAGE = {
  rows: { trades: 812, cancellations: 0, positions: 4, cash: 0, headers: 2, unused: 1 },
  unusedRows: [{ reason: 'title, note or total', count: 1, first: 'line 1: Trades of 14 March 2026' }],
  unusedColumns: ['Comment'],
};

const EXAMPLE_FILE =
  'Trade ID;Account;Instrument;B/S;Amount;Price;Trade Time\nE-1;acme;EURUSD;Bought;2.500;1,0845;14-03-2026 09:26:53\n';

const EXAMPLE_PREVIEW: z.input<typeof statementPreviewBody> = {
  trades: 1,
  positions: 0,
  firstTrades: [
    {
      executionId: 'E-1',
      accountId: 'acme',
      symbol: 'EURUSD',
      side: 'buy',
      quantity: '2500',
      price: '1.0845',
      executedAt: '2026-03-14T09:26:53Z',
      busted: false,
    },
  ],
  firstPositions: [],
  firstCash: [],
  firstBalances: [],
  columns: { executionId: 'Trade ID', accountId: 'Account', executedAt: 'Trade Time' },
  format: { decimalSign: ',', dateOrder: 'day-first' },
  questions: [
    {
      setting: 'timeZone',
      question: 'In which time zone are times such as 14-03-2026 09:26:53 (line 2)?',
      answers: ['UTC', 'America/New_York'],
    },
  ],
  warnings: [],
  notes: [],
  isConfirmed: false,
  assumed: { timeZone: 'UTC' },
  mistakes: [],
  tables: [
    {
      kind: 'trades',
      place: 'line 1',
      columns: [
        {
          name: 'Trade ID',
          reference: 'Trade ID',
          sample: 'E-1',
          fields: [{ field: 'executionId', proof: 'name' }],
        },
      ],
      firstRows: [['E-1']],
    },
  ],
  usage: {
    rows: { trades: 1, cancellations: 0, positions: 0, cash: 0, headers: 1, unused: 0 },
    unusedRows: [],
    unusedColumns: [],
  },
  otherRows: 0,
  firstOtherRows: [],
  bookedAs: ['LMAX-1'],
};

export const STATEMENT_OPERATIONS = {
  listStatements: operation({
    route: 'GET /v1/operator/statements',
    permission: 'observe',
    summary: 'List the imported statements of brokers, newest first',
    query: statementListQuery,
    answer: {
      description: 'A page of statements',
      schema: statementPageBody,
      example: { statements: [EXAMPLE_STATEMENT], nextCursor: null },
    },
    async handle({ pool }, { query: { cursor, limit, ...filter } }) {
      const place = cursor === undefined ? {} : { beforeId: decodeCursor(cursor, ID) };
      const { items, nextCursor } = pageOf(
        await listStatements(pool, { ...filter, ...place, limit: limit + 1 }),
        limit,
        ({ id }) => id,
      );
      return { statements: items, nextCursor };
    },
  }),
  importStatement: operation({
    route: 'POST /v1/operator/statements',
    retry: 'key',
    permission: 'operate',
    summary: 'Compare a statement of a broker with the fills',
    description:
      'Importing the same content again changes nothing. An open difference that this statement would end stays until a second operator accepts it.',
    body: {
      schema: importStatementBody,
      example: {
        source: 'LMAX-1',
        name: '2026-03-14.csv',
        content:
          'executionId,symbol,side,quantity,price,executedAt\nE-1,EURUSD,buy,2.5,1.0845,2026-03-14 09:26:53\n',
      },
      limitBytes: () => STATEMENT_LIMIT_BYTES,
    },
    answer: {
      description: 'The statement',
      schema: importedStatementBody,
      example: { ...EXAMPLE_STATEMENT, usage: EXAMPLE_USAGE },
    },
    async handle({ pool }, { body: { content, contentEncoding, ...named }, response, once }) {
      const file = bytesOf(content, contentEncoding);
      const statement = { ...named, file, importedBy: operatorOf(response) };
      const imported = await refusing(() => importStatementFile(pool, statement, once));
      const openDifferences = await countOpenDifferences(pool, imported.source);
      return { ...imported, ...(openDifferences > 0 && { openDifferences }) };
    },
  }),
  previewStatement: operation({
    route: 'POST /v1/operator/statements/preview',
    retry: 'harmless',
    permission: 'observe',
    summary: 'Read a statement without comparing it',
    description: 'Shows the first trades as Tekil reads them, how they were understood, and what is unclear.',
    body: {
      schema: previewStatementBody,
      example: { content: EXAMPLE_FILE },
      limitBytes: () => STATEMENT_LIMIT_BYTES,
    },
    answer: { description: 'What it says', schema: statementPreviewBody, example: EXAMPLE_PREVIEW },
    async handle({ pool }, { body: { source, content, contentEncoding, format = {}, answers = {} } }) {
      const known = source === undefined ? undefined : await findSourceFormat(pool, source);
      const file = bytesOf(content, contentEncoding);
      const background = { source: known, format, isClient: (id: string) => isClient(pool, id) };
      const read = await refusing(() => previewStatement(file, answers, background));
      const ids = read.firstTrades.map(({ executionId }) => executionId);
      return { ...read, bookedAs: await findSourcesOf(pool, ids) };
    },
  }),
  withdrawStatement: operation({
    route: 'POST /v1/operator/statements/{statementId}/withdraw',
    retry: 'key',
    permission: 'operate',
    summary: 'Withdraw a statement that was imported by mistake',
    description:
      'It no longer counts, and earlier ones count again. Importing it again undoes this. Its open differences stay until a second operator accepts them, and what was adopted stays booked.',
    params: z.object({ statementId: z.string().meta({ description: 'The `id` of the statement' }) }),
    body: { schema: withdrawStatementBody, example: { reason: 'that of another account' } },
    answer: {
      description: 'The statement',
      schema: statementBody,
      example: {
        ...EXAMPLE_STATEMENT,
        withdrawal: { by: 'ann', reason: 'that of another account', at: '2026-03-15T07:12:40.118204Z' },
      },
    },
    errors: ['STATEMENT_NOT_FOUND'],
    handle({ pool }, { params: { statementId: id }, body: { reason }, response, once }) {
      const by = operatorOf(response);
      return once.run(pool, async (connection) => {
        const statement = await withdrawStatement(connection, { id, reason, by });
        if (statement === undefined)
          throw new ProblemError('STATEMENT_NOT_FOUND', `there is no statement ${id}`);
        setNotes(response, statement.notes ?? []);
        return statement;
      });
    },
  }),
};

function bytesOf(content: string, encoding: 'text' | 'base64' | undefined): FileBytes {
  const bytes = Buffer.from(content, encoding === 'base64' ? 'base64' : 'utf8');
  return () => [bytes];
}

/** @throws {ProblemError} INVALID_REQUEST if the statement can't be read */
async function refusing<T>(read: () => Promise<T>): Promise<T> {
  try {
    return await read();
  } catch (error) {
    if (!(error instanceof StatementError)) throw error;
    throw invalidRequest([{ field: 'content', message: error.message }]);
  }
}
