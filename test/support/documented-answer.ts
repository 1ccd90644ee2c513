import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { z } from 'zod';
import { adjustmentBody, adjustmentPageBody } from '../../src/contracts/adjustments';
import { apiKeyListBody, createdApiKeyBody, ownKeyBody } from '../../src/contracts/api-keys';
import { dayListBody, dayReportBody } from '../../src/contracts/day-report';
import { problemBody } from '../../src/contracts/error-codes';
import { fillPageBody } from '../../src/contracts/fill-api';
import { instrumentNameListBody } from '../../src/contracts/instrument-names';
import { decidedBody, setAsideContentBody, setAsidePageBody } from '../../src/contracts/operator-api';
import {
  accountListBody,
  allPositionsBody,
  allProfitsBody,
  instrumentListBody,
  operatorLogBody,
  orderCountBody,
  orderEventListBody,
  orderLifeBody,
  overviewBody,
  positionLifeBody,
  runListBody,
  venueMessagesBody,
  sourceListBody,
} from '../../src/contracts/operator-views';
import { gateBoard } from '../../src/contracts/quote-gate';
import { quoteClosuresBody, quoteMinutesBody } from '../../src/contracts/quote-history';
import {
  decidedDifferencesBody,
  differenceBody,
  differenceGroupListBody,
  differencePageBody,
} from '../../src/contracts/differences';
import { statementBody, statementPageBody, statementPreviewBody } from '../../src/contracts/statements';
import {
  orderBody,
  orderEventPageBody,
  orderPageBody,
  pendingOrderBody,
  replacementBody,
} from '../../src/contracts/order-api';
import { orderResultsBody } from '../../src/contracts/order-batch';
import {
  positionBody,
  positionHistoryPageBody,
  positionPageBody,
  profitPageBody,
} from '../../src/contracts/position-api';
import { fixSessionListBody, recoveryBody } from '../../src/contracts/system-state';
import { changedRuleBody, openOrderCountBody, tradingRulesBody } from '../../src/contracts/trading';
import { packageRoot } from '../../src/platform/package-root';
import type { HttpAnswer } from './http-api';

interface Operation {
  readonly responses: Readonly<Record<string, DocumentedResponse>>;
}

interface DocumentedResponse {
  readonly headers: Readonly<Record<string, unknown>>;
  readonly content: Readonly<Record<string, { readonly schema: DocumentedSchema }>>;
}

/** The part of a problem's schema that lists its codes. */
interface DocumentedSchema {
  readonly properties?: { readonly code: { readonly enum: readonly string[] } };
}

/** Reading it takes less time than creating it again. test/repository/openapi.unit checks that it is up to date. */
const document = JSON.parse(readFileSync(join(packageRoot(), 'docs', 'openapi.json'), 'utf8')) as {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
};

