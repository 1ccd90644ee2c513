import { z } from 'zod';
import {
  createDocument,
  type ZodOpenApiOperationObject,
  type ZodOpenApiPathsObject,
  type ZodOpenApiResponsesObject,
} from 'zod-openapi';
import { problemBody, type ErrorCode } from '../contracts/error-codes';
import { clientOrderIdField } from '../contracts/fields';
import { API } from './api';
import { fundsNeedOf } from './funds-rule';
import { NOTES_HEADER } from './notes';
import { forGenerators } from './openapi-generators';
import { problems, REPLAYED, REQUEST_ID } from './openapi-responses';
import { backendRightOf, OPERATOR_PREFIX, type Answer, type Operation } from './operation';
import { KEY_HEADER, ORDER_ID } from './retries';

const DESCRIPTION = `
Submit, read and cancel orders. Send your API key with each request, as \`Authorization: Bearer KEY\`.

Submitting an order is safe to retry: if you don't get an answer, send the same request again. The account of the API
key and the \`clientOrderId\` identify the order. A retry gets the first answer, byte for byte, with the header
\`Idempotency-Replayed: true\`.

Every other change is safe to retry, too. Its \`x-retry\` says why: it has its own \`id\`, a repeat is \`harmless\`, or it needs
a \`key\` in the header \`Idempotency-Key\`. A request with its own id may have a key, too, which is then refused with any other id.

Whatever raises what an account can spend or withdraw needs a key that was created with \`--funds\`. The \`x-funds\` of an
operator's change says if it does: \`always\`, \`sometimes\` or \`never\`.

A backend's key may call the operations whose \`x-backend\` is one of its rights. With \`trade\`, it names its client in the
header \`Tekil-Account\`.

The paths under \`/v1/operator\` concern all accounts, so a client's key can't call them. Their response header
\`${NOTES_HEADER}\` warns of an unknown account or symbol.

Quantities and prices are JSON strings, because most programs read a JSON number as a double and may lose digits.

A later release may add fields to an answer, so ignore those that you don't know.

Errors are problem documents (RFC 9457). [/docs/errors](/docs/errors) explains every code.
`.trim();

/** The OpenAPI 3.1 document of the public API. Its schemas are the ones that the API uses itself. */
export function openApiDocument(): ReturnType<typeof createDocument> {
  const document = createDocument({
    openapi: '3.1.0',
    info: {
      title: 'Tekil',
      // This stands for /v1. Generators give it to their packages, so it doesn't follow the release.
      version: '1.0.0',
      description: DESCRIPTION,
      license: { name: 'Apache-2.0', identifier: 'Apache-2.0' },
    },
    servers: [{ url: '/', description: 'The host that serves this API' }],
    security: [{ apiKey: [] }],
    tags: [
      { name: 'Orders', description: 'Submit, read and cancel orders' },
      { name: 'Positions', description: 'Positions of the account, their history, and fills' },
      { name: 'Money', description: 'Balances of the account, and their entries' },
      {
        name: 'Market',
        description: 'Quotes, instruments, and the limits and unrealised P&L of the account',
      },
      { name: 'Access', description: 'What an API key may do' },
      {
        name: 'Operator',
        description: `Limits, trading states, and executions that were set aside. Requires the operator scope. The response header \`${NOTES_HEADER}\` warns of an unknown account or symbol`,
      },
    ],
    paths: describePaths(),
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
  return forGenerators(document);
}

function describePaths(): ZodOpenApiPathsObject {
  const paths: ZodOpenApiPathsObject = {};
  for (const [tag, subjects] of Object.entries(API)) {
    for (const [operationId, operation] of subjects.flatMap((each) =>
      Object.entries<Operation<never>>(each),
    )) {
      const item = (paths[operation.path] ??= {});
      const funds = fundsNeedOf(operationId, operation);
      item[operation.method] = {
        operationId,
        tags: [tag],
        ...(funds && { 'x-funds': funds }),
        ...describeOperation(withKey(operation)),
      };
    }
  }
  return paths;
}

/** Adds what all operations with an `Idempotency-Key` have. */
function withKey(operation: Operation<never>): Operation<never> {
  const { retry, idMember, answer, errors = [] } = operation;
  if (retry !== 'key' && idMember === undefined) return operation;
  const keyed = { ...operation, headers: z.object({ [KEY_HEADER]: keyFieldOf(operation) }) };
  if (idMember === ORDER_ID) return keyed;
  const added: ErrorCode[] = [
    'IDEMPOTENCY_KEY_REUSED',
    ...(retry === 'key' ? [] : (['ORDERS_MISSING'] as const)),
  ];
  return {
    ...keyed,
    ...(retry === 'key' && { answer: { ...answer, headers: { ...REQUEST_ID, ...REPLAYED } } }),
    errors: [...new Set([...errors, ...added])],
  };
}

function keyFieldOf(operation: Operation<never>): z.ZodType {
  const { idMember } = operation;
  if (idMember === ORDER_ID)
    return clientOrderIdField.optional().meta({ description: `Optional. It must equal \`${ORDER_ID}\`` });
  const optional = z.string().optional();
  if (idMember !== undefined)
    return optional.meta({ description: `Optional. The same key with another \`${idMember}\` is refused.` });
  const description =
    'A new text for each change, such as a UUID. A retry with the same key changes nothing, and gets the first result.';
  return 'restricts' in operation
    ? optional.meta({ description: `${description} Required unless the request only restricts trading.` })
    : z.string().meta({ description });
}

function describeOperation(operation: Operation<never>): ZodOpenApiOperationObject {
  const { summary, description, retry, params, headers, query, body, answer, otherAnswer } = operation;
  const right = backendRightOf(operation);
  const content = body && { 'application/json': { schema: body.schema, example: body.example } };
  return {
    summary,
    ...(description === undefined ? {} : { description }),
    ...(retry && { 'x-retry': retry }),
    ...(right && { 'x-backend': right }),
    requestParams: {
      ...(params && { path: params }),
      ...(headers && { header: headers }),
      ...(query && { query }),
    },
    ...(content && { requestBody: { required: true, content } }),
    responses: {
      ...describeAnswer(answer, summary),
      ...(otherAnswer && describeAnswer(otherAnswer, summary)),
      ...problems(...errorsOf(operation)),
    },
  };
}

function describeAnswer(answer: Answer, summary: string): ZodOpenApiResponsesObject {
  const {
    status = 200,
    description = summary,
    headers = REQUEST_ID,
    schema,
    example,
    textTypes = [],
  } = answer;
  const type = answer.isStream === true ? 'text/event-stream' : 'application/json';
  const content = {
    [type]: { schema, ...(example === undefined ? {} : { example }) },
    ...Object.fromEntries(textTypes.map((textType) => [textType, { schema: z.string() }])),
  };
  return { [status]: { description, headers, content } };
}

function errorsOf({ path, permission, params, body, errors = [] }: Operation<never>): ErrorCode[] {
  const codes: ErrorCode[] = [];
  if (body !== undefined) codes.push('MALFORMED_JSON', 'PAYLOAD_TOO_LARGE', 'UNSUPPORTED_MEDIA_TYPE');
  if (params !== undefined) codes.push('INVALID_PATH');
  if (path.startsWith(OPERATOR_PREFIX) && permission !== 'funds') codes.push('OPERATOR_ONLY');
  // A restore may have lost the account that a backend names.
  if (!path.startsWith(OPERATOR_PREFIX) && !errors.includes('ORDERS_MISSING')) codes.push('ORDERS_MISSING');
  return [...codes, ...errors];
}
