import { bookExecutions } from '../../src/db/executions/apply-executions';
import { storeOrder } from '../../src/db/orders/accept-order';
import type { Execution } from '../../src/domain/execution';
import {
  executionOfReport,
  orderOfReport,
  readFixReports,
  sideOfReport,
  type FixReport,
} from '../executions/fix-executions';
import { anOrderCommand } from '../support/orders';
import { recordingPath, testWithRecordings } from '../support/recordings';
import { compareWithRandomChanges, database } from './statements';

/** Books all orders and fills of a recorded session. */
async function bookSession(reports: readonly FixReport[], accountId: string): Promise<Execution[]> {
  for (const report of new Map(reports.map((each) => [each.orderId, each])).values()) {
    const terms = {
      accountId,
      ...orderOfReport(report),
      side: sideOfReport(report),
      quantity: report.orderQty,
    };
    await storeOrder(database.pool, anOrderCommand(terms), {});
  }
  const executions = reports.flatMap((report) => executionOfReport(report, accountId) ?? []) as Execution[];
  for (const execution of executions) {
    await bookExecutions(database.pool, { ...execution, executions: [execution] });
  }
  const busted = new Set(
    executions.flatMap(({ type, refExecutionId }) => (type === 'BUST' ? refExecutionId : [])),
  );
  return executions.filter(({ type, executionId }) => type === 'FILL' && !busted.has(executionId));
}

testWithRecordings(
  'the differences to a recorded session with random changes are exactly these changes',
  async () => {
    const fills = await bookSession(readFixReports(recordingPath('fix42-ireach.executions.jsonl')), 'acme');
    await compareWithRandomChanges('IREACH', fills, 40);
  },
);
