import { useId, useState, type ComponentProps, type ReactElement } from 'react';
import { ACCOUNT_ID } from '../../domain/order';
import { api, dataOf, useRead } from '../api/api';
import { amountOf, isPrice } from '../format/figures';
import { useStoredText } from './stored';

/** Fields of dialogs. Inside `Stored`, one with a stored value starts with that instead of `initial`. */

/** A choice of known values, which may change while the dialog is open; `none` is the text of the empty one. */
export function Options({
  label,
  name,
  none,
  options,
  initial = '',
  required = false,
  nameOf = (option) => option,
}: {
  readonly label: string;
  readonly name: string;
  readonly none: string;
  readonly options: readonly string[];
  readonly initial?: string;
  readonly required?: boolean;
  readonly nameOf?: (option: string) => string;
}): ReactElement {
  const [chosen, setChosen] = useState(initial);
  const [value = chosen, type] = useStoredText(name);
  const isKnown = value === '' || options.includes(value);
  return (
    <label>
      {label}
      <select
        name={name}
        value={value}
        onChange={({ target }) => {
          setChosen(target.value);
          type(target.value);
        }}
        required={required}
      >
        <option value="">{none}</option>
        {[...(isKnown ? [] : [value]), ...options].map((option) => (
          <option key={option} value={option}>
            {nameOf(option)}
          </option>
        ))}
      </select>
    </label>
  );
}

interface TextProps {
  readonly label: string;
  readonly name: string;
  readonly initial?: string;
  readonly hint?: string;
  readonly required?: boolean;
}

export function Text({ label, name, initial = '', hint = '', required = false }: TextProps): ReactElement {
  const [value, type] = useStoredText(name);
  return (
    <label>
      {label}
      <input
        name={name}
        {...(value === undefined ? { defaultValue: initial } : { value })}
        placeholder={hint}
        required={required}
        autoComplete="off"
        onChange={({ target }) => {
          type(target.value);
        }}
      />
    </label>
  );
}

const SUGGESTED_ACCOUNTS = 20;

const readAccounts = (query: object) => dataOf(api.GET('/v1/operator/accounts', { params: { query } }));

/** The API takes any id, so a typo would trade for a new account, or halt nobody. True until it is known to be wrong. */
function useExists(accountId = ''): boolean {
  const { data: exists = true } = useRead({
    queryKey: ['accounts', 'exists', accountId],
    queryFn: async () =>
      ACCOUNT_ID.test(accountId) && (await readAccounts({ accountId })).accounts.length > 0,
    enabled: accountId !== '',
  });
  return exists;
}

/** An account's id. Typing a part of an id or a name suggests accounts, because there are too many for a list. */
export function AccountField({
  label = 'Account',
  name = 'accountId',
  initial = '',
  hint = 'id or name',
  ...input
}: Partial<TextProps> & ComponentProps<'input'>): ReactElement {
  const list = useId();
  const [text, setText] = useState<string>();
  const query = { limit: SUGGESTED_ACCOUNTS, ...([undefined, ''].includes(text) ? {} : { text }) };
  const { data } = useRead({
    queryKey: ['accounts', 'suggested', query],
    queryFn: () => readAccounts(query),
    enabled: text !== undefined,
    refetchInterval: Infinity,
  });
  const exists = useExists(text === initial || 'value' in input ? '' : text);
  const suggest = ({ currentTarget }: { readonly currentTarget: HTMLInputElement }): void => {
    setText(currentTarget.value.trim());
  };
  return (
    <>
      <label>
        {label}
        <input
          name={name}
          list={list}
          ref={(field) =>
            field?.setCustomValidity(exists ? '' : 'No account has this id. Choose one of the suggestions.')
          }
          placeholder={hint}
          maxLength={64}
          autoComplete="off"
          onFocus={suggest}
          onInput={suggest}
          {...('value' in input ? {} : { defaultValue: initial })}
          {...input}
        />
      </label>
      <datalist id={list}>
        {data?.accounts.map(({ accountId, displayName }) => (
          <option key={accountId} value={accountId}>
            {displayName}
          </option>
        ))}
      </datalist>
    </>
  );
}

/** The field for every number; `amountIn` reads it. Its form can't be sent with any other text, except `word`. */
export function Amount({
  label,
  name,
  initial = '',
  hint = '',
  required = false,
  word = '',
}: TextProps & { readonly word?: string }): ReactElement {
  const [value, type] = useStoredText(name);
  return (
    <label>
      {label}
      <input
        // A field that takes the place of another one must not keep its text.
        key={name}
        name={name}
        {...(value === undefined ? { defaultValue: initial } : { value })}
        placeholder={hint}
        required={required}
        autoComplete="off"
        data-amount
        onChange={({ target }) => {
          type(target.value);
          const text = amountOf(target.value);
          const isValid = isPrice(text) || ['', word].includes(text.toLowerCase());
          target.setCustomValidity(
            isValid
              ? ''
              : `${label}: “${text}” is not a number. Use a point for decimals: 0.125, 10,000 or 10k.`,
          );
        }}
      />
    </label>
  );
}

/** The consent to a change that closes out margin accounts. The API names them if it is missing. */
export function AllowCloseOut(): ReactElement {
  return <Consent name="allowCloseOut">Allow close-outs that this change causes</Consent>;
}

/** The member of a request that `AllowCloseOut` stands for. */
export function closeOutConsent(form: FormData): { readonly allowCloseOut?: true } {
  return form.has('allowCloseOut') ? { allowCloseOut: true } : {};
}

export function Consent({ name, children }: Readonly<Record<'name' | 'children', string>>): ReactElement {
  return (
    <label className="check">
      <input type="checkbox" name={name} />
      {children}
    </label>
  );
}
