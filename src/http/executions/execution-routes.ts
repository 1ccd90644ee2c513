import type { Express, Request, RequestHandler, Response } from 'express';
import {
  adoptRequestBody,
  decisionRequestBody,
  OPERATOR_DECISIONS,
  setAsideListQuery,
  type OperatorDecision,
} from '../../contracts/operator-api';
import { decide, DecisionRefusedError, type DecisionCommand } from '../../db/executions/operator-decisions';
import { findSetAside, listSetAside, type SetAsideFilter } from '../../db/executions/set-aside-events';
import { canonicalTimestamp } from '../../domain/timestamp';
import { operatorOf } from '../authentication';
import type { OperatorDeps } from '../dependencies';
import { decodeCursor, pageOf } from '../paging';
import { parseBody, parseQuery, refuseQuery } from '../parse-request';
import { onlyMethods, ProblemError, sendJson } from '../responses';

const PATH = '/v1/operator/executions';

/** Adds the routes about executions that were set aside. The scope of the key was checked before. */
export function addExecutionRoutes(app: Express, deps: OperatorDeps, readBody: RequestHandler): void {
  app
    .route(PATH)
    .get((request, response) => list(deps, request, response))
    .all(onlyMethods('GET', 'HEAD'));
  app
    .route(`${PATH}/:executionRef`)
    .get((request, response) => show(deps, request, response))
    .all(onlyMethods('GET', 'HEAD'));
  for (const decision of OPERATOR_DECISIONS) {
    app
      .route(`${PATH}/:executionRef/${decision}`)
      .post(readBody, (request, response) => decideOn(deps, decision, request, response))
      .all(onlyMethods('POST'));
  }
}

async function list(deps: OperatorDeps, request: Request, response: Response): Promise<void> {
  const { limit, cursor, ...filters } = parseQuery(setAsideListQuery, request);
  const rows = await listSetAside(deps.pool, {
    ...filters,
    after: cursor === undefined ? undefined : positionOf(cursor),
    limit: limit + 1,
  });
  const { items, nextCursor } = pageOf(rows, limit, ({ setAsideAt, id }) => `${setAsideAt} ${id}`);
  sendJson(response, 200, { executions: items, nextCursor });
}

const POSITION = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}Z [qp][1-9]\d{0,17}$/;

function positionOf(cursor: string): SetAsideFilter['after'] {
  const isPosition = (text: string): boolean =>
    POSITION.test(text) && canonicalTimestamp(text.slice(0, text.indexOf(' '))) !== undefined;
  const [setAsideAt = '', id = ''] = decodeCursor(cursor, isPosition).split(' ');
  return { setAsideAt, id };
}

async function show(deps: OperatorDeps, request: Request, response: Response): Promise<void> {
  refuseQuery(request);
  const id = executionRefOf(request);
  const event = await findSetAside(deps.pool, id);
  if (event === undefined) {
    throw new ProblemError('EXECUTION_NOT_FOUND', `no execution with the id ${id} is set aside`);
  }
  sendJson(response, 200, event);
}

async function decideOn(
  deps: OperatorDeps,
  decision: OperatorDecision,
  request: Request,
  response: Response,
): Promise<void> {
  refuseQuery(request);
  const { reason, order } =
    decision === 'adopt'
      ? parseBody(adoptRequestBody, request)
      : { ...parseBody(decisionRequestBody, request), order: undefined };
  const eventId = executionRefOf(request);
  const decided = await decideOrRefuse(deps, {
    eventId,
    decision,
    reason,
    decidedBy: operatorOf(response),
    ...(order === undefined ? {} : { order }),
  });
  const outcome = decided.repeated ? 'repeated' : decided.decision.outcome;
  deps.metrics.operatorDecisions.inc({ decision, outcome });
  // If this fails, the decision is already stored, and a retry signals the workflow again.
  if (decided.forRun !== undefined) await deps.executions.deliver(decided.forRun);
  sendJson(response, 200, { id: eventId, decision: decided.decision, repeated: decided.repeated });
}

const REFUSAL_CODES = {
  unknown: 'EXECUTION_NOT_FOUND',
  decided: 'ALREADY_DECIDED',
  impossible: 'DECISION_IMPOSSIBLE',
} as const satisfies Record<DecisionRefusedError['kind'], string>;

async function decideOrRefuse(deps: OperatorDeps, command: DecisionCommand): ReturnType<typeof decide> {
  try {
    return await decide(deps.pool, command, deps.readPayload);
  } catch (error) {
    if (!(error instanceof DecisionRefusedError)) throw error;
    deps.metrics.operatorDecisions.inc({ decision: command.decision, outcome: 'refused' });
    throw new ProblemError(REFUSAL_CODES[error.kind], error.message, { cause: error });
  }
}

function executionRefOf(request: Request): string {
  return String(request.params['executionRef']);
}
