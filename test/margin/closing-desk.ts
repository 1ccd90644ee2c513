import { randomUUID } from 'node:crypto';
import { adjustmentRequestBody } from '../../src/contracts/adjustments';
import { acceptGroup } from '../../src/db/order-groups/accept-group';
import { advanceDueGroup } from '../../src/db/order-groups/advance-group';
import type { Pool } from '../../src/db/pool';
import { decideAdjustment, proposeAdjustment } from '../../src/db/positions/adjustments';
import { importInstruments } from '../../src/db/trading/instruments';
import type { OrderRequest } from '../../src/domain/order';
import type { GroupRequest } from '../../src/domain/order-groups/group';
import { TESTER } from '../support/author';
import { INSTRUMENTS, Market, type MarginAccount } from './market';

export const EUR = 'close-out:EURUSD:1';
export const GBP = 'close-out:GBPUSD:1';
export const WHOLE = `${EUR} sell 200000`;
export const TWO = { EURUSD: '200000', GBPUSD: '10000' };
export const limit = (limitPrice: string) => ({ type: 'limit', limitPrice }) as const;

/** A market in which GBPUSD is like EURUSD: it is at 1.1, and takes stops. */
export async function openTwinMarket(pool: Pool): Promise<Market> {
  const market = await Market.open(pool);
  await importInstruments(pool, [{ ...INSTRUMENTS[1]!, stopOrders: 'stop' }], TESTER);
  await market.hold({ GBPUSD: '1.1' });
  return market;
}

/** An account that holds these quantities at 1.1. */
export async function openDesk(
  market: Market,
  held: Record<string, string> = { EURUSD: '200000' },
  deposit = '10000',
) {
  const account = await market.account(deposit);
  for (const [symbol, quantity] of Object.entries(held)) await account.trade(symbol, quantity, '1.1');
  return { account, desk: new ClosingDesk(market, account) };
}

/** Drives the close-out of one account. Its steps stay recent until the test lets their time pass. */
export class ClosingDesk {
  readonly account: MarginAccount;
  readonly #market: Market;

  constructor(market: Market, account: MarginAccount) {
    this.#market = market;
    this.account = account;
  }

  /** Runs a round, and returns all closing orders. */
  async round(): Promise<string[]> {
    await this.#dateSteps('now()');
    await this.#market.closeOut();
    return this.account.closingOrders();
  }

  /** The same after the time of a step. */
  async laterRound(): Promise<string[]> {
    await this.#dateSteps(`now() - interval '1 hour'`);
    return this.round();
  }

  async #dateSteps(time: string): Promise<void> {
    const recent = `> now() - interval '30 minutes' and account_id = $1`;
    await this.account.list(`update close_out_claims set claimed_at = ${time} where claimed_at ${recent}`);
    await this.account.list(
      `update orders set accepted_at = ${time} where closes_out and accepted_at ${recent}`,
    );
  }

  /** Places an order that the venue acknowledges. Default: a sell of EURUSD. */
  async rest(clientOrderId: string, quantity: string, terms: Partial<OrderRequest> = {}): Promise<void> {
    await this.account.accepted({ clientOrderId, quantity, side: 'sell', ...terms });
    await this.account.report(clientOrderId, 'NEW', terms.venue ? { source: terms.venue.toUpperCase() } : {});
  }

  async confirmCancel(id: string, cumulativeQuantity = '0'): Promise<void> {
    await this.account.report(id, 'CANCELLED', { cumulativeQuantity });
  }

  /** Sends the group `g`. */
  async group(terms: Partial<GroupRequest>): Promise<void> {
    const { accountId } = this.account;
    const request = {
      accountId,
      groupId: 'g',
      symbol: 'EURUSD',
      side: 'buy',
      quantity: '200000',
      ...terms,
    } as const;
    await acceptGroup({ ...this.#market.parts, maxOpenGroups: 10 }, request);
  }

  /** Lets it plan, and returns its orders with the largest quantity that each may have. */
  async planGroup(): Promise<string[]> {
    await advanceDueGroup(this.#market.parts, { accountId: this.account.accountId, groupId: 'g' });
    return this.account.list(`
      select client_order_id || ' ' || trim_scale(greatest(quantity, requested_quantity)) from orders
      where account_id = $1 and group_id = 'g' order by id`);
  }

  async rename(symbol: string, newSymbol: string): Promise<void> {
    const { accountId } = this.account;
    const change = { id: randomUUID(), accountId, symbol, newSymbol, kind: 'RENAMING', reason: 'a test' };
    await proposeAdjustment(this.#market.pool, adjustmentRequestBody.parse(change), 'ann');
    await decideAdjustment(this.#market.pool, {
      id: change.id,
      isBooked: true,
      reason: 'checked',
      by: 'bob',
    });
  }

  claims(): Promise<string[]> {
    return this.account.list(
      `select symbol || ' ' || side from close_out_claims where account_id = $1 order by 1`,
    );
  }

  async obstacle(): Promise<string | undefined> {
    return (await this.account.margin()).obstacle;
  }

  /** The audit entry of the last closing order. */
  async evidence(): Promise<unknown> {
    const entries = `select new_value from audit_log where action = 'close out' and subject like $1 || ' %' order by done_at`;
    return (await this.account.list(entries)).at(-1);
  }
}
