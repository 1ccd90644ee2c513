import { setSchedule } from '../../src/db/money/commission-schedules';
import type { ActionCase, Scene } from '../operators/action-cases';
import { aCharge, aDeposit, publishAtOnce } from './transfers';

export const TRANSFER_CASES: readonly ActionCase[] = [
  {
    action: 'transfer money',
    ways: ['transferMoney', 'transfer'],
    given: ({ pool, accountId }) => publishAtOnce(pool).then(() => aDeposit({ accountId })),
    refused: [{ accountId: 'cobaltt' }, 'does not exist; did you mean cobalt?'],
    values: ['balance:0', 'balance:1000'],
  },
  {
    action: 'charge account',
    ways: ['chargeAccount', 'charge'],
    given: ({ pool, accountId }) => publishAtOnce(pool).then(() => aCharge({ accountId })),
    refused: [{ accountId: 'cobaltt' }, 'does not exist; did you mean cobalt?'],
    values: ['balance:0', 'balance:-15'],
  },
];

async function aSchedule({ pool, accountId }: Scene) {
  await setSchedule(pool, { accountId, minimum: '1', reason: 'new' }, 'ann');
  return { accountId };
}

const MISSPELT = [{ accountId: 'Cobalt' }, 'does not exist; did you mean cobalt?'] as const;

export const COMMISSION_CASES: readonly ActionCase[] = [
  {
    action: 'change commission',
    ways: ['setCommissionSchedule', 'commission set'],
    given: async (scene) => ({ ...(await aSchedule(scene)), minimum: '2' }),
    refused: MISSPELT,
    values: ['minimum:1', 'minimum:2'],
    countsAgain: true,
  },
  {
    action: 'change commission',
    ways: ['removeCommissionSchedule', 'commission remove'],
    given: aSchedule,
    refused: MISSPELT,
    values: ['minimum:1', 'null'],
  },
];
