import { createApiKey } from '../../src/db/operators/api-keys';
import { publishAtOnce } from '../money/transfers';
import type { ActionCase, Scene } from './action-cases';

const UNKNOWN = [{ accountId: 'cobaltt' }, 'does not exist; did you mean cobalt?'] as const;

const anEmptyAccount = (way: 'closeAccount' | 'reopenAccount') => async (scene: Scene) => {
  const accountId = `empty-${scene.accountId}`;
  await publishAtOnce(scene.pool);
  await createApiKey(scene.pool, accountId);
  await scene.desk.run(way, { accountId, reason: 'before' });
  return { accountId };
};

export const ACCOUNT_CASES: readonly ActionCase[] = [
  {
    action: 'open account',
    ways: ['openAccount', 'accounts open'],
    given: ({ pool, accountId }) => publishAtOnce(pool).then(() => ({ accountId, existing: true })),
    refused: UNKNOWN,
    values: ['openedAt:null', 'openedAt:2'],
  },
  {
    action: 'close account',
    ways: ['closeAccount', 'accounts close'],
    given: anEmptyAccount('reopenAccount'),
    refused: UNKNOWN,
    values: ['closedAt:null', 'closedAt:2'],
  },
  {
    action: 'reopen account',
    ways: ['reopenAccount', 'accounts reopen'],
    given: anEmptyAccount('closeAccount'),
    refused: UNKNOWN,
    values: ['closedAt:2', 'closedAt:null'],
  },
  {
    action: 'name account',
    ways: ['nameAccount', 'accounts set'],
    given: ({ accountId }) => ({ accountId, displayName: 'Birch Ltd' }),
    refused: UNKNOWN,
    values: ['displayName:null', 'displayName:Birch Ltd'],
  },
];
