import { useState, type ReactElement } from 'react';
import { Action, amountIn, filledIn, textIn } from '../actions/action';
import { api, ApiError, dataOf, messageOf, useMayMoveMoney, type Answer } from '../api/api';
import { useCurrencies } from '../api/books';
import { PATIENT, usePlans } from '../api/client';
import { Amount, Text } from '../actions/fields';
import { Secret, UNSEEN_KEY, type CreatedKey } from './api-keys';
import { moneyDoubt } from './move-money';
import { PlanField, planText } from './plans';
import type { Sender } from '../actions/sender';
import { sendTransfer } from '../api/transfers';

/** The accounts that the open dialog may have opened. A second try continues them; any other may be a colleague's. */
const begun = new Set<string>();

function depositIn(form: FormData) {
  const currency = textIn(form, 'currency').toUpperCase();
  return { amount: amountIn(form, 'amount'), currency, transferId: textIn(form, 'transferId') };
}

/** Tekil takes the same opening for a retry, but the new client's key must not open somebody else's account. */
async function openAccount(sender: Sender, accountId: string, reason: string, form: FormData): Promise<void> {
  const isFirstTry = !begun.has(accountId);
  if (isFirstTry) {
    const { accounts } = await dataOf(api.GET('/v1/operator/accounts', { params: { query: { accountId } } }));
    if (accounts.length > 0) throw new Error(`the account ${accountId} exists already; choose another id`);
  }
  begun.add(accountId);
  const body = { accountId, ...filledIn(form, ['plan', 'displayName']), reason };
  const { refusal } = await sender.send(api.POST('/v1/operator/accounts', { body }, PATIENT));
  if (refusal === undefined) return;
  if (isFirstTry) begun.delete(accountId);
  throw new ApiError(refusal);
}

/** Each step can be repeated. The key comes last, because its secret is shown only once. */
async function takeOnClient(reason: string, form: FormData, sender: Sender): Promise<Answer<CreatedKey>> {
  const [accountId, deposit] = [textIn(form, 'accountId'), depositIn(form)];
  await openAccount(sender, accountId, reason, form);
  try {
    if (deposit.amount !== '')
      await dataOf(sendTransfer(sender, { ...deposit, kind: 'DEPOSIT', accountId, reason }));
    const body = { accountId, scope: 'trade', reason } as const;
    const { key } = await dataOf(sender.send(api.POST('/v1/operator/api-keys', { body }, PATIENT)));
    return { data: { accountId, key } };
  } catch (error) {
    throw new Error(`${messageOf(error)}. The account exists now; send the form again to finish it`, {
      cause: error,
    });
  }
}

export function NewClient(): ReactElement {
  const [created, setCreated] = useState<CreatedKey>();
  const [plans, currencies] = [usePlans(), useCurrencies()];
  const planIn = (form: FormData) => plans.find(({ plan }) => plan === textIn(form, 'plan'));
  const hasDeposit = (form: FormData): boolean => depositIn(form).amount !== '';
  return (
    <>
      <Action
        name="New client"
        verb="Open the account"
        isMain
        isOffered={useMayMoveMoney()}
        reasons={['Agreement signed']}
        effect="Opens the account, books its first deposit and shows its API key."
        preview={(form) => <p className="quiet">{planText(planIn(form))}</p>}
        question={(form) => (hasDeposit(form) ? moneyDoubt(depositIn(form), currencies) : undefined)}
        run={takeOnClient}
        onDone={setCreated}
        ifDoneLate={UNSEEN_KEY}
      >
        {(form) => (
          <>
            <Text label="Name" name="displayName" />
            <div className="filters" ref={forgetBegun}>
              <Text label="Account id" name="accountId" hint="it never changes" required />
              <PlanField initial={plans.find(({ isDefault }) => isDefault)?.plan} />
            </div>
            <div className="filters exits">
              <Amount label="First deposit" name="amount" hint="none" />
              <Text
                label="Currency"
                name="currency"
                initial={planIn(form)?.margin ?? ''}
                required={hasDeposit(form)}
              />
              <Text label="Reference" name="transferId" hint="of the payment" required={hasDeposit(form)} />
            </div>
          </>
        )}
      </Action>
      {created === undefined ? null : <Secret key={created.key} created={created} />}
    </>
  );
}

/** Once the dialog is closed, the account counts as somebody else's. */
function forgetBegun(): void {
  begun.clear();
}
