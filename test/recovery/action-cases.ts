import { listWaitingActions, storeLostActions } from '../../src/db/recovery/lost-actions';
import type { ActionCase } from '../operators/action-cases';

export const RECOVERY_CASES: readonly ActionCase[] = [
  {
    action: 'finish recovery',
    ways: ['finishRecovery'],
    given: () => ({}),
    refused: [{ reason: ' ' }, '1 to 1000 characters'],
    values: ['null', 'null'],
    countsAgain: true,
  },
  {
    action: 'dismiss lost action',
    ways: ['decideLostAction'],
    given: async ({ pool }) => {
      const entry = {
        at: new Date().toISOString(),
        action: 'import statement',
        subject: '',
        reason: '',
        by: '',
      };
      await storeLostActions(pool, [
        { id: entry.at, entry, text: entry.action, canBeApplied: false, state: 'waiting' },
      ]);
      return { number: (await listWaitingActions(pool)).at(-1)!.number, decision: 'dismiss' };
    },
    refused: [{ decision: 'apply' }, 'by hand'],
    values: ['state:waiting', 'state:dismissed'],
  },
];
