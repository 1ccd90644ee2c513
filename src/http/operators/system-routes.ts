import { fixSessionListBody, lostActionDecisionBody, recoveryBody } from '../../contracts/system-state';
import { decideLostAction } from '../../db/recovery/decide-lost-action';
import { LostActionRefusedError } from '../../db/recovery/lost-actions';
import { findRecovery, markRecoverySeen } from '../../db/recovery/recovery-runs';
import { operatorOf, requirePermission } from '../authentication';
import { operation, OPERATOR_ACTION } from '../operation';
import { ProblemError } from '../responses';

export const SYSTEM_OPERATIONS = {
  listFixSessions: operation({
    route: 'GET /v1/operator/fix-sessions',
    permission: 'observe',
    summary: 'The state of the FIX sessions, as `tekil fix status` prints it',
    answer: { schema: fixSessionListBody },
    handle: async ({ readFixSessions }) => ({ sessions: await readFixSessions() }),
  }),
  getRecovery: operation({
    route: 'GET /v1/operator/recovery',
    permission: 'observe',
    summary: 'Whether `tekil recover` is needed or running, and what it has left for a person',
    answer: { schema: recoveryBody },
    handle: ({ pool }) => findRecovery(pool),
  }),
  finishRecovery: operation({
    route: 'POST /v1/operator/recovery/seen',
    retry: 'key',
    ...OPERATOR_ACTION,
    summary: 'Say that everything is done that the latest recovery has left',
    answer: { schema: recoveryBody },
    errors: ['INVALID_PATH'],
    async handle({ pool }, { body: { reason }, response, once }) {
      await once.run(pool, (connection) =>
        markRecoverySeen(connection, { by: operatorOf(response), reason }),
      );
      return findRecovery(pool);
    },
  }),
  decideLostAction: operation({
    route: 'POST /v1/operator/recovery/decisions',
    retry: 'harmless',
    idMember: 'number',
    permission: 'operate',
    summary: 'Apply an action again that a restore has lost, or dismiss it',
    description: 'Applying needs an API key with `--funds`. Sending the same decision again changes nothing.',
    body: {
      schema: lostActionDecisionBody,
      example: { number: 3, decision: 'apply', reason: 'restore of 14 March' },
    },
    answer: { schema: recoveryBody },
    errors: ['DECISION_IMPOSSIBLE'],
    async handle(deps, { body, response }) {
      if (body.decision === 'apply') requirePermission(response, 'funds');
      await decideLostAction(deps.pool, { ...body, by: operatorOf(response) }, deps).catch(
        (error: unknown) => {
          throw error instanceof LostActionRefusedError
            ? new ProblemError('DECISION_IMPOSSIBLE', error.message)
            : error;
        },
      );
      return findRecovery(deps.pool);
    },
  }),
};
