import { z } from 'zod';
import type { ZodOpenApiPathsObject } from 'zod-openapi';
import { pageQuery } from '../../contracts/fields';
import {
  importStatementBody,
  previewStatementBody,
  withdrawStatementBody,
  statementBody,
  statementPageBody,
  statementPreviewBody,
} from '../../contracts/statements';
import { json, problems } from '../openapi-responses';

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
  columns: { executionId: 'Trade ID', accountId: 'Account', executedAt: 'Trade Time' },
  format: { decimalSign: ',', dateOrder: 'day-first' },
  questions: [
    {
      setting: 'timeZone',
      question: 'In which time zone are times such as 14-03-2026 09:26:53 (line 2)?',
      answers: ['UTC', 'America/New_York'],
    },
  ],
  assumed: { timeZone: 'UTC' },
  mistakes: [],
  otherRows: 0,
  firstOtherRows: [],
  bookedAs: ['LMAX-1'],
};

export const STATEMENT_PATHS: ZodOpenApiPathsObject = {
  '/v1/operator/statements': {
    get: {
      operationId: 'listStatements',
      tags: ['Operator'],
      summary: 'List the imported statements of brokers, newest first',
      requestParams: { query: pageQuery },
      responses: {
        '200': json({
          description: 'A page of statements',
          schema: statementPageBody,
          example: { statements: [EXAMPLE_STATEMENT], nextCursor: null },
        }),
        ...problems('OPERATOR_ONLY'),
      },
    },
    post: {
      operationId: 'importStatement',
      tags: ['Operator'],
      summary: 'Compare a statement of a broker with the fills',
      description: 'Importing the same content again changes nothing.',
      requestBody: {
        required: true,
        content: {
          'application/json': {
            schema: importStatementBody,
            example: {
              source: 'LMAX-1',
              name: '2026-03-14.csv',
              content:
                'executionId,symbol,side,quantity,price,executedAt\nE-1,EURUSD,buy,2.5,1.0845,2026-03-14 09:26:53\n',
            },
          },
        },
      },
      responses: {
        '200': json({ description: 'The statement', schema: statementBody, example: EXAMPLE_STATEMENT }),
        ...problems('MALFORMED_JSON', 'OPERATOR_ONLY', 'PAYLOAD_TOO_LARGE', 'UNSUPPORTED_MEDIA_TYPE'),
      },
    },
  },
  '/v1/operator/statements/preview': {
    post: {
      operationId: 'previewStatement',
      tags: ['Operator'],
      summary: 'Read a statement without comparing it',
      description:
        'Shows the first trades as Tekil reads them, how they were understood, and what is unclear.',
      requestBody: {
        required: true,
        content: {
          'application/json': { schema: previewStatementBody, example: { content: EXAMPLE_FILE } },
        },
      },
      responses: {
        '200': json({ description: 'What it says', schema: statementPreviewBody, example: EXAMPLE_PREVIEW }),
        ...problems('MALFORMED_JSON', 'OPERATOR_ONLY', 'PAYLOAD_TOO_LARGE', 'UNSUPPORTED_MEDIA_TYPE'),
      },
    },
  },
  '/v1/operator/statements/{statementId}/withdraw': {
    post: {
      operationId: 'withdrawStatement',
      tags: ['Operator'],
      summary: 'Withdraw a statement that was imported by mistake',
      description: 'It no longer counts, and earlier ones count again. Importing it again undoes this.',
      requestParams: {
        path: z.object({ statementId: z.string().meta({ description: 'The `id` of the statement' }) }),
      },
      requestBody: {
        required: true,
        content: {
          'application/json': {
            schema: withdrawStatementBody,
            example: { reason: 'that of another account' },
          },
        },
      },
      responses: {
        '200': json({
          description: 'The statement',
          schema: statementBody,
          example: {
            ...EXAMPLE_STATEMENT,
            withdrawal: { by: 'ann', reason: 'that of another account', at: '2026-03-15T07:12:40.118204Z' },
          },
        }),
        ...problems(
          'MALFORMED_JSON',
          'INVALID_PATH',
          'OPERATOR_ONLY',
          'STATEMENT_NOT_FOUND',
          'PAYLOAD_TOO_LARGE',
          'UNSUPPORTED_MEDIA_TYPE',
        ),
      },
    },
  },
};
