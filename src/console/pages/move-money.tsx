import { useState, type ReactElement, type ReactNode } from 'react';
import { CHARGE_KINDS, WRITE_OFF_PREFIX } from '../../domain/money';
import { boundedMoney } from '../../domain/money-text';
import { Action, amountIn, filledIn, textIn } from '../actions/action';
import { api, useLive, useMayMoveMoney, type Answer } from '../api/api';
import { useCurrencies, usePositions } from '../api/books';
import { useMargin, type Client } from '../api/client';
import { useToday } from '../api/clock';
import { AccountField, Amount, closeOutConsent, Options, Text } from '../actions/fields';
import { AnotherPayment, duplicateCheckIn } from '../actions/same-payment';
import {
  add,
  availableText,
  decimalsDoubt,
  difference,
  exactMoney,
  isAmount,
  isNegative,
  isZero,
  type Money,
} from '../format/figures';
import { Known, useAwaited } from '../frame/known';
import type { Schemas } from '../api/schemas';
import { minuteText } from '../format/times';
import { plainWords } from '../format/words';
import type { Sender } from '../actions/sender';
import { isIdOf, sendCharge, sendTransfer, type Booking } from '../api/transfers';

const MAX_CURRENCIES = 200;
const MAX_ENTRIES = 200;

const KINDS = {
  DEPOSIT: { name: 'Deposit', verb: 'Book the deposit' },
  WITHDRAWAL: { name: 'Withdraw', verb: 'Book the withdrawal' },
  TRANSFER: { name: 'Transfer', verb: 'Book the transfer' },
  CHARGE: { name: 'Charge', title: 'Charge or refund', verb: 'Book it' },
  CORRECTION: { name: 'Write off', title: 'Write off the debt', verb: 'Credit the account' },
};

type Kind = keyof typeof KINDS;
type Terms = ReturnType<typeof termsOf>;

/**
 * Payments, charges and write-offs. The operator types the idempotency key, such as the bank's reference, so a payment is also
 * booked once after a reload, or if two operators enter it.
 */
export function MoveMoney({ accountId }: Client): ReactElement | null {
  const [booked, setBooked] = useState<Booking>();
  if (!useMayMoveMoney()) return null;
  return (
    <>
      {(Object.keys(KINDS) as Kind[]).map((kind) => (
        <Move key={kind} accountId={accountId} kind={kind} onDone={setBooked} />
      ))}
      <div role="status" className="quiet">
        {booked === undefined ? '' : resultText(booked)}
      </div>
    </>
  );
}

function resultText({ transferId, at, wasBookedBefore }: Booking): string {
  return wasBookedBefore
    ? `${transferId} was booked before, at ${minuteText(at)}. Nothing has moved now.`
    : `${transferId} was booked at ${minuteText(at)}`;
}

/** The latest entries of a balance, the newest first. */
function useEntries(accountId: string, currency: string | undefined) {
  const params = { path: { accountId, currency: currency ?? '' }, query: { limit: MAX_ENTRIES } };
  const read = async () =>
    currency === undefined
      ? { data: { entries: [] } }
      : api.GET('/v1/operator/balances/{accountId}/{currency}/entries', { params });
  return (
    useAwaited(useLive<Pick<Schemas['MoneyEntryPage'], 'entries'>>(['entries', 'latest', params], read))
      ?.entries ?? []
  );
}

/** True if the reference is among the latest entries of the balance. */
function useIsBooked({ accountId, currency, transferId, kind: wanted }: Terms): boolean {
  return useEntries(accountId, currency).some(({ kind, amount, reference }) =>
    wanted === 'CHARGE'
      ? reference === `charge:${transferId}`
      : // An incoming transfer has a reference of the sending account.
        isIdOf(transferId, reference) && kind in KINDS && (kind !== 'TRANSFER' || isNegative(amount)),
  );
}

function useBalances(accountId: string): readonly Schemas['Balance'][] {
  const query = { accountId, limit: MAX_CURRENCIES };
  const read = () => api.GET('/v1/operator/balances', { params: { query } });
  return useAwaited(useLive(['balances', 'of', query], read))?.balances ?? [];
}

