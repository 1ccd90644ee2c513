import { submitOrder } from '../../src/client/temporal';
import { demoPairs } from '../../src/dev/nexus';
import { admitCall } from '../../src/temporal/nexus-service';

const ORDER = {
  accountId: 'acme',
  symbol: 'EURUSD',
  side: 'buy',
  quantity: '10',
  type: 'market',
  timeInForce: 'day',
} as const;
const OPTIONS = { endpoint: 'desk' };

const anSdk = () => ({
  workflowInfo: () => ({ workflowId: 'hedge' }),
  executeChild: jest.fn(),
  log: { warn: jest.fn() },
});

test("a step with an endpoint gets five minutes by the workflow's clock, and a warning if it is repeated", async () => {
  const executeOperation = jest.fn();
  const workflow = { ...anSdk(), createNexusServiceClient: () => ({ executeOperation }) };
  const clock = jest.spyOn(Date, 'now').mockReturnValue(Date.parse('2026-03-14T09:00:00Z'));
  const first = submitOrder(workflow, 'by-nexus', ORDER, OPTIONS);
  clock.mockRestore();
  await first;
  await submitOrder(workflow, 'by-nexus', { ...ORDER, notAfter: '2026-03-14T10:00:00Z' }, OPTIONS);
  expect(executeOperation.mock.calls).toMatchObject([
    ['submitOrder', { clientOrderId: 'hedge:by-nexus', notAfter: '2026-03-14T09:05:00.000Z' }],
    ['submitOrder', { clientOrderId: 'hedge:by-nexus', notAfter: '2026-03-14T10:00:00Z' }],
  ]);
  expect(workflow.log.warn).toHaveBeenCalledTimes(1);
});

test('with an SDK that lacks Nexus, it fails and starts no child', async () => {
  const workflow = anSdk();
  await expect(submitOrder(workflow, 'buy', ORDER, OPTIONS)).rejects.toThrow('endpoint needs a version of');
  expect(workflow.executeChild).not.toHaveBeenCalled();
});

test('a server that does not name the endpoint is told which version does', () => {
  const input = { ...ORDER, notAfter: '2026-03-14T10:00:00Z' };
  expect(() => admitCall([{ endpoint: 'desk', accountId: 'acme' }], '', input)).toThrow('1.30 or later');
});

test('`npm start` pairs its endpoint with the accounts that are listed, whichever they are', () => {
  expect(['', 'maple, zinc'].map(demoPairs)).toEqual(['', 'tekil-demo:maple, tekil-demo:zinc']);
});
