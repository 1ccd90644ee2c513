import type { VenueCommand } from '../../contracts/venue-command';
import { decimal, ZERO, type Decimal } from '../../domain/decimal';
import { executionIdentityText, type Execution, type ExecutionType } from '../../domain/execution';

/** The duties of docs/venue-commands.md, as checks that any venue adapter can run through. */

/** A connection to the venue adapter under test. */
export interface AdapterProbe {
  /** A market order that the venue can fill. */
  newOrder(change?: Partial<VenueCommand>): VenueCommand;
  /** A limit order whose price the market doesn't reach. */
  newRestingOrder(): VenueCommand;
  send(...commands: readonly VenueCommand[]): Promise<void>;
  /** All valid executions of the order so far, also repeated ones. */
  executionsOf(order: VenueCommand): readonly Execution[];
  /** Waits until `check` returns a value; returns undefined after the time limit. */
  waitFor<T>(check: () => T | undefined): Promise<T | undefined>;
  /** Waits as long as an unwanted execution could take. */
  waitForSilence(): Promise<void>;
}

/** Returns what the adapter does wrong, or undefined if it fulfils the duty. */
export type AdapterDuty = (probe: AdapterProbe) => Promise<string | undefined>;

const LATE = '2020-01-01T00:00:00Z';
const MAX_CANCELS = 3;
const STATE_CHANGES: ReadonlySet<ExecutionType> = new Set([
  'NEW',
  'CANCELLED',
  'EXPIRED',
  'REJECTED',
  'STATUS',
]);

export const adapterDuties: Readonly<Record<string, AdapterDuty>> = {
  'acts on a repeated command once': async (probe) => {
    const order = probe.newOrder();
    await probe.send(order, order, order);
    if ((await find(probe, order, 'FILL')) === undefined) return 'a market order got no FILL';
    await probe.waitForSilence();
    const filled = filledOf(probe, order);
    return filled.gt(order.quantity)
      ? `${filled.toFixed()} was filled of an order of ${order.quantity} that was sent three times`
      : undefined;
  },

  'does not act on an order after its sendBy, and reports it as EXPIRED': async (probe) => {
    const order = probe.newOrder({ sendBy: LATE });
    await probe.send(order);
    const expired = await find(probe, order, 'EXPIRED');
    await probe.waitForSilence();
    const other = probe.executionsOf(order).find(({ type }) => type !== 'EXPIRED');
    if (other !== undefined) return `it published ${other.type} for an order that came too late`;
    return expired === undefined ? 'it published no EXPIRED for an order that came too late' : undefined;
  },

  'answers every status request, also the second one': async (probe) => {
    const order = probe.newRestingOrder();
    await probe.send(order);
    if ((await find(probe, order, 'NEW')) === undefined) return 'a limit order got no NEW';
    for (const attempt of [1, 2]) {
      await probe.send({ ...order, command: 'STATUS_REQUEST', attempt });
      const status = await find(probe, order, 'STATUS', attempt);
      if (status === undefined) return `the STATUS_REQUEST with attempt ${attempt} got no STATUS`;
      if (status.orderStatus !== 'LIVE') return `the STATUS of a live order is ${status.orderStatus}`;
    }
    return undefined;
  },

  'repeats executions with the same content': async (probe) => {
    const order = probe.newOrder();
    await probe.send(order);
    if ((await find(probe, order, 'FILL')) === undefined) return 'a market order got no FILL';
    await probe.waitForSilence();
    const before = unique(probe.executionsOf(order));
    await probe.send({ ...order, command: 'STATUS_REQUEST' });
    if ((await find(probe, order, 'STATUS')) === undefined) return 'a STATUS_REQUEST got no STATUS';
    const all = probe.executionsOf(order).filter(({ type }) => type !== 'STATUS');
    if (all.length < 2 * before.length)
      return 'the answer to a STATUS_REQUEST does not repeat all executions';
    const changed = unique(all).find((each) => !before.some((first) => isSame(first, each)));
    return changed === undefined ? undefined : `it repeated a ${changed.type} with another id or content`;
  },

  'cancels a live order, and names the attempt if it cannot': async (probe) => {
    const order = probe.newRestingOrder();
    await probe.send(order);
    if ((await find(probe, order, 'NEW')) === undefined) return 'a limit order got no NEW';
    await probe.send({ ...order, command: 'CANCEL' });
    const answer = await findWhere(
      probe,
      order,
      ({ type, attempt }) => type === 'CANCELLED' || (type === 'CANCEL_REJECTED' && attempt === 1),
    );
    return answer === undefined
      ? 'a CANCEL got neither CANCELLED nor CANCEL_REJECTED with attempt 1'
      : undefined;
  },

  'answers a replacement': async (probe) => {
    const order = probe.newRestingOrder();
    await probe.send(order);
    if ((await find(probe, order, 'NEW')) === undefined) return 'a limit order got no NEW';
    const quantity = decimal(order.quantity).times('2').toFixed();
    await probe.send({ ...order, command: 'REPLACE', quantity });
    const answer = await findWhere(
      probe,
      order,
      ({ type, attempt }) => (type === 'REPLACED' || type === 'REPLACE_REJECTED') && attempt === 1,
    );
    await probe.send({ ...order, command: 'CANCEL' });
    return answer === undefined
      ? 'a REPLACE got neither REPLACED nor REPLACE_REJECTED with attempt 1'
      : undefined;
  },

  'never sends an order that it has reported as unknown': async (probe) => {
    const order = probe.newOrder();
    await probe.send({ ...order, command: 'STATUS_REQUEST' });
    const status = await find(probe, order, 'STATUS', 1);
    if (status === undefined) return 'a STATUS_REQUEST for an unknown order got no STATUS';
    if (status.orderStatus !== 'EXPIRED' && status.orderStatus !== 'REJECTED')
      return `the STATUS of an unknown order is ${status.orderStatus}`;
    await probe.send(order);
    await probe.waitForSilence();
    const worked = probe.executionsOf(order).find(({ type }) => type === 'NEW' || type === 'FILL');
    return worked === undefined ? undefined : `it published ${worked.type} for the order afterwards`;
  },

  'ends an ioc order that cannot trade, or rejects it': async (probe) => {
    const order: VenueCommand = { ...probe.newRestingOrder(), timeInForce: 'ioc' };
    await probe.send(order);
    const isOver = await probe.waitFor(() => hasEnded(probe, order) || undefined);
    return isOver === true ? undefined : 'an ioc limit order did not end; is timeInForce passed on?';
  },

  'holds a stop order until its price, or rejects it': async (probe) => {
    const { limitPrice: stopPrice, ...resting } = probe.newRestingOrder();
    const order: VenueCommand = { ...resting, side: 'sell', type: 'stop', stopPrice };
    await probe.send(order);
    // Silence is no fault: Tekil sends stop orders only for instruments that allow them.
    await findWhere(probe, order, () => true);
    await probe.waitForSilence();
    const fill = probe.executionsOf(order).find(({ type }) => type === 'FILL');
    return fill === undefined
      ? undefined
      : `a sell stop at ${stopPrice} was filled at once, at ${fill.price}; is stopPrice passed on?`;
  },
};