const warning = (text: string): ReactElement => <p className="question">{text}</p>;

/** What can be paid out, and what becomes of the balance. */
function Outcome(terms: Terms): ReactNode {
  const { accountId, currency, amount, kind, transferId, isCredit } = terms;
  const params = { path: { accountId, currency } };
  const funds = useAwaited(
    useLive(['funds', params], () => api.GET('/v1/operator/balances/{accountId}/{currency}', { params })),
  );
  if (useIsBooked(terms)) return `${transferId} is already booked, so nothing will move.`;
  if (funds === undefined) return '';
  const { balance } = funds;
  const change = isAmount(amount)
    ? `If the reference is new, it takes the balance from ${exactMoney(balance, currency)} to ${exactMoney((isCredit ? add : difference)(balance, amount), currency)}.`
    : '';
  if (kind !== 'WITHDRAWAL' && kind !== 'TRANSFER') return change;
  return payout(funds, terms, change);
}

function payout(
  { payable, missing, stopped }: Schemas['Funds'],
  { amount, currency }: Terms,
  change: string,
) {
  if (stopped !== undefined) return warning(`${stopped.replace(/^w/, 'W')}, so it will be refused.`);
  if (missing !== null) return warning(`Nothing can be withdrawn without ${missing}.`);
  const most = availableText(isNegative(payable) ? '0' : payable, currency);
  return isAmount(amount) && isNegative(difference(payable, amount))
    ? warning(`That exceeds the ${most} that can be withdrawn, so it will be refused.`)
    : `Up to ${most} can be withdrawn. ${change}`;
}

function termsOf(accountId: string, kind: Kind, form: FormData) {
  return {
    kind,
    accountId,
    transferId: textIn(form, 'transferId'),
    currency: textIn(form, 'currency').toUpperCase(),
    amount: amountIn(form, 'amount'),
    ...filledIn(form, ['toAccountId']),
    isCredit: kind === 'DEPOSIT' || kind === 'CORRECTION' || textIn(form, 'direction') === 'refund',
  };
}

function effectOf({ accountId, amount, currency, toAccountId, isCredit }: Terms): string {
  if (!isAmount(amount) || currency === '') return 'Type an amount above zero, and its currency.';
  const money = `${exactMoney(amount, currency)} ${currency}`;
  if (toAccountId !== undefined) return `Moves ${money} from ${accountId} to ${toAccountId}.`;
  return isCredit ? `Credits ${money} to ${accountId}.` : `Debits ${money} from ${accountId}.`;
}

function referenceDoubt({ kind, transferId }: Terms): string | undefined {
  return kind === 'CORRECTION' && !transferId.startsWith(WRITE_OFF_PREFIX)
    ? `Reports only show a write-off if its reference begins with ${WRITE_OFF_PREFIX}. Book it as a correction?`
    : undefined;
}

/** The client may have paid since the dialog was opened. */
function debtDoubt({ kind, amount, currency }: Terms, debt: Money | undefined): string | undefined {
  if (kind !== 'CORRECTION') return undefined;
  if (debt === undefined) return 'The account has no debt to write off any more. Credit it anyway?';
  const isComparable = debt.currency === currency && isAmount(debt.amount) && isAmount(amount);
  return isComparable && isNegative(difference(debt.amount, amount))
    ? `The debt is only ${exactMoney(debt.amount, currency)} ${currency}. Credit more than that?`
    : undefined;
}

function send(
  sender: Sender,
  { kind, isCredit, ...terms }: Terms,
  reason: string,
  form: FormData,
): Promise<Answer<Booking>> {
  const check = kind === 'DEPOSIT' || kind === 'WITHDRAWAL' ? duplicateCheckIn(form) : {};
  if (kind !== 'CHARGE') return sendTransfer(sender, { ...terms, kind, ...check, reason });
  const { transferId, amount, ...balance } = terms;
  const body = {
    ...balance,
    chargeId: transferId,
    kind: CHARGE_KINDS.find((each) => each === textIn(form, 'kind')) ?? 'FEE',
    [isCredit ? 'credit' : 'debit']: amount,
    ...closeOutConsent(form),
    reason,
  };
  return sendCharge(sender, body);
}

