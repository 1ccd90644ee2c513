import type { Pool } from 'pg';
import type { Logger } from '../../platform/logger';
import { certainEnd, wasDisputed, withoutRepetitions } from './check-answers';
import { isLate, type CommandSender } from './command-sender';
import { readMessages, readOrders } from './journal';
import type { IdentifiedCommand } from './journal-commands';
import type { ReportWriter } from './report-writer';

interface CheckerParts {
  readonly pool: Pool;
  readonly sender: Pick<CommandSender, 'check'>;
  readonly writer: Pick<ReportWriter, 'writeCheckAnswer'>;
}

/** Further checks are dropped while this many wait for the journal. */
const MAX_WAITING = 500;

/**
 * Returns a function that starts checks of open orders. They aren't stored, and no command waits for them. One that can't be answered
 * is dropped: Tekil sends the next, and notices an order whose checks stay unanswered.
 */
export function createOrderChecker(
  parts: CheckerParts,
  logger: Logger,
): (checks: readonly IdentifiedCommand[]) => void {
  let waiting = 0;
  return (received) => {
    const checks = received.filter((check) => !isLate(check)).slice(0, MAX_WAITING - waiting);
    if (checks.length === 0) return;
    waiting += checks.length;
    startChecks(parts, checks)
      .finally(() => (waiting -= checks.length))
      .catch((error: unknown) => {
        logger.warn({ err: error }, 'open orders could not be checked');
      });
  };
}

async function startChecks(
  { pool, sender, writer }: CheckerParts,
  checks: readonly IdentifiedCommand[],
): Promise<void> {
  const ids = checks.map(({ orderId }) => orderId);
  const orders = new Map((await readOrders(pool, ids)).map((order) => [order.orderId, order]));
  const stored = new Map((await readMessages(pool, ids)).map((each) => [each.orderId, each.messages]));
  const answers: Promise<void>[] = [];
  for (const check of checks) {
    const { orderId: id, attempt } = check;
    const order = orders.get(id);
    // The venue's reports about such an order would be quarantined, or take it from another adapter.
    if (order === undefined || order.isForeign) continue;
    const orderStatus = wasDisputed(order) ? undefined : certainEnd(order);
    if (orderStatus === undefined)
      sender.check(check, (reports) => withoutRepetitions(reports, order, stored.get(id) ?? []));
    else answers.push(writer.writeCheckAnswer({ id, type: 'STATUS', orderStatus }, attempt));
  }
  await Promise.all(answers);
}
