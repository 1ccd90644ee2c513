import { z } from 'zod';
import {
  adoptRequestBody,
  decidedBody,
  decisionRequestBody,
  setAsideContentBody,
  setAsideListQuery,
  setAsidePageBody,
  type OperatorDecision,
} from '../../contracts/operator-api';
import { decideWithNotes } from '../../db/executions/judge-decision';
import { DecisionRefusedError, type DecisionCommand } from '../../db/executions/operator-decisions';
import { findSetAside, listSetAside, type SetAsideFilter } from '../../db/executions/set-aside-events';
import type { Once } from '../../db/once';
import { canonicalTimestamp } from '../../domain/timestamp';
import { operatorOf } from '../authentication';
import type { ApiDeps, OperatorDeps } from '../dependencies';
import { addNotes } from '../notes';
import { operation, type Operation } from '../operation';
import { decodeCursor, pageOf } from '../paging';
import { ProblemError } from '../responses';

const EXAMPLE_SET_ASIDE = {
  id: 'q12',
  reason: 'conflict',
  detail: 'execution E-20260314-000117 was received again with different content',
  source: 'LMAX-1',
  type: 'FILL',
  executionId: 'E-20260314-000117',
  accountId: 'acme',
  clientOrderId: '2026-03-14-0001',
  timesSeen: 1,
  setAsideAt: '2026-03-14T09:26:53.589793Z',
  decision: null,
};

const EXAMPLE_CONTENT = {
  ...EXAMPLE_SET_ASIDE,
  payload: '{"source":"LMAX-1","type":"FILL","executionId":"E-20260314-000117","quantity":"2.5"}',
  contentHash: '5f2b4d5c9d1f6f0a3a1d8e4b7c6a59483726150f0e1d2c3b4a59687786a5b4c3',
  firstContentHash: 'sha256:0f1e2d3c4b5a69788796a5b4c3d2e1f00112233445566778899aabbccddeeff0',
  firstContent: { quantity: '2.4', price: '1.0845' },
  message: null,
};

const EXAMPLE_REASON = { reason: 'wrong quantity, agreed with the venue by phone' };

const EXAMPLE_DECIDED = {
  id: 'q12',
  decision: {
    decision: 'discard',
    ...EXAMPLE_REASON,
    decidedBy: 'api-key:0123456789abcdef',
    outcome: 'discarded',
    accountId: null,
    clientOrderId: null,
    decidedAt: '2026-03-14T11:02:10.118204Z',
  },
  repeated: false,
};

const executionPath = z.object({
  executionRef: z.string().meta({ description: 'The `id` of the execution in the list', examples: ['q12'] }),
});

export const EXECUTION_OPERATIONS = {
  listSetAsideExecutions: operation({
    route: 'GET /v1/operator/executions',
    permission: 'observe',
    summary: 'List executions that were set aside, newest first',
    query: setAsideListQuery,
    answer: {
      description: 'A page of executions',
      schema: setAsidePageBody,
      example: { executions: [EXAMPLE_SET_ASIDE], nextCursor: null },
    },
    async handle(deps, { query: { limit, cursor, ...filters } }) {
      const rows = await listSetAside(deps.pool, {
        ...filters,
        after: cursor === undefined ? undefined : positionOf(cursor),
        limit: limit + 1,
      });
      const { items, nextCursor } = pageOf(rows, limit, ({ setAsideAt, id }) => `${setAsideAt} ${id}`);
      return { executions: items, nextCursor };
    },
  }),
  getSetAsideExecution: operation({
    route: 'GET /v1/operator/executions/{executionRef}',
    permission: 'observe',
    summary: 'Get an execution that was set aside, with its payload',
    params: executionPath,
    answer: { description: 'The execution', schema: setAsideContentBody, example: EXAMPLE_CONTENT },
    errors: ['EXECUTION_NOT_FOUND'],
    async handle({ pool }, { params: { executionRef } }) {
      const event = await findSetAside(pool, executionRef);
      if (event !== undefined) return event;
      throw new ProblemError('EXECUTION_NOT_FOUND', `no execution with the id ${executionRef} is set aside`);
    },
  }),
  replayExecution: decisionOf('replay', 'Apply a quarantined execution after its cause was fixed'),
  adoptExecution: decisionOf('adopt', 'Apply a parked execution to its order or to another one'),
  discardExecution: decisionOf('discard', 'Discard an execution, which is then never applied'),
};

function decisionOf(decision: OperatorDecision, summary: string): Operation<ApiDeps & OperatorDeps> {
  const schema: z.ZodType<z.output<typeof adoptRequestBody>> =
    decision === 'adopt' ? adoptRequestBody : decisionRequestBody;
  return operation({
    route: `POST /v1/operator/executions/{executionRef}/${decision}`,
    retry: 'harmless',
    permission: 'operate',
    summary,
    description:
      'The decision is final. It is stored with its reason and the id of the API key. Sending the same decision again changes nothing; a different one is refused.',
    params: executionPath,
    body: { schema, example: EXAMPLE_REASON },
    answer: { description: 'The decision', schema: decidedBody, example: EXAMPLE_DECIDED },
    errors: [
      'EXECUTION_NOT_FOUND',
      'ALREADY_DECIDED',
      'DECISION_IMPOSSIBLE',
      'ORDERS_MISSING',
      'TEMPORAL_UNAVAILABLE',
    ],
    async handle(deps, { params: { executionRef: eventId }, body: { reason, order }, response, once }) {
      const decided = await decideOrRefuse(deps, once, {
        eventId,
        decision,
        reason,
        decidedBy: operatorOf(response),
        ...(order === undefined ? {} : { order }),
      });
      addNotes(response, decided.notes);
      const outcome = decided.repeated ? 'repeated' : decided.decision.outcome;
      deps.metrics.operatorDecisions.inc({ decision, outcome });
      // If this fails, the decision is already stored, and a retry signals the workflow again.
      if (decided.forRun !== undefined) await deps.executions.deliver(decided.forRun);
      return { id: eventId, decision: decided.decision, repeated: decided.repeated };
    },
  });
}

const POSITION = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}Z [qp][1-9]\d{0,17}$/;

function positionOf(cursor: string): SetAsideFilter['after'] {
  const isPosition = (text: string): boolean =>
    POSITION.test(text) && canonicalTimestamp(text.slice(0, text.indexOf(' '))) !== undefined;
  const [setAsideAt = '', id = ''] = decodeCursor(cursor, isPosition).split(' ');
  return { setAsideAt, id };
}

const REFUSAL_CODES = {
  unknown: 'EXECUTION_NOT_FOUND',
  decided: 'ALREADY_DECIDED',
  impossible: 'DECISION_IMPOSSIBLE',
} as const satisfies Record<DecisionRefusedError['kind'], string>;

async function decideOrRefuse(
  deps: OperatorDeps,
  once: Once,
  command: DecisionCommand,
): ReturnType<typeof decideWithNotes> {
  try {
    return await once.run(deps.pool, (connection) => decideWithNotes(connection, command, deps.readPayload));
  } catch (error) {
    if (!(error instanceof DecisionRefusedError)) throw error;
    deps.metrics.operatorDecisions.inc({ decision: command.decision, outcome: 'refused' });
    throw new ProblemError(REFUSAL_CODES[error.kind], error.message, { cause: error });
  }
}
