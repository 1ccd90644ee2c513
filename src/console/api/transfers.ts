import type { Sender } from '../actions/sender';
import { api, type Answer } from './api';
import { PATIENT } from './client';
import { serverTimeMs } from './clock';
import type { Schemas } from './schemas';

export type Booking = Pick<Schemas['Transfer'], 'transferId' | 'at'> & { readonly wasBookedBefore: boolean };

/** Moves money, and reports whether an earlier request had already done so. */
export async function sendTransfer(
  sender: Sender,
  body: Schemas['TransferRequest'] | Schemas['ChargeRequest'],
): Promise<Answer<Booking>> {
  const sentAtMs = serverTimeMs();
  const { answer, replayed } = await ('chargeId' in body
    ? sender.exchange(api.POST('/v1/operator/charges', { body }, PATIENT))
    : sender.exchange(api.POST('/v1/operator/transfers', { body }, PATIENT)));
  const { data, refusal } = answer;
  if (refusal !== undefined) return { refusal };
  const transferId = 'chargeId' in data ? data.chargeId : data.transferId;
  // The retry after a lost or pending answer is also replayed, but then this call has moved the money.
  return { data: { transferId, at: data.at, wasBookedBefore: replayed && Date.parse(data.at) < sentAtMs } };
}
