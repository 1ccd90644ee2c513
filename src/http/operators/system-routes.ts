import { fixSessionListBody, recoveryBody } from '../../contracts/system-state';
import { recordAction } from '../../db/audit-log';
import { findRecovery, markRecoverySeen } from '../../db/operators/recovery-runs';
import { operatorOf } from '../authentication';
import { operation, OPERATOR_ACTION } from '../operation';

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
    ...OPERATOR_ACTION,
    summary: 'Say that everything is done that the latest recovery has left',
    answer: { schema: recoveryBody },
    errors: ['INVALID_PATH'],
    async handle({ pool }, { body: { reason }, response }) {
      await markRecoverySeen(pool);
      const by = operatorOf(response);
      await recordAction(pool, { action: 'finish recovery', subject: 'PostgreSQL', reason, by });
      return findRecovery(pool);
    },
  }),
};
