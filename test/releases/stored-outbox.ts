import { recordWaitingExecutions } from '../../src/db/executions/waiting-executions';
import { findOrder } from '../../src/db/orders/orders';
import type { Pool } from '../../src/db/pool';
import { orderWorkflowId } from '../../src/domain/order';
import { temporalClient } from '../support/temporal-client';
import { waitFor } from '../support/wait-for';
import { openRecord, type Report } from './stored-orders';

/** The record of 0.10.0 was made at rest. These rows, in its schema, are what it leaves if it is stopped in the middle of its work. */
const UNFINISHED_WORK = `
  update orders set cancel_attempt = 1, cancel_requested_at = now() where client_order_id in ('partly-filled', 'often-filled');
  insert into pending_cancels (order_id, attempt, tell_at)
  select id, 1, now() + interval '10 s' from orders where client_order_id = 'partly-filled';

  update orders set status = 'CANCELLED' where client_order_id = 'often-filled';
  insert into cancelled_orders (order_id) select id from orders where client_order_id = 'often-filled';

  update orders set status = 'PENDING_NEW', venue_reports = '{}', venue_order_id = null where client_order_id = 'protected:sl:1';
  update orders set requested_quantity = 10 where client_order_id = 'trailing:sl:1';
  insert into order_replacements (account_id, client_order_id, replace_id, attempt, status, stop_price, sent_quantity, sent_stop_price)
  values ('acme', 'trailing:sl:1', 'moved', 1, 'PENDING', 0.6, 10, 0.6);
  insert into group_commands (order_id, command, attempt, send_by, stored_in, publish_at)
  select id, command, 1, now() + interval '10 min', 'the database before its restart', now()
  from orders join (values ('protected:sl:1', 'NEW_ORDER'), ('trailing:sl:1', 'REPLACE')) c (client_order_id, command) using (client_order_id)`;

const keyOf = (clientOrderId: string) => ({ accountId: 'acme', clientOrderId });
const executionOf = <R extends Report>(clientOrderId: string, report: R) => ({
  ...keyOf(clientOrderId),
  ...{ source: 'SIM', executionId: `${clientOrderId}-today-${report.type}`, symbol: 'EURUSD' },
  side: clientOrderId.includes(':sl:') ? ('sell' as const) : ('buy' as const),
  executedAt: new Date().toISOString().replace(/\.\d+/, ''),
  ...report,
});
const FILL = { type: 'FILL', price: '1.08', quantity: '10' } as const;

async function leaveWork(pool: Pool): Promise<void> {
  await pool.query(UNFINISHED_WORK);
  await recordWaitingExecutions(pool, [executionOf('not-cancelled', FILL)]);
}

export function testStoredOutbox(): void {
  describe('the unfinished work of release 0.10.0', () => {
    let opened: Awaited<ReturnType<typeof openRecord>>;
    beforeAll(async () => {
      opened = await openRecord('0.10.0', leaveWork);
    });
    afterAll(async () => {
      await opened.system.stop();
      await opened.temporal.stop();
    });
    const until = (id: string, part: object) =>
      waitFor(`${id} to have ${JSON.stringify(part)}`, async () => {
        expect(await findOrder(opened.system.database.pool, keyOf(id))).toMatchObject(part);
        return true;
      });
    const CANCELLED = { type: 'CANCELLED' } as const;
    const FILLED = { status: 'FILLED', cumulativeQuantity: '10', attention: null };

    test.each<
      [
        string,
        string,
        { command: 'NEW_ORDER' | 'REPLACE' | 'CANCEL'; [field: string]: unknown } | null,
        Report[],
        object,
      ]
    >([
      [
        'a planned stop',
        'protected:sl:1',
        { command: 'NEW_ORDER', stopPrice: '0.5' },
        [{ type: 'NEW' }],
        { status: 'NEW' },
      ],
      [
        'a planned replacement',
        'trailing:sl:1',
        { command: 'REPLACE', stopPrice: '0.6' },
        [{ type: 'REPLACED', attempt: 1 }],
        { stopPrice: '0.6' },
      ],
      [
        'an unpublished cancel',
        'partly-filled',
        { command: 'CANCEL', attempt: 1 },
        [CANCELLED],
        { status: 'CANCELLED', cumulativeQuantity: '4' },
      ],
      [
        'an unanswered cancel',
        'being-cancelled',
        { command: 'CANCEL', attempt: 2 },
        [CANCELLED],
        { status: 'CANCELLED' },
      ],
      ['a resting order', 'resting', null, [FILL], FILLED],
      ['an unacknowledged order', 'unacknowledged', null, [{ type: 'NEW' }, FILL], FILLED],
      ['an unbooked fill', 'not-cancelled', null, [], FILLED],
    ])('goes on with %s', async (_, id, sent, reports, end) => {
      const { venue } = opened.system;
      if (sent !== null) expect(await venue.awaitCommand(id, sent.command)).toMatchObject(sent);
      await venue.report(...reports.map((report) => executionOf(id, report)));
      await until(id, end);
      const orders = venue.distinctCommands(id).filter((command) => command === 'NEW_ORDER');
      expect(orders).toHaveLength(sent?.command === 'NEW_ORDER' ? 1 : 0);
    });

    test('includes the end of the workflow of a cancelled order', async () => {
      const { client, close } = await temporalClient(opened.temporal.address);
      const workflow = client.workflow.getHandle(orderWorkflowId(keyOf('often-filled')));
      await waitFor('the end', async () => (await workflow.describe()).status.name !== 'RUNNING');
      await close();
      const ends = `select from venue_commands where lane = 'ends'`;
      await waitFor(
        'its row to go',
        async () => (await opened.system.database.pool.query(ends)).rowCount === 0,
      );
    });
  });
}
