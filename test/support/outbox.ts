import { forgetSettled, takeHandOvers } from '../../src/db/hand-overs';
import type { RecordedCancel } from '../../src/db/orders/cancels';
import { claimCommands, markPublished, type PublicationRules } from '../../src/db/orders/outbox';
import type { Queryable } from '../../src/db/pool';

/** The steps of the outbox's tasks, without Kafka and Temporal. */

const LIMITS = { sendWindowMs: 0, answerTimeoutMs: 3_600_000 };

export const claimPlans = (queryable: Queryable, timeoutMs: number) =>
  claimCommands(queryable, 'plans', { sendableMs: 0, timeoutMs });

export const claimCancels = (queryable: Queryable, rules: PublicationRules) =>
  claimCommands(queryable, 'cancels', rules);

export const markCancelsPublished = (
  queryable: Queryable,
  cancels: readonly RecordedCancel[],
  answerTimeoutMs: number,
) =>
  markPublished(
    queryable,
    cancels.map((cancel) => ({ ...cancel, command: 'CANCEL' })),
    answerTimeoutMs,
  );

export const forgetSettledCancels = (queryable: Queryable) => forgetSettled(queryable, 'cancels', LIMITS);

export const takeCancelsForWorkflows = async (queryable: Queryable, limit = 10) =>
  (await takeHandOvers(queryable, 'cancels', limit, LIMITS)).map(({ accountId, clientOrderId, attempt }) => ({
    accountId,
    clientOrderId,
    attempt,
  }));
