import type { ChargeRequest } from '../../src/contracts/charges';
import type { TransferRequest } from '../../src/contracts/transfers';
import type { Pool } from '../../src/db/pool';

export function aDeposit(change: Partial<TransferRequest> = {}): TransferRequest {
  return {
    transferId: 'wire-1',
    kind: 'DEPOSIT',
    accountId: 'acme',
    currency: 'USD',
    amount: '1000',
    reason: 'a wire',
    ...change,
  };
}

export function aCharge(change: Partial<ChargeRequest> = {}): ChargeRequest {
  const amount = change.credit === undefined ? { debit: '15' } : {};
  return {
    chargeId: 'c1',
    kind: 'FEE',
    accountId: 'acme',
    currency: 'USD',
    reason: 'market data',
    ...amount,
    ...change,
  };
}

/** Stands in for order-worker: new audit entries count as published, so transfers get their answers. */
export async function publishAtOnce(pool: Pool, isOn = true): Promise<void> {
  await pool.query(`alter table audit_log alter is_published set default ${isOn}`);
}
