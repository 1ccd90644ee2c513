import type { AdjustmentBody } from '../../contracts/adjustments';
import type { Noted } from '../known-names';
import { firstRow, type PoolClient } from '../pool';
import { withoutDeferring } from '../transaction';
import { watchAccount } from '../valuation/change-checks';
import type { Consent } from '../valuation/guard';
import { decideAdjustment, type AdjustmentDecision } from './adjustments';

/** `decideAdjustment` with the guard. A split has no price yet, so it is judged when its halt is lifted. @throws {FieldRefusedError} */
export async function decideJudgedAdjustment(
  connection: PoolClient,
  decision: AdjustmentDecision & Consent,
): Promise<Noted<AdjustmentBody>> {
  const open = await firstRow<{ accountId: string }>(connection, {
    text: `select account_id as "accountId" from adjustments where id = $1::text and decision is null and kind <> 'SPLIT' for update`,
    values: [decision.id],
  });
  const judge = await watchAccount(connection, decision.isBooked ? open?.accountId : undefined);
  const adjustment = await withoutDeferring(connection, () => decideAdjustment(connection, decision));
  return { ...adjustment, notes: await judge(decision) };
}
