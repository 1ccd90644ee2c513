import { decimalText, ZERO, type Decimal } from '../../src/domain/decimal';
import { orderOfReport, readFixReports, sideOfReport, type FixReport } from '../executions/fix-executions';
import { startFixHarness } from './fix-harness';
import { startStandIn } from './fix-venues';
import { recordingPath, testWithRecordings } from '../support/recordings';
import { aCommand } from './venue-commands';
import { waitFor } from '../support/wait-for';

/** The fields of a recorded report that the venue had sent, beside the ids of the order. */
const TAGS: Readonly<Record<string, number>> = {
  execId: 17,
  execTransType: 20,
  execRefId: 19,
  execType: 150,
  ordStatus: 39,
  lastQty: 32,
  lastPx: 31,
  cumQty: 14,
  avgPx: 6,
  leavesQty: 151,
  transactTime: 60,
};

/** The venue's own totals can't be used: it has forgotten a trade of 500 without a bust. */
function addTrade(sum: Decimal, { execType, execTransType, lastQty = '0' }: FixReport): Decimal {
  if (execTransType === '1') return sum.minus(lastQty);
  return execType === '1' || execType === '2' ? sum.plus(lastQty) : sum;
}

testWithRecordings('a recorded session gives the trades that the venue had stated', async () => {
  const reports = readFixReports(recordingPath('fix42-ireach.executions.jsonl')) as (FixReport &
    Record<string, string>)[];
  const first = new Map(reports.toReversed().map((report) => [report.orderId, report]));
  const venue = await startStandIn('keep', () => undefined, 'FIX.4.2');
  const tekil = await startFixHarness(venue.port, { version: 'FIX.4.2' });
  try {
    const orders = new Map(
      [...first].map(([orderId, report]) => {
        const names = { ...orderOfReport(report), side: sideOfReport(report), quantity: report.orderQty };
        return [orderId, aCommand({ ...names, type: 'market' })];
      }),
    );
    const ids = new Map<string, string>();
    for (const [orderId, order] of orders) {
      await tekil.send(order);
      await waitFor('the order', () => venue.received.length > ids.size);
      ids.set(orderId, venue.received.at(-1)?.get(11) ?? '');
    }
    for (const report of reports) {
      const fields = Object.entries(TAGS).filter(([name]) => report[name] !== undefined);
      const text = fields.map(([name, tag]) => `|${tag}=${report[name]}`).join('');
      venue.send('8', `11=${ids.get(report.orderId)}|37=${report.orderId}${text}`);
    }
    const count = reports.filter(
      ({ execType, execTransType }) => /[12]/.test(execType) && execTransType === '0',
    ).length;
    const all = () => [...orders.values()].flatMap((order) => tekil.executionsOf(order));
    await waitFor('all trades', () => all().filter(({ type }) => type === 'FILL').length === count);
    await waitFor('the bust', () => all().some(({ type }) => type === 'BUST'));
    for (const [orderId, order] of orders) {
      const executions = tekil.executionsOf(order);
      const busted = new Set(executions.map(({ refExecutionId }) => refExecutionId));
      const trades = executions.filter(
        ({ type, executionId }) => type === 'FILL' && !busted.has(executionId),
      );
      const total = trades.reduce((sum, { quantity = '0' }) => sum.plus(quantity), ZERO);
      const stated = reports.filter((report) => report.orderId === orderId).reduce(addTrade, ZERO);
      expect([orderId, decimalText(total)]).toEqual([orderId, decimalText(stated)]);
    }
  } finally {
    await tekil.stop();
    await venue.stop();
  }
});
