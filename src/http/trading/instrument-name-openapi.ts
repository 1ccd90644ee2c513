import type { ZodOpenApiPathsObject } from 'zod-openapi';
import { instrumentNameChangeBody, instrumentNameListBody } from '../../contracts/instrument-names';
import { json, problems } from '../openapi-responses';

const EXAMPLE_NAME = { source: 'FIX', name: '4001', symbol: 'EURUSD', unit: '10000' };
const ANSWER = json({
  description: 'All names',
  schema: instrumentNameListBody,
  example: { names: [EXAMPLE_NAME] },
});

export const INSTRUMENT_NAME_PATHS: ZodOpenApiPathsObject = {
  '/v1/operator/instrument-names': {
    get: {
      operationId: 'listInstrumentNames',
      tags: ['Operator'],
      summary: 'List what venues and brokers call the symbols',
      responses: { '200': ANSWER, ...problems('OPERATOR_ONLY') },
    },
    patch: {
      operationId: 'changeInstrumentNames',
      tags: ['Operator'],
      summary: 'Add, replace or remove names of symbols',
      description:
        'All changes are made, or none. A source has one name for a symbol, so a new one replaces it.',
      requestBody: {
        required: true,
        content: {
          'application/json': {
            schema: instrumentNameChangeBody,
            example: { names: [EXAMPLE_NAME], reason: 'the list of the venue' },
          },
        },
      },
      responses: {
        '200': ANSWER,
        ...problems('MALFORMED_JSON', 'OPERATOR_ONLY', 'PAYLOAD_TOO_LARGE', 'UNSUPPORTED_MEDIA_TYPE'),
      },
    },
  },
};
