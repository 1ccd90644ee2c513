import { findChangedValues, type Values } from '../../domain/expected-values';
import { quantityText, isPrice } from '../format/figures';
import { fieldName, tradingStateText } from '../format/words';
import { limitsText, rateText } from '../trading/rules';
import type { Schemas } from '../api/schemas';

/** What a form that edits stored values starts from, what it sends, and how it names a colleague's change. */

/** The texts of fields by their names. */
export type Texts = Readonly<Record<string, string>>;

/** What a form has started from. It travels in a hidden field, so that a retry sends the same. */
export interface Start {
  /** The member `expected` of its request. */
  readonly expected: Values;
  readonly texts: Texts;
}

export const START_FIELD = 'start';

export function startIn(form: FormData): Start {
  const text = form.get(START_FIELD);
  return typeof text === 'string' ? (JSON.parse(text) as Start) : { expected: {}, texts: {} };
}

/** Names the fields that the operator has changed. */
export function changedIn(form: FormData): string[] {
  return Object.entries(startIn(form).texts).flatMap(([name, start]) => {
    const text = form.get(name);
    return typeof text === 'string' && text.trim() !== start ? name : [];
  });
}

/** @throws if a request would change nothing */
export function requireChange<T extends object>(members: T): T {
  if (Object.keys(members).length === 0) throw new Error('nothing is changed');
  return members;
}

/** Picks some values, with null for those that are not set. */
export function valuesOf(stored: object, names: readonly string[]): Values {
  return Object.fromEntries(names.map((name) => [name, (stored as Values)[name] ?? null]));
}

const RATES = ['marginRate', 'maintenanceRate', 'minMarginRate'];

/** A value as it is typed into its field. */
function fieldText(name: string, value: unknown): string {
  if (Array.isArray(value)) return value.join(', ');
  if (typeof value !== 'string' && typeof value !== 'number') return '';
  return RATES.includes(name) ? rateText(String(value)) : String(value);
}

export function textsOf(stored: object, names: readonly string[]): Texts {
  return Object.fromEntries(names.map((name) => [name, fieldText(name, (stored as Values)[name])]));
}

const NAMES: Texts = {
  changedAt: 'Last change',
  stateReason: 'Reason',
  minMarginRates: 'Rate floors',
  limits: 'Limits',
  negativeBalance: 'Negative balance',
  displayName: 'Name',
  convert: 'Conversion fee, %',
  margin: 'Margin in',
  funds: 'Cash check',
};

const LISTS: Readonly<Record<string, (value: unknown) => string>> = {
  minMarginRates: floorsText,
  limits: (rows) =>
    ((rows ?? []) as Schemas['PlanLimits'][])
      .map((each) => `${each.symbol ?? 'all symbols'} ${limitsText(each)}`)
      .join('; '),
};

const storedText = (name: string, value: unknown): string => LISTS[name]?.(value) ?? fieldText(name, value);

function valueText(name: string, value: unknown): string {
  if (name === 'closeOut') return value === true ? 'on' : 'off';
  if (name === 'state') return tradingStateText((value ?? 'ACTIVE') as Schemas['Venue']['state']);
  const text = storedText(name, value);
  if (text === '') return 'none';
  if (name === 'changedAt') return `${text.slice(0, 19).replace('T', ' ')} UTC`;
  return name !== 'displayName' && isPrice(text) ? quantityText(text) : text;
}

function floorsText(floors: unknown): string {
  return ((floors ?? []) as Schemas['Plan']['minMarginRates'])
    .map(({ symbol, minMarginRate }) => `${symbol ?? 'all symbols'} ${rateText(minMarginRate)}`)
    .join(', ');
}

/** Describes each value that differs, such as `Close-out: on → off`. The time of a change only counts if nothing else does. */
export function describeChanges(before: Values, after: object): string[] {
  const changes = findChangedValues(before, after);
  return changes
    .filter(({ name }) => name !== 'changedAt' || changes.length === 1)
    .map(
      ({ name, expected, present }) =>
        `${NAMES[name] ?? fieldName(name)}: ${valueText(name, expected)} → ${valueText(name, present)}`,
    );
}

/** A field's text, and the one that it has started with. */
export interface Field {
  readonly start: string;
  readonly text: string;
}

/** Gives a field another start. Only a field that the operator has not changed takes its text. */
export function restarted(field: Field, start: string): Field {
  return { start, text: field.text.trim() === field.start ? start : field.text };
}
