import { useState, type ReactElement } from 'react';
import { Action, amountIn, filledIn, textIn } from '../action';
import { api, useLive, useMayMoveMoney } from '../api';
import { useAccounts, useCurrencies } from '../books';
import { Amount, Options, Text } from '../fields';
import { add, difference, isAmount, quantityText } from '../figures';
import type { Schemas } from '../schemas';
import { minuteText } from '../times';

const PATIENT = { timeoutMs: 20_000 };
const MAX_CURRENCIES = 200;

const KINDS = [
  { kind: 'DEPOSIT', name: 'Deposit', verb: 'Credits', preposition: 'to', apply: add },
  { kind: 'WITHDRAWAL', name: 'Withdraw', verb: 'Debits', preposition: 'from', apply: difference },
  { kind: 'TRANSFER', name: 'Transfer', verb: 'Moves', preposition: 'from', apply: difference },
] as const;

/**
 * Deposits, withdrawals and transfers. The operator types the idempotency key, such as the bank's reference, so a payment is also
 * booked once after a reload, or if two operators enter it.
 */
export function MoveMoney({ accountId }: { readonly accountId: string }): ReactElement | null {
  const [booked, setBooked] = useState<Schemas['Transfer']>();
  if (!useMayMoveMoney()) return null;
  return (
    <div>
      <div className="actions">
        {KINDS.map((how) => (
          <Move key={how.kind} accountId={accountId} how={how} onDone={setBooked} />
        ))}
      </div>
      <p role="status" className="quiet">
        {booked === undefined ? '' : `${booked.transferId} was booked at ${minuteText(booked.at)}`}
      </p>
    </div>
  );
}

function Move({
  accountId,
  how: { kind, name, verb, preposition, apply },
  onDone,
}: {
  readonly accountId: string;
  readonly how: (typeof KINDS)[number];
  readonly onDone: (transfer: Schemas['Transfer']) => void;
}): ReactElement {
  const query = { accountId, limit: MAX_CURRENCIES };
  const balances = useLive(['balances', 'of', query], () =>
    api.GET('/v1/operator/balances', { params: { query } }),
  ).data?.balances;
  const known = [...useCurrencies(), ...(balances ?? []).map(({ currency }) => currency)];
  const others = useAccounts()
    .map((each) => each.accountId)
    .filter((each) => each !== accountId);
  const termsIn = (form: FormData) => ({
    kind,
    accountId,
    transferId: textIn(form, 'transferId'),
    currency: textIn(form, 'currency').toUpperCase(),
    amount: amountIn(form, 'amount'),
    ...filledIn(form, ['toAccountId']),
  });
  const effect = (form: FormData): string => {
    const { amount, currency, toAccountId } = termsIn(form);
    if (!isAmount(amount) || currency === '') return 'Type an amount above zero, and its currency.';
    const what = `${verb} ${quantityText(amount)} ${currency} ${preposition} ${accountId}${toAccountId === undefined ? '' : ` to ${toAccountId}`}.`;
    if (balances === undefined) return what;
    const before = balances.find((each) => each.currency === currency)?.balance ?? '0';
    return `${what} It takes the balance from ${quantityText(before)} to ${quantityText(apply(before, amount))}.`;
  };
  const question = (form: FormData): string | undefined => {
    const { currency } = termsIn(form);
    return known.includes(currency) ? undefined : `No instrument has the currency ${currency}. Is it right?`;
  };
  return (
    <Action
      name={name}
      effect={effect}
      question={question}
      onDone={onDone}
      run={(reason, form) =>
        api.POST('/v1/operator/transfers', { body: { ...termsIn(form), reason } }, PATIENT)
      }
    >
      <div className="filters">
        <Amount label="Amount" name="amount" required />
        <Text label="Currency" name="currency" required />
        <Text label="Reference" name="transferId" hint="of the payment" required />
        {kind === 'TRANSFER' ? (
          <Options label="Receiving account" name="toAccountId" none="choose" options={others} required />
        ) : null}
      </div>
      <p className="quiet">
        A reference is booked or refused once. If there is no answer, send it again unchanged.
      </p>
    </Action>
  );
}
