import type { ExecutionEvent } from '../../contracts/execution-event';
import type { VenueCommand } from '../../contracts/venue-command';
import { answeredCommand } from '../../domain/execution';
import { orderWorkflowId, type OrderKey } from '../../domain/order';
import type { IdentifiedCommand, OrderHistory, VenueAdapter } from '../kit';

/**
 * A real venue remembers its orders when the journal of its adapter is restored from a backup. This one has no database of its own,
 * so the topics are its records.
 */

/** What the venue was sent and has reported before this process started. */
export interface VenueRecords {
  readonly commands: readonly (VenueCommand & Pick<IdentifiedCommand, 'sentAt'>)[];
  readonly executions: readonly ExecutionEvent[];
}

export interface RecalledOrder extends OrderHistory {
  /** The executions that the journal lacks. */
  readonly unreported?: readonly ExecutionEvent[];
  /** True if the venue has noted that it has the order, even if there is no execution. */
  readonly isReceived?: boolean;
}

/**
 * Returns a function that finds the whole history of an order.
 * @param read is called when the first order is looked for
 */
export function recallOrders(
  starting: Promise<Pick<VenueAdapter, 'historyOf' | 'openOrders'>>,
  read: () => Promise<VenueRecords>,
): (order: IdentifiedCommand) => Promise<RecalledOrder> {
  let reading: ReturnType<typeof load> | undefined;
  const load = async () => {
    const { commands, executions } = await read();
    const received = new Set((await (await starting).openOrders()).map(({ orderId }) => orderId));
    return { commands: byOrder(commands), executions: byOrder(executions.filter(isOwn)), received };
  };
  return async (order) => {
    const records = await (reading ??= load()).catch((error: unknown) => {
      reading = undefined;
      throw error;
    });
    const { historyOf } = await starting;
    const { orderId } = order;
    const journal = await historyOf(orderId);
    const known = new Set(journal.executions.map(({ executionId }) => executionId));
    const forgotten: ExecutionEvent[] = [];
    for (const event of records.executions.get(orderWorkflowId(order)) ?? []) {
      if (!known.has(event.executionId)) forgotten.push(event);
      known.add(event.executionId);
    }
    const commands = (records.commands.get(orderWorkflowId(order)) ?? []).map((command) => ({
      ...command,
      id: orderId,
      orderId,
    }));
    return {
      commands: [...journal.commands, ...commands],
      executions: [...journal.executions, ...forgotten],
      // The journal takes no answer to a command that it has forgotten.
      unreported: forgotten.filter(({ type }) => answeredCommand(type) === undefined),
      isReceived: records.received.has(orderId),
    };
  };
}

/** The control API also publishes executions that the venue never made. */
function isOwn({
  type,
  accountId,
  clientOrderId,
  executionId,
  refExecutionId = executionId,
}: ExecutionEvent): boolean {
  return type !== 'STATUS' && refExecutionId.startsWith(`${accountId}:${clientOrderId}:`);
}

function byOrder<T extends OrderKey>(items: readonly T[]): ReadonlyMap<string, T[]> {
  const groups = new Map<string, T[]>();
  for (const item of items) {
    const group = groups.get(orderWorkflowId(item)) ?? [];
    group.push(item);
    groups.set(orderWorkflowId(item), group);
  }
  return groups;
}
