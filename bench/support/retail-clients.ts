import type { OrderKey } from '../../src/domain/order';
import { pollUntil } from '../../src/platform/repeat';
import { anInstrument, PROFIT } from '../../test/money/funded-account';
import { TESTER } from '../../test/support/author';
import { anOrderBody, postOrder } from './order-requests';
import { functionsOf } from './own-functions';
import type { Rig } from './rig';

/** Margin accounts that pay a commission, and their market orders. */

export const RETAIL_TERMS = { symbol: 'GBPUSD', quantity: '1000' } as const;
/** With all callers, cold processes on a small machine miss the prices that margin accounts need. */
export const WARM_UP_CLIENTS = 6;
const TIMEOUT_MS = 300_000;
const POLL_INTERVAL_MS = 100;

export interface RetailClients {
  /** Resolves with the answer. The number selects the account, and may be above their count. */
  readonly submit: (number: number, apiUrl?: string) => Promise<OrderKey>;
  readonly waitForFills: (orders: readonly OrderKey[], intervalMs?: number) => Promise<void>;
}

export async function openRetailClients(rig: Rig, count: number): Promise<RetailClients> {
  const { importInstruments, changeTradingRule, decideTransfer, createApiKey } = functionsOf(rig);
  const { pool } = rig;
  const { symbol } = RETAIL_TERMS;
  const { reason, by } = TESTER;
  const terms = { ...PROFIT, baseCurrency: 'GBP', tickSize: '0.00001', marginRate: '0.03' };
  await importInstruments(pool, [anInstrument(symbol, terms)], TESTER);
  const commission = ['--per-unit', '0.00003', '--currency', 'USD'];
  await rig.tekil('commission', 'set', '--symbol', symbol, ...commission, '--reason', reason);
  const deposit = {
    transferId: 'first',
    kind: 'DEPOSIT',
    currency: 'USD',
    amount: '10000000',
    reason,
  } as const;
  const accountOf = (number: number): string => `retail-${number % count}`;
  const keys: string[] = [];
  for (let number = 0; number < count; number += 1) {
    const accountId = accountOf(number);
    keys.push((await createApiKey(pool, accountId)).key);
    await changeTradingRule(pool, { accountId, margin: 'USD', closeOut: true, reason }, by);
    // A new database books nothing until the processes have checked it. An earlier part of the run may have made the deposit.
    const book = async (): Promise<true | undefined> => {
      const outcome = await decideTransfer(pool, { ...deposit, accountId }, by);
      return outcome === 'booked' || outcome === 'repeated' || undefined;
    };
    if ((await pollUntil(book, { timeoutMs: TIMEOUT_MS, intervalMs: POLL_INTERVAL_MS })) === undefined)
      throw new Error(`the deposit of ${accountId} is not booked after ${TIMEOUT_MS} ms`);
  }
  await waitForPrice(rig);
  return {
    submit: async (number, apiUrl = rig.apiUrl) => {
      const body = anOrderBody(RETAIL_TERMS);
      await postOrder(`${apiUrl}/v1/orders`, keys[number % count] ?? '', body);
      return { accountId: accountOf(number), clientOrderId: body.clientOrderId };
    },
    waitForFills: (orders, intervalMs = POLL_INTERVAL_MS) => waitForFills(rig, orders, intervalMs),
  };
}

async function waitForPrice({ pool }: Rig): Promise<void> {
  const text = 'select from margin_prices where symbol = $1 and not is_doubtful and good_until > now()';
  const find = async (): Promise<unknown> => (await pool.query(text, [RETAIL_TERMS.symbol])).rows[0];
  if ((await pollUntil(find, { timeoutMs: TIMEOUT_MS, intervalMs: POLL_INTERVAL_MS })) === undefined)
    throw new Error(`${RETAIL_TERMS.symbol} has no good price after ${TIMEOUT_MS} ms`);
}

async function waitForFills({ pool }: Rig, orders: readonly OrderKey[], intervalMs: number): Promise<void> {
  const statement = {
    name: 'find-unfilled',
    text: `
      select from unnest($1::text[], $2::text[]) as e (account, id)
      where (select status from orders where account_id = e.account and client_order_id = e.id) <> 'FILLED' limit 1`,
    values: [orders.map(({ accountId }) => accountId), orders.map(({ clientOrderId }) => clientOrderId)],
  };
  const areFilled = async (): Promise<true | undefined> =>
    (await pool.query(statement)).rowCount === 0 ? true : undefined;
  if ((await pollUntil(areFilled, { timeoutMs: TIMEOUT_MS, intervalMs })) === undefined)
    throw new Error(`some retail orders are not filled after ${TIMEOUT_MS} ms`);
}
