import { storeOperatorsCancel } from '../../src/db/orders/mass-cancels';
import type { ActionCase } from '../operators/action-cases';

export const MASS_CANCEL_CASES: readonly ActionCase[] = [
  {
    action: 'withdraw cancel-all',
    ways: ['withdrawMassCancel', 'trading withdraw-cancel-all'],
    given: async ({ pool, accountId }) => ({
      massCancelId: (await storeOperatorsCancel(pool, { accountId }, { keyId: 'cli', requestId: '1' })).id,
    }),
    refused: [{ massCancelId: '9999' }, 'there is no cancel-all 9999'],
    values: ['stillOpen:0', 'withdrawnBy:'],
  },
];
