import type { ActionCase } from './action-cases';

export const NAME_CASES: readonly ActionCase[] = [
  {
    action: 'name account',
    ways: ['nameAccount', 'accounts set'],
    given: ({ accountId }) => ({ accountId, displayName: 'Birch Ltd' }),
    refused: [{ accountId: 'cobaltt' }, 'does not exist; did you mean cobalt?'],
    values: ['displayName:null', 'displayName:Birch Ltd'],
  },
];
