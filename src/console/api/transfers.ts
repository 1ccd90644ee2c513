import { referenceOf } from '../../domain/payments';
import type { Change, Sender } from '../actions/sender';
import { api, type Answer } from './api';
import { PATIENT } from './client';
import { serverTimeMs } from './clock';
import type { Schemas } from './schemas';

export type Booking = Pick<Schemas['Transfer'], 'transferId' | 'at'> & { readonly wasBookedBefore: boolean };

/** How often one payment can be refused and entered again. */
const MAX_TRIES = 20;

/**
 * A refusal uses up its id, so the later tries of `wire-7` are `wire-7~2`, `wire-7~3` and so on. An operator may copy one of those
 * from the audit log, and then goes through the same ids.
 */
function idOfTry(typed: string, number: number): string {
  if (number === 1) return typed;
  const reference = referenceOf(typed);
  const first = reference === typed ? 1n : BigInt(typed.slice(reference.length + 1));
  return `${reference}~${first + BigInt(number - 1)}`;
}

/** True if a payment with this reference may have been booked with this id. */
export function isIdOf(reference: string, transferId: string): boolean {
  return transferId === reference || referenceOf(transferId) === reference;
}

/**
 * Moves money, and reports whether an earlier request had already done so. It only passes over ids that Tekil has refused for good,
 * and always in the same order, so a reference is booked once, whoever enters it.
 */
export async function sendTransfer(
  sender: Sender,
  request: Schemas['TransferRequest'],
  options: Pick<Change<unknown>, 'onNotes'> = {},
): Promise<Answer<Booking>> {
  const sentAtMs = serverTimeMs();
  for (let number = 1; number <= MAX_TRIES; number += 1) {
    const body = { ...request, transferId: idOfTry(request.transferId, number) };
    const change = api.POST('/v1/operator/transfers', { body }, PATIENT);
    const { answer, replayed } = await sender.exchange({ ...change, ...options });
    const { data, refusal } = answer;
    if (refusal === undefined) return { data: bookingOf(data, replayed, sentAtMs) };
    if (!replayed && refusal.wasRefused !== true) return { refusal };
  }
  throw new Error(`${request.transferId} was refused ${MAX_TRIES} times; use another reference`);
}

/** Like `sendTransfer`. No refusal uses up the id of a charge. */
export async function sendCharge(sender: Sender, body: Schemas['ChargeRequest']): Promise<Answer<Booking>> {
  const sentAtMs = serverTimeMs();
  const { answer, replayed } = await sender.exchange(api.POST('/v1/operator/charges', { body }, PATIENT));
  const { data, refusal } = answer;
  if (refusal !== undefined) return { refusal };
  return { data: bookingOf({ transferId: data.chargeId, at: data.at }, replayed, sentAtMs) };
}

/** The retry after a lost or pending answer is also replayed, but then this call has moved the money. */
function bookingOf(
  { transferId, at }: Omit<Booking, 'wasBookedBefore'>,
  replayed: boolean,
  sentAtMs: number,
): Booking {
  return { transferId, at, wasBookedBefore: replayed && Date.parse(at) < sentAtMs };
}
