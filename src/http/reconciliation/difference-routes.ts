import { z } from 'zod';
import {
  decidedDifferencesBody,
  differenceBody,
  differenceDecisionBody,
  differenceGroupListBody,
  differenceGroupQuery,
  differenceListQuery,
  differencePageBody,
  differencesDecisionBody,
  type DifferenceBody,
  type DifferenceDecision,
} from '../../contracts/differences';
import type { Once } from '../../db/once';
import { recheckDifferences } from '../../db/reconciliation/compare-statements';
import { decideOnce } from '../../db/reconciliation/decide-once';
import { DifferenceRefusedError } from '../../db/reconciliation/difference-refused';
import { groupDifferences } from '../../db/reconciliation/difference-groups';
import { listDifferences, type DifferenceCommand } from '../../db/reconciliation/differences';
import type { ExecutionBatch } from '../../domain/execution';
import { orderWorkflowId } from '../../domain/order';
import { holderOf, operatorOf } from '../authentication';
import type { ApiDeps, OperatorDeps } from '../dependencies';
import { addNotes, noting } from '../notes';
import { operation, type Operation } from '../operation';
import { decodeCursor, pageOf } from '../paging';
import { ProblemError } from '../responses';

const ID = /^\d{1,18}$/;

const EXAMPLE_TRADE = {
  accountId: 'acme',
  clientOrderId: '2026-03-14-0001',
  symbol: 'EURUSD',
  side: 'buy',
  quantity: '2.5',
  price: '1.0845',
  busted: false,
  executedAt: '2026-03-14T09:26:53.589793Z',
} as const;

const EXAMPLE_DIFFERENCE = {
  id: '17',
  source: 'LMAX-1',
  kind: 'MISSING_HERE',
  executionId: 'E-20260314-000117',
  accountId: 'acme',
  clientOrderId: '2026-03-14-0001',
  symbol: 'EURUSD',
  theirs: EXAMPLE_TRADE,
  ours: null,
  foundAt: '2026-03-14T22:00:03.589793Z',
  proposal: null,
  decision: null,
  settledAt: null,
};

const EXAMPLE_GROUP = {
  source: 'LMAX-1',
  kind: 'MISSING_HERE',
  bookedAs: null,
  isAdoptable: true,
  proposal: { decision: 'adopt', by: 'api-key:bbdb0f9ac2d14b1c' },
  foundAt: '2026-03-14T22:00:03.589793Z',
  ids: ['18', '17'],
} as const;

const EXAMPLE_REASON = { reason: 'confirmed by the broker' };

export const DIFFERENCE_OPERATIONS = {
  listDifferences: operation({
    route: 'GET /v1/operator/differences',
    permission: 'observe',
    summary: 'List the differences between statements and fills, newest first',
    query: differenceListQuery,
    answer: {
      description: 'A page of differences',
      schema: differencePageBody,
      example: { differences: [EXAMPLE_DIFFERENCE], nextCursor: null },
    },
    /** Compares again before the first page, so that a difference that has gone in the meantime isn't listed. */
    async handle({ pool }, { query: { cursor, limit, ...filter } }) {
      if (cursor === undefined) await recheckDifferences(pool);
      const rows = await listDifferences(pool, {
        ...filter,
        beforeId: cursor === undefined ? undefined : decodeCursor(cursor, ID),
        limit: limit + 1,
      });
      const { items, nextCursor } = pageOf(rows, limit, ({ id }) => id);
      return { differences: items, nextCursor };
    },
  }),
  groupDifferences: operation({
    route: 'GET /v1/operator/difference-groups',
    permission: 'observe',
    summary: 'Group the differences that nobody has decided yet by their cause',
    description: 'The latest 10,000 are grouped.',
    query: differenceGroupQuery,
    answer: {
      description: 'The groups, the largest first',
      schema: differenceGroupListBody,
      example: { groups: [EXAMPLE_GROUP] },
    },
    handle: async ({ pool }, { query }) => ({ groups: await groupDifferences(pool, query) }),
  }),
  adoptDifferences: decisionOfMany('adopt', 'Adopt up to 100 differences'),
  acceptDifferences: decisionOfMany('accept', 'Accept up to 100 differences'),
  adoptDifference: decisionOfOne('adopt', 'Book the trade as the statement shows it'),
  acceptDifference: decisionOfOne('accept', 'Close a difference without a change'),
};

