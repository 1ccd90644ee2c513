import { useState, type ReactElement } from 'react';
import { BOOKED_ELSEWHERE } from '../../domain/payments';
import { textIn } from './action';
import { useDialog } from './dialog-context';
import { Consent } from './fields';

/** The same payment on a second account is usually a mistake. One bank transfer can also pay two, so the operator may insist. */

const CONSENT = 'isAnotherPayment';

/** The member of a deposit or withdrawal that has it refused if another account has the same. */
export function duplicateCheckIn(form: FormData): { readonly refuseDuplicate?: true } {
  return form.has(CONSENT) ? {} : { refuseDuplicate: true };
}

/** Offers the consent after that refusal, for as long as the form has the refused reference. */
export function AnotherPayment({ form }: { readonly form: FormData }): ReactElement | null {
  const { refusal } = useDialog();
  const reference = textIn(form, 'transferId');
  const [refused, setRefused] = useState({ refusal, reference: '' });
  const isDuplicate = refusal?.errors?.some(({ message }) => message.startsWith(BOOKED_ELSEWHERE)) === true;
  if (isDuplicate && refusal !== refused.refusal) setRefused({ refusal, reference });
  if (reference === '' || reference !== refused.reference) return null;
  return <Consent name={CONSENT}>This is another payment: book it on this account, too</Consent>;
}
