import type { Express, Request, RequestHandler, Response } from 'express';
import { adjustmentListQuery, adjustmentRequestBody } from '../../contracts/adjustments';
import { operatorActionBody } from '../../contracts/operator-views';
import { requireAccount } from '../../db/trading/rule-checks';
import { decideAdjustment, listAdjustments, proposeAdjustment } from '../../db/positions/adjustments';
import { AdjustmentRefusedError } from '../../db/positions/book-adjustment';
import { canonicalTimestamp } from '../../domain/timestamp';
import { operatorOf } from '../authentication';
import type { OperatorDeps } from '../dependencies';
import { decodeCursor, pageOf } from '../paging';
import { invalidRequest, parseBody, parseQuery, refuseQuery } from '../parse-request';
import { onlyMethods, ProblemError, sendJson } from '../responses';
import { refusingUnknownNames } from '../operators/unknown-names';

const PATH = '/v1/operator/adjustments';
const DECISIONS = { book: true, discard: false } as const;

/** Adds the routes that change positions without a trade. The scope of the key was checked before. */
export function addAdjustmentRoutes(app: Express, deps: OperatorDeps, readBody: RequestHandler): void {
  app
    .route(PATH)
    .get((request, response) => list(deps, request, response))
    .post(readBody, (request, response) => propose(deps, request, response))
    .all(onlyMethods('GET', 'HEAD', 'POST'));
  for (const [name, isBooked] of Object.entries(DECISIONS)) {
    app
      .route(`${PATH}/:adjustmentId/${name}`)
      .post(readBody, (request, response) => decide(deps, isBooked, request, response))
      .all(onlyMethods('POST'));
  }
}

async function list({ pool }: OperatorDeps, request: Request, response: Response): Promise<void> {
  const { cursor, limit, open, ...filter } = parseQuery(adjustmentListQuery, request);
  const [proposedAt = '', id = ''] = cursor === undefined ? [] : decodeCursor(cursor, isPlace).split(' ');
  const rows = await listAdjustments(pool, {
    ...filter,
    isOpen: open !== undefined,
    before: cursor === undefined ? undefined : { proposedAt, id },
    limit: limit + 1,
  });
  const { items, nextCursor } = pageOf(rows, limit, (row) => `${row.proposedAt} ${row.id}`);
  sendJson(response, 200, { adjustments: items, nextCursor });
}

function isPlace(position: string): boolean {
  const [time = '', id] = position.split(' ');
  return id !== undefined && canonicalTimestamp(time) !== undefined;
}

async function propose({ pool }: OperatorDeps, request: Request, response: Response): Promise<void> {
  refuseQuery(request);
  const adjustment = parseBody(adjustmentRequestBody, request);
  const { accountId, kind } = adjustment;
  // A new account begins with what it brings along.
  if (kind !== 'OPENING_BALANCE') await refusingUnknownNames(requireAccount(pool, accountId));
  sendJson(response, 200, await refusing(proposeAdjustment(pool, adjustment, operatorOf(response))));
}

async function decide(
  { pool }: OperatorDeps,
  isBooked: boolean,
  request: Request,
  response: Response,
): Promise<void> {
  refuseQuery(request);
  const { reason } = parseBody(operatorActionBody, request);
  const id = String(request.params['adjustmentId']);
  const decision = { id, isBooked, reason, by: operatorOf(response) };
  sendJson(response, 200, await refusing(decideAdjustment(pool, decision)));
}

/** @throws {ProblemError} if the books refuse the adjustment */
async function refusing<T>(work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    if (!(error instanceof AdjustmentRefusedError)) throw error;
    if (error.kind === 'different') throw invalidRequest([{ field: 'id', message: error.message }]);
    const code = error.kind === 'unknown' ? 'ADJUSTMENT_NOT_FOUND' : 'DECISION_IMPOSSIBLE';
    throw new ProblemError(code, error.message, { cause: error });
  }
}
