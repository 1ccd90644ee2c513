import {
  defaultPlanBody,
  defaultPlanRequestBody,
  planBody,
  planChangeBody,
  plansBody,
  withoutTermsBody,
} from '../../contracts/plans';
import { findDefaultPlan, setDefaultPlan } from '../../db/plans/default-plan';
import { listPlans, setPlan } from '../../db/plans/plans';
import { countHoldersWithoutTerms } from '../../db/plans/without-terms';
import { operatorOf } from '../authentication';
import { noting } from '../notes';
import { operation } from '../operation';

const NEEDS_FUNDS = 'Needs an API key that was created with `--funds`.';

const EXAMPLE_TERMS = { plan: 'retail', margin: 'USD', closeOut: true, reason: 'terms of business' };

const EXAMPLE_PLAN = {
  ...EXAMPLE_TERMS,
  isDefault: true,
  accounts: 120,
  minMarginRates: [{ symbol: null, minMarginRate: '0.2' }],
  commissions: [],
  isCopying: false,
};

export const PLAN_OPERATIONS = {
  listPlans: operation({
    route: 'GET /v1/operator/plans',
    permission: 'observe',
    summary: 'List the plans, and count their accounts',
    answer: {
      description: 'All plans',
      schema: plansBody,
      example: { plans: [EXAMPLE_PLAN], defaultPlan: 'retail' },
    },
    async handle({ pool }) {
      const plans = await listPlans(pool);
      return { plans, defaultPlan: plans.find(({ isDefault }) => isDefault)?.plan ?? null };
    },
  }),
  setPlan: operation({
    route: 'POST /v1/operator/plans',
    retry: 'key',
    permission: 'funds',
    summary: 'Create or change a plan',
    description: `${NEEDS_FUNDS} A changed term reaches the accounts that have no value of their own, before the answer.`,
    body: { schema: planChangeBody, example: { ...EXAMPLE_TERMS, minMarginRate: '20%' } },
    answer: { description: 'The plan', schema: planBody, example: EXAMPLE_PLAN },
    errors: ['CHANGED_MEANWHILE'],
    handle: async ({ pool }, { body, response, once }) =>
      noting(response, await setPlan(pool, body, operatorOf(response), once)),
  }),
  setDefaultPlan: operation({
    route: 'POST /v1/operator/plans/default',
    retry: 'key',
    permission: 'funds',
    summary: 'Choose the plan of new accounts',
    description: `${NEEDS_FUNDS} An account joins it with its first key that can trade. One without terms can only reduce its positions.`,
    body: {
      schema: defaultPlanRequestBody,
      example: { plan: 'retail', existing: 'unchecked', reason: 'going live' },
    },
    answer: {
      description: 'The default',
      schema: defaultPlanBody,
      example: { defaultPlan: 'retail', joined: 2 },
    },
    errors: ['CHANGED_MEANWHILE', 'ORDERS_MISSING'],
    handle: async ({ pool }, { body, response, once }) =>
      noting(response, await setDefaultPlan(pool, body, operatorOf(response), once)),
  }),
  listAccountsWithoutTerms: operation({
    route: 'GET /v1/operator/accounts-without-terms',
    permission: 'observe',
    summary: 'List the accounts that hold positions without terms',
    description: 'With more than 10,000 positions and rules, the list can be a minute old.',
    answer: {
      description: 'The accounts',
      schema: withoutTermsBody,
      example: { count: 1, accountIds: ['acme'], defaultPlan: null },
    },
    handle: async ({ pool }) => ({
      ...(await countHoldersWithoutTerms(pool)),
      defaultPlan: await findDefaultPlan(pool),
    }),
  }),
};
