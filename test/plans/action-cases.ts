import type { ActionCase, Scene } from '../operators/action-cases';

async function aPlan({ desk }: Scene): Promise<{ readonly plan: string }> {
  await desk.run('setPlan', { plan: 'shares', funds: 'cash', reservePercent: '1', reason: 'first' });
  return { plan: 'shares' };
}

const UNKNOWN = [{ plan: 'share' }, 'must be one of the plans'] as const;

export const PLAN_CASES: readonly ActionCase[] = [
  {
    action: 'change plan',
    ways: ['setPlan', 'plan set'],
    given: async (scene) => ({ ...(await aPlan(scene)), reservePercent: '2' }),
    refused: [{ margin: 'USD' }, 'never changes'],
    values: ['reservePercent:1', 'reservePercent:2'],
    countsAgain: true,
  },
  {
    action: 'change plan commission',
    ways: ['setCommissionSchedule', 'commission set'],
    given: async (scene) => {
      const plan = await aPlan(scene);
      await scene.desk.run('commission remove', { ...plan, reason: 'first' });
      return { ...plan, percent: '2' };
    },
    refused: UNKNOWN,
    values: ['null', 'percent:2'],
    countsAgain: true,
  },
  // These remove the default, which would restrict the accounts of other cases.
  ...Object.entries({ setDefaultPlan: null, 'plan default': 'none' }).map(([way, plan]): ActionCase => ({
    action: 'set default plan',
    ways: [way],
    given: async (scene) => {
      await scene.desk.run(way, { ...(await aPlan(scene)), existing: 'unchecked', reason: 'first' });
      return { plan };
    },
    refused: UNKNOWN,
    values: ['plan:shares', 'plan:null'],
    countsAgain: true,
  })),
];
