import { randomUUID } from 'node:crypto';
import type { GroupBody } from '../../src/contracts/order-groups';
import { bookExecutions } from '../../src/db/executions/apply-executions';
import { applyMoveConfirmations } from '../../src/db/executions/move-confirmations';
import { hashExecution } from '../../src/domain/content-hash';
import { giveSliceTurn } from '../support/budget';
import { advanceGroup } from '../../src/db/order-groups/advance-group';
import { takeDueGroups } from '../../src/db/order-groups/wakes';
import { findOrder } from '../../src/db/orders/orders';
import type { Execution, ExecutionType } from '../../src/domain/execution';
import type { GateVerdict } from '../../src/domain/quote-gate';
import { openMarket } from '../money/funded-account';
import { startHttpApi, type HttpApi } from '../support/http-api';
import { DEADLINE_RULES } from '../support/orders';
import { aVerdict } from '../support/quote-source';
import { reportTimeOf } from '../support/report-time';
import { aRoutedAccount } from '../venues/routed-account';

export const BRACKET = {
  ...{ groupId: 'g', symbol: 'ACME', side: 'buy', quantity: '100' },
  entry: { type: 'limit', limitPrice: '100', timeInForce: 'day' },
  stopLoss: { stopPrice: '95' },
  takeProfit: { limitPrice: '110' },
};
export const { entry, ...OCO } = BRACKET;
export const SHORT = { side: 'sell', stopLoss: { stopPrice: '105' }, takeProfit: { limitPrice: '90' } };
export const TWAP = {
  groupId: 't',
  symbol: 'ACME',
  side: 'buy',
  quantity: '100',
  twap: { slices: 10, intervalSeconds: 60 },
};
export const MAX_OPEN_GROUPS = 4;

export let api: HttpApi;
let gate: GateVerdict | undefined;
const askGate = () => (gate === undefined ? Promise.reject(new Error('no answer')) : Promise.resolve(gate));
export const quoteAt = (price: number) => aVerdict('ACME', { bid: price, ask: price });

/** Sets the verdict of the gate; undefined makes it silent. */
export function setGate(verdict: GateVerdict | undefined): void {
  gate = verdict;
}

export const areGroupsBehind = jest.fn(() => Promise.resolve(false));

beforeAll(async () => {
  api = await startHttpApi({ askGate, areGroupsBehind, maxOpenGroups: MAX_OPEN_GROUPS });
  await openMarket(api.pool);
});
beforeEach(() => {
  areGroupsBehind.mockResolvedValue(false);
  gate = quoteAt(100);
  api.workflows.gate = gate;
});
afterAll(() => api.stop());

/** An account with two venues. The test plays the venues and the group's workflow. */
export async function setup(maxOrdersWhileBehind = 100) {
  const { pool } = api;
  const account = await aRoutedAccount(pool);
  account.quote = quoteAt(100);
  const { accountId } = account;
  const client = await api.client(accountId);
  const post = (path: string, body: object = {}) =>
    client.call('POST', path, {
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    });
  const advance = async (groupId = 'g') => {
    await giveSliceTurn(pool, { accountId, groupId });
    return advanceGroup(
      { pool: api.deps.pool, askGate, rules: DEADLINE_RULES, maxOrdersWhileBehind },
      { accountId, groupId },
    );
  };
  const read = async (groupId = 'g') => (await client.get(`/v1/order-groups/${groupId}`)).json as GroupBody;
  const report = async (clientOrderId: string, type: ExecutionType, change: Partial<Execution> = {}) => {
    const order = (await findOrder(pool, { accountId, clientOrderId }))!;
    const { symbol, side } = order;
    const source = order.route!.venue.toUpperCase();
    const execution = { source, type, executionId: randomUUID(), accountId, clientOrderId, symbol, side };
    const trade =
      type === 'FILL'
        ? { quantity: order.quantity, price: order.limitPrice ?? order.stopPrice ?? '100' }
        : {};
    const executions = [{ ...execution, executedAt: reportTimeOf(order), ...trade, ...change }];
    // As fill-bridge does.
    const moves = await applyMoveConfirmations(
      pool,
      type === 'REPLACED' ? executions.map(hashExecution) : [],
    );
    if (moves.size === 0) await bookExecutions(pool, { accountId, clientOrderId, executions });
    return execution.executionId;
  };
  /** Answers each command as a venue does, until the group has none. Returns its open orders. */
  const settle = async (groupId = 'g'): Promise<string[]> => {
    await advance(groupId);
    const { orders } = await read(groupId);
    const isOpen = ({ status }: GroupBody['orders'][number]) => /NEW|PARTIALLY/.test(status);
    const cancelled = orders.filter((order) => isOpen(order) && order.cancelRequestedAt !== undefined);
    const sent = orders.filter(
      (order) =>
        (order.status === 'PENDING_NEW' && !cancelled.includes(order)) ||
        (isOpen(order) && order.replacement?.status === 'PENDING'),
    );
    if (sent.length + cancelled.length === 0)
      return orders.filter(isOpen).map(({ clientOrderId, quantity }) => `${clientOrderId} ${quantity}`);
    for (const { clientOrderId, status, replacement } of sent) {
      const { rows } = await pool.query(
        'select attempt from order_replacements where account_id = $1 and client_order_id = $2 and replace_id = $3',
        [accountId, clientOrderId, replacement?.replaceId],
      );
      if (status === 'PENDING_NEW') await report(clientOrderId, 'NEW');
      else await report(clientOrderId, 'REPLACED', rows[0] as { attempt: number });
    }
    for (const { clientOrderId, cumulativeQuantity } of cancelled)
      await report(clientOrderId, 'CANCELLED', { cumulativeQuantity });
    return settle(groupId);
  };
  const submit = (body: object) => post('/v1/order-groups', body);
  /** Submits a bracket and fills its entry. */
  const open = async (body = BRACKET) => {
    expect((await submit(body)).status).toBe(201);
    await report(`${body.groupId}:entry:1`, 'FILL');
    return settle(body.groupId);
  };
  const pass = async (seconds: number) => {
    for (const table of ['order_groups', 'orders'])
      await pool.query(
        `update ${table} set accepted_at = accepted_at - $2 * interval '1 s' where account_id = $1`,
        [accountId, seconds],
      );
  };
  const ageCancels = (seconds: number) =>
    pool.query(
      `with wakes as (update group_wakes set cause = 'request' where account_id = $1 and cause = 'time' and due_at <= now() + $2::interval),
       gaps as (update protection_gaps set since = since - $2::interval where account_id = $1)
       update orders set cancel_requested_at = cancel_requested_at - $2::interval where account_id = $1`,
      [accountId, `${seconds} s`],
    );
  /** The groups of this account that would plan now. */
  const woken = async () =>
    (await takeDueGroups(api.deps.pool, 1_000))
      .filter((key) => key.accountId === accountId)
      .map(({ groupId }) => groupId)
      .toSorted();
  const hold = (quantity: number, venue = 'main', price = '100') =>
    account.trade(venue, quantity, { symbol: 'ACME', price });
  return {
    pool,
    account,
    accountId,
    client,
    post,
    submit,
    advance,
    read,
    report,
    settle,
    open,
    pass,
    ageCancels,
    woken,
    hold,
  };
}