/** The next balance to write off, once no position can change it. The amount is empty if it depends on an exchange rate. */
function useDebt(accountId: string): Money | undefined {
  const { equity, currency: own } = useMargin(accountId) ?? { equity: null, currency: null };
  const isFlat = useAwaited(usePositions(accountId))?.every(({ quantity }) => isZero(quantity)) === true;
  const balances = useBalances(accountId).filter(({ balance }) => !isZero(balance));
  const owed = balances.filter(({ balance }) => isNegative(balance));
  if (!isFlat || owed[0] === undefined) return undefined;
  const { currency, balance } = owed[0];
  const debtOf = (sum: string) => ({ currency, amount: boundedMoney(difference('0', sum), currency, 'up') });
  if (owed.length === balances.length) return debtOf(balance);
  if (equity === null || !isNegative(equity)) return undefined;
  return owed.every((each) => each.currency === own) ? debtOf(equity) : { currency, amount: '' };
}

/** Two operators who see the same debt get the same reference. A later debt of the same day gets the next one. */
function useWriteOffReference(accountId: string, currency: string | undefined): string {
  const first = `${WRITE_OFF_PREFIX}-${useToday()}-${currency ?? ''}`;
  const balance = useBalances(accountId).find((each) => each.currency === currency)?.balance;
  // The entries are read apart from the balance, and may already have a colleague's write-off of this debt.
  const entries = useEntries(accountId, currency);
  const earlier = entries.slice(
    Math.max(
      0,
      entries.findIndex((entry) => entry.balance === balance),
    ),
  );
  const count = earlier.filter(({ reference }) => reference.startsWith(first)).length;
  return count === 0 ? first : `${first}-${count + 1}`;
}

function Move({
  accountId,
  kind,
  onDone,
}: Client & { readonly kind: Kind; readonly onDone: (booked: Booking) => void }): ReactElement {
  const own = useMargin(accountId)?.currency ?? '';
  const debt = useDebt(accountId);
  const known = [...useCurrencies(), ...useBalances(accountId).map((each) => each.currency)];
  const termsIn = (form: FormData): Terms => termsOf(accountId, kind, form);
  const writeOff = useWriteOffReference(accountId, kind === 'CORRECTION' ? debt?.currency : undefined);
  const { amount, currency, reference } =
    kind === 'CORRECTION' && debt !== undefined
      ? { ...debt, reference: writeOff }
      : { amount: '', currency: own, reference: '' };
  return (
    <Action
      {...KINDS[kind]}
      isOffered={kind !== 'CORRECTION' || debt !== undefined}
      effect={(form) => effectOf(termsIn(form))}
      preview={(form) => (
        <Known>{known.includes(termsIn(form).currency) ? <Outcome {...termsIn(form)} /> : null}</Known>
      )}
      question={(form) => [debtDoubt(termsIn(form), debt), referenceDoubt(termsIn(form))].join(' ').trim()}
      onDone={onDone}
      run={(reason, form, sender) => send(sender, termsIn(form), reason, form)}
    >
      {(form) => (
        <>
          <div className="filters">
            <Amount label="Amount" name="amount" initial={amount} required />
            <Text label="Currency" name="currency" initial={currency} required />
            {kind === 'CHARGE' ? (
              <>
                <Options
                  label="Type"
                  name="kind"
                  none="choose"
                  options={CHARGE_KINDS}
                  initial="FEE"
                  nameOf={plainWords}
                  required
                />
                <Options label="Direction" name="direction" none="charge" options={['refund']} />
              </>
            ) : null}
            <Text label="Reference" name="transferId" initial={reference} hint="of the payment" required />
            {kind === 'TRANSFER' ? (
              <AccountField label="Receiving account" name="toAccountId" required />
            ) : null}
          </div>
          <p className="quiet">A reference is booked once, however often it is entered for this account.</p>
          <AnotherPayment form={form} />
        </>
      )}
    </Action>
  );
}

export function moneyDoubt({ amount, currency }: Money, known: readonly string[]): string | undefined {
  if (!known.includes(currency)) return `No instrument has the currency ${currency}. Is it right?`;
  return decimalsDoubt(amount, currency);
}
