import { randomUUID } from 'node:crypto';
import { createApiKey } from '../../../src/db/operators/api-keys';
import type { Pool } from '../../../src/db/pool';
import type { OrderRequest } from '../../../src/domain/order';
import { anAcceptedOrder, anExecutionOf, applyTo } from '../../support/orders';
import { giveUncheckedTerms } from '../../support/unchecked';

/** Values by the beginnings of their labels. */
export type Fields = Readonly<Record<string, string>>;

/** A new account, and another operator. */
export interface Scene {
  readonly pool: Pool;
  readonly accountId: string;
  /** Calls a route such as `POST plans` of the operators' API as that operator. @throws if it is refused */
  readonly colleague: <T = unknown>(route: string, body?: object) => Promise<T>;
}

export interface Stage {
  /** Default: the page of the scene's account. */
  readonly path?: string;
  /** A text in the row or card that has the button. */
  readonly within?: string;
  readonly fields?: Fields;
  /** True if it needs a list that the console keeps for a minute, such as the plans. */
  readonly reloads?: true;
  /** The entries that the action leaves in the audit log. Default: 1. */
  readonly entries?: number;
  /** Those of its first request, if it sends several. */
  readonly firstEntries?: number;
  /** The venue's answer to a colleague's request, which the dialog would wait for. */
  readonly confirm?: () => Promise<unknown>;
}

export interface DialogCase {
  /** The text of the button that opens it. */
  readonly name: string;
  /** Tells it from other dialogs with this name. */
  readonly of?: string;
  /** True if another case has the same `Action` in the source. */
  readonly isVariant?: true;
  readonly given: (scene: Scene) => Stage | Promise<Stage>;
  readonly asks?: true;
  /** True if its first request is meant to count each time that it is sent. */
  readonly countsAgain?: true;
  /** Fields that are refused, and the refusal. Default: a blank reason. */
  readonly wrong?: readonly [Fields, RegExp];
  /**
   * What happens if a colleague sends the same request just before: it is `refused`, its refusal is `recorded`, it needs
   * `nothing` more, or `both` count.
   */
  readonly meanwhile: 'refused' | 'recorded' | 'nothing' | 'both';
}

/** The cases of each file in src/console that has an `Action`, or a life cycle of its own. */
export type Cases = Readonly<Record<string, readonly DialogCase[]>>;

export async function aScene(pool: Pool, colleague: Scene['colleague']): Promise<Scene> {
  const accountId = `acc-${randomUUID().slice(0, 8)}`;
  await giveUncheckedTerms(pool, accountId);
  await createApiKey(pool, accountId);
  return { pool, accountId, colleague };
}

/** An order for 10 that rests at the venue. */
export async function anOpenOrder({ pool, accountId }: Scene, change: Partial<OrderRequest> = {}) {
  const order = await anAcceptedOrder(pool, { accountId, type: 'limit', limitPrice: '1.07', ...change });
  await applyTo(pool, order, anExecutionOf(order, 'NEW'));
  return { order, path: `/orders/${accountId}/${order.request.clientOrderId}` };
}

/** A long position of 10. */
export async function aPosition({ pool, accountId }: Scene, symbol = 'EURUSD'): Promise<{ path: string }> {
  const order = await anAcceptedOrder(pool, { accountId, symbol });
  await applyTo(pool, order, anExecutionOf(order, 'FILL', { quantity: '10' }));
  return { path: `/positions/${accountId}/${symbol}` };
}

export async function aDeposit({ accountId, colleague }: Scene): Promise<void> {
  const deposit = { transferId: `first-${accountId}`, kind: 'DEPOSIT', currency: 'USD', amount: '1000' };
  await colleague('POST transfers', { ...deposit, accountId });
}
