import { createDocument } from 'zod-openapi';
import { problemBody } from '../contracts/error-codes';
import { EVENT_PATHS } from './orders/event-openapi';
import { FILL_PATHS } from './positions/fill-openapi';
import { ADJUSTMENT_PATHS } from './positions/adjustment-openapi';
import { API_KEY_PATHS } from './operators/api-key-openapi';
import { DAY_REPORT_PATHS } from './reconciliation/day-report-openapi';
import { DIFFERENCE_PATHS } from './reconciliation/difference-openapi';
import { INSTRUMENT_NAME_PATHS } from './trading/instrument-name-openapi';
import { OPERATOR_ORDER_PATHS } from './orders/operator-order-openapi';
import { OPERATOR_VIEW_PATHS } from './operators/operator-view-openapi';
import { QUOTE_PATHS } from './trading/quote-openapi';
import { OPERATOR_PATHS } from './executions/execution-openapi';
import { ORDER_PATHS } from './orders/order-openapi';
import { POSITION_PATHS } from './positions/position-openapi';
import { STATEMENT_PATHS } from './reconciliation/statement-openapi';
import { SYSTEM_PATHS } from './operators/system-openapi';
import { TRADING_PATHS } from './trading/trading-openapi';

const DESCRIPTION = `
Submit, read and cancel orders.

Submitting an order is safe to retry: if you don't get an answer, send the same request again. The account of the API
key and the \`clientOrderId\` identify the order. A retry gets the first answer, byte for byte, with the header
\`Idempotency-Replayed: true\`.

Quantities and prices are JSON strings, because most programs read a JSON number as a double and may lose digits.

Errors are problem documents (RFC 9457). docs/errors.md explains every code.
`.trim();

/** The OpenAPI 3.1 document of the public API. Its schemas are the ones that the API uses itself. */
export function openApiDocument(): ReturnType<typeof createDocument> {
  return createDocument({
    openapi: '3.1.0',
    info: {
      title: 'Tekil',
      version: '1.0.0',
      description: DESCRIPTION,
      license: { name: 'Apache-2.0', identifier: 'Apache-2.0' },
    },
    servers: [{ url: '/', description: 'The host that serves this API' }],
    security: [{ apiKey: [] }],
    tags: [
      { name: 'Orders', description: 'Submit, read and cancel orders' },
      { name: 'Positions', description: 'Positions of the account, their history, and fills' },
      { name: 'Access', description: 'What an API key may do' },
      {
        name: 'Operator',
        description:
          'Limits, trading states, and executions that were set aside. Requires the operator scope',
      },
    ],
    paths: {
      ...ORDER_PATHS,
      ...EVENT_PATHS,
      ...POSITION_PATHS,
      ...FILL_PATHS,
      ...OPERATOR_PATHS,
      ...TRADING_PATHS,
      ...INSTRUMENT_NAME_PATHS,
      ...STATEMENT_PATHS,
      ...DIFFERENCE_PATHS,
      ...ADJUSTMENT_PATHS,
      ...DAY_REPORT_PATHS,
      ...OPERATOR_ORDER_PATHS,
      ...OPERATOR_VIEW_PATHS,
      ...QUOTE_PATHS,
      ...SYSTEM_PATHS,
      ...API_KEY_PATHS,
    },
    components: {
      schemas: { Problem: problemBody },
      securitySchemes: {
        apiKey: {
          type: 'http',
          scheme: 'bearer',
          description: 'An API key created with `tekil api-key create`',
        },
      },
    },
  });
}
