import { useQuery } from '@tanstack/react-query';
import { useState, type ReactElement, type SyntheticEvent } from 'react';
import { Action, amountIn, filledIn, textIn } from '../action';
import { api, dataOf, sendTransfer, useLive, useMayMoveMoney, type Booking } from '../api';
import { useAccounts, useCurrencies, useOwnRules } from '../books';
import { Amount, Options, Text } from '../fields';
import { add, decimalsDoubt, difference, exactMoney, isAmount, isNegative } from '../figures';
import { useAwaited } from '../known';
import type { Schemas } from '../schemas';
import { minuteText } from '../times';

const PATIENT = { timeoutMs: 20_000 };
const MAX_CURRENCIES = 200;
const MAX_ENTRIES = 200;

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
  const [booked, setBooked] = useState<Booking>();
  if (!useMayMoveMoney()) return null;
  return (
    <div>
      <div className="actions">
        {KINDS.map((how) => (
          <Move key={how.kind} accountId={accountId} how={how} onDone={setBooked} />
        ))}
      </div>
      <p role="status" className="quiet">
        {booked === undefined ? '' : resultText(booked)}
      </p>
    </div>
  );
}

function resultText({ transferId, at, wasBookedBefore }: Booking): string {
  return wasBookedBefore
    ? `${transferId} was booked before, at ${minuteText(at)}. Nothing has moved now.`
    : `${transferId} was booked at ${minuteText(at)}`;
}

/** The references of the account's own transfers among the latest entries of a balance. */
function useBookedReferences(accountId: string, currency: string | undefined): readonly string[] {
  const params = { path: { accountId, currency: currency ?? '' }, query: { limit: MAX_ENTRIES } };
  const { data } = useQuery({
    queryKey: ['entries', 'latest', params],
    queryFn: () => dataOf(api.GET('/v1/operator/balances/{accountId}/{currency}/entries', { params })),
    enabled: currency !== undefined,
  });
  // An incoming transfer has a reference of the sending account.
  const isOwn = ({ kind, amount }: Schemas['MoneyEntry']): boolean =>
    kind === 'DEPOSIT' || kind === 'WITHDRAWAL' || (kind === 'TRANSFER' && isNegative(amount));
  return (data?.entries ?? []).filter(isOwn).map(({ reference }) => reference);
}

/** Says why the account's rule would refuse a payment. That refusal would use up the reference. */
function stopText(
  rule: Schemas['TradingRule'] | undefined,
  balances: readonly Schemas['Balance'][],
): string | undefined {
  if (rule?.stopWithdrawals === 'always') return 'Withdrawals are stopped, so it will be refused.';
  const debt = balances.find(({ balance }) => isNegative(balance));
  return rule?.stopWithdrawals === undefined || debt === undefined
    ? undefined
    : `Withdrawals are stopped while the balance in ${debt.currency} is negative, so it will be refused.`;
}

function changeText(
  { kind, apply }: (typeof KINDS)[number],
  { amount, currency }: { readonly amount: string; readonly currency: string },
  balances: readonly Schemas['Balance'][],
): string {
  const { balance = '0', available = '0' } = balances.find((each) => each.currency === currency) ?? {};
  if (kind !== 'DEPOSIT' && isNegative(difference(available, amount)))
    return `That exceeds the ${exactMoney(available, currency)} ${currency} available.`;
  return `If the reference is new, it takes the balance from ${exactMoney(balance, currency)} to ${exactMoney(apply(balance, amount), currency)}.`;
}

function Move({
  accountId,
  how,
  onDone,
}: {
  readonly accountId: string;
  readonly how: (typeof KINDS)[number];
  readonly onDone: (booking: Booking) => void;
}): ReactElement {
  const { kind, name, verb, preposition } = how;
  const query = { accountId, limit: MAX_CURRENCIES };
  const balances = useLive(['balances', 'of', query], () =>
    api.GET('/v1/operator/balances', { params: { query } }),
  ).data?.balances;
  const rule = useAwaited(useOwnRules({ accountId }))?.rules[0];
  const [typedCurrency, setTypedCurrency] = useState('');
  const held = balances?.find(({ currency }) => currency === typedCurrency);
  const booked = useBookedReferences(accountId, held?.currency);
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
    const { amount, currency, toAccountId, transferId } = termsIn(form);
    if (!isAmount(amount) || currency === '') return 'Type an amount above zero, and its currency.';
    if (booked.includes(transferId)) return `${transferId} is already booked, so nothing will move.`;
    const what = `${verb} ${exactMoney(amount, currency)} ${currency} ${preposition} ${accountId}${toAccountId === undefined ? '' : ` to ${toAccountId}`}.`;
    if (balances === undefined) return what;
    const stop = kind === 'DEPOSIT' ? undefined : stopText(rule, balances);
    return `${what} ${stop ?? changeText(how, { amount, currency }, balances)}`;
  };
  const question = (form: FormData): string | undefined => {
    const { amount, currency } = termsIn(form);
    if (!known.includes(currency)) return `No instrument has the currency ${currency}. Is it right?`;
    return decimalsDoubt(amount, currency);
  };
  const readCurrency = ({ target }: SyntheticEvent): void => {
    const { name: field, value } = target as HTMLInputElement;
    if (field === 'currency') setTypedCurrency(value.trim().toUpperCase());
  };
  return (
    <Action
      name={name}
      effect={effect}
      question={question}
      onDone={onDone}
      run={(reason, form) => sendTransfer({ ...termsIn(form), reason }, PATIENT)}
    >
      <div className="filters" onChange={readCurrency}>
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
