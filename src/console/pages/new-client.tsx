import { useCallback, useEffect, useReducer, useState, type ReactElement } from 'react';
import { isClientOrderId } from '../../domain/order';
import { Action, amountIn, filledIn, textIn } from '../actions/action';
import { api, ApiError, dataOf, messageOf, useMayMoveMoney, type Answer } from '../api/api';
import { useCurrencies } from '../api/books';
import { PATIENT, usePlans } from '../api/client';
import { Amount, Text } from '../actions/fields';
import { AnotherPayment, duplicateCheckIn } from '../actions/same-payment';
import { Secret, UNSEEN_KEY, type CreatedKey } from './api-keys';
import { moneyDoubt } from './move-money';
import { PlanField, planText } from './plans';
import type { Sender } from '../actions/sender';
import { sendTransfer } from '../api/transfers';

/** What the open dialog has stored so far. Its form hides the fields of those steps. */
interface Progress {
  /** The id of an opening that may have arrived. Any other account may be a colleague's. */
  readonly begun?: string | undefined;
  readonly opened?: string;
  readonly deposited?: string;
}

/** A run that is repeated keeps its form, but must see what its earlier attempts have stored. */
interface Steps {
  readonly read: () => Progress;
  readonly record: (step: Progress) => void;
}

function depositIn(form: FormData) {
  const currency = textIn(form, 'currency').toUpperCase();
  return { amount: amountIn(form, 'amount'), currency, transferId: textIn(form, 'transferId') };
}

const taken = (accountId: string) => new Error(`the account ${accountId} exists already; choose another id`);

async function requireFree(accountId: string): Promise<void> {
  const { accounts } = await dataOf(api.GET('/v1/operator/accounts', { params: { query: { accountId } } }));
  if (accounts.length > 0) throw taken(accountId);
}

/** Tekil takes the same opening for a retry, but the new client's key must not open somebody else's account. */
async function openAccount(sender: Sender, steps: Steps, reason: string, form: FormData): Promise<string> {
  const accountId = textIn(form, 'accountId');
  const isFirstTry = steps.read().begun !== accountId;
  if (isFirstTry) await requireFree(accountId);
  steps.record({ begun: accountId });
  const body = { accountId, ...filledIn(form, ['plan', 'displayName']), reason };
  const { answer, replayed, mayHaveArrived } = await sender.exchange(
    api.POST('/v1/operator/accounts', { body }, PATIENT),
  );
  const { refusal } = answer;
  if (isFirstTry && (refusal !== undefined || (replayed && !mayHaveArrived))) {
    steps.record({ begun: undefined });
    throw refusal === undefined ? taken(accountId) : new ApiError(refusal);
  }
  if (refusal !== undefined && refusal.fields === undefined) throw new ApiError(refusal);
  steps.record({ opened: accountId });
  if (refusal === undefined) return accountId;
  throw new Error('the earlier request had opened the account, with its name and plan. Send the rest');
}

/** The key comes last, because its secret is shown only once. */
async function takeOnClient(
  sender: Sender,
  steps: Steps,
  reason: string,
  form: FormData,
): Promise<Answer<CreatedKey>> {
  const deposit = depositIn(form);
  const hasDeposit = deposit.amount !== '' && steps.read().deposited === undefined;
  if (hasDeposit && !isClientOrderId(deposit.transferId))
    throw new Error('the reference must be 1 to 128 ASCII characters without spaces');
  const accountId = steps.read().opened ?? (await openAccount(sender, steps, reason, form));
  try {
    if (hasDeposit) {
      const body = { ...deposit, kind: 'DEPOSIT', accountId, ...duplicateCheckIn(form), reason } as const;
      // Tekil warns that the account has no key, which the next step creates.
      await dataOf(sendTransfer(sender, body, { onNotes: () => undefined }));
      steps.record({ deposited: `${deposit.amount} ${deposit.currency}` });
    }
    const body = { accountId, scope: 'trade', reason } as const;
    const { key } = await dataOf(sender.send(api.POST('/v1/operator/api-keys', { body }, PATIENT)));
    return { data: { accountId, key } };
  } catch (cause) {
    const rest = 'send the form again to finish it, or go on from its page';
    throw new Error(`${messageOf(cause)}. The account ${accountId} exists now; ${rest}`, { cause });
  }
}

/** Each opening of the dialog has steps of its own, which `begin` starts. */
function useSteps(): { readonly progress: Progress; readonly steps: Steps; readonly begin: () => void } {
  const [own, setOwn] = useState<{ progress: Progress }>({ progress: {} });
  const [, redraw] = useReducer((count: number) => count + 1, 0);
  const begin = useCallback(() => {
    setOwn({ progress: {} });
  }, []);
  const record = (step: Progress): void => {
    own.progress = { ...own.progress, ...step };
    redraw();
  };
  return { progress: own.progress, steps: { read: () => own.progress, record }, begin };
}

export function NewClient(): ReactElement {
  const [created, setCreated] = useState<CreatedKey>();
  const [plans, currencies] = [usePlans(), useCurrencies()];
  const { progress, steps, begin } = useSteps();
  const planIn = (form: FormData) => plans.find(({ plan }) => plan === textIn(form, 'plan'));
  return (
    <>
      <Action
        name="New client"
        verb={progress.opened === undefined ? 'Open the account' : 'Finish'}
        isMain
        isOffered={useMayMoveMoney()}
        reasons={['Agreement signed']}
        effect="Opens the account, books its first deposit and shows its API key."
        preview={(form) =>
          progress.opened === undefined ? <p className="quiet">{planText(planIn(form))}</p> : null
        }
        question={(form) =>
          depositIn(form).amount === '' ? undefined : moneyDoubt(depositIn(form), currencies)
        }
        run={(reason, form, sender) => takeOnClient(sender, steps, reason, form)}
        onDone={setCreated}
        ifDoneLate={UNSEEN_KEY}
      >
        {(form) => <Fields {...progress} form={form} currency={planIn(form)?.margin} onLeave={begin} />}
      </Action>
      {created === undefined ? null : <Secret key={created.key} created={created} />}
    </>
  );
}

interface FieldsProps extends Progress {
  readonly form: FormData;
  readonly currency: string | undefined;
  readonly onLeave: () => void;
}

function Fields({ opened, deposited, form, currency = '', onLeave }: FieldsProps): ReactElement {
  useEffect(() => onLeave, [onLeave]);
  const plans = usePlans();
  const required = depositIn(form).amount !== '';
  return (
    <>
      {opened === undefined ? null : <p className="dot">The account {opened} is open.</p>}
      <div className="fields" hidden={opened !== undefined}>
        <Text label="Name" name="displayName" />
        <div className="filters">
          <Text label="Account id" name="accountId" hint="it never changes" required />
          <PlanField initial={plans.find(({ isDefault }) => isDefault)?.plan} />
        </div>
      </div>
      {deposited === undefined ? (
        <div className="filters exits">
          <Amount label="First deposit" name="amount" hint="none" />
          <Text label="Currency" name="currency" initial={currency} required={required} />
          <Text label="Reference" name="transferId" hint="of the payment" required={required} />
        </div>
      ) : (
        <p className="dot">The deposit of {deposited} is booked.</p>
      )}
      {deposited === undefined ? <AnotherPayment form={form} /> : null}
    </>
  );
}