function decisionOfOne(decision: DifferenceDecision, summary: string): Operation<ApiDeps & OperatorDeps> {
  return operation({
    route: `POST /v1/operator/differences/{differenceId}/${decision}`,
    retry: 'key',
    permission: 'operate',
    summary,
    description:
      'The first request is a proposal. It is carried out when a second operator, with a key of another account, sends the same decision. With `proposedAt`, it approves only the proposal that it has seen. To approve an adoption, that key needs `--funds`. Repeating a request changes nothing.',
    params: z.object({ differenceId: z.string().meta({ description: 'The `id` of the difference' }) }),
    body: { schema: differenceDecisionBody, example: EXAMPLE_REASON },
    answer: { description: 'The difference', schema: differenceBody, example: EXAMPLE_DIFFERENCE },
    errors: ['DIFFERENCE_NOT_FOUND', 'DECISION_IMPOSSIBLE', 'ORDERS_MISSING', 'TEMPORAL_UNAVAILABLE'],
    async handle({ pool, executions }, { params: { differenceId: id }, body: command, response, once }) {
      try {
        const { difference, adopted, notes } = await decideOnce(pool, once, {
          ...{ ...command, id, decision },
          by: operatorOf(response),
          mayMoveMoney: holderOf(response).mayMoveMoney,
        });
        // If this fails, the decision is stored already, and a retry delivers the execution again.
        if (adopted !== undefined) await executions.deliver(adopted);
        addNotes(response, notes);
        return difference;
      } catch (error) {
        if (!(error instanceof DifferenceRefusedError)) throw error;
        if (error.kind === 'forbidden')
          throw new ProblemError('NOT_PERMITTED', error.message, { cause: error });
        const code = error.kind === 'unknown' ? 'DIFFERENCE_NOT_FOUND' : 'DECISION_IMPOSSIBLE';
        throw new ProblemError(code, error.message, { cause: error });
      }
    },
  });
}

function decisionOfMany(decision: DifferenceDecision, summary: string): Operation<ApiDeps & OperatorDeps> {
  return operation({
    route: `POST /v1/operator/differences/${decision}`,
    retry: 'key',
    permission: 'operate',
    summary,
    description:
      'As for a single difference: the second operator decides. A refusal keeps none of the others from being decided. Repeating a request changes nothing.',
    body: { schema: differencesDecisionBody, example: { ids: ['17', '18'], ...EXAMPLE_REASON } },
    answer: {
      description: 'The differences, and what was refused',
      schema: decidedDifferencesBody,
      example: {
        differences: [EXAMPLE_DIFFERENCE],
        refusals: [{ id: '18', detail: 'the difference was settled at 2026-03-14T22:04:11.201938Z' }],
      },
    },
    errors: ['ORDERS_MISSING', 'TEMPORAL_UNAVAILABLE'],
    async handle(deps, { body: { ids, reason, proposedAt = {} }, response, once }) {
      const seen = new Map(Object.entries(proposedAt));
      const command = {
        decision,
        reason,
        by: operatorOf(response),
        mayMoveMoney: holderOf(response).mayMoveMoney,
      };
      const result = await once.runSteps(deps.pool, {
        prepare: () =>
          decideEach(
            deps,
            ids.map((id) => ({ ...command, id, proposedAt: seen.get(id) })),
            once,
          ),
        change: (_, decided) => Promise.resolve(decided),
      });
      return noting(response, result);
    },
  });
}

const MAX_NOTES = 20;

/** Decides one difference after the other, because a refusal must not undo the others. */
async function decideEach(
  { pool, executions }: ApiDeps & OperatorDeps,
  commands: readonly DifferenceCommand[],
  once: Once,
) {
  const differences: DifferenceBody[] = [];
  const refusals: { readonly id: string; readonly detail: string }[] = [];
  const adopted: ExecutionBatch[] = [];
  const notes: string[] = [];
  for (const command of commands) {
    const { id } = command;
    try {
      const decided = await decideOnce(pool, once.part(id), command);
      differences.push(decided.difference);
      notes.push(...decided.notes);
      if (decided.adopted !== undefined) adopted.push(decided.adopted);
    } catch (error) {
      if (!(error instanceof DifferenceRefusedError)) throw error;
      refusals.push({ id, detail: error.message });
    }
  }
  // If this fails, the decisions are stored already, and a retry delivers the executions again.
  for (const batch of oneForEachOrder(adopted)) await executions.deliver(batch);
  return { differences, refusals, notes: [...new Set(notes)].slice(0, MAX_NOTES) };
}

function oneForEachOrder(batches: readonly ExecutionBatch[]): ExecutionBatch[] {
  const ofOrder = new Map<string, ExecutionBatch>();
  for (const { key, executions } of batches) {
    const id = orderWorkflowId(key);
    ofOrder.set(id, { key, executions: [...(ofOrder.get(id)?.executions ?? []), ...executions] });
  }
  return [...ofOrder.values()];
}