/**
 * Cancels the orders of these commands that may still be live.
 * @returns the orders whose end the adapter hasn't confirmed
 */
export async function cancelOrders(
  probe: AdapterProbe,
  sent: readonly VenueCommand[],
): Promise<VenueCommand[]> {
  const firstCommands = new Map(sent.toReversed().map((command) => [command.clientOrderId, command]));
  const open = (): VenueCommand[] =>
    [...firstCommands.values()]
      .filter((first) => first.command === 'NEW_ORDER' || probe.executionsOf(first).length > 0)
      .filter((order) => !hasEnded(probe, order));
  const used = Math.max(
    0,
    ...sent.filter(({ command }) => command === 'CANCEL').map(({ attempt }) => attempt),
  );
  for (let attempt = used + 1; attempt <= used + MAX_CANCELS && open().length > 0; attempt += 1) {
    const { sendBy } = probe.newOrder();
    await probe.send(...open().map((order) => ({ ...order, command: 'CANCEL' as const, attempt, sendBy })));
    const isRefused = (order: VenueCommand): boolean =>
      probe.executionsOf(order).some((each) => each.type === 'CANCEL_REJECTED' && each.attempt === attempt);
    await probe.waitFor(() => open().every(isRefused) || undefined);
  }
  return open();
}

function hasEnded(probe: AdapterProbe, order: VenueCommand): boolean {
  const last = unique(probe.executionsOf(order)).findLast(({ type }) => STATE_CHANGES.has(type));
  const isLive = last === undefined || last.type === 'NEW' || last.orderStatus === 'LIVE';
  return !isLive || filledOf(probe, order).gte(order.quantity);
}

function filledOf(probe: AdapterProbe, order: VenueCommand): Decimal {
  const fills = unique(probe.executionsOf(order)).filter(({ type }) => type === 'FILL');
  return fills.reduce((sum, { quantity = '0' }) => sum.plus(quantity), ZERO);
}

export function find(
  probe: AdapterProbe,
  order: VenueCommand,
  type: ExecutionType,
  attempt?: number,
): Promise<Execution | undefined> {
  return findWhere(
    probe,
    order,
    (each) => each.type === type && (attempt === undefined || each.attempt === attempt),
  );
}

export function findWhere(
  probe: AdapterProbe,
  order: VenueCommand,
  isWanted: (execution: Execution) => boolean,
): Promise<Execution | undefined> {
  return probe.waitFor(() => probe.executionsOf(order).find(isWanted));
}

function isSame(first: Execution, second: Execution): boolean {
  return JSON.stringify(first) === JSON.stringify(second);
}

/** The executions without exact duplicates. */
function unique(executions: readonly Execution[]): Execution[] {
  const byContent = new Map(
    executions.map((each) => [`${executionIdentityText(each)}${JSON.stringify(each)}`, each]),
  );
  return [...byContent.values()];
}
