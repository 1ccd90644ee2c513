import type { ActionCase } from '../operators/action-cases';
import { aDeposit, publishAtOnce } from '../support/transfers';

export const TRANSFER_CASES: readonly ActionCase[] = [
  {
    action: 'transfer money',
    ways: ['transferMoney', 'transfer'],
    given: ({ pool, accountId }) => publishAtOnce(pool).then(() => aDeposit({ accountId })),
    refused: [{ accountId: 'cobaltt' }, 'does not exist; did you mean cobalt?'],
    values: ['balance:0', 'balance:1000'],
  },
];
