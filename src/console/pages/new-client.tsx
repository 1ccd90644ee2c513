import { useState, type ReactElement } from 'react';
import { otherSpellings } from '../../domain/similar-names';
import { Action, amountIn, textIn } from '../action';
import { api, dataOf, messageOf, sendTransfer, useMayMoveMoney, type Answer } from '../api';
import { useCurrencies } from '../books';
import { nameAccount, PATIENT, usePlans } from '../client';
import { Amount, Text } from '../fields';
import { readKeys, revokeKey, Secret, type CreatedKey } from './api-keys';
import { moneyDoubt } from './move-money';
import { PlanField, planText } from './plans';

/** The accounts that the open dialog is known to have opened. A second try continues them; any other may be a colleague's. */
const begun = new Map<string, CreatedKey & Record<'keyId' | 'plan', string>>();

function depositIn(form: FormData) {
  const currency = textIn(form, 'currency').toUpperCase();
  return { amount: amountIn(form, 'amount'), currency, transferId: textIn(form, 'transferId') };
}

/** The new client's key must not open somebody else's account. */
async function refuseTaken(accountId: string): Promise<void> {
  const query = { text: accountId, limit: 200 };
  const { accounts } = await dataOf(api.GET('/v1/operator/accounts', { params: { query } }));
  const ids = [...accounts, ...(await dataOf(readKeys(accountId))).keys].map((each) => each.accountId);
  const taken = ids.includes(accountId) ? accountId : otherSpellings(accountId, ids)[0];
  if (taken !== undefined)
    throw new Error(`the account ${taken} exists already; open it, or choose another id`);
}

/** The account gets its first key and its plan in one transaction. Each later step can be repeated. */
async function openAccount(reason: string, form: FormData): Promise<Answer<CreatedKey>> {
  const [accountId, plan, deposit] = [textIn(form, 'accountId'), textIn(form, 'plan'), depositIn(form)];
  const body = { accountId, plan, reason };
  let created = begun.get(accountId);
  if (created?.plan !== plan) {
    if (!begun.has(accountId)) await refuseTaken(accountId);
    created = {
      ...body,
      ...(await dataOf(api.POST('/v1/operator/api-keys', { body: { ...body, scope: 'trade' } }, PATIENT))),
    };
    begun.set(accountId, created);
  }
  try {
    // A request whose answer was lost has created a key, too.
    for (const key of (await dataOf(readKeys(accountId))).keys)
      if (key.keyId !== created.keyId) await dataOf(revokeKey(key, 'its secret was never shown'));
    await dataOf(nameAccount(accountId, textIn(form, 'displayName'), reason));
    if (deposit.amount !== '')
      await dataOf(sendTransfer({ ...deposit, kind: 'DEPOSIT', accountId, reason }, PATIENT));
  } catch (error) {
    throw new Error(`${messageOf(error)}. The account exists now; send the form again to finish it`, {
      cause: error,
    });
  }
  return { data: created };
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
        run={openAccount}
        onDone={setCreated}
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

/** Once the dialog is closed, the account may get keys that are in use. */
function forgetBegun(): void {
  begun.clear();
}
