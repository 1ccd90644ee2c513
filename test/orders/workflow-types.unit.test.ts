import { intendedWorkflowType } from '../../src/domain/workflow-types';

test.each([
  [
    'submitOrder',
    ['SubmitOrder', 'submit_order', 'SubmitOrderWorkflow', 'sumbitOrder', 'submitOder', 'submittOrder'],
  ],
  ['submitOrderGroup', ['SubmitOrderGroup', 'submit-order-group', 'submitOrderGrup']],
  [undefined, ['submitOrders', 'submitOrderV2', 'submitOrder2', 'replaceOrder', 'orderWorkflow', '']],
])('%s is what these types stand for: %j', (intended, names) => {
  expect(names.map((name) => intendedWorkflowType(name))).toEqual(names.map(() => intended));
});
