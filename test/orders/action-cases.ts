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
  {
    action: 'change exits',
    ways: ['changeExitsAsOperator'],
    given: async ({ desk, accountId }) => {
      await desk.run('submitOrderGroupAsOperator', {
        ...{ accountId, groupId: 'g', symbol: 'EURUSD', side: 'buy', quantity: '10', reason: 'a test' },
        entry: { type: 'market', timeInForce: 'day' },
        takeProfit: { limitPrice: '500' },
      });
      return { accountId, groupId: 'g', changeId: 'c', takeProfit: { limitPrice: '600' } };
    },
    refused: [{ groupId: 'none' }, 'no order group'],
    values: ['null', 'limitPrice:600'],
  },
];
