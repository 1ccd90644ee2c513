import { allRows, type Pool } from '../../src/db/pool';
import { PRICE_CASES } from '../margin/action-cases';
import { COMMISSION_CASES, TRANSFER_CASES } from '../money/action-cases';
import { NIGHT_CASES } from '../nights/action-cases';
import { MASS_CANCEL_CASES } from '../orders/action-cases';
import { PLAN_CASES } from '../plans/action-cases';
import { CLOSE_CASES } from '../positions/action-cases';
import { RECOVERY_CASES } from '../recovery/action-cases';
import { anAcceptedOrder, anExecutionOf, applyTo } from '../support/orders';
import { ACCOUNT_CASES } from './account-cases';
import { ACTION_CASES, type Scene } from './action-cases';
import type { Desk } from './desk';
import { INSTRUMENT_CASES } from './instrument-cases';

/** Each action, once for each operation or command that leads to it. */
export const CASES = [
  ...ACTION_CASES,
  ...CLOSE_CASES,
  ...COMMISSION_CASES,
  ...INSTRUMENT_CASES,
  ...MASS_CANCEL_CASES,
  ...ACCOUNT_CASES,
  ...NIGHT_CASES,
  ...PLAN_CASES,
  ...PRICE_CASES,
  ...RECOVERY_CASES,
  ...TRANSFER_CASES,
].flatMap((each) => each.ways.map((way) => ({ ...each, way })));

export async function aSceneAt(desk: Desk): Promise<Scene> {
  const { pool } = desk.api;
  const order = await anAcceptedOrder(pool, { type: 'limit', limitPrice: '1.1' });
  await applyTo(pool, order, anExecutionOf(order, 'FILL'));
  return { desk, pool, order, accountId: order.request.accountId };
}

/** A hash of each table. Duplicates are counted in the background. */
export function hashTables(pool: Pool) {
  return allRows<{ tablename: string }>(pool, {
    text: `
      select tablename, md5(query_to_xml(format('select t::text from %I t order by 1', tablename), true, false, '')::text)
      from pg_tables where schemaname = current_schema() and tablename <> 'duplicates' order by tablename`,
  });
}