/** The schema of each successful answer, by `METHOD path status`. */
const CONTRACTS: Readonly<Record<string, z.ZodType>> = {
  'POST /v1/orders 201': orderBody,
  'POST /v1/orders 202': pendingOrderBody,
  'POST /v1/orders/batch 200': orderResultsBody,
  'GET /v1/orders 200': orderPageBody,
  'GET /v1/orders/{clientOrderId} 200': orderBody,
  'POST /v1/orders/{clientOrderId}/cancel 200': orderBody,
  'POST /v1/orders/{clientOrderId}/cancel 202': orderBody,
  'POST /v1/orders/{clientOrderId}/replace 202': replacementBody,
  'GET /v1/orders/{clientOrderId}/events 200': orderEventPageBody,
  'GET /v1/operator/executions 200': setAsidePageBody,
  'GET /v1/operator/executions/{executionRef} 200': setAsideContentBody,
  'POST /v1/operator/executions/{executionRef}/replay 200': decidedBody,
  'POST /v1/operator/executions/{executionRef}/adopt 200': decidedBody,
  'POST /v1/operator/executions/{executionRef}/discard 200': decidedBody,
  'GET /v1/operator/cancel-all 200': openOrderCountBody,
  'POST /v1/operator/cancel-all 202': openOrderCountBody,
  'GET /v1/operator/trading-rules 200': tradingRulesBody,
  'PATCH /v1/operator/trading-rules 200': changedRuleBody,
  'GET /v1/operator/instrument-names 200': instrumentNameListBody,
  'PATCH /v1/operator/instrument-names 200': instrumentNameListBody,
  'GET /v1/operator/statements 200': statementPageBody,
  'POST /v1/operator/statements 200': statementBody,
  'POST /v1/operator/statements/preview 200': statementPreviewBody,
  'POST /v1/operator/statements/{statementId}/withdraw 200': statementBody,
  'GET /v1/operator/differences 200': differencePageBody,
  'GET /v1/operator/difference-groups 200': differenceGroupListBody,
  'POST /v1/operator/differences/adopt 200': decidedDifferencesBody,
  'POST /v1/operator/differences/accept 200': decidedDifferencesBody,
  'POST /v1/operator/differences/{differenceId}/adopt 200': differenceBody,
  'POST /v1/operator/differences/{differenceId}/accept 200': differenceBody,
  'GET /v1/operator/adjustments 200': adjustmentPageBody,
  'POST /v1/operator/adjustments 200': adjustmentBody,
  'POST /v1/operator/adjustments/{adjustmentId}/book 200': adjustmentBody,
  'POST /v1/operator/adjustments/{adjustmentId}/discard 200': adjustmentBody,
  'GET /v1/operator/days 200': dayListBody,
  'GET /v1/operator/days/{accountId}/{day} 200': dayReportBody,
  'POST /v1/operator/days/{accountId}/{day}/close 200': dayReportBody,
  'GET /v1/operator/overview 200': overviewBody,
  'GET /v1/operator/orders 200': orderPageBody,
  'POST /v1/operator/orders 201': orderBody,
  'POST /v1/operator/orders 202': pendingOrderBody,
  'GET /v1/operator/orders/{accountId}/{clientOrderId} 200': orderLifeBody,
  'GET /v1/operator/order-count 200': orderCountBody,
  'GET /v1/operator/orders/{accountId}/{clientOrderId}/events 200': orderEventListBody,
  'GET /v1/operator/orders/{accountId}/{clientOrderId}/runs 200': runListBody,
  'GET /v1/operator/orders/{accountId}/{clientOrderId}/messages 200': venueMessagesBody,
  'POST /v1/operator/orders/{accountId}/{clientOrderId}/cancel 202': orderBody,
  'POST /v1/operator/orders/{accountId}/{clientOrderId}/replace 202': replacementBody,
  'POST /v1/operator/orders/{accountId}/{clientOrderId}/ask 202': orderBody,
  'POST /v1/operator/orders/{accountId}/{clientOrderId}/seen 200': orderBody,
  'POST /v1/operator/orders/{accountId}/{clientOrderId}/end 200': orderBody,
  'GET /v1/operator/positions 200': allPositionsBody,
  'GET /v1/operator/positions/{accountId}/{symbol} 200': positionLifeBody,
  'GET /v1/operator/positions/{accountId}/{symbol}/fills 200': fillPageBody,
  'GET /v1/operator/profits 200': allProfitsBody,
  'GET /v1/operator/accounts 200': accountListBody,
  'GET /v1/operator/sources 200': sourceListBody,
  'GET /v1/operator/instruments 200': instrumentListBody,
  'GET /v1/operator/quotes 200': gateBoard,
  'GET /v1/operator/quotes/minutes 200': quoteMinutesBody,
  'GET /v1/operator/quotes/closures 200': quoteClosuresBody,
  'GET /v1/operator/log 200': operatorLogBody,
  'GET /v1/operator/fix-sessions 200': fixSessionListBody,
  'GET /v1/operator/recovery 200': recoveryBody,
  'POST /v1/operator/recovery/seen 200': recoveryBody,
  'GET /v1/api-key 200': ownKeyBody,
  'GET /v1/operator/api-keys 200': apiKeyListBody,
  'POST /v1/operator/api-keys 201': createdApiKeyBody,
  'POST /v1/operator/api-keys/{keyId}/revoke 200': apiKeyListBody,
  'GET /v1/fills 200': fillPageBody,
  'GET /v1/positions 200': positionPageBody,
  'GET /v1/positions/{symbol} 200': positionBody,
  'GET /v1/positions/{symbol}/history 200': positionHistoryPageBody,
  'GET /v1/profits 200': profitPageBody,
};

/** Checks the status, content type, body, error code and headers of an answer against the OpenAPI document. */
export function expectDocumented(method: string, path: string, answer: HttpAnswer): void {
  expect(answer.headers['x-request-id']).toMatch(/^[A-Za-z0-9._-]{1,64}$/);
  expect(answer.headers['cache-control']).toBe('no-store');
  if (answer.status >= 400) problemBody.parse(answer.json);
  const template = templateOf(path);
  const operation = operationOf(template, method);
  // Unknown paths and methods aren't documented.
  if (operation === undefined) return;
  const response = operation.responses[String(answer.status)];
  const schema = response?.content[answer.headers['content-type'] ?? '']?.schema;
  if (response === undefined || schema === undefined) {
    throw new Error(`the document of ${method} ${template} lacks ${answer.status} ${answer.body}`);
  }
  if (answer.status >= 400) {
    expect(schema.properties?.code.enum).toContain(answer.json['code']);
  } else {
    CONTRACTS[`${method} ${template} ${answer.status}`]!.parse(answer.json);
  }
  const documented = Object.keys(response.headers).map((name) => name.toLowerCase());
  const sent = ['location', 'idempotency-replayed', 'retry-after'].filter((name) => name in answer.headers);
  expect(documented).toEqual(expect.arrayContaining(sent));
}

function templateOf(path: string): string {
  const [pathname = ''] = path.split('?');
  const templates = Object.keys(document.paths);
  const matches = (template: string): boolean =>
    new RegExp(`^${template.replaceAll(/\{\w+\}/g, '[^/]+')}$`).test(pathname);
  return templates.find(matches) ?? pathname;
}

function operationOf(template: string, method: string): Operation | undefined {
  return document.paths[template]?.[method.toLowerCase()];
}
