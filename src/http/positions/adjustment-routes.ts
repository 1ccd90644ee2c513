import { z } from 'zod';
import {
  adjustmentBody,
  adjustmentIdField,
  adjustmentListQuery,
  adjustmentPageBody,
  adjustmentRequestBody,
} from '../../contracts/adjustments';
import { choiceField } from '../../contracts/fields';
import { requireAccount } from '../../db/known-names';
import { listAdjustments, proposeAdjustment } from '../../db/positions/adjustments';
import { AdjustmentRefusedError } from '../../db/positions/book-adjustment';
import { decideJudgedAdjustment } from '../../db/positions/judge-adjustment';
import { canonicalTimestamp } from '../../domain/timestamp';
import { operatorOf } from '../authentication';
import type { ApiDeps, OperatorDeps } from '../dependencies';
import { noting } from '../notes';
import { operation, OPERATOR_ACTION, type Operation } from '../operation';
import { decodeCursor, pageOf } from '../paging';
import { invalidRequest } from '../parse-request';
import { ProblemError } from '../responses';

const EXAMPLE_REQUEST = {
  id: 'split-2026-03-14',
  accountId: 'acme',
  symbol: 'ACME',
  kind: 'SPLIT',
  ratio: '2:1',
  lotSize: '1',
  at: '2026-03-14T00:00:00Z',
  reason: 'announced on 2 March',
};

const EXAMPLE = {
  ...EXAMPLE_REQUEST,
  at: '2026-03-14T00:00:00.000000Z',
  proposedBy: 'api-key:0123456789abcdef',
  proposedAt: '2026-03-14T07:26:53.589793Z',
  decision: null,
};

/** The body is shared with other actions. */
const consentQuery = z.strictObject({
  allowCloseOut: choiceField(['true', 'false'])
    .optional()
    .meta({ description: 'Books it even if that endangers the account.' }),
});

export const ADJUSTMENT_OPERATIONS = {
  listAdjustments: operation({
    route: 'GET /v1/operator/adjustments',
    permission: 'observe',
    summary: 'List the adjustments of positions, the latest first',
    query: adjustmentListQuery,
    answer: { schema: adjustmentPageBody },
    async handle({ pool }, { query: { cursor, limit, open, ...filter } }) {
      const [proposedAt = '', id = ''] = cursor === undefined ? [] : decodeCursor(cursor, isPlace).split(' ');
      const rows = await listAdjustments(pool, {
        ...filter,
        isOpen: open !== undefined,
        before: cursor === undefined ? undefined : { proposedAt, id },
        limit: limit + 1,
      });
      const { items, nextCursor } = pageOf(rows, limit, (row) => `${row.proposedAt} ${row.id}`);
      return { adjustments: items, nextCursor };
    },
  }),
  proposeAdjustment: operation({
    route: 'POST /v1/operator/adjustments',
    retry: 'id',
    idMember: 'id',
    permission: 'operate',
    summary: 'Propose to change a position without a trade',
    description:
      'Nothing changes until another operator books it. Sending the request again is harmless, because the `id` is used only once.',
    body: { schema: adjustmentRequestBody, example: EXAMPLE_REQUEST },
    answer: { description: 'The adjustment', schema: adjustmentBody, example: EXAMPLE },
    async handle({ pool }, { body: adjustment, response }) {
      // Programs rely on this refusal, and scripts on the command's warning.
      if (adjustment.kind !== 'OPENING_BALANCE') await requireAccount(pool, adjustment.accountId);
      return noting(response, await refusing(proposeAdjustment(pool, adjustment, operatorOf(response))));
    },
  }),
  bookAdjustment: decisionOf('book', 'Book what another operator has proposed'),
  discardAdjustment: decisionOf('discard', 'Discard a proposed adjustment'),
};

function decisionOf(name: 'book' | 'discard', summary: string): Operation<ApiDeps & OperatorDeps> {
  return operation({
    route: `POST /v1/operator/adjustments/{adjustmentId}/${name}`,
    retry: 'harmless',
    ...OPERATOR_ACTION,
    summary,
    params: z.object({ adjustmentId: adjustmentIdField }),
    ...(name === 'book' && { query: consentQuery }),
    answer: { schema: adjustmentBody },
    errors: ['ADJUSTMENT_NOT_FOUND', 'DECISION_IMPOSSIBLE', 'ORDERS_MISSING'],
    async handle({ pool }, { params: { adjustmentId: id }, query, body: { reason }, response, once }) {
      const decision = { id, isBooked: name === 'book', reason, by: operatorOf(response) };
      const allowCloseOut = decision.isBooked && query.allowCloseOut === 'true';
      const decided = once.run(pool, (connection) =>
        decideJudgedAdjustment(connection, { ...decision, allowCloseOut }),
      );
      return noting(response, await refusing(decided));
    },
  });
}

function isPlace(position: string): boolean {
  const [time = '', id] = position.split(' ');
  return id !== undefined && canonicalTimestamp(time) !== undefined;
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
