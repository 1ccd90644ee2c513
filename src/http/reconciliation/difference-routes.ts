import type { Express, Request, RequestHandler, Response } from 'express';
import {
  DIFFERENCE_DECISIONS,
  differenceDecisionBody,
  differenceGroupQuery,
  differenceListQuery,
  differencesDecisionBody,
  type DifferenceBody,
  type DifferenceDecision,
} from '../../contracts/differences';
import { recheckDifferences } from '../../db/reconciliation/compare-statements';
import {
  decideDifference,
  DifferenceRefusedError,
  groupDifferences,
  listDifferences,
} from '../../db/reconciliation/differences';
import type { ExecutionBatch } from '../../domain/execution';
import { orderWorkflowId } from '../../domain/order';
import { operatorOf } from '../authentication';
import type { OperatorDeps } from '../dependencies';
import { decodeCursor, pageOf } from '../paging';
import { parseBody, parseQuery, refuseQuery } from '../parse-request';
import { onlyMethods, ProblemError, sendJson } from '../responses';

const PATH = '/v1/operator/differences';
const ID = /^\d{1,18}$/;

/** Adds the routes about differences between statements and fills. The scope of the key was checked before. */
export function addDifferenceRoutes(app: Express, deps: OperatorDeps, readBody: RequestHandler): void {
  app
    .route(PATH)
    .get((request, response) => list(deps, request, response))
    .all(onlyMethods('GET', 'HEAD'));
  app
    .route('/v1/operator/difference-groups')
    .get(async (request, response) => {
      const filter = parseQuery(differenceGroupQuery, request);
      sendJson(response, 200, { groups: await groupDifferences(deps.pool, filter) });
    })
    .all(onlyMethods('GET', 'HEAD'));
  for (const decision of DIFFERENCE_DECISIONS) {
    app
      .route(`${PATH}/${decision}`)
      .post(readBody, (request, response) => decideEach(deps, decision, request, response))
      .all(onlyMethods('POST'));
    app
      .route(`${PATH}/:differenceId/${decision}`)
      .post(readBody, (request, response) => decide(deps, decision, request, response))
      .all(onlyMethods('POST'));
  }
}

/** Compares again before the first page, so that a difference that has gone in the meantime isn't listed. */
async function list({ pool }: OperatorDeps, request: Request, response: Response): Promise<void> {
  const { cursor, limit, ...filter } = parseQuery(differenceListQuery, request);
  if (cursor === undefined) await recheckDifferences(pool);
  const rows = await listDifferences(pool, {
    ...filter,
    beforeId: cursor === undefined ? undefined : decodeCursor(cursor, ID),
    limit: limit + 1,
  });
  const { items, nextCursor } = pageOf(rows, limit, ({ id }) => id);
  sendJson(response, 200, { differences: items, nextCursor });
}

async function decide(
  { pool, executions }: OperatorDeps,
  decision: DifferenceDecision,
  request: Request,
  response: Response,
): Promise<void> {
  refuseQuery(request);
  const command = parseBody(differenceDecisionBody, request);
  const id = String(request.params['differenceId']);
  try {
    const { difference, adopted } = await decideDifference(pool, {
      ...{ ...command, id, decision },
      by: operatorOf(response),
    });
    // If this fails, the decision is stored already, and a retry delivers the execution again.
    if (adopted !== undefined) await executions.deliver(adopted);
    sendJson(response, 200, difference);
  } catch (error) {
    if (!(error instanceof DifferenceRefusedError)) throw error;
    const code = error.kind === 'unknown' ? 'DIFFERENCE_NOT_FOUND' : 'DECISION_IMPOSSIBLE';
    throw new ProblemError(code, error.message, { cause: error });
  }
}

/** Decides one difference after the other, because a refusal must not undo the others. */
async function decideEach(
  { pool, executions }: OperatorDeps,
  decision: DifferenceDecision,
  request: Request,
  response: Response,
): Promise<void> {
  refuseQuery(request);
  const { ids, reason } = parseBody(differencesDecisionBody, request);
  const by = operatorOf(response);
  const differences: DifferenceBody[] = [];
  const refusals: { readonly id: string; readonly detail: string }[] = [];
  const adopted: ExecutionBatch[] = [];
  for (const id of ids) {
    try {
      const decided = await decideDifference(pool, { id, decision, reason, by });
      differences.push(decided.difference);
      if (decided.adopted !== undefined) adopted.push(decided.adopted);
    } catch (error) {
      if (!(error instanceof DifferenceRefusedError)) throw error;
      refusals.push({ id, detail: error.message });
    }
  }
  // If this fails, the decisions are stored already, and a retry delivers the executions again.
  for (const batch of oneForEachOrder(adopted)) await executions.deliver(batch);
  sendJson(response, 200, { differences, refusals });
}

function oneForEachOrder(batches: readonly ExecutionBatch[]): ExecutionBatch[] {
  const ofOrder = new Map<string, ExecutionBatch>();
  for (const { key, executions } of batches) {
    const id = orderWorkflowId(key);
    ofOrder.set(id, { key, executions: [...(ofOrder.get(id)?.executions ?? []), ...executions] });
  }
  return [...ofOrder.values()];
}
