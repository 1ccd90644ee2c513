import { useState, type ReactElement, type ReactNode } from 'react';
import { ACCOUNT_ID } from '../../domain/order';
import { useFilter } from '../frame/address';
import { useIsPainted } from '../frame/after-paint';
import { useSymbols } from '../api/books';
import { AccountField } from '../actions/fields';
import { isDay } from '../format/times';

/** Fields that filter a page. Each one reads and changes the parameter of the address that has its name. */

interface FieldProps {
  readonly label: string;
  readonly name: string;
}

interface Target {
  readonly target: { readonly value: string };
}

function useField(name: string) {
  const [filter, change] = useFilter();
  return {
    name,
    value: filter[name] ?? '',
    onChange: ({ target }: Target): void => {
      change({ [name]: target.value });
    },
  };
}

/** A part of something. Every letter applies at once, so the list always is what the field says. */
export function TextFilter({
  label,
  name,
  hint = '',
  maxLength = 128,
}: FieldProps & { readonly hint?: string; readonly maxLength?: number }): ReactElement {
  return (
    <label>
      {label}
      <input {...useField(name)} type="search" placeholder={hint} maxLength={maxLength} autoComplete="off" />
    </label>
  );
}

/** A choice of known values. One from an old link is offered as well. */
export function Choice({
  label,
  name,
  none = 'all',
  options,
  nameOf = (option) => option,
}: FieldProps & {
  readonly none?: string;
  readonly options: readonly string[];
  readonly nameOf?: (option: string) => string;
}): ReactElement {
  const field = useField(name);
  const isKnown = field.value === '' || options.includes(field.value);
  return (
    <label>
      {label}
      <select {...field}>
        <option value="">{none}</option>
        {[...(isKnown ? [] : [field.value]), ...options].map((option) => (
          <option key={option} value={option}>
            {nameOf(option)}
          </option>
        ))}
      </select>
    </label>
  );
}

export function AccountChoice(): ReactElement {
  const { value, onChange } = useField('accountId');
  // A name is typed to find its account, and is no filter itself.
  const [name, setName] = useState<string>();
  const change = (event: Target): void => {
    const isId = event.target.value === '' || ACCOUNT_ID.test(event.target.value);
    setName(isId ? undefined : event.target.value);
    if (isId) onChange(event);
  };
  return (
    <AccountField
      value={name ?? value}
      onChange={change}
      onBlur={() => {
        setName(undefined);
      }}
      type="search"
      hint="all"
    />
  );
}

export function SymbolChoice(): ReactElement {
  return <Choice label="Symbol" name="symbol" options={useSymbols()} />;
}

/** The parameter is `true` or left out. */
export function Check({ label, name }: FieldProps): ReactElement {
  const [filter, change] = useFilter();
  return (
    <label className="check">
      <input
        type="checkbox"
        checked={filter[name] !== undefined}
        onChange={({ target }) => {
          change({ [name]: target.checked ? 'true' : '' });
        }}
      />
      {label}
    </label>
  );
}

/** A time of a day in UTC. */
export function TimeFilter({ label, name }: FieldProps): ReactElement {
  const { value, onChange } = useField(name);
  // Its parts take a browser longer than a row of a table.
  const isPainted = useIsPainted();
  return (
    <label className="wide">
      {label}
      <input
        type={isPainted ? 'datetime-local' : 'text'}
        value={value.slice(0, 16)}
        onChange={({ target }) => {
          onChange({ target: { value: target.value === '' ? '' : `${target.value}:00Z` } });
        }}
      />
    </label>
  );
}

/** Reads a day from the address; anything else there counts as the default. */
export function useDay(name: string, initial = ''): string {
  const [filter] = useFilter();
  const day = filter[name] ?? '';
  return isDay(day) ? day : initial;
}

export function DayFilter({
  label,
  name,
  initial = '',
  last,
}: FieldProps & { readonly initial?: string; readonly last: string }): ReactElement {
  const { onChange } = useField(name);
  return (
    <label className="wide">
      {label}
      <input
        type="date"
        value={useDay(name, initial)}
        max={last}
        onChange={({ target }) => {
          onChange({ target: { value: target.value === initial ? '' : target.value } });
        }}
      />
    </label>
  );
}

/** The filters of a page. A phone shows only the first one, until somebody asks for the others. */
export function FilterBar({ children }: { readonly children: ReactNode }): ReactElement {
  const [isOpen, setIsOpen] = useState(false);
  const [filter] = useFilter();
  const used = Object.keys(filter).filter((name) => name !== 'sort').length;
  return (
    <div className={isOpen ? 'filters' : 'filters folded'} role="search">
      {children}
      <button
        type="button"
        className="button fold"
        aria-expanded={isOpen}
        onClick={() => {
          setIsOpen(!isOpen);
        }}
      >
        Filters{used === 0 ? '' : ` (${used})`}
      </button>
    </div>
  );
}
