import type { ExecutionEvent } from '../../src/contracts/execution-event';
import { REASONS } from '../../src/domain/attention';
import { anAcknowledgement, anEvent } from '../support/execution-events';
import { secondText } from '../support/report-time';
import { aBody, startSystem, type TestSystem } from '../support/system';
import { waitFor } from '../support/wait-for';

let system: TestSystem;
beforeAll(async () => {
  system = await startSystem({ services: ['order-api', 'order-worker', 'fill-bridge', 'quote-health'] });
});
afterAll(() => system.stop());

test.each([
  ['cancel', anAcknowledgement({ type: 'CANCELLED' }), 'NEW', REASONS.old_report],
  ['fill', anEvent({ quantity: '10', price: '1.08' }), 'FILLED', REASONS.may_be_live],
])(
  'the venue is asked about an order that an old %s has ended, and gets its cancel',
  async (_, old, status, attention) => {
    const { venue } = system;
    const client = await system.client();
    const body = aBody({ quantity: '10', type: 'limit', limitPrice: '1.08' });
    const id = body.clientOrderId;
    const key = { accountId: client.accountId, clientOrderId: id };
    const report = (change: Partial<ExecutionEvent>) =>
      venue.report(anAcknowledgement({ ...key, executionId: id, ...change }));
    const orderWith = (wanted: string) =>
      waitFor(`the order to be ${wanted}`, async () => {
        const { json } = await client.request('GET', `/v1/orders/${id}`);
        return json['status'] === wanted && json['venueOrderId'] === 'V' && json;
      });
    await client.submit(body);
    await venue.awaitCommand(id, 'NEW_ORDER');
    await venue.report({ ...old, ...key, executedAt: secondText(Date.now() - 5 * 86_400_000) });
    await report({ type: 'NEW' });
    const { attempt } = await venue.awaitCommand(id, 'STATUS_REQUEST');
    await report({ type: 'STATUS', orderStatus: 'LIVE', attempt, venueOrderId: 'V' });
    expect(await orderWith(status)).toMatchObject({ attention });

    expect((await client.request('POST', `/v1/orders/${id}/cancel`)).status).toBe(202);
    await venue.awaitCommand(id, 'CANCEL');
    await report({ type: 'CANCELLED' });
    expect(await orderWith('CANCELLED')).toMatchObject({ attention: REASONS.old_report });
  },
);
