import { storeOrder } from '../../src/db/orders/accept-order';
import { decimal, decimalText } from '../../src/domain/decimal';
import {
  executionOfReport,
  orderOfReport,
  readFixReports,
  sideOfReport,
  type FixReport,
} from './fix-executions';
import { anOrderCommand } from '../support/orders';
import { recordingPath, testWithRecordings } from '../support/recordings';
import { accountRows } from '../support/rows';
import { startSystem, type TestSystem } from '../support/system';
import { waitFor } from '../support/wait-for';

describe('a recorded FIX session', () => {
  let system: TestSystem;
  beforeAll(async () => {
    system = await startSystem({ services: ['order-api', 'fill-bridge'] });
  });
  afterAll(async () => {
    await system.stop();
  });

  /** Accepts every order of the log, as if it had been sent through Tekil. */
  const submitOrders = async (reports: readonly FixReport[], accountId: string): Promise<void> => {
    const orders = new Map(reports.map((report) => [report.orderId, report]));
    for (const report of orders.values()) {
      const command = anOrderCommand({
        accountId,
        ...orderOfReport(report),
        side: sideOfReport(report),
        quantity: report.orderQty,
      });
      await storeOrder(system.database.pool, command, {});
    }
  };

  const publish = async (reports: readonly FixReport[], accountId: string): Promise<void> => {
    const events = reports.flatMap((report) => executionOfReport(report, accountId) ?? []);
    await system.venue.report(...events);
  };

  const allRead = (): Promise<unknown> =>
    waitFor(
      'the fill-bridge to have read everything',
      async () => (await system.topics.lagOf(system.env['KAFKA_EXECUTIONS_GROUP_ID']!)) === 0,
    );

  testWithRecordings(
    'with a bust whose execution id was used earlier for another order books all fills but the busted one',
    async () => {
      const { accountId } = await system.client();
      const reports = readFixReports(recordingPath('fix42-ireach.executions.jsonl'));
      await submitOrders(reports, accountId);
      await publish(reports, accountId);
      await allRead();

      // The log contains one bust, of a fill of 500. An earlier report for another order has the same execution id.
      const [bust, ...noMore] = reports.filter(({ execTransType }) => execTransType === '1');
      expect(noMore).toEqual([]);
      const earlier = reports.find(({ execId }) => execId === bust!.execId);
      expect(earlier?.orderId).not.toBe(bust!.orderId);
      const busted = reports.find(({ execId }) => execId === bust!.execRefId)!;
      expect(busted).toMatchObject({ orderId: bust!.orderId, lastQty: '500', lastPx: '9.25' });

      const fills = reports.filter(
        ({ execType, execTransType }) => /[12]/.test(execType) && execTransType === '0',
      );
      const rows = () => accountRows(system.database.pool, accountId);
      const rejected = reports.filter(({ execType }) => execType === '8');
      await waitFor('every fill, the bust and every rejection to be booked', async () => {
        const { fills: booked = [], events = [] } = await rows();
        const count = (type: string) =>
          events.filter((event) => (event as { type: string }).type === type).length;
        return booked.length === fills.length && count('BUST') === 1 && count('REJECTED') === rejected.length;
      });

      // Calculated from the log: the net quantity of each symbol without the busted fill.
      const net = new Map<string, string>();
      for (const report of fills) {
        const { lastQty = '0', execId } = report;
        const { symbol } = orderOfReport(report);
        const signed =
          execId === busted.execId ? '0' : `${sideOfReport(report) === 'buy' ? '' : '-'}${lastQty}`;
        net.set(symbol, decimalText(decimal(net.get(symbol) ?? '0').plus(signed)));
      }
      const { positions = [] } = await rows();
      const held = (positions as { symbol: string; quantity: string }[]).map(({ symbol, quantity }) => [
        symbol,
        decimalText(decimal(quantity)),
      ]);
      expect(Object.fromEntries(held)).toEqual(Object.fromEntries(net));
      const voided = await system.database.pool.query(
        'select effective_quantity::text as "effective", amended_by as "by" from fills where execution_id = $1',
        [busted.execId],
      );
      expect(voided.rows).toEqual([{ effective: '0', by: bust!.execId }]);

      // Sending the whole session again changes nothing.
      const before = await rows();
      await publish(reports, accountId);
      await allRead();
      expect(await rows()).toEqual(before);
    },
  );

  testWithRecordings(
    'in which every report lacks quantity and price is quarantined, and nothing is booked',
    async () => {
      const { accountId } = await system.client();
      const reports = readFixReports(recordingPath('fixt11-banzai.executions.jsonl'));
      // Execution ids restart with every order and collide, and no report says what was traded. Tekil doesn't guess.
      expect(new Set(reports.map(({ execId }) => execId)).size).toBe(reports.length / 2);
      await publish(reports, accountId);
      await allRead();
      const { rows } = await system.database.pool.query<{ detail: string; seen: number }>(
        'select detail, times_seen as "seen" from quarantined_events where account_id = $1',
        [accountId],
      );
      expect(rows.reduce((sum, { seen }) => sum + seen, 0)).toBe(reports.length);
      expect(new Set(rows.map(({ detail }) => detail))).toEqual(
        new Set(['quantity is required for type FILL; price is required for type FILL']),
      );
      expect(await accountRows(system.database.pool, accountId)).toMatchObject({ fills: [], positions: [] });
    },
  );
});
